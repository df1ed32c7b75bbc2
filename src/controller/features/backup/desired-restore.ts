/**
 * Builds the objects for a restore or a follower's seed: the volume claim of member 0, which is created ahead
 * of the StatefulSet, and the Job that fills it.
 */
import type { Job } from 'kubernetes-types/batch/v1.d.ts';
import type { EnvVar, PersistentVolumeClaim } from 'kubernetes-types/core/v1.d.ts';
import type { Named } from '../../../api/kubernetes-object.ts';
import type { Mysql, MysqlSpec } from '../../../api/mysql.ts';
import { ANNOTATION, claimName, LABEL, restoreName } from '../../../api/object-names-labels-and-ports.ts';
import { NOT_BACKED_UP } from '../../../api/velero-labels.ts';
import { LISTING_QUERY } from '../../../mysql/full-text/list-tables-during-restore.ts';
import { groupNameOf } from '../../desired/credentials-secret.ts';
import { digest } from '../../desired/detect-object-drift.ts';
import type { Step } from '../../desired/job-step-types.ts';
import { type JobInput, jobTemplate } from '../../desired/job-template.ts';
import type { PodDefaults } from '../../desired/operator-settings-types.ts';
import { ownedMetadata } from '../../desired/owner-references.ts';
import { claimTemplate } from '../../desired/statefulset.ts';
import { followSettingsLine, followVolumesAndMounts } from '../follow/desired.ts';

type Restore = NonNullable<MysqlSpec['restore']>;

/**
 * Returns a digest of the spec fields whose change restarts a restore, because any of them may have kept it
 * from succeeding.
 */
export const restoreId = ({
  spec: { restore, follow, backup, image, config, components, podTemplate, jobPodTemplate },
}: Mysql): string =>
  digest({
    ...(follow
      ? { follow: { ...follow, promote: undefined } }
      : { restore, store: restore?.store ?? backup?.store }),
    ...{ image, config, components, podTemplate, jobPodTemplate },
  });

/**
 * Returns a digest that identifies the source of a restored volume's data. It excludes spec.backup.store,
 * which may change later without affecting that data.
 */
export const restoredFrom = ({ spec: { restore, follow } }: Mysql): string =>
  digest(follow ? { host: follow.host, port: follow.port } : restore);

/**
 * True if the Mysql is a follower whose first copy is not complete on any volume, so that its group name can
 * still be chosen.
 */
export const isSeeding = ({ spec, status }: Mysql, claims: readonly PersistentVolumeClaim[]): boolean =>
  spec.follow !== undefined &&
  !status?.bootstrap &&
  claims.every(({ metadata }) => metadata?.annotations?.[ANNOTATION.restoring]);

export function restoredClaim(mysql: Mysql): Named<PersistentVolumeClaim> {
  const { namespace, name } = mysql.metadata;
  const template = claimTemplate(mysql, undefined);
  return {
    ...template,
    metadata: {
      ...template.metadata,
      namespace,
      name: claimName(name, 0),
      annotations: { ...template.metadata?.annotations, [ANNOTATION.restoring]: restoreId(mysql) },
    },
  };
}

export function restoreJob(
  mysql: Mysql,
  restore: Restore,
  image: string,
  defaults?: PodDefaults,
): Named<Job> {
  const { name } = mysql.metadata;
  const { follow } = mysql.spec;
  const { spec } = jobTemplate(
    {
      mysql,
      kind: 'restore',
      image,
      defaults,
      ...(follow ? seed(mysql, follow) : workOf(mysql, restore)),
      data: { name: 'data', persistentVolumeClaim: { claimName: claimName(name, 0) } },
    },
    3,
  );
  return {
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: ownedMetadata(mysql, restoreName(name), {
      labels: { [LABEL.job]: 'restore', ...NOT_BACKED_UP },
      annotations: {
        [ANNOTATION.restoring]: restoreId(mysql),
        [ANNOTATION.generation]: `${mysql.metadata.generation}`,
      },
    }),
    // Kubernetes deletes the finished Job after an hour, and the reconciler then creates a new one if the
    // restore had failed. The cause may have been fixed outside the spec, for example in a Secret.
    spec: { ...spec, ttlSecondsAfterFinished: 3_600 },
  };
}

/**
 * True if the Job seeds a follower with a shell script.
 *
 * Legacy (pods of 3b61ee4): Seed Jobs of that release run a script that the ConfigMap no longer has, so a
 * running pod can finish, but a retry needs a new Job.
 */
