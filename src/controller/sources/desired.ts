/**
 * Builds the objects of a MysqlSource: the ConfigMap that stores its position in the binary log, the
 * ServiceAccount, Role and RoleBinding with which its pod updates that ConfigMap, and its Deployment.
 */

import type { Deployment } from 'kubernetes-types/apps/v1.d.ts';
import type { Affinity, ConfigMap, Container, PodSpec, ServiceAccount } from 'kubernetes-types/core/v1.d.ts';
import type { ObjectMeta } from 'kubernetes-types/meta/v1.d.ts';
import type { Role, RoleBinding } from 'kubernetes-types/rbac/v1.d.ts';
import type { Named } from '../../api/kubernetes-object.ts';
import type { Mysql } from '../../api/mysql.ts';
import {
  API_VERSION,
  awakeServiceName,
  certificateName,
  connectionSecretName,
  FIELD_MANAGER,
  LABEL,
  podHost,
  podName,
  primaryServiceName,
  refOf,
  SOURCE_KIND,
  SQL_PORT,
} from '../../api/object-names-labels-and-ports.ts';
import { EARLIER_CERTIFICATES_KEY, PAIR_KEY } from '../../api/secret-keys-and-values.ts';
import {
  HEADERS_FOLDERS,
  isAtRest,
  type MysqlSource,
  SOURCE_STATUS_PORT,
  SOURCE_USER,
  type SourceSettings,
  skipOf,
  sourceObjectName,
  sourceSelector,
} from '../../api/source.ts';
import { LOST_POSITION } from '../../api/source-record.ts';
import { BUFFER_COLLECTION_FLAGS } from '../../util/collect-buffers.ts';
import { inheritedAnnotations, inheritedLabels } from '../desired/job-affinity-and-metadata.ts';
import { quotaLimits } from '../desired/limits-for-resource-quota.ts';
import { leavingLostNodes } from '../desired/lost-node-tolerations.ts';
import type { DesiredSettings } from '../desired/operator-settings-types.ts';
import { withCommonMetadata } from '../desired/owner-references.ts';
import { podSecurity, restricted } from '../desired/pod-security.ts';
import { placement, withoutOperatorKeys } from '../desired/pod-template.ts';
import { RBAC, sameNameRoleBinding } from '../desired/role-binding.ts';
import { NATIVE_SIDECARS } from '../desired/service-mesh-annotations.ts';
import type { Sinks } from './resolve-sink.ts';

export interface SourceContext {
  readonly source: MysqlSource;
  readonly mysql: Mysql;
  readonly sinks: Sinks;
  /** The operator's own image, which contains the source's program. */
  readonly image: string;
  readonly settings: Pick<DesiredSettings, 'notifyUrl' | 'podDefaults'>;
  /** The name of the pods' ServiceAccount. */
  readonly account: string;
  /** True if a pod is stuck in Terminating, as on a node that has lost power. */
  readonly hasLostPod: boolean;
}

/** These flags keep the young generation small, and make V8 free the buffers of large rows soon. */
export const SOURCE_NODE_FLAGS: readonly string[] = [
  '--min-semi-space-size=4',
  '--max-semi-space-size=4',
  ...BUFFER_COLLECTION_FLAGS,
  '--max-old-space-size=256',
  '--v8-pool-size=1',
];

const labelsOf = ({ metadata }: MysqlSource): Record<string, string> => ({
  ...sourceSelector(metadata.name),
  [LABEL.managedBy]: FIELD_MANAGER,
});

function metadataOf({ source, mysql }: SourceContext): ObjectMeta & Named['metadata'] {
  const { name, namespace, uid } = source.metadata;
  return {
    name: sourceObjectName(name),
    namespace,
    ...withCommonMetadata(mysql, { labels: labelsOf(source) }),
    ownerReferences: [
      { apiVersion: API_VERSION, kind: SOURCE_KIND, name, uid, controller: true, blockOwnerDeletion: false },
    ],
  };
}

/**
 * Returns the ConfigMap for the source's position. Only the pod writes its data, with one exception: if it is
 * created (`isNew`) for a source that has already started, it marks the position as lost. The source then
 * stops with PositionLost, instead of silently starting over and missing changes.
 */
export const sourceRecord = (context: SourceContext, isNew: boolean): Named<ConfigMap> => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: metadataOf(context),
  ...(isNew && context.source.status?.startedAt && { data: { position: LOST_POSITION } }),
});

