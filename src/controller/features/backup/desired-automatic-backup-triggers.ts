/**
 * Decides when to take a backup outside the schedule.
 *
 * The first backup is taken immediately. So is a backup after a gap in the binlog archive or in a new
 * timeline, because no restore could reach a later point without it. A backup is also taken after a missed
 * scheduled run (as during hibernation), after an upgrade to another MySQL series, when the last backup is
 * outdated, when the bucket has lost a part of it or of the log after it, and when the binary log has
 * outgrown the data or the recovery time objective.
 */

import type { CronJob, Job } from 'kubernetes-types/batch/v1.d.ts';
import type { Live, Named } from '../../../api/kubernetes-object.ts';
import { conditionOf, isArchived, type Mysql } from '../../../api/mysql.ts';
import { ANNOTATION, backupName } from '../../../api/object-names-labels-and-ports.ts';
import { millisOf } from '../../../api/timestamp.ts';
import { NOT_BACKED_UP } from '../../../api/velero-labels.ts';
import { type ArchiverStatus, archiverStatusOn } from '../../../backup/status/archiver-status.ts';
import { growthBackupDueAt } from '../../../backup/status/backup-due-by-binlog-growth.ts';
import { hasLostObjects } from '../../../backup/status/bucket-findings.ts';
import { seriesOf } from '../../../mysql/upgrade-paths.ts';
import { digest } from '../../desired/detect-object-drift.ts';
import { destinationDigest } from '../../desired/job-template.ts';
import { isOurs, ownedMetadata } from '../../desired/owner-references.ts';
import { unreplayableChangeSinceBackup } from './desired-detect-unreplayable-changes.ts';
import { type LastSuccessfulBackup, nextBackupDeadline, startedAt } from './desired-next-backup-deadline.ts';
import { mismatchTimeAfterBackup } from './desired-recheck-after-mismatch.ts';

/**
 * How long the first backup waits for binlog archiving to begin. A backup that starts earlier may leave a gap
 * before the archive, and would have to be repeated. Members see a new spec.backup within about a minute.
 */
const ARCHIVE_START_TIMEOUT_MS = 120_000;
/**
 * How long a finished unscheduled Job is kept. A retry needs the same name, so this is also the retry delay,
 * after which the cause of a failure may be fixed.
 */
const JOB_TTL_SECONDS = 3_600;

/**
 * Returns the time from which archiving is expected, in milliseconds since the epoch. Before it, either the
 * group was not running or backups were not configured.
 */
export const archiveBeganBy = ({ status }: Mysql, cronJob: Live<CronJob> | undefined): number =>
  Math.max(millisOf(status?.bootstrap?.at), millisOf(cronJob?.metadata.creationTimestamp));

/**
 * How much earlier than the binlog archive's recorded start a backup may start without leaving a gap between
 * the two. The archive really begins up to two seconds before that time, and a backup's name gives its start
 * only to the second.
 */
const ARCHIVE_START_TOLERANCE_MS = 1_000;

/**
 * True if a restore of this backup can continue with the archived binary log, because the archive begins with
 * this backup or began before the backup started. A backup that was already running when the archive began
 * may leave a gap.
 */
export const reachesArchive = (good: NonNullable<LastSuccessfulBackup>, { since }: ArchiverStatus): boolean =>
  millisOf(good.time) === millisOf(since) ||
  (startedAt(good) ?? 0) >= millisOf(since) - ARCHIVE_START_TOLERANCE_MS;

export interface DueBackup {
  /** The name of the backup's Job. It is derived from the cause, so that each cause creates only one Job. */
  readonly name: string;
  /** When the backup became due, in milliseconds since the epoch. */
  readonly since: number;
}

/**
 * The longest time that a backup is delayed when the binlog archive's recorded start is still in the future.
 * A start further ahead means a wrong clock, and is not waited for.
 */
const MAX_WAIT_MS = 5_000;

/**
 * True if a due backup must wait a few seconds, because the binlog archive's recorded start is still in the
 * future. A backup that started earlier would count as leaving a gap before the archive, and its finished Job
 * would block the next attempt for an hour.
 */
export function isPremature(due: DueBackup | undefined, now: Date): boolean {
  const wait = (due?.since ?? 0) - ARCHIVE_START_TOLERANCE_MS - now.getTime();
  return wait > 0 && wait <= MAX_WAIT_MS;
}

/**
 * True if a backup or verification used the store and encryption Secret that spec.backup names now.
 *
 * Legacy (data of 6465217): Backup results of that commit do not record their store, so they count as
 * results for the current one.
 */
export const usesCurrentDestination = (
  { spec }: Mysql,
  done: { readonly place?: string } | undefined,
): boolean => done?.place === undefined || done.place === destinationDigest(spec.backup ?? {});

