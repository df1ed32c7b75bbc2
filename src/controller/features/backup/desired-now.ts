/**
 * A backup that cannot wait for the schedule. The first one is made at once. So is one after each gap in the archive of the binary log, and in each new
 * timeline: without it, no restore could reach a later moment. And one that was missed is made up for, as when the cluster was hibernated at that time.
 * So is one after an upgrade to another series, when the last one is gone, and when the log has outgrown the data.
 */

import type { CronJob, Job } from 'kubernetes-types/batch/v1.d.ts';
import type { Live, Named } from '../../../api/live.ts';
import { conditionOf, isArchived, type Mysql } from '../../../api/mysql.ts';
import { ANNOTATION, backupName } from '../../../api/names.ts';
import { millisOf } from '../../../api/timestamp.ts';
import { NOT_BACKED_UP } from '../../../api/velero.ts';
import { type ArchiverStatus, archiverStatusOn } from '../../../backup/status/archiver-status.ts';
import { outgrownFrom } from '../../../backup/status/growth.ts';
import { seriesOf } from '../../../mysql/upgrade.ts';
import { digest } from '../../desired/digest.ts';
import { placeOf } from '../../desired/job.ts';
import { isOurs, ownedMetadata } from '../../desired/owner.ts';
import { dueBy, type Good, startedAt } from './desired-due.ts';
import { outdatedBy } from './desired-outdated.ts';
import { differsAfter } from './desired-restore-differs.ts';

/**
 * Milliseconds that the first backup waits for the archive to begin: one that is under way by then may lack something, and would have to be made again.
 * The members hear of a new spec.backup within about a minute.
 */
const ARCHIVE_BEGINS_WITHIN = 120_000;
/** Seconds. By then, what made it fail may be mended, and the next one needs the name. */
const KEPT = 3_600;

/** Nothing can be missing from before: there was no group, or nobody wanted backups. In milliseconds since 1970. */
export const archiveBeganBy = ({ status }: Mysql, cronJob: Live<CronJob> | undefined): number =>
  Math.max(millisOf(status?.bootstrap?.at), millisOf(cronJob?.metadata.creationTimestamp));

/** Milliseconds. The archive begins up to two seconds before the time that it notes, and the name of a backup tells the second of its start. */
const BEGINS_BEFORE = 1_000;

/**
 * Whether a restore of this backup can go on with the binary log: the archive begins with this very backup, or before it was started. One that was under
 * way when the archive began may lack something.
 */
export const reachesArchive = (good: NonNullable<Good>, { since }: ArchiverStatus): boolean =>
  millisOf(good.time) === millisOf(since) || (startedAt(good) ?? 0) >= millisOf(since) - BEGINS_BEFORE;

export interface DueBackup {
  /** Of its Job. It follows from the cause, so that there is one Job for it. */
  readonly name: string;
  /** When it became due, in milliseconds since 1970. */
  readonly since: number;
}

/** Milliseconds. An archive that begins further ahead has a wrong clock, and no backup waits for that. */
const LONGEST_WAIT = 5_000;

/** Started now, it would not count for the archive, and its Job would keep the next one away for an hour. */
export function isPremature(due: DueBackup | undefined, now: Date): boolean {
  const wait = (due?.since ?? 0) - BEGINS_BEFORE - now.getTime();
  return wait > 0 && wait <= LONGEST_WAIT;
}

/** Whether something was done with the store and the key that spec.backup names now. Runs of earlier versions do not tell. */
export const isOfThisPlace = ({ spec }: Mysql, done: { readonly place?: string } | undefined): boolean =>
  done?.place === undefined || done.place === placeOf(spec.backup ?? {});

