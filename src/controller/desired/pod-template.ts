/** Builds the pod template of the members. */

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
} from '../../api/object-names-labels-and-ports.ts';
import { PAIR_KEY } from '../../api/secret-keys-and-values.ts';
import { agentContainer } from '../features/agent/desired-container.ts';
import { memberComponentsEnv } from '../features/components/desired.ts';
import { followVolumesAndMounts } from '../features/follow/desired.ts';
import { configDigest, NO_CONFIG } from './config-digest.ts';
import { podLocalScriptCommand, startCommand } from './config-map-scripts.ts';
import { spreadAmongMembers } from './exclude-doorbell-from-selectors.ts';
import { exporter } from './exporter.ts';
import { initSqlParts } from './init-sql-volume.ts';
import { mergeUserPodTemplate } from './merge-user-pod-template.ts';
import type { PodDefaults } from './operator-settings-types.ts';
import { needsPasswd, PASSWD, podSecurity, restricted, withPasswd } from './pod-security.ts';
import { NATIVE_SIDECARS, opaquePorts } from './service-mesh-annotations.ts';
import { gracePeriodFor } from './shutdown-time.ts';
import { memberResources, memoryLimitOf } from './split-member-resources.ts';

/**
 * The settings that the startup and readiness probes share. Each run costs the node about 40 ms of CPU,
 * mostly in the container runtime, so a pod is probed often only until its member is first ONLINE. Afterwards
 * the role labels take a member out of its Services, and the probe is a fallback for when they cannot be
 * written.
 */
const PROBE: Probe = {
  exec: { command: podLocalScriptCommand('probe.sh') },
  timeoutSeconds: 2,
  successThreshold: 1,
};
/**
 * A failure threshold that the startup probe never reaches. The kubelet would otherwise restart a member that
 * waits, possibly for days, for a clone or for the user.
 */
const NEVER = 2 ** 31 - 1;
/**
 * The initial delay of the startup probe with spec.sleep. A client that wakes the Mysql does not depend on
 * the probe, and early probes would only take CPU from the starting server.
 */
const WAKE_SECONDS = 3;

export function podTemplate(mysql: Mysql, agentImage: string, defaults: PodDefaults = {}): PodTemplateSpec {
  const { name } = mysql.metadata;
  const { podTemplate: user = {} } = mysql.spec;
  const config = configDigest(mysql.spec);
  const annotations = {
    // Without this annotation, the cluster autoscaler treats an emptyDir as data and never removes the node.
    'cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes': 'tmp,run',
    'kubectl.kubernetes.io/default-container': SERVER_CONTAINER,
    ...NATIVE_SIDECARS,
    ...opaquePorts(mysql.spec),
    ...withoutOperatorKeys(user.annotations),
    [ANNOTATION.agentImage]: agentImage,
    ...(config === NO_CONFIG ? {} : { [ANNOTATION.config]: config }),
  };
  const pod = mergeUserPodTemplate(baseMemberPodSpec(mysql, agentImage, defaults), mysql.spec);
  return {
    metadata: {
      labels: { ...withoutOperatorKeys(user.labels), ...ownedLabels(name) },
      annotations,
    },
    spec: mysql.spec.sleep ? spreadAmongMembers(pod) : pod,
  };
}

/**
 * Builds the operator's part of a member's pod, without the user's containers, environment variables and
 * volumes.
 */
export function baseMemberPodSpec(mysql: Mysql, agentImage: string, defaults: PodDefaults): PodSpec {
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
    terminationGracePeriodSeconds:
      user.terminationGracePeriodSeconds ?? gracePeriodFor(memoryLimitOf(server)),
    securityContext: podSecurity(spec, defaults),
    // The CRD does not validate these fields. The API server does so when the StatefulSet is applied.
    affinity: (user.affinity as Affinity | undefined) ?? memberAntiAffinity(name, [NODE, ZONE]),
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
      ...followVolumesAndMounts(spec).volumes,
    ],
  };
}

/**
 * Builds the init container that writes /etc/passwd. It has the server's resources, because a quota requires
 * some and the scheduler does not add an init container's to the others.
 */
const passwdFor = ({ ports, startupProbe, readinessProbe, lifecycle, ...server }: Container): Container => ({
  ...server,
  name: PASSWD.name,
  command: ['bash', `/etc/mysql-operator/${PASSWD.run}`],
});

/**
 * Returns the scheduling settings, pull Secrets and service account that the pods of members and Jobs share.
 */
