/**
 * The names that tie a Mysql to its objects. All other files take them from here, so that they agree everywhere: for an event
 * of a pod that is already gone, for an object that is about to be made, and in a label selector.
 */
import type { Named } from './live.ts';

/** The API group and version that this operator serves (crds/mysql.yaml). */
export const GROUP = 'example.com';
export const VERSION = 'v1alpha1';
export const API_VERSION = `${GROUP}/${VERSION}`;
export const KIND = 'Mysql';
export const PLURAL = 'mysqls';
export const DATABASE_KIND = 'MysqlDatabase';
export const DATABASE_PLURAL = 'mysqldatabases';

/** The field manager of every server-side apply, and the reporting controller of every Event. */
export const FIELD_MANAGER = 'mysql-operator';

/** TCP ports of a member. Group Replication shares the SQL port (communication stack MYSQL); before 8.0.27, as in 5.7, it has its own. */
export const SQL_PORT = 3306;
export const GROUP_PORT_57 = 33061;
/** MySQL's administrative interface, which takes connections beyond max_connections. */
export const ADMIN_PORT = 33062;
/** Servers that share a host have other ports, in pairs. scripts/lib/env.sh has the same rule. */
export const adminPortOf = (sqlPort: number): number => (sqlPort === SQL_PORT ? ADMIN_PORT : sqlPort + 1);
/** Of one group, by Group Replication's own limit. */
export const MOST_MEMBERS = 9;
/** Where the download of a restore tells how far it is. */
export const PROGRESS_PORT = 8_081;
/** Where a doorbell tells whether it rings. */
export const DOORBELL_PORT = 8_081;
/** Where a pooler's pod has its report and its metrics. */
export const POOLER_STATUS_PORT = 8_081;
/** Of mysqld_exporter, with spec.metrics. */
export const METRICS_PORT = 9_104;

/** The container of a member's server. */
export const SERVER_CONTAINER = 'mysqld';
/** That of its agent, unless a user's container has this name (agent-container.ts). The kubelet sorts statuses by name, so the server's stays first. */
export const AGENT_CONTAINER = 'mysqld-agent';
/** The container of a pooler's pod. */
export const POOLER_CONTAINER = 'pooler';
/** The volume with the agent's API token. */
export const AGENT_TOKEN_VOLUME = 'agent-token';

/** Labels and annotations under it are the operator's. */
export const DOMAIN = 'mysql.example.com';

export const LABEL = {
  app: 'app',
  cluster: 'mysql.example.com/cluster',
  /** `primary` or `secondary`, from the view of the group's majority; absent while the member is in no such view. */
  role: 'mysql.example.com/role',
  /** `true` on the pods behind the read Service: the ONLINE secondaries, or the primary when it is alone. */
  reads: 'mysql.example.com/reads',
  /** On the pods of backup Jobs in place of `cluster`, by which the Services select: the Mysql that the Job works for. */
  jobOf: 'mysql.example.com/job-of',
  /** On the same pods: `backup`, `verify` or `restore`. */
  job: 'mysql.example.com/job',
  /** `true` on the pod of the doorbell, which also has the members' labels. */
  doorbell: 'mysql.example.com/doorbell',
  /** On the pods of spec.pooler in place of `cluster`: the Mysql that they serve. */
  poolerOf: 'mysql.example.com/pooler-of',
  name: 'app.kubernetes.io/name',
  instance: 'app.kubernetes.io/instance',
  managedBy: 'app.kubernetes.io/managed-by',
} as const;

