/**
 * The object names, labels, annotations and ports of a Mysql. They are defined only here, so that the code
 * that creates an object, selects it, or maps its events back to the Mysql always agrees.
 */
import type { Named } from './kubernetes-object.ts';

/** The API group and version that this operator serves (crds/mysql.yaml). */
export const GROUP = 'example.com';
export const VERSION = 'v1alpha1';
export const API_VERSION = `${GROUP}/${VERSION}`;
export const KIND = 'Mysql';
export const PLURAL = 'mysqls';
export const DATABASE_KIND = 'MysqlDatabase';
export const DATABASE_PLURAL = 'mysqldatabases';
export const SOURCE_KIND = 'MysqlSource';
export const SOURCE_PLURAL = 'mysqlsources';

/** The field manager of every server-side apply, and the reporting controller of every Event. */
export const FIELD_MANAGER = 'mysql-operator';

/**
 * A member's TCP port for SQL. Group Replication shares it (communication stack MYSQL), except before MySQL
 * 8.0.27, where it uses GROUP_PORT_57.
 */
export const SQL_PORT = 3306;
export const GROUP_PORT_57 = 33061;
/** The port of MySQL's administrative interface, which accepts connections beyond max_connections. */
export const ADMIN_PORT = 33062;
/**
 * Returns the administrative port of a server. Servers that share a host use nonstandard SQL ports, each with
 * the next port for administration. scripts/lib/env.sh applies the same rule.
 */
export const adminPortOf = (sqlPort: number): number => (sqlPort === SQL_PORT ? ADMIN_PORT : sqlPort + 1);
/** The maximum number of members that Group Replication allows in a group. */
export const MAX_MEMBERS = 9;
/** The HTTP port on which a restore Job reports the progress of its download. */
export const PROGRESS_PORT = 8_081;
/**
 * The HTTP port on which the doorbell, the proxy of a sleeping Mysql, reports whether a client is waiting.
 */
export const DOORBELL_PORT = 8_081;
/** The HTTP port on which a pooler pod serves its status report and metrics. */
export const POOLER_STATUS_PORT = 8_081;
/** The port of the mysqld_exporter sidecar that spec.metrics adds. */
export const METRICS_PORT = 9_104;

/** The name of the container that runs mysqld in a member's pod. */
export const SERVER_CONTAINER = 'mysqld';
/**
 * The name of the agent's container, unless a user's container already has it (see find-agent-container.ts).
 * The kubelet sorts container statuses by name, and this name keeps the status of `mysqld` first.
 */
export const AGENT_CONTAINER = 'mysqld-agent';
/** The name of the container in a pooler pod. */
export const POOLER_CONTAINER = 'pooler';
/** The name of the volume that holds the agent's Kubernetes API token. */
export const AGENT_TOKEN_VOLUME = 'agent-token';

/** The prefix of the operator's label and annotation keys. */
export const DOMAIN = 'mysql.example.com';

export const LABEL = {
  app: 'app',
  cluster: 'mysql.example.com/cluster',
  /**
   * On a member's pod: `primary` or `secondary`, according to the majority of the group. Absent while the
   * member is not in the majority's view.
   */
  role: 'mysql.example.com/role',
  /** `true` on the pods behind the read Service: the ONLINE secondaries, or the primary when it is alone. */
  reads: 'mysql.example.com/reads',
  /**
   * On the pods of backup Jobs: the name of their Mysql. They cannot use the `cluster` label, because the
   * Services select by it.
   */
  jobOf: 'mysql.example.com/job-of',
  /** On the pods of Jobs: the kind of Job, which is `backup`, `verify`, `restore`, `history` or `undo`. */
  job: 'mysql.example.com/job',
  /**
   * `true` on the doorbell pod, the proxy that holds connections while a sleeping Mysql wakes. This label
   * distinguishes it from the members, whose selector labels it shares.
   */
  doorbell: 'mysql.example.com/doorbell',
  /** On pooler pods, instead of the `cluster` label: the name of the Mysql that they serve. */
  poolerOf: 'mysql.example.com/pooler-of',
  /** On the objects and pods of a MysqlSource: its name. */
  source: 'mysql.example.com/source',
  /** On the pods of a MysqlSource, instead of the `cluster` label: the name of the Mysql that they read. */
  sourceOf: 'mysql.example.com/source-of',
  /** On a user's Secret: `true` lets a MysqlSource send its values as headers. */
  sinkHeaders: 'mysql.example.com/sink-headers',
  name: 'app.kubernetes.io/name',
  instance: 'app.kubernetes.io/instance',
  managedBy: 'app.kubernetes.io/managed-by',
} as const;