export const sourceAccount = (context: SourceContext): Named<ServiceAccount> => ({
  apiVersion: 'v1',
  kind: 'ServiceAccount',
  metadata: { ...metadataOf(context), name: context.account },
});

export function sourceRole(context: SourceContext): Named<Role> {
  const metadata = metadataOf(context);
  return {
    apiVersion: `${RBAC}/v1`,
    kind: 'Role',
    metadata,
    rules: [
      { apiGroups: [''], resources: ['configmaps'], resourceNames: [metadata.name], verbs: ['get', 'patch'] },
    ],
  };
}

export const sourceRoleBinding = (context: SourceContext): Named<RoleBinding> => ({
  ...sameNameRoleBinding(metadataOf(context)),
  subjects: [{ kind: 'ServiceAccount', name: context.account, namespace: context.source.metadata.namespace }],
});

export function sourceDeployment(context: SourceContext): Named<Deployment> {
  const { source, mysql } = context;
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: metadataOf(context),
    spec: {
      replicas: isAtRest(mysql) ? 0 : (source.spec.replicas ?? 1),
      revisionHistoryLimit: 1,
      // Use Recreate, because an old pod beside a new one would send events twice. But Recreate waits forever
      // for a pod that is stuck in Terminating, so use RollingUpdate while there is one.
      strategy: context.hasLostPod
        ? { type: 'RollingUpdate', rollingUpdate: { maxSurge: 0, maxUnavailable: '100%' } }
        : { type: 'Recreate' },
      selector: { matchLabels: sourceSelector(source.metadata.name) },
      template: {
        metadata: {
          labels: {
            ...withoutOperatorKeys(inheritedLabels(mysql)),
            ...labelsOf(source),
            [LABEL.sourceOf]: mysql.metadata.name,
          },
          annotations: { ...inheritedAnnotations(mysql), ...NATIVE_SIDECARS },
        },
        spec: podSpec(context),
      },
    },
  };
}

function podSpec(context: SourceContext): PodSpec {
  const { source, mysql, settings, account } = context;
  const { podDefaults = {} } = settings;
  const { name } = mysql.metadata;
  const nodeAffinity = (mysql.spec.podTemplate?.affinity as Affinity | undefined)?.nodeAffinity;
  const secret = (secretName: string, ...keys: string[]) => ({
    secretName,
    items: keys.map((key) => ({ key, path: key })),
    defaultMode: 0o440,
  });
  const place = placement(mysql, podDefaults);
  const apart = {
    labelSelector: { matchLabels: sourceSelector(source.metadata.name) },
    topologyKey: 'kubernetes.io/hostname',
  };
  const affinity: Affinity = {
    ...(nodeAffinity && { nodeAffinity }),
    ...((source.spec.replicas ?? 1) > 1 && {
      podAntiAffinity: {
        preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, podAffinityTerm: apart }],
      },
    }),
  };
  return {
    ...place,
    tolerations: leavingLostNodes(place.tolerations),
    serviceAccountName: account,
    serviceAccount: account,
    enableServiceLinks: false,
    securityContext: podSecurity(mysql.spec, podDefaults),
    ...(Object.keys(affinity).length > 0 && { affinity }),
    containers: [container(context)],
    // Mount only the certificates from the TLS Secret, because it also has private keys.
    volumes: [
      {
        name: 'tls',
        secret: {
          ...secret(certificateName(name), PAIR_KEY.certificate, EARLIER_CERTIFICATES_KEY),
          optional: true,
        },
      },
      { name: 'credentials', secret: secret(connectionSecretName(name, SOURCE_USER), 'password') },
      ...headerSecrets(context).map(({ name, secretName }) => ({
        name,
        secret: { secretName, defaultMode: 0o440 },
      })),
    ],
  };
}

const headerSecrets = ({ sinks }: SourceContext): { name: string; secretName: string; mountPath: string }[] =>
  (['sink', 'deadLetterSink'] as const).flatMap((which) => {
    const [secretName, mountPath] = [sinks[which]?.headersFrom, HEADERS_FOLDERS[which]];
    return secretName ? { name: mountPath.replace('/etc/', ''), secretName, mountPath } : [];
  });