/** Undefined: none is due. */
export function backupDueNow(
  mysql: Mysql,
  cronJob: Live<CronJob> | undefined,
  last: Good,
  now: Date,
): DueBackup | undefined {
  const hasGroup = mysql.status?.bootstrap !== undefined;
  if (!mysql.spec.backup || mysql.spec.size === 0 || !hasGroup) return undefined;
  if (!cronJob || !isOurs(mysql, cronJob)) return undefined;
  const place = placeOf(mysql.spec.backup);
  // until the next reconcile, the CronJob still names the earlier place
  if (cronJob.spec?.jobTemplate.spec?.template.metadata?.annotations?.[ANNOTATION.place] !== place)
    return undefined;
  const good = isOfThisPlace(mysql, last) ? last : undefined;
  const nameFor = (cause: string) =>
    `${backupName(mysql.metadata.name)}-${digest([cause, place]).slice(0, 6)}`;
  const archiverStatus = isArchived(mysql) ? archiverStatusOn(cronJob) : undefined;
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
    archiveBeganBy(mysql, cronJob) + (isArchived(mysql) && !archiverStatus ? ARCHIVE_BEGINS_WITHIN : 0);
  if (good) return next;
  return now.getTime() < since ? undefined : { name: nameFor('first'), since };
}

interface Cause {
  readonly what: string;
  readonly since: number;
}

function missed({ spec, status }: Mysql, good: Good, cronJob: Live<CronJob>, now: Date): Cause | undefined {
  const due = dueBy(spec.backup?.schedule, good, millisOf(cronJob.metadata.creationTimestamp));
  if (due === undefined || now <= due) return undefined;
  // a cluster that has just woken gets its members first
  const upSince = millisOf(conditionOf(status, 'Available')?.lastTransitionTime);
  return { what: `missed ${due.toISOString()}`, since: Math.max(due.getTime(), upSince) };
}

/** Not while a donor of the old series is left: a clone needs the same on both sides. */
function upgraded({ status }: Mysql, { name, version }: NonNullable<Good>): Cause | undefined {
  const online = status?.members?.filter(({ state }) => state === 'ONLINE') ?? [];
  const [series, ...others] = new Set(online.map((member) => seriesOf(member.version ?? '')));
  if (!version || !series || others.length > 0 || series === seriesOf(version)) return undefined;
  return { what: `${series} after ${name}`, since: unprotectedSince(status) };
}

const lost = (
  { status }: Mysql,
  { name }: NonNullable<Good>,
  archiverStatus: ArchiverStatus | undefined,
): Cause | undefined =>
  archiverStatus?.missingBackup === name
    ? { what: `lost ${name}`, since: unprotectedSince(status) }
    : undefined;

function outdated(
  mysql: Mysql,
  good: NonNullable<Good>,
  archiverStatus: ArchiverStatus | undefined,
): Cause | undefined {
  const cause = outdatedBy(mysql, good, archiverStatus);
  return cause && { what: `${cause.what} after ${good.name}`, since: unprotectedSince(mysql.status) };
}

function differing({ status }: Mysql, good: NonNullable<Good>): Cause | undefined {
  const since = differsAfter(status?.backup, good);
  return since
    ? { what: `difference ${since} after ${good.name}`, since: unprotectedSince(status) }
    : undefined;
}

const unprotectedSince = (status: Mysql['status']): number =>
  millisOf(conditionOf(status, 'Protected')?.lastTransitionTime);

function outgrown(
  mysql: Mysql,
  { name }: NonNullable<Good>,
  archiverStatus: ArchiverStatus | undefined,
  now: Date,
): Cause | undefined {
  const since =
    archiverStatus?.recovery?.backup === name ? outgrownFrom(mysql, archiverStatus.recovery) : undefined;
  return since !== undefined && now.getTime() >= since ? { what: `log ${since}`, since } : undefined;
}

/** The same as `kubectl create job NAME --from=cronjob/…`. */
export function backupNow(mysql: Mysql, { spec }: CronJob, name: string): Named<Job> | undefined {
  const template = spec?.jobTemplate;
  return (
    template?.spec && {
      apiVersion: 'batch/v1',
      kind: 'Job',
      metadata: ownedMetadata(mysql, name, { labels: NOT_BACKED_UP }),
      spec: { ...template.spec, ttlSecondsAfterFinished: KEPT },
    }
  );
}