/**
 * True for the pods of `kubectl mysql history` and `undo`, which the reconciler leaves to the plugin. They
 * have the labels of its own Jobs' pods only for the NetworkPolicies.
 */
export const isOfPluginJob = (labels: Readonly<Record<string, string>> = {}): boolean =>
  labels[LABEL.job] === 'history' || labels[LABEL.job] === 'undo';

export const ANNOTATION = {
  /**
   * On an owned object: a digest of the last applied manifest. It reveals that a field was removed from the
   * desired object, which a comparison of the remaining fields would miss.
   */
  applied: 'mysql.example.com/applied',
  /**
   * On an owned object: the generation of the Mysql from which it was last applied. It lets a reconcile
   * detect that its own copy of the Mysql is stale.
   */
  generation: 'mysql.example.com/generation',
  /**
   * On Secrets and volume claims: the keys that spec.commonMetadata has put there, so that they can be
   * removed again.
   */
  commonMetadata: 'mysql.example.com/common-metadata',
  /**
   * A digest of spec.config. On the pod template it stands for the desired configuration, and on a pod for
   * the configuration that the member runs with.
   */
  config: 'mysql.example.com/config',
  /**
   * On a pod whose agent applies spec.config: the digest of the latest configuration that the agent was given
   * to apply.
   */
  configOffered: 'mysql.example.com/config-offered',
  /** On the pod template: the agent's image, before any admission webhook has rewritten it. */
  agentImage: 'mysql.example.com/agent-image',
  /**
   * On the Secret with the agents' API token: when the operator last cleared a token that the API server
   * rejected, so that Kubernetes issues a new one.
   */
  tokenRenewed: 'mysql.example.com/token-renewed',
  /**
   * On a pod whose agent was replaced in place: the new image and the time of the change (see
   * agent-image-annotations.ts).
   */
  agentReplaced: 'mysql.example.com/agent-replaced',
  /**
   * On a follower's pods: a digest of the latest spec.follow settings. A change makes the kubelet refresh the
   * mounted ConfigMap immediately.
   */
  followOffered: 'mysql.example.com/follow-offered',
  /**
   * On pooler pods: a digest of the certificate with which they were started.
   *
   * Legacy (pods of ab5f151): Pooler pods of that release carry a certificate annotation, which the operator
   * no longer writes.
   */
  certificate: 'mysql.example.com/certificate',
  /**
   * On the StatefulSet: the earlier template revisions whose pods need not be replaced (see
   * up-to-date-statefulset-revisions.ts).
   */
  revisions: 'mysql.example.com/revisions',
  /**
   * On the StatefulSet: the minimum container resources that the namespace's LimitRange requires. The
   * operator records them after the LimitRange has rejected a pod.
   */
  containerMinimum: 'mysql.example.com/container-minimum',
  /** On the StatefulSet: how many members the group has while replicas are 0 (hibernated). */
  members: 'mysql.example.com/members',
  /**
   * On the StatefulSet: the sleep record, which says whether the Mysql is falling asleep, asleep or waking
   * (see sleep-state-annotation.ts).
   */
  sleep: 'mysql.example.com/sleep',
  /**
   * On a volume claim: when its member was declared lost. The group that restarted without this member reuses
   * the GTIDs of the member's last transactions, so the member's GTID set cannot be trusted until it is
   * cloned.
   */
  givenUp: 'mysql.example.com/given-up',
  /**
   * On volume claims: the IDs of the one-time consent annotations, such as accept-data-loss, that were
   * already used. This copy of status.requests.used survives the deletion of the Mysql.
   */
  usedRequests: 'mysql.example.com/used-requests',
  /**
   * On the volume claim of member 0 and on the restore Job: a digest that identifies the restore in progress.
   */
  restoring: 'mysql.example.com/restoring',
  /**
   * On the volume claim of member 0, after a restore: a digest of the spec.restore whose data the volume
   * holds.
   */
  restored: 'mysql.example.com/restored',
  /** On the pods of backup Jobs: a digest of the object store and the encryption Secret that the Job uses. */
  place: 'mysql.example.com/place',
  /**
   * On the CronJob `<name>-backup`: the progress of binlog archiving, written by the archiver (see
   * src/backup/status/archiver-status.ts).
   */
  archived: 'mysql.example.com/archived',
  /**
   * On members' pods: the name of the newly elected primary whose agent moved the role labels, and the time
   * of the move (see src/agent/tasks/patch-role-labels.ts).
   */
  routedBy: 'mysql.example.com/routed-by',
  /** Set by the user on a Mysql: the pod name of an errant member whose data is to be replaced by a clone. */
  rebuild: 'mysql.example.com/rebuild',
  /** Set by the user on a sleeping Mysql, to wake it without connecting to it. */
  wake: 'mysql.example.com/wake',
  /**
   * Set by the user on a Mysql: the comma-separated pod names of members whose transactions may be discarded.
   */
  acceptDataLoss: 'mysql.example.com/accept-data-loss',
  /**
   * Set by the user on a follower, to promote it although it differs from its source. The value is the ID of
   * the accepted differences.
   */
  acceptDifferences: 'mysql.example.com/accept-differences',
  /**
   * Set by the user on a Mysql, to allow a change of the primary although writes may have bypassed the binary
   * log and not reached the other members.
   */
  acceptUnloggedWrites: 'mysql.example.com/accept-unlogged-writes',
  /** Set by the user on a MysqlSource: the id of a stop, to go on without the changes that have caused it. */
  skip: 'mysql.example.com/skip',
} as const;