/** Converts an ISO 8601 duration of the CRD, such as PT1M30S, into milliseconds. */
function millisecondsOf(duration: string): number {
  const [, hours = 0, minutes = 0, seconds = 0] =
    /^PT(?:(\d+)H)?(?:(\d+)M)?(?:([\d.]+)S)?$/.exec(duration) ?? [];
  return Math.round(((Number(hours) * 60 + Number(minutes)) * 60 + Number(seconds)) * 1_000);
}

/** Returns the settings that the source's pod gets for a MysqlSource. */
export function sourceSettings({
  source,
  mysql,
  sinks,
}: Pick<SourceContext, 'source' | 'mysql' | 'sinks'>): SourceSettings {
  const { tables, excludeTables = [], excludeColumns = [], includeColumns = [] } = source.spec;
  const { excludeOperations = [], startAt, backfill, replicas = 1, ceOverrides, delivery = {} } = source.spec;
  const { retry, backoffPolicy = 'exponential', backoffDelay = 'PT0.2S', timeout = 'PT30S' } = delivery;
  const skip = skipOf(source);
  return {
    ...refOf(source),
    mysqlUid: mysql.metadata.uid,
    tables,
    excludeTables,
    excludeColumns,
    includeColumns,
    excludeOperations,
    ...(startAt && { startAt }),
    ...(backfill && {
      backfill: { id: backfill.id, tables: backfill.tables ?? tables, isChosen: 'tables' in backfill },
    }),
    concurrency: delivery.concurrency ?? 1,
    orderBy: delivery.orderBy ?? 'Row',
    ...(replicas > 1 && { takesTurns: true }),
    extensions: ceOverrides?.extensions ?? {},
    ...sinks,
    ...(retry !== undefined && { retries: retry }),
    backoff: { policy: backoffPolicy, delayMs: millisecondsOf(backoffDelay) },
    timeoutMs: millisecondsOf(timeout),
    ...(skip && { skip }),
  };
}

function container(context: SourceContext): Container {
  const { mysql, image, settings } = context;
  const { name, namespace } = mysql.metadata;
  // With spec.sleep, use the Service that leads only to a running primary. A connection to the primary
  // Service would wake a Mysql that is falling asleep.
  const service = mysql.spec.sleep ? awakeServiceName(name) : primaryServiceName(name);
  const members = Array.from({ length: mysql.spec.size }, (_, ordinal) =>
    podHost(refOf(mysql), podName(name, ordinal)),
  );
  return {
    name: 'source',
    image,
    imagePullPolicy: 'IfNotPresent',
    command: ['node', ...SOURCE_NODE_FLAGS, '/app/source.cjs'],
    env: [
      // Kubernetes would expand $(NAME) in a value, so write each dollar sign as a JSON escape.
      { name: 'SOURCE_SETTINGS', value: JSON.stringify(sourceSettings(context)).replaceAll('$', '\\u0024') },
      { name: 'PRIMARY', value: `${service}.${namespace}.svc:${SQL_PORT}` },
      { name: 'MEMBERS', value: members.map((host) => `${host}:${SQL_PORT}`).join() },
      { name: 'NUDGE_URL', value: settings.notifyUrl },
      { name: 'POD_NAME', valueFrom: { fieldRef: { apiVersion: 'v1', fieldPath: 'metadata.name' } } },
    ],
    ports: [{ name: 'status', containerPort: SOURCE_STATUS_PORT, protocol: 'TCP' }],
    resources: {
      requests: { cpu: '50m', memory: '96Mi' },
      limits: { memory: '512Mi', ...quotaLimits(mysql.spec, '1') },
    },
    startupProbe: {
      httpGet: { path: '/metrics', port: SOURCE_STATUS_PORT },
      periodSeconds: 1,
      failureThreshold: 120,
    },
    readinessProbe: { httpGet: { port: SOURCE_STATUS_PORT }, periodSeconds: 2, timeoutSeconds: 5 },
    terminationMessagePolicy: 'FallbackToLogsOnError',
    securityContext: restricted,
    volumeMounts: [
      { name: 'tls', mountPath: '/etc/mysql-tls', readOnly: true },
      { name: 'credentials', mountPath: '/etc/mysql-credentials', readOnly: true },
      ...headerSecrets(context).map(({ name, mountPath }) => ({ name, mountPath, readOnly: true })),
    ],
  };
}
