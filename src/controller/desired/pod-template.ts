/** The pod of a member. */
import type {
  Affinity,
  Container,
  PodSpec,
  PodTemplateSpec,
  Probe,
  Toleration,
  TopologySpreadConstraint,
  Volume,
  VolumeMount,
} from 'kubernetes-types/core/v1.d.ts';
import type { Mysql } from '../../api/mysql.ts';
import {
  AGENT_TOKEN_VOLUME,
  ANNOTATION,
  agentName,
  certificateName,
  configMapName,
  DOMAIN,
  GROUP_PORT_57,
  LABEL,
  nodesServiceName,
  ownedLabels,
  SERVER_CONTAINER,
  SQL_PORT,
  secretName,
  selectorLabels,
} from '../../api/names.ts';
import { PAIR_KEY } from '../../api/secrets.ts';
import { agentContainer } from '../features/agent/desired-container.ts';
import { followParts } from '../features/follow/desired.ts';
import { configDigest, NO_CONFIG } from './config-digest.ts';
import { exporter } from './exporter.ts';
import { initSqlParts } from './init-sql.ts';
import { memberResources } from './member-resources.ts';
import { spreadAmongMembers } from './members-only.ts';
import { NATIVE_SIDECARS } from './native-sidecars.ts';
import { withAdditions } from './pod-additions.ts';
import { needsPasswd, PASSWD, podSecurity, restricted, withPasswd } from './pod-security.ts';
import { ownCopyCommand, startCommand } from './script-keys.ts';
import type { PodDefaults } from './settings.ts';

/** Seconds. First stop.sh hands the primary over (it waits up to 45 s for that), then mysqld shuts down cleanly. */
const GRACE_SECONDS = 120;

/**
 * Each run of a probe costs the node some 40 ms of CPU, most of it in the container runtime. So the pod is probed often only until its member is
 * ONLINE for the first time. After that the role labels take a member out of its Services, and the probe is there for when nobody can write them.
 */
const PROBE: Probe = {
  exec: { command: ownCopyCommand('probe.sh') },
  timeoutSeconds: 2,
  successThreshold: 1,
};
/** The kubelet restarts a container after so many failures of its startup probe. But a member may wait for days, for a clone or for a person. */
const NEVER = 2 ** 31 - 1;
/** A waking client needs no probe, and the first ones would only take CPU from the server that it waits for. */
const WAKE_SECONDS = 3;

export function podTemplate(mysql: Mysql, agentImage: string, defaults: PodDefaults = {}): PodTemplateSpec {
  const { name } = mysql.metadata;
  const { podTemplate: user = {} } = mysql.spec;
  const config = configDigest(mysql.spec);
  const annotations = {
    // the cluster autoscaler takes an emptyDir for data, and would keep the node
    'cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes': 'tmp,run',
    'kubectl.kubernetes.io/default-container': SERVER_CONTAINER,
    ...NATIVE_SIDECARS,
    ...withoutOwn(user.annotations),
    [ANNOTATION.agentImage]: agentImage,
    ...(config === NO_CONFIG ? {} : { [ANNOTATION.config]: config }),
  };
  const pod = withAdditions(ownPod(mysql, agentImage, defaults), mysql.spec);
  return {
    metadata: {
      labels: { ...withoutOwn(user.labels), ...ownedLabels(name) },
      annotations,
    },
    spec: mysql.spec.sleep ? spreadAmongMembers(pod) : pod,
  };
}