/** The value of the accept-data-loss annotation that declares a follower's source lost. */
export const LOST_SOURCE = 'source';
/**
 * The value of the accept-differences annotation that promotes a follower without comparing it with its
 * source.
 */
export const NOT_COMPARED = 'not-compared';

/** Identifies one Mysql. All work is keyed by it. */
export interface MysqlRef {
  readonly namespace: string;
  readonly name: string;
}

/** Returns the namespace and name of an object. */
export const refOf = ({ metadata: { namespace, name } }: Named): MysqlRef => ({ namespace, name });

/**
 * True if the text is a valid namespace name, which is an RFC 1123 label (Kubernetes API reference, Names).
 */
export const isNamespace = (text: string): boolean =>
  text.length <= 63 && /^[a-z0-9]([-a-z0-9]*[a-z0-9])?$/.test(text);

export const refKey = (ref: MysqlRef): string => `${ref.namespace}/${ref.name}`;

export const statefulSetName = (cluster: string): string => cluster;
export const primaryServiceName = (cluster: string): string => cluster;
export const readServiceName = (cluster: string): string => `${cluster}-read`;
export const nodesServiceName = (cluster: string): string => `${cluster}-nodes`;
export const awakeServiceName = (cluster: string): string => `${cluster}-awake`;
export const doorbellName = (cluster: string): string => `${cluster}-doorbell`;
export const poolerName = (cluster: string): string => `${cluster}-pooler`;
export const secretName = (cluster: string): string => `${cluster}-credentials`;
/** Returns the name of the connection Secret of an application user. */
export const connectionSecretName = (cluster: string, user: string): string =>
  `${cluster}-${user.replaceAll('_', '-')}`;