export const isScriptedSeed = ({ spec }: Job): boolean =>
  spec?.template.spec?.initContainers?.some(({ name }) => name === 'seed') ?? false;

/** The name of the first container that runs after a restore Job has copied the data. */
export const ADOPT_CONTAINER = 'adopt';

/** Makes adopt.sh leave the message about a transaction that it cannot apply to the next step. */
export const REPORT_FOLLOWS: EnvVar = { name: 'MYSQL_REPORT_FOLLOWS', value: 'yes' };

/**
 * The steps that turn the copied data into a member's data directory. They run in sequence, so that the pod
 * needs no more resources than a member.
 */
const adoption = (replaysLog: boolean): readonly Step[] => [
  {
    name: ADOPT_CONTAINER,
    of: 'member',
    run: 'adopt.sh',
    env: [
      { name: 'ADOPT', value: 'prepare' },
      { name: 'FULL_TEXT_QUERY', value: LISTING_QUERY },
      ...(replaysLog ? [REPORT_FOLLOWS] : []),
    ],
  },
  ...(replaysLog ? [{ name: 'report', of: 'operator', run: 'report' } as const] : []),
  { name: 'full-text', of: 'operator', run: 'full-text', growsWithTables: true },
  { name: 'finish', of: 'member', run: 'adopt.sh', env: [{ name: 'ADOPT', value: 'finish' }] },
];

type Work = Pick<JobInput, 'steps' | 'store' | 'encryptionSecret' | 'mounted'>;

const workOf = (mysql: Mysql, restore: Restore): Work => ({
  steps: restore.server ? stepsFromServer(restore.server) : stepsFromStore(mysql, restore),
  store: restore.server ? undefined : (restore.store ?? mysql.spec.backup?.store),
  encryptionSecret: restore.encryptionSecret ?? mysql.spec.backup?.encryptionSecret,
});

function seed(mysql: Mysql, follow: NonNullable<MysqlSpec['follow']>): Work {
  const env = [
    { name: 'FOLLOW_SOURCE', value: followSettingsLine('seed', follow) },
    { name: 'FOLLOW_GROUP', value: groupNameOf(mysql) },
  ];
  return {
    steps: [{ name: 'seed', of: 'operator', run: 'seed.cjs', withServer: true, growsWithTables: true, env }],
    // If the follower is created with `promote` already set, pass the backup store. The Job then first checks
    // that the bucket has no newer data from an earlier promotion (src/seed/check-bucket-for-newer-data.ts).
    store: follow.promote ? mysql.spec.backup?.store : undefined,
    encryptionSecret: undefined,
    mounted: followVolumesAndMounts(mysql.spec),
  };
}

function stepsFromStore(mysql: Mysql, restore: Restore): readonly [Step, ...Step[]] {
  const { store, name, namespace, backup, targetTime, beforeGtid, skipGtids, allowMissingRows } = restore;
  const env = Object.entries({
    // Error messages about the store name this spec field.
    STORE_FIELD: store && 'spec.restore.store',
    CLUSTER_NAMESPACE: namespace,
    CLUSTER_NAME: name,
    BACKUP: backup,
    TARGET_TIME: targetTime,
    BEFORE_GTID: beforeGtid,
    SKIP_GTIDS: skipGtids,
    ALLOW_MISSING_ROWS: allowMissingRows && 'true',
    // A later Mysql of this name can inherit the volume, but must get what the bucket has by then.
    RESTORE_ID: `${mysql.metadata.uid}/${restoreId(mysql)}`,
  }).flatMap(([variable, value]): EnvVar[] => (value ? [{ name: variable, value }] : []));
  return [
    { name: 'facts', of: 'member', run: 'facts.sh' },
    { name: 'fetch', of: 'operator', run: 'fetch', env },
    ...adoption(true),
  ];
}

function stepsFromServer({
  host,
  port = 3306,
  credentialsSecret,
}: NonNullable<Restore['server']>): readonly [Step, ...Step[]] {
  const secret = (name: string, key: string): EnvVar => ({
    name,
    valueFrom: { secretKeyRef: { name: credentialsSecret, key } },
  });
  const env = [
    { name: 'DONORS', value: `${host}:${port}` },
    secret('CLONE_USER', 'username'),
    secret('CLONE_PASSWORD', 'password'),
  ];
  return [{ name: 'clone', of: 'member', run: 'clone.sh', env }, ...adoption(false)];
}