export const placement = (
  { spec: { podTemplate: user = {} } }: Mysql,
  defaults: PodDefaults,
): Partial<PodSpec> => ({
  ...(user.nodeSelector ? { nodeSelector: user.nodeSelector } : {}),
  ...(user.tolerations ? { tolerations: user.tolerations as Toleration[] } : {}),
  ...(user.priorityClassName ? { priorityClassName: user.priorityClassName } : {}),
  ...pullSecrets(user.imagePullSecrets, defaults.imagePullSecrets),
  // Set both fields, because the API server copies the name into the deprecated `serviceAccount`. If the
  // operator did not own that field too, the account would stay after it was removed from the spec.
  ...(user.serviceAccountName
    ? { serviceAccountName: user.serviceAccountName, serviceAccount: user.serviceAccountName }
    : {}),
});

/**
 * Merges the user's and the installation's image pull Secrets without duplicates, which server-side apply
 * rejects.
 */
function pullSecrets(
  user: PodSpec['imagePullSecrets'] = [],
  installers: readonly string[] = [],
): Partial<PodSpec> {
  const further = installers.filter((name) => !user.some((one) => one.name === name));
  const imagePullSecrets = [...user, ...further.map((name) => ({ name }))];
  return imagePullSecrets.length > 0 ? { imagePullSecrets } : {};
}

/** Returns the volumes that both members and Jobs have, except for the data volume. */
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

/**
 * Returns the volume with the TLS certificate, which omits the CA's private key. A member also starts without
 * the Secret, and its server then presents a certificate that it generated itself.
 */
const tlsVolume = (cluster: string): Volume => ({
  name: 'tls',
  secret: {
    secretName: certificateName(cluster),
    items: Object.values(PAIR_KEY).map((key) => ({ key, path: key })),
    defaultMode: 0o440,
    optional: true,
  },
});

/**
 * A downward API volume with the pod's role label. From it the agent learns how the Services route, without a
 * request to the API server.
 */
const POD_INFO: Volume = {
  name: 'pod-info',
  downwardAPI: {
    defaultMode: 0o444,
    items: [{ path: 'role', fieldRef: { apiVersion: 'v1', fieldPath: `metadata.labels['${LABEL.role}']` } }],
  },
};

/**
 * True if the pod runs its own copy of the scripts, which the `pod-info` volume indicates.
 *
 * Legacy (pods of 78f6dde): The agent of these pods runs from the live ConfigMap and supports only groups, so
 * their members never start standalone.
 */
export const hasOwnScripts = (pod: PodSpec | undefined): boolean =>
  pod?.volumes?.some(({ name }) => name === POD_INFO.name) ?? false;

/**
 * Returns the volume with the agent's Kubernetes API token. It is mounted even if the Secret does not exist,
 * so that changing the operator's MEMBER_ROUTING setting changes no pod.
 */
const agentVolume = (cluster: string): Volume => ({
  name: AGENT_TOKEN_VOLUME,
  secret: { secretName: agentName(cluster), defaultMode: 0o440, optional: true },
});

/**
 * Removes the keys in the operator's domain from the user's labels or annotations. For example, a role label
 * in the template would put every new pod behind the primary Service.
 */
export const withoutOperatorKeys = (labels: Readonly<Record<string, string>> = {}): Record<string, string> =>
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
      ...memberComponentsEnv(mysql.spec),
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
    lifecycle: { preStop: { exec: { command: podLocalScriptCommand('stop.sh') } } },
    securityContext: restricted,
    volumeMounts: [
      ...memberMounts,
      { name: 'tls', mountPath: '/etc/mysql-tls', readOnly: true },
      { name: POD_INFO.name, mountPath: '/etc/mysql-pod', readOnly: true },
      ...initSqlParts(mysql.spec).mounts,
      ...followVolumesAndMounts(mysql.spec).mounts,
    ],
  };
}

export const NODE = 'kubernetes.io/hostname';
const ZONE = 'topology.kubernetes.io/zone';

/**
 * Returns a preferred anti-affinity to the members. Members use it to spread across nodes and zones, and
 * backup Jobs to avoid only the members' nodes.
 */
export const memberAntiAffinity = (name: string, topologyKeys: readonly string[] = [NODE]): Affinity => ({
  podAntiAffinity: {
    preferredDuringSchedulingIgnoredDuringExecution: topologyKeys.map((topologyKey) => ({
      weight: 100,
      podAffinityTerm: { topologyKey, labelSelector: { matchLabels: selectorLabels(name) } },
    })),
  },
});