export const certificateName = (cluster: string): string => `${cluster}-certificate`;
/**
 * Returns the name of the agent's ServiceAccount, Role, RoleBinding and token Secret. The dot prevents a
 * clash with a user's connection Secret. The admission policy in knative/policy recognizes agent accounts by
 * this suffix.
 */
export const agentName = (cluster: string): string => `${cluster}.mysql-agent`;
export type PodKind = 'members' | 'jobs' | 'pooler';
/**
 * Returns the name of the NetworkPolicy for one kind of pod. The dot makes a clash with a user's own policy
 * unlikely.
 */
export const networkPolicyName = (cluster: string, pods: PodKind): string => `${cluster}.${pods}`;
export const replicationPolicyName = (cluster: string): string => `${cluster}.replication`;
export const configMapName = (cluster: string): string => `${cluster}-config`;
export const disruptionBudgetName = (cluster: string): string => cluster;
export const podName = (cluster: string, ordinal: number): string => `${cluster}-${ordinal}`;
export const backupName = (cluster: string): string => `${cluster}-backup`;
export const verifyName = (cluster: string): string => `${cluster}-verify`;
export const restoreName = (cluster: string): string => `${cluster}-restore`;
/**
 * Returns the name of a member's volume claim, as the StatefulSet controller derives it from the template
 * `data`.
 */
export const claimName = (cluster: string, ordinal: number): string => `data-${cluster}-${ordinal}`;

/**
 * Splits a pod name into the Mysql's name and the ordinal, or returns undefined if it is not the name of a
 * StatefulSet pod. Only the name is needed, so this also works for a deleted pod.
 */
export function parsePodName(pod: string): { cluster: string; ordinal: number } | undefined {
  const match = /^(.+)-(0|[1-9]\d{0,3})$/.exec(pod);
  return match?.[1] && match[2] ? { cluster: match[1], ordinal: Number(match[2]) } : undefined;
}

/** Returns the name of a pod's Job, by removing the random suffix from the pod's name. */
export const jobOfPod = (pod: string): string | undefined => /^(.+)-[a-z0-9]{5}$/.exec(pod)?.[1];

/** Extracts the Mysql's name from the name of a backup, verification or restore Job, even a deleted one. */
export const clusterOfJob = (job: string): string | undefined =>
  /^(.+)-(backup|verify|restore)(-[a-z0-9-]+)?$/.exec(job)?.[1];

/**
 * Extracts the Mysql's name from the name of a doorbell or pooler pod. Kubernetes may have truncated the
 * pod's hash suffix.
 */
export const clusterOfDeploymentPod = (pod: string): string | undefined =>
  /^(.+)-(?:doorbell|pooler)-[a-z0-9-]{7,}$/.exec(pod)?.[1];

/** The stable DNS name of a member, by which the other members know it (`report_host`). */
export const podHost = (ref: MysqlRef, pod: string): string =>
  `${pod}.${nodesServiceName(ref.name)}.${ref.namespace}.svc`;

/** The labels by which a Mysql's objects are found. */
export const selectorLabels = (cluster: string): Record<string, string> => ({
  [LABEL.app]: 'mysql',
  [LABEL.cluster]: cluster,
});

export const doorbellSelector = (cluster: string): Record<string, string> => ({
  ...selectorLabels(cluster),
  [LABEL.doorbell]: 'true',
});

export const poolerSelector = (cluster: string): Record<string, string> => ({
  [LABEL.app]: 'mysql',
  [LABEL.poolerOf]: cluster,
});

/** The labels by which the pods of a Mysql's backup Jobs are found. */
export const jobSelector = (cluster: string): Record<string, string> => ({
  [LABEL.app]: 'mysql',
  [LABEL.jobOf]: cluster,
});

/** The labels on everything a Mysql owns. */
export const ownedLabels = (cluster: string): Record<string, string> => ({
  ...selectorLabels(cluster),
  [LABEL.name]: 'mysql',
  [LABEL.instance]: cluster,
  [LABEL.managedBy]: FIELD_MANAGER,
});
