/**
 * Builds the Jobs that back up, restore and verify. Each runs containers in sequence on one volume: those
 * with the operator's image access the bucket, and those with the members' image run a temporary mysqld that
 * only the Job uses. The last step may have such a server beside it. The pods have no Kubernetes permissions.
 * They lack the cluster label, because the Services select by it.
 */

import type { JobSpec, JobTemplateSpec } from 'kubernetes-types/batch/v1.d.ts';
import type { Container, EnvVar, Volume } from 'kubernetes-types/core/v1.d.ts';
import type { Mysql, MysqlSpec } from '../../api/mysql.ts';
import {
  ANNOTATION,
  FIELD_MANAGER,
  jobSelector,
  LABEL,
  nodesServiceName,
  podName,
  SQL_PORT,
} from '../../api/object-names-labels-and-ports.ts';
import { credentialKeys, storeEnv } from '../../api/object-store-env.ts';
import { NOT_BACKED_UP } from '../../api/velero-labels.ts';
import { jobComponentsEnv } from '../features/components/desired.ts';
import type { VolumesAndMounts } from '../features/follow/desired.ts';
import { digest } from './detect-object-drift.ts';
import { jobAffinity, jobAnnotations, jobLabels } from './job-affinity-and-metadata.ts';
import { jobDeadlineSeconds } from './job-deadline.ts';
import { timeZoneParts } from './job-mysqld-time-zone.ts';
import { jobResources, poolEnv } from './job-resources.ts';
import { scratchBytesOf } from './job-scratch-volume.ts';
import { withCleanup } from './job-scratch-volume-cleanup.ts';
import { JOB_SERVER_CONTAINER, type JobKind, type Step } from './job-step-types.ts';
import type { PodDefaults } from './operator-settings-types.ts';
import { withCommonMetadata } from './owner-references.ts';
import { needsPasswd, PASSWD, podSecurity, restricted, withPasswd } from './pod-security.ts';
import { memberMounts, memberVolumes, placement } from './pod-template.ts';

export type Store = NonNullable<MysqlSpec['backup']>['store'];

export interface JobInput {
  readonly mysql: Mysql;
  readonly kind: JobKind;
  /** The operator's image. */
  readonly image: string;
  readonly steps: readonly [Step, ...Step[]];
  /** The volume on which the steps work. It must be named `data`. */
  readonly data: Volume;
  readonly store: Store | undefined;
  readonly encryptionSecret: string | undefined;
  readonly defaults?: PodDefaults | undefined;
  /** Additional volumes, which every step mounts. */
  readonly mounted?: VolumesAndMounts;
}

const SERVER = { name: JOB_SERVER_CONTAINER, of: 'member', run: 'serve.sh' } as const;

/**
 * Returns a digest of the backup destination: the store and the name of the encryption Secret. After the user
 * changes either, backups at the earlier destination no longer count.
 */
export const destinationDigest = ({
  store,
  encryptionSecret,
}: Partial<Pick<JobInput, 'store' | 'encryptionSecret'>>): string => digest({ store, encryptionSecret });

export function jobTemplate(input: JobInput, retries: number): JobTemplateSpec & { readonly spec: JobSpec } {
  const { mysql, kind, steps, data, store, encryptionSecret, defaults = {} } = input;
  const { name } = mysql.metadata;
  const labels = {
    ...jobSelector(name),
    [LABEL.job]: kind,
    [LABEL.name]: 'mysql',
    [LABEL.instance]: name,
    [LABEL.managedBy]: FIELD_MANAGER,
    ...NOT_BACKED_UP,
  };
  const last = steps.at(-1);
  // If the last step needs a mysqld beside it, add that as an ordinary container. Kubernetes would restart a
  // native sidecar in the middle of the step's work.
  const beside = last?.withServer ? [{ ...last, ...SERVER }] : [];
  const own = withCleanup([...steps, ...beside], data).map((step) => container(step, input));
  // Only mysqld needs a name for its uid, and a search of the history runs none.
  const containers =
    kind !== 'history' && needsPasswd(mysql.spec, defaults)
      ? [container({ ...PASSWD, of: 'member' }, input), ...own.map(withPasswd)]
      : own;
  const deadline = jobDeadlineSeconds(kind, scratchBytesOf(data), mysql.spec.backup?.cloneMiBPerSecond);
  return {
    metadata: withCommonMetadata(mysql, { labels }),
    spec: {
      backoffLimit: retries,
      // An eviction does not count against backoffLimit.
      podFailurePolicy: {
        rules: [{ action: 'Ignore', onPodConditions: [{ type: 'DisruptionTarget', status: 'True' }] }],
      },
      ...(deadline && { activeDeadlineSeconds: deadline }),
      template: {
        metadata: {
          labels: { ...jobLabels(mysql, kind), ...labels },
          annotations: { ...jobAnnotations(mysql), [ANNOTATION.place]: destinationDigest(input) },
        },
        spec: {
          restartPolicy: 'Never',
          automountServiceAccountToken: false,
          enableServiceLinks: false,
          // The temporary mysqld that runs inside the Job needs a few seconds to close its files.
          terminationGracePeriodSeconds: 30,
          securityContext: podSecurity(mysql.spec, defaults),
          affinity: jobAffinity(mysql, kind),
          ...placement(mysql, defaults),
          initContainers: containers.slice(0, -1 - beside.length),
          containers: containers.slice(-1 - beside.length),
          volumes: [
            data,
            ...memberVolumes(mysql),
            ...(input.mounted?.volumes ?? []),
            ...timeZoneParts(mysql.spec).volumes,
            ...secretVolume('keys', encryptionSecret),
            ...secretVolume('store-ca', store?.caSecret),
          ],
        },
      },
    },
  };
}