/** Without the user's containers, variables and volumes. */
export function ownPod(mysql: Mysql, agentImage: string, defaults: PodDefaults): PodSpec {
  const {
    metadata: { name },
    spec,
  } = mysql;
  const { podTemplate: user = {} } = spec;
  const hasPasswd = needsPasswd(spec, defaults);
  const server = hasPasswd ? withPasswd(container(mysql)) : container(mysql);
  return {
    automountServiceAccountToken: false,
    enableServiceLinks: false,
    terminationGracePeriodSeconds: GRACE_SECONDS,
    securityContext: podSecurity(spec, defaults),
    // the CRD leaves these fields open: the API server validates them when the StatefulSet is applied
    affinity: (user.affinity as Affinity | undefined) ?? apartFromMembers(name, [NODE, ZONE]),
    ...placement(mysql, defaults),
    ...(user.topologySpreadConstraints
      ? { topologySpreadConstraints: user.topologySpreadConstraints as unknown as TopologySpreadConstraint[] }
      : {}),
    ...(hasPasswd && { initContainers: [passwdFor(container(mysql))] }),
    containers: [server, ...exporter(mysql, defaults), agentContainer(spec, agentImage, server)],
    volumes: [
      ...memberVolumes(mysql),
      tlsVolume(name),
      POD_INFO,
      agentVolume(name),
      ...initSqlParts(spec).volumes,
      ...followParts(spec).volumes,
    ],
  };
}

/** With the server's resources, which a quota asks for and the scheduler counts only once. */
const passwdFor = ({ ports, startupProbe, readinessProbe, lifecycle, ...server }: Container): Container => ({
  ...server,
  name: PASSWD.name,
  command: ['bash', `/etc/mysql-operator/${PASSWD.run}`],
});

/** Where the pods may run and as whom: the same for members and for the pods of backup Jobs. */
export const placement = (
  { spec: { podTemplate: user = {} } }: Mysql,
  defaults: PodDefaults,
): Partial<PodSpec> => ({
  ...(user.nodeSelector ? { nodeSelector: user.nodeSelector } : {}),
  ...(user.tolerations ? { tolerations: user.tolerations as Toleration[] } : {}),
  ...(user.priorityClassName ? { priorityClassName: user.priorityClassName } : {}),
  ...pullSecrets(user.imagePullSecrets, defaults.imagePullSecrets),
  // Both fields: the API server copies the name into the old field `serviceAccount`. If this apply did not own it, the account would stay when
  // the spec drops it.
  ...(user.serviceAccountName
    ? { serviceAccountName: user.serviceAccountName, serviceAccount: user.serviceAccountName }
    : {}),
});

/** Each name once: the API server refuses to apply a list with a key twice. */
function pullSecrets(
  user: PodSpec['imagePullSecrets'] = [],
  installers: readonly string[] = [],
): Partial<PodSpec> {
  const further = installers.filter((name) => !user.some((one) => one.name === name));
  const imagePullSecrets = [...user, ...further.map((name) => ({ name }))];
  return imagePullSecrets.length > 0 ? { imagePullSecrets } : {};
}

/** All but the data. */
export const memberVolumes = (mysql: Mysql): Volume[] => [
  { name: 'config', configMap: { name: configMapName(mysql.metadata.name), defaultMode: 0o444 } },
  {
    name: 'credentials',
    projected: {
      defaultMode: 0o440,
      sources: [
        { secret: { name: secretName(mysql.metadata.name) } },
        ...(mysql.spec.credentialsSecret
          ? [
              {
                secret: {
                  name: mysql.spec.credentialsSecret,
                  items: [{ key: 'root-password', path: 'user-root-password' }],
                },
              },
            ]
          : []),
      ],
    },
  },
  { name: 'tmp', emptyDir: {} },
  { name: 'run', emptyDir: {} },
];
export const memberMounts: VolumeMount[] = [
  { name: 'data', mountPath: '/var/lib/mysql' },
  { name: 'config', mountPath: '/etc/mysql-operator', readOnly: true },
  { name: 'credentials', mountPath: '/etc/mysql-credentials', readOnly: true },
  { name: 'tmp', mountPath: '/tmp' },
  { name: 'run', mountPath: '/var/run/mysqld' },
];

/** Without the key of the CA. A member starts without the Secret, too: its server then shows the certificate that it has made itself. */
const tlsVolume = (cluster: string): Volume => ({
  name: 'tls',
  secret: {
    secretName: certificateName(cluster),
    items: Object.values(PAIR_KEY).map((key) => ({ key, path: key })),
    defaultMode: 0o440,
    optional: true,
  },
});

