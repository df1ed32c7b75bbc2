/**
 * Builds the CronJobs `<name>-backup` and `<name>-verify`, which run even while the reconciler is down.
 * Without a schedule they exist but are suspended, so that `kubectl create job shop-backup-now
 * --from=cronjob/shop-backup` always works.
 */
import type { CronJob } from 'kubernetes-types/batch/v1.d.ts';
import type { Named } from '../../../api/kubernetes-object.ts';
import type { Mysql, MysqlSpec } from '../../../api/mysql.ts';
import { backupName, verifyName } from '../../../api/object-names-labels-and-ports.ts';
import { scratchSize, scratchVolume } from '../../desired/job-scratch-volume.ts';
import type { JobKind, Step } from '../../desired/job-step-types.ts';
import { jobTemplate } from '../../desired/job-template.ts';
import { withTlsTrustMount } from '../../desired/job-tls-trust.ts';
import type { PodDefaults } from '../../desired/operator-settings-types.ts';
import { ownedMetadata } from '../../desired/owner-references.ts';
import { REPORT_FOLLOWS } from './desired-restore.ts';

type Backup = NonNullable<MysqlSpec['backup']>;

/** A placeholder schedule, because Kubernetes requires one even for a suspended CronJob. */
const PLACEHOLDER_SCHEDULE = '0 3 * * *';

export const backupJob = (
  mysql: Mysql,
  backup: Backup,
  image: string,
  defaults?: PodDefaults,
  canVerify = true,
): Named<CronJob> => {
  const { retentionPolicy: keep, cloneMiBPerSecond: limit } = backup;
  return cronJob(mysql, backup, {
    kind: 'backup',
    name: backupName(mysql.metadata.name),
    image,
    defaults,
    schedule: backup.schedule,
    verifiesMembers: canVerify,
    steps: [
      { name: 'check', of: 'operator', run: 'check' },
      {
        name: 'clone',
        of: 'member',
        run: 'clone.sh',
        ...(limit ? { env: [{ name: 'CLONE_MIB_PER_SECOND', value: `${limit}` }] } : {}),
      },
      {
        name: 'upload',
        of: 'operator',
        run: 'upload',
        ...(keep ? { env: [{ name: 'KEEP', value: keep }] } : {}),
      },
    ],
  });
};

/** The name of the container in a verification Job that takes checksums of the live tables. */
export const CHECKSUM_STEP = 'checksum';

const env = [{ name: 'ADOPT', value: 'verify' }];
const FACTS: Step = { name: 'facts', of: 'member', run: 'facts.sh', env };
const FETCH: Step = { name: 'fetch', of: 'operator', run: 'fetch', env };

export const verifyJob = (
  mysql: Mysql,
  backup: Backup,
  image: string,
  defaults?: PodDefaults,
  canVerify = true,
): Named<CronJob> =>
  cronJob(mysql, backup, {
    kind: 'verify',
    name: verifyName(mysql.metadata.name),
    image,
    defaults,
    schedule: backup.verify,
    verifiesMembers: canVerify && backup.compareRows === true,
    steps: backup.compareRows
      ? [
          FACTS,
          { name: CHECKSUM_STEP, of: 'operator', run: 'checksum', env },
          FETCH,
          { name: 'compare', of: 'operator', run: 'compare', env, withServer: true },
        ]
      : [
          FACTS,
          FETCH,
          { name: 'adopt', of: 'member', run: 'adopt.sh', env: [...env, REPORT_FOLLOWS] },
          { name: 'report', of: 'operator', run: 'report', env },
        ],
  });

export const suspended = ({ spec, ...rest }: Named<CronJob>): Named<CronJob> => ({
  ...rest,
  ...(spec && { spec: { ...spec, suspend: true } }),
});

interface CronJobOptions {
  readonly kind: JobKind;
  readonly name: string;
  readonly image: string;
  readonly defaults: PodDefaults | undefined;
  readonly schedule: string | undefined;
  readonly verifiesMembers?: boolean;
  readonly steps: readonly [Step, ...Step[]];
}

function cronJob(
  mysql: Mysql,
  backup: Backup,
  { kind, name, image, defaults, schedule, verifiesMembers, steps }: CronJobOptions,
): Named<CronJob> {
  const { store, encryptionSecret } = backup;
  const data = scratchVolume(mysql, scratchSize(mysql, backup));
  const job = jobTemplate({ mysql, kind, image, steps, data, store, encryptionSecret, defaults }, 1);
  return {
    apiVersion: 'batch/v1',
    kind: 'CronJob',
    metadata: ownedMetadata(mysql, name),
    spec: {
      schedule: schedule ?? PLACEHOLDER_SCHEDULE,
      timeZone: 'Etc/UTC',
      // A hibernated Mysql has no new writes, and no running member to copy.
      suspend: schedule === undefined || mysql.spec.size === 0,
      concurrencyPolicy: 'Forbid',
      // Without this deadline, a CronJob that has missed 100 runs would never run again.
      startingDeadlineSeconds: 3_600,
      successfulJobsHistoryLimit: 1,
      // Keep only one failed Job, because each retained pod also retains its scratch volume.
      failedJobsHistoryLimit: 1,
      jobTemplate: verifiesMembers ? withTlsTrustMount(mysql.metadata.name, job) : job,
    },
  };
}