/**
 * Returns a volume for the Secret, if one is named. The volume is optional, so that the pod starts and its
 * program can report which Secret is missing.
 */
const secretVolume = (name: string, secret: string | undefined): Volume[] =>
  secret ? [{ name, secret: { secretName: secret, optional: true, defaultMode: 0o440 } }] : [];

function container(
  step: Step,
  { mysql, kind, image, data, store, encryptionSecret, mounted }: JobInput,
): Container {
  const isOperator = step.of === 'operator';
  const work = { kind, scratchBytes: scratchBytesOf(data) };
  const resources = jobResources(mysql.spec, work, step);
  const env = isOperator
    ? operatorEnv(mysql, store, step)
    : [...memberEnv(mysql), ...poolEnv(mysql.spec, work)];
  return {
    name: step.name,
    image: isOperator ? image : mysql.spec.image,
    imagePullPolicy: 'IfNotPresent',
    command: commandOf(step),
    env: [...byName([...env, ...(step.env ?? [])])],
    ...(resources ? { resources } : {}),
    securityContext: restricted,
    volumeMounts: [
      ...memberMounts,
      ...(mounted?.mounts ?? []),
      ...(isOperator ? [] : timeZoneParts(mysql.spec).mounts),
      ...(isOperator && encryptionSecret
        ? [{ name: 'keys', mountPath: '/etc/backup-keys', readOnly: true }]
        : []),
      ...(isOperator && store?.caSecret
        ? [{ name: 'store-ca', mountPath: '/etc/store-ca', readOnly: true }]
        : []),
    ],
  };
}

function commandOf({ of, run }: Step): string[] {
  if (of === 'member') return ['bash', `/etc/mysql-operator/${run}`];
  return run.endsWith('.cjs') ? ['node', `/app/${run}`] : ['node', '/app/backup.cjs', run];
}

/**
 * Removes duplicate environment variables, keeping the last of each name. Server-side apply rejects
 * duplicates.
 */
const byName = (variables: readonly EnvVar[]): Iterable<EnvVar> =>
  new Map(variables.map((variable) => [variable.name, variable])).values();

const memberEnv = ({ metadata: { namespace, name }, spec }: Mysql): readonly EnvVar[] => [
  // The scripts read the member's ordinal from POD_NAME.
  { name: 'POD_NAME', value: podName(name, 0) },
  { name: 'POD_NAMESPACE', value: namespace },
  { name: 'CLUSTER', value: name },
  { name: 'NODES_SERVICE', value: nodesServiceName(name) },
  ...timeZoneParts(spec).env,
  ...jobComponentsEnv(spec),
  // If the members have their own TMPDIR, put temporary files on the data volume. A replayed ALTER TABLE
  // needs as much space as it did on the members, and a Job lacks their extra volumes.
  ...(spec.podTemplate?.env?.some(({ name }) => name === 'TMPDIR')
    ? [{ name: 'TMPDIR', value: '/var/lib/mysql/job' }]
    : []),
];

const operatorEnv = (
  { metadata: { namespace, name } }: Mysql,
  store: Store | undefined,
  { growsWithTables }: Step,
): readonly EnvVar[] => [
  ...(growsWithTables ? [] : [{ name: 'NODE_OPTIONS', value: '--max-old-space-size=160' }]),
  { name: 'CLUSTER_NAMESPACE', value: namespace },
  { name: 'CLUSTER_NAME', value: name },
  { name: 'DONORS', value: `${nodesServiceName(name)}.${namespace}.svc:${SQL_PORT}` },
  ...(store ? variablesOf(store) : []),
];

const variablesOf = (store: Store): readonly EnvVar[] => [
  ...Object.entries(storeEnv(store)).map(([name, value]) => ({ name, value })),
  ...credentialsFrom(store.credentialsSecret, credentialKeys(store)),
];

const credentialsFrom = (name: string | undefined, keys: readonly string[]): readonly EnvVar[] =>
  name === undefined
    ? []
    : keys.map((key) => ({
        name: key,
        valueFrom: { secretKeyRef: { name, key, optional: true } },
      }));