/** Tells the member agent where the Services lead, without a request to the API server. */
const POD_INFO: Volume = {
  name: 'pod-info',
  downwardAPI: {
    defaultMode: 0o444,
    items: [{ path: 'role', fieldRef: { apiVersion: 'v1', fieldPath: `metadata.labels['${LABEL.role}']` } }],
  },
};

/** False for a pod of the release whose agent ran from the live ConfigMap, and knew only groups. */
export const hasOwnScripts = (pod: PodSpec | undefined): boolean =>
  pod?.volumes?.some(({ name }) => name === POD_INFO.name) ?? false;

/** Mounted also where there is no such Secret, so that switching member routing on or off changes no pod. */
const agentVolume = (cluster: string): Volume => ({
  name: AGENT_TOKEN_VOLUME,
  secret: { secretName: agentName(cluster), defaultMode: 0o440, optional: true },
});

/** A role label in the template would put every new pod behind the primary Service. */
export const withoutOwn = (labels: Readonly<Record<string, string>> = {}): Record<string, string> =>
  Object.fromEntries(Object.entries(labels).filter(([key]) => !key.startsWith(`${DOMAIN}/`)));

function container(mysql: Mysql): Container {
  const { name } = mysql.metadata;
  const { server: resources, env: sizing } = memberResources(mysql.spec);
  return {
    name: SERVER_CONTAINER,
    image: mysql.spec.image,
    command: startCommand('run.sh'),
    env: [
      { name: 'POD_NAME', valueFrom: { fieldRef: { apiVersion: 'v1', fieldPath: 'metadata.name' } } },
      {
        name: 'POD_NAMESPACE',
        valueFrom: { fieldRef: { apiVersion: 'v1', fieldPath: 'metadata.namespace' } },
      },
      { name: 'POD_IP', valueFrom: { fieldRef: { apiVersion: 'v1', fieldPath: 'status.podIP' } } },
      { name: 'CLUSTER', value: name },
      { name: 'NODES_SERVICE', value: nodesServiceName(name) },
      ...initSqlParts(mysql.spec).env,
      ...(mysql.spec.metrics ? [{ name: 'METRICS', value: 'on' }] : []),
      ...sizing,
    ],
    ports: [
      { name: 'mysql', containerPort: SQL_PORT, protocol: 'TCP' },
      { name: 'group', containerPort: GROUP_PORT_57, protocol: 'TCP' },
    ],
    ...(resources && { resources }),
    startupProbe: {
      ...PROBE,
      ...(mysql.spec.sleep && { initialDelaySeconds: WAKE_SECONDS }),
      periodSeconds: 1,
      failureThreshold: NEVER,
    },
    readinessProbe: { ...PROBE, periodSeconds: 30, failureThreshold: 1 },
    lifecycle: { preStop: { exec: { command: ownCopyCommand('stop.sh') } } },
    securityContext: restricted,
    volumeMounts: [
      ...memberMounts,
      { name: 'tls', mountPath: '/etc/mysql-tls', readOnly: true },
      { name: POD_INFO.name, mountPath: '/etc/mysql-pod', readOnly: true },
      ...initSqlParts(mysql.spec).mounts,
      ...followParts(mysql.spec).mounts,
    ],
  };
}

export const NODE = 'kubernetes.io/hostname';
const ZONE = 'topology.kubernetes.io/zone';

/** Members avoid each other's nodes and zones where there are enough of them. The Jobs that copy them avoid only their nodes. */
export const apartFromMembers = (name: string, topologyKeys: readonly string[] = [NODE]): Affinity => ({
  podAntiAffinity: {
    preferredDuringSchedulingIgnoredDuringExecution: topologyKeys.map((topologyKey) => ({
      weight: 100,
      podAffinityTerm: { topologyKey, labelSelector: { matchLabels: selectorLabels(name) } },
    })),
  },
});
