/** Builds the pod template of the connection pooler (src/pooler). */
import type { Affinity, Container, PodSpec, PodTemplateSpec, Volume } from 'kubernetes-types/core/v1.d.ts';
import type { Mysql } from '../../../api/mysql.ts';
import {
  certificateName,
  DOMAIN,
  FIELD_MANAGER,
  LABEL,
  POOLER_CONTAINER,
  POOLER_STATUS_PORT,
  poolerSelector,
  primaryServiceName,
  SQL_PORT,
  secretName,
} from '../../../api/object-names-labels-and-ports.ts';
import { poolerReplicas } from '../../../api/pooler-sizing.ts';
import { PAIR_KEY, POOLER_KEY } from '../../../api/secret-keys-and-values.ts';
import { inheritedLabels } from '../../desired/job-affinity-and-metadata.ts';
import type { PodDefaults } from '../../desired/operator-settings-types.ts';
import { podSecurity, restricted } from '../../desired/pod-security.ts';
import { NODE, placement, withoutOperatorKeys } from '../../desired/pod-template.ts';
import { NATIVE_SIDECARS } from '../../desired/service-mesh-annotations.ts';
import { nodeFlagsWithin, poolerResources } from './desired-cpu-and-memory.ts';

const GRACE_SECONDS = 300;

export interface PodSettings {
  /** The operator's own image, which contains the pooler. */
  readonly image: string;
  readonly notifyUrl: string;
  /** The maximum number of server connections for each pod. */
  readonly serverConnections: number;
}

const SHARE_VARIABLE = 'SERVER_CONNECTIONS';
/**
 * The annotation with the connection limit of a MySQL Router pod.
 *
 * Legacy (pods of ab5f151): Pooler pods of that release run MySQL Router, so their connection limit is read
 * from an annotation.
 */
const ROUTER_LIMITS = `${DOMAIN}/limiter-config`;

/** Returns the limit of server connections with which a pooler pod was started. */
export function serverConnectionsOf({ metadata, spec }: PodTemplateSpec): number {
  const env = spec?.containers.find(({ name }) => name === POOLER_CONTAINER)?.env;
  return Number(
    env?.find(({ name }) => name === SHARE_VARIABLE)?.value ??
      /^max_total_connections=(\d+)$/m.exec(metadata?.annotations?.[ROUTER_LIMITS] ?? '')?.[1] ??
      0,
  );
}

export function poolerPod(mysql: Mysql, settings: PodSettings, defaults: PodDefaults): PodTemplateSpec {
  const { labels, annotations } = mysql.spec.pooler?.podTemplate ?? {};
  return {
    metadata: {
      labels: {
        ...withoutOperatorKeys({ ...inheritedLabels(mysql), ...labels }),
        ...poolerSelector(mysql.metadata.name),
        [LABEL.managedBy]: FIELD_MANAGER,
      },
      // The members' annotations are not inherited, because users change them to restart the members.
      annotations: {
        ...NATIVE_SIDECARS,
        ...withoutOperatorKeys(annotations),
        'kubectl.kubernetes.io/default-container': POOLER_CONTAINER,
      },
    },
    spec: podSpec(mysql, settings, defaults),
  };
}

function podSpec(mysql: Mysql, settings: PodSettings, defaults: PodDefaults): PodSpec {
  const { name } = mysql.metadata;
  const own = mysql.spec.pooler?.podTemplate ?? {};
  const spec = { ...mysql.spec, podTemplate: { ...mysql.spec.podTemplate, ...own } };
  const nodeAffinity = (mysql.spec.podTemplate?.affinity as Affinity | undefined)?.nodeAffinity;
  const affinity = own.affinity ?? (nodeAffinity && { nodeAffinity });
  const graceSeconds = own.terminationGracePeriodSeconds ?? GRACE_SECONDS;
  return {
    automountServiceAccountToken: false,
    enableServiceLinks: false,
    terminationGracePeriodSeconds: graceSeconds,
    securityContext: podSecurity(spec, defaults),
    ...placement({ ...mysql, spec }, defaults),
    ...(affinity && { affinity }),
    topologySpreadConstraints:
      (own.topologySpreadConstraints as PodSpec['topologySpreadConstraints']) ?? spread(name),
    containers: [container(mysql, settings, graceSeconds)],
    volumes: [
      secretVolume('tls', certificateName(name), Object.values(PAIR_KEY)),
      // The key is optional, because the pooler can serve without its own account, and the kubelet mounts the
      // key once it exists.
      secretVolume('credentials', secretName(name), [POOLER_KEY], { optional: true }),
    ],
  };
}

/**
 * Builds a volume with only the given keys of a Secret. The Secrets also hold the CA's private key and root's
 * password, which the pooler must not see.
 */
const secretVolume = (
  name: string,
  secret: string,
  keys: readonly string[],
  options: { readonly optional?: true } = {},
): Volume => ({
  name,
  secret: {
    secretName: secret,
    items: keys.map((key) => ({ key, path: key })),
    defaultMode: 0o440,
    ...options,
  },
});

/**
 * Spreads the pooler pods over nodes. Each revision is spread separately, or the old pods of a rollout would
 * determine where the new ones go. Zones are not used, because the scheduler would not score nodes without a
 * zone label.
 */
const spread = (cluster: string): NonNullable<PodSpec['topologySpreadConstraints']> => [
  {
    topologyKey: NODE,
    maxSkew: 1,
    whenUnsatisfiable: 'ScheduleAnyway',
    labelSelector: { matchLabels: poolerSelector(cluster) },
    matchLabelKeys: ['pod-template-hash'],
  },
];

function container(
  { metadata: { name, namespace }, spec }: Mysql,
  { image, notifyUrl, serverConnections }: PodSettings,
  graceSeconds: number,
): Container {
  const resources = poolerResources(spec);
  const variables = {
    DATABASE: `${namespace}/${name}`,
    PRIMARY: `${primaryServiceName(name)}.${namespace}.svc:${SQL_PORT}`,
    [SHARE_VARIABLE]: serverConnections,
    // Use the replica count of a running Mysql, so that hibernation does not change the template.
    PODS: poolerReplicas({ ...spec, size: 1 }),
    GRACE_SECONDS: graceSeconds,
    NUDGE_URL: notifyUrl,
  };
  // The status endpoint does not contact MySQL, so a probe never wakes a sleeping Mysql.
  const report = { httpGet: { port: POOLER_STATUS_PORT }, timeoutSeconds: 5 };
  return {
    name: POOLER_CONTAINER,
    image,
    imagePullPolicy: 'IfNotPresent',
    command: ['node', ...nodeFlagsWithin(resources), '/app/pooler.cjs'],
    env: Object.entries(variables).map(([variable, value]) => ({ name: variable, value: `${value}` })),
    // The ports must not be named `mysql` or `metrics`, or PodMonitors would treat the pod as a member.
    ports: [
      { name: 'sql', containerPort: SQL_PORT, protocol: 'TCP' },
      { name: 'status', containerPort: POOLER_STATUS_PORT, protocol: 'TCP' },
    ],
    resources,
    startupProbe: { ...report, periodSeconds: 1, failureThreshold: 120 },
    readinessProbe: { ...report, periodSeconds: 10 },
    terminationMessagePolicy: 'FallbackToLogsOnError',
    securityContext: restricted,
    volumeMounts: [
      { name: 'tls', mountPath: '/etc/mysql-tls', readOnly: true },
      { name: 'credentials', mountPath: '/etc/mysql-credentials', readOnly: true },
    ],
  };
}
