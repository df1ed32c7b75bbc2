/** The pod of a pooler. */
import type {
  Affinity,
  Container,
  PodSpec,
  PodTemplateSpec,
  ResourceRequirements,
} from 'kubernetes-types/core/v1.d.ts';
import type { Mysql, MysqlSpec } from '../../../api/mysql.ts';
import {
  ANNOTATION,
  certificateName,
  DOMAIN,
  FIELD_MANAGER,
  LABEL,
  poolerSelector,
  primaryServiceName,
  SQL_PORT,
} from '../../../api/names.ts';
import { PAIR_KEY } from '../../../api/secrets.ts';
import { inheritedLabels } from '../../desired/job-placement.ts';
import { podSecurity, restricted } from '../../desired/pod-security.ts';
import { NODE, placement, withoutOwn } from '../../desired/pod-template.ts';
import { quotaLimits } from '../../desired/quota-limits.ts';
import type { PodDefaults } from '../../desired/settings.ts';
import { DRAIN, LIMITER_LISTENS, limiterConfig, MOUNTS, routerConfig, START } from './desired-router.ts';

const IMAGE = 'container-registry.oracle.com/mysql/community-router:9.7';
const GRACE_SECONDS = 300;

export interface PoolerSettings {
  /** For each pod. */
  readonly serverConnections: number;
  readonly requiresTls: boolean;
  readonly hasIpv6: boolean;
  /** A digest. Router reads its certificate only when it starts. */
  readonly certificate: string;
}

type Role = keyof typeof START;
/** In an annotation and not a ConfigMap, so a pod keeps the configuration that it started with. */
const configKey = (role: string): string => `${DOMAIN}/${role}-config`;

/** The share that a pod has started with. */
export const serverConnectionsOf = ({ metadata }: PodTemplateSpec): number =>
  Number(
    /^max_total_connections=(\d+)$/m.exec(metadata?.annotations?.[configKey('limiter')] ?? '')?.[1] ?? 0,
  );

export function poolerPod(mysql: Mysql, settings: PoolerSettings, defaults: PodDefaults): PodTemplateSpec {
  const { labels, annotations } = mysql.spec.pooler?.podTemplate ?? {};
  return {
    metadata: {
      labels: {
        ...withoutOwn({ ...inheritedLabels(mysql), ...labels }),
        ...poolerSelector(mysql.metadata.name),
        [LABEL.managedBy]: FIELD_MANAGER,
      },
      annotations: {
        // not the members': a change of those is how people restart them
        ...withoutOwn(annotations),
        'kubectl.kubernetes.io/default-container': 'router',
        [ANNOTATION.certificate]: settings.certificate,
        [configKey('router')]: routerConfig(settings.serverConnections, settings.requiresTls),
        [configKey('limiter')]: limiterConfig(settings.serverConnections),
      },
    },
    spec: podSpec(mysql, settings, defaults),
  };
}

function podSpec(mysql: Mysql, settings: PoolerSettings, defaults: PodDefaults): PodSpec {
  const { name } = mysql.metadata;
  const own = mysql.spec.pooler?.podTemplate ?? {};
  const spec = { ...mysql.spec, podTemplate: { ...mysql.spec.podTemplate, ...own } };
  const nodeAffinity = (mysql.spec.podTemplate?.affinity as Affinity | undefined)?.nodeAffinity;
  const affinity = own.affinity ?? (nodeAffinity && { nodeAffinity });
  return {
    automountServiceAccountToken: false,
    enableServiceLinks: false,
    terminationGracePeriodSeconds: own.terminationGracePeriodSeconds ?? GRACE_SECONDS,
    securityContext: podSecurity(spec, defaults),
    ...placement({ ...mysql, spec }, defaults),
    ...(affinity && { affinity }),
    topologySpreadConstraints:
      (own.topologySpreadConstraints as PodSpec['topologySpreadConstraints']) ?? spread(name),
    containers: containers(mysql, settings, defaults),
    volumes: [
      {
        name: 'config',
        downwardAPI: {
          defaultMode: 0o444,
          items: Object.keys(START).map((path) => ({
            path,
            fieldRef: { apiVersion: 'v1', fieldPath: `metadata.annotations['${configKey(path)}']` },
          })),
        },
      },
      {
        name: 'tls',
        secret: {
          secretName: certificateName(name),
          items: Object.values(PAIR_KEY).map((key) => ({ key, path: key })),
          defaultMode: 0o440,
        },
      },
    ],
  };
}

/** By revision, or the pods that a rollout replaces would decide where the new ones go. Not by zone: nodes without that label would not be scored. */
const spread = (cluster: string): NonNullable<PodSpec['topologySpreadConstraints']> => [
  {
    topologyKey: NODE,
    maxSkew: 1,
    whenUnsatisfiable: 'ScheduleAnyway',
    labelSelector: { matchLabels: poolerSelector(cluster) },
    matchLabelKeys: ['pod-template-hash'],
  },
];

function containers(
  { metadata: { name, namespace }, spec }: Mysql,
  { hasIpv6 }: PoolerSettings,
  { poolerImage = IMAGE }: PodDefaults,
): Container[] {
  const base = (role: Role, ...volumes: (keyof typeof MOUNTS)[]): Container => ({
    name: role,
    image: spec.pooler?.image ?? poolerImage,
    command: START[role],
    resources: (spec.pooler?.resources as ResourceRequirements | undefined) ?? resources(spec, role),
    lifecycle: { preStop: { exec: { command: DRAIN } } },
    terminationMessagePolicy: 'FallbackToLogsOnError',
    securityContext: restricted,
    volumeMounts: volumes.map((name) => ({ name, mountPath: MOUNTS[name], readOnly: true })),
  });
  const startup = { periodSeconds: 1, timeoutSeconds: 5, failureThreshold: 120 };
  return [
    {
      ...base('router', 'config', 'tls'),
      env: [{ name: 'LISTEN_HOST', value: hasIpv6 ? '::' : '0.0.0.0' }],
      // not `mysql`: PodMonitors take a pod with that port for a member
      ports: [{ name: 'sql', containerPort: SQL_PORT, protocol: 'TCP' }],
      // it greets by itself, so these reach no server
      startupProbe: { tcpSocket: { port: SQL_PORT }, ...startup },
      readinessProbe: { tcpSocket: { port: SQL_PORT }, periodSeconds: 10, timeoutSeconds: 5 },
    },
    {
      ...base('limiter', 'config'),
      env: [{ name: 'PRIMARY', value: `${primaryServiceName(name)}.${namespace}.svc:${SQL_PORT}` }],
      startupProbe: { exec: { command: LIMITER_LISTENS }, ...startup },
    },
  ];
}

const resources = (spec: MysqlSpec, role: Role): ResourceRequirements => ({
  requests: { cpu: '50m', memory: role === 'router' ? '64Mi' : '32Mi' },
  limits: { memory: role === 'router' ? '512Mi' : '128Mi', ...quotaLimits(spec, '1') },
});