/** Returns the unscheduled backup that should start now, or undefined if none is due. */
export function backupDueNow(
  mysql: Mysql,
  cronJob: Live<CronJob> | undefined,
  last: LastSuccessfulBackup,
  now: Date,
): DueBackup | undefined {
  const hasGroup = mysql.status?.bootstrap !== undefined;
  if (!mysql.spec.backup || !hasGroup) return undefined;
  if (!cronJob || !isOurs(mysql, cronJob)) return undefined;
  const place = destinationDigest(mysql.spec.backup);
  // After a change of the store or key, wait for the next reconcile, because the observed CronJob still has
  // the old settings.
  if (cronJob.spec?.jobTemplate.spec?.template.metadata?.annotations?.[ANNOTATION.place] !== place)
    return undefined;
  const good = usesCurrentDestination(mysql, last) ? last : undefined;
  const nameFor = (cause: string) =>
    `${backupName(mysql.metadata.name)}-${digest([cause, place]).slice(0, 6)}`;
  const archiverStatus = isArchived(mysql) ? archiverStatusOn(cronJob) : undefined;
  // Only lost objects are worth a backup before hibernation, because the volumes would be the only copy.
  if (mysql.spec.size === 0 && !hasLostObjects(good, archiverStatus)) return undefined;
  const cause =
    good &&
    (lost(mysql, good, archiverStatus) ??
      upgraded(mysql, good) ??
      outdated(mysql, good, archiverStatus) ??
      differing(mysql, good) ??
      missed(mysql, good, cronJob, now) ??
      outgrown(mysql, good, archiverStatus, now));
  const next = cause && { name: nameFor(cause.what), since: cause.since };
  if (archiverStatus?.since) {
    const since = millisOf(archiverStatus.since);
    return good && reachesArchive(good, archiverStatus)
      ? next
      : { name: nameFor(archiverStatus.since), since };
  }
  const since =
    archiveBeganBy(mysql, cronJob) + (isArchived(mysql) && !archiverStatus ? ARCHIVE_START_TIMEOUT_MS : 0);
  if (good) return next;
  return now.getTime() < since ? undefined : { name: nameFor('first'), since };
}

interface Cause {
  readonly what: string;
  readonly since: number;
}

function missed(
  { spec, status }: Mysql,
  good: LastSuccessfulBackup,
  cronJob: Live<CronJob>,
  now: Date,
): Cause | undefined {
  const due = nextBackupDeadline(spec.backup?.schedule, good, millisOf(cronJob.metadata.creationTimestamp));
  if (due === undefined || now <= due) return undefined;
  // A due backup waits a limited time for members to join, counted from `since`. Start that time no earlier
  // than when the Mysql became available, so that members also have time to join after a wake.
  const upSince = millisOf(conditionOf(status, 'Available')?.lastTransitionTime);
  return { what: `missed ${due.toISOString()}`, since: Math.max(due.getTime(), upSince) };
}

/**
 * Returns a cause for a backup if the members run another MySQL series than the last backup. It waits until
 * all ONLINE members are upgraded, because a clone needs the same series on donor and recipient.
 */
function upgraded(
  { status }: Mysql,
  { name, version }: NonNullable<LastSuccessfulBackup>,
): Cause | undefined {
  const online = status?.members?.filter(({ state }) => state === 'ONLINE') ?? [];
  const [series, ...others] = new Set(online.map((member) => seriesOf(member.version ?? '')));
  if (!version || !series || others.length > 0 || series === seriesOf(version)) return undefined;
  return { what: `${series} after ${name}`, since: unprotectedSince(status) };
}

const lost = (
  { status }: Mysql,
  { name }: NonNullable<LastSuccessfulBackup>,
  archiverStatus: ArchiverStatus | undefined,
): Cause | undefined =>
  hasLostObjects({ name }, archiverStatus)
    ? { what: `lost ${name}`, since: unprotectedSince(status) }
    : undefined;

function outdated(
  mysql: Mysql,
  good: NonNullable<LastSuccessfulBackup>,
  archiverStatus: ArchiverStatus | undefined,
): Cause | undefined {
  const cause = unreplayableChangeSinceBackup(mysql, good, archiverStatus);
  return cause && { what: `${cause.what} after ${good.name}`, since: unprotectedSince(mysql.status) };
}

function differing({ status }: Mysql, good: NonNullable<LastSuccessfulBackup>): Cause | undefined {
  const since = mismatchTimeAfterBackup(status?.backup, good);
  return since
    ? { what: `difference ${since} after ${good.name}`, since: unprotectedSince(status) }
    : undefined;
}

const unprotectedSince = (status: Mysql['status']): number =>
  millisOf(conditionOf(status, 'Protected')?.lastTransitionTime);

function outgrown(
  mysql: Mysql,
  { name }: NonNullable<LastSuccessfulBackup>,
  archiverStatus: ArchiverStatus | undefined,
  now: Date,
): Cause | undefined {
  const since =
    archiverStatus?.recovery?.backup === name ? growthBackupDueAt(mysql, archiverStatus, now) : undefined;
  return since !== undefined && now.getTime() >= since ? { what: `log ${since}`, since } : undefined;
}

/** Builds a Job from the CronJob's template, as `kubectl create job NAME --from=cronjob/…` does. */
export function backupJobFromCronJob(mysql: Mysql, { spec }: CronJob, name: string): Named<Job> | undefined {
  const template = spec?.jobTemplate;
  return (
    template?.spec && {
      apiVersion: 'batch/v1',
      kind: 'Job',
      metadata: ownedMetadata(mysql, name, { labels: NOT_BACKED_UP }),
      spec: { ...template.spec, ttlSecondsAfterFinished: JOB_TTL_SECONDS },
    }
  );
}