export const ANNOTATION = {
  /** On an owned object: a digest of what was applied last, so that a field that is no longer wanted counts as a difference too. */
  applied: 'mysql.example.com/applied',
  /** On an owned object: the generation of the Mysql from which it was applied last. It shows a reconcile that it has read an older one. */
  generation: 'mysql.example.com/generation',
  /** On Secrets and volume claims: the keys that spec.commonMetadata has put there, so that they can be removed again. */
  commonMetadata: 'mysql.example.com/common-metadata',
  /** On the pod template: a digest of spec.config, and on a pod: of the one that its member has. */
  config: 'mysql.example.com/config',
  /** On a pod whose agent applies spec.config: the digest of the last one that it was to apply. */
  configOffered: 'mysql.example.com/config-offered',
  /** On the pod template: the agent's image, before any admission webhook has rewritten it. */
  agentImage: 'mysql.example.com/agent-image',
  /** On the Secret with the members' token: when a refused token was last removed. */
  tokenRenewed: 'mysql.example.com/token-renewed',
  /** On a pod whose agent was replaced in place: with which image, and when (agent-image.ts). */
  agentReplaced: 'mysql.example.com/agent-replaced',
  /** On a follower's pods: a digest of the last settings of spec.follow that they were to read. */
  followOffered: 'mysql.example.com/follow-offered',
  /** On the pooler's pods of an earlier release: a digest of the certificate that they were started for. */
  certificate: 'mysql.example.com/certificate',
  /** On the StatefulSet: which revisions of its template have pods that need not be replaced (revisions.ts). */
  revisions: 'mysql.example.com/revisions',
  /** On the StatefulSet: the least resources that a LimitRange allows a container, once it has refused a pod. */
  containerMinimum: 'mysql.example.com/container-minimum',
  /** On the StatefulSet: how many members the group has while replicas are 0 (hibernated). */
  members: 'mysql.example.com/members',
  /** On the StatefulSet: the phase of its sleep (sleep.ts). */
  sleep: 'mysql.example.com/sleep',
  /**
   * On a volume claim: when its member was declared lost. The group that was started without this member gives the GTIDs of its last
   * transactions to other transactions. So the member's GTIDs prove nothing until it is cloned.
   */
  givenUp: 'mysql.example.com/given-up',
  /** On volume claims: a copy of status.requests.used, which outlives the Mysql. */
  usedRequests: 'mysql.example.com/used-requests',
  /** On the claim of member 0 and on the Job that fills it: a digest of the spec.restore that is carried out. */
  restoring: 'mysql.example.com/restoring',
  /** On the claim: a digest of the spec.restore whose data the volume holds. */
  restored: 'mysql.example.com/restored',
  /** On the pods of backup Jobs: a digest of the store and the key that they were made for. */
  place: 'mysql.example.com/place',
  /** On the CronJob `<name>-backup`, by the archive function: what is archived (src/backup/status/archiver-status.ts). */
  archived: 'mysql.example.com/archived',
  /** On the pods, by an elected primary that moves the role labels (src/agent/tasks/relabel.ts): its name, and the time. */
  routedBy: 'mysql.example.com/routed-by',
  /** On the Mysql, by the user: the errant member (pod name) that is to be replaced by a clone. */
  rebuild: 'mysql.example.com/rebuild',
  /** On the Mysql, by the user: wake it without a connection. */
  wake: 'mysql.example.com/wake',
  /** On the Mysql, by the user: members (pod names, comma separated) whose transactions may be lost. */
  acceptDataLoss: 'mysql.example.com/accept-data-loss',
  /** On a follower, by the user: the id of the differences from its source with which it may be promoted. */
  acceptDifferences: 'mysql.example.com/accept-differences',
  /** On the Mysql, by the user: the primary may move, although writes may not have reached the other members. */
  acceptUnloggedWrites: 'mysql.example.com/accept-unlogged-writes',
} as const;

/** In the annotation that accepts a loss: the server that a follower replicates from. */
export const LOST_SOURCE = 'source';
/** In the annotation that accepts differences: promote without a comparison. */
export const NOT_COMPARED = 'not-compared';

/** Identifies one Mysql. All work is keyed by it. */
export interface MysqlRef {
  readonly namespace: string;
  readonly name: string;
}

/** The reference to a Mysql, from the object itself. */
export const refOf = ({ metadata: { namespace, name } }: Named): MysqlRef => ({ namespace, name });

/** A namespace is one RFC 1123 label (Kubernetes API reference, Names). */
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
/** The Secret with which an application connects. */
export const bindingName = (cluster: string, user: string): string =>
  `${cluster}-${user.replaceAll('_', '-')}`;
export const certificateName = (cluster: string): string => `${cluster}-certificate`;
/** ServiceAccount, Role, RoleBinding and token of the member agent. No user's Secret has a dot, and knative/policy knows the accounts by this end. */
export const agentName = (cluster: string): string => `${cluster}.mysql-agent`;
export type PodKind = 'members' | 'jobs' | 'pooler';
/** With a dot, which a policy that users have written for a Mysql hardly has. */
export const networkPolicyName = (cluster: string, pods: PodKind): string => `${cluster}.${pods}`;
export const replicationPolicyName = (cluster: string): string => `${cluster}.replication`;
export const configMapName = (cluster: string): string => `${cluster}-config`;
export const disruptionBudgetName = (cluster: string): string => cluster;
export const podName = (cluster: string, ordinal: number): string => `${cluster}-${ordinal}`;
export const backupName = (cluster: string): string => `${cluster}-backup`;
export const verifyName = (cluster: string): string => `${cluster}-verify`;
export const restoreName = (cluster: string): string => `${cluster}-restore`;
/** The claim that the StatefulSet controller makes from the template `data`. */
export const claimName = (cluster: string, ordinal: number): string => `data-${cluster}-${ordinal}`;

/** The cluster and the ordinal in a pod's name; undefined for a name that no StatefulSet gives. Works for a pod that is gone, too. */
export function parsePodName(pod: string): { cluster: string; ordinal: number } | undefined {
  const match = /^(.+)-(0|[1-9]\d{0,3})$/.exec(pod);
  return match?.[1] && match[2] ? { cluster: match[1], ordinal: Number(match[2]) } : undefined;
}

/** The Job that would give a pod this name. */
export const jobOfPod = (pod: string): string | undefined => /^(.+)-[a-z0-9]{5}$/.exec(pod)?.[1];

/** The cluster in the name of a Job that is made from the names above. Works for a Job that is gone, too. */
export const clusterOfJob = (job: string): string | undefined =>
  /^(.+)-(backup|verify|restore)(-[a-z0-9-]+)?$/.exec(job)?.[1];

/** The cluster in the name of a doorbell's or pooler's pod, which Kubernetes may have cut short. */
export const clusterOfDeployed = (pod: string): string | undefined =>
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
