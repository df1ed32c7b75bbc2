/**
 * How far the archive of the binary log has come. The archive function notes that on the CronJob of the backups, which each look reads anyway. The
 * archive follows the clients by about a minute, so it nearly always lacks something while they write. That alone is no trouble.
 */

import { isArchived, type MysqlStatus } from '../../api/mysql.ts';
import type { ProtectionReason } from '../../api/reasons.ts';
import { millisOf, timestamp } from '../../api/timestamp.ts';
import { type ArchiveRecord, recordOn } from '../../backup/status/record.ts';
import { contains, type GtidSet, parseGtidSet } from '../../mysql/gtid.ts';
import { archiveBeganBy, reachesArchive } from '../desired/backup-now.ts';
import type { Observed } from '../observe/observed.ts';
import { sentence } from './sentence.ts';

type BackupStatus = NonNullable<MysqlStatus['backup']>;

export interface Archive {
  /** Undefined before the archive function has seen this cluster. */
  readonly record: ArchiveRecord | undefined;
  /** When a look first missed something in it. Undefined: it lacks nothing, or only what may be younger than the last success. */
  readonly behindSince: Date | undefined;
  /** It lacks something that is no longer on its way. */
  readonly isLate: boolean;
  /** Why nothing is archived, when the archive function could tell. */
  readonly failure: ArchiveRecord['failed'];
  /** The cluster is to hibernate, and should let its last writes be archived first. */
  readonly isAwaited: boolean;
}

/** Milliseconds since everything was archived. If something is missing then, either the archive stands still, or somebody writes after a long rest. */
const SUSPICIOUS = 600_000;
/** Milliseconds after which a person should know that something is missing. */
const LATE = 240_000;
/** Milliseconds. Nobody wants to wait long for a cluster to hibernate, and its volumes keep what is not archived. */
const MOST_AWAITED = 120_000;

/** `executed`: all transactions of the group; undefined while there is none. Undefined: nothing is to be archived. */
export function archiveOf(observed: Observed, executed: GtidSet | undefined): Archive | undefined {
  const { mysql, children, at } = observed;
  if (!isArchived(mysql)) return undefined;
  const age = (time: number): number => at.getTime() - time;
  const record = recordOn(children.backupJob);
  const { failed } = record ?? {};
  // what is refused stays refused. Other failures may pass by themselves
  const failure = failed?.reason === 'StoreRefused' || age(millisOf(failed?.at)) > LATE ? failed : undefined;

  const lacks = executed !== undefined && !contains(parseGtidSet(record?.gtids ?? ''), executed);
  const isEnding = mysql.spec.size === 0;
  const wholeAt = Math.max(millisOf(record?.at), archiveBeganBy(mysql, children.backupJob));
  const isMissed = lacks && (isEnding || age(wholeAt) > SUSPICIOUS);
  // Nobody can tell how old the missing transactions are, so the time runs from the look that misses them first. Those that an earlier look has
  // missed have arrived if everything was archived since. But while the cluster waits to hibernate, its clients may write all the time
  const missedAt = millisOf(mysql.status?.backup?.behindSince);
  const isKnown = missedAt > wholeAt || (missedAt > 0 && isEnding && isHibernating(mysql.status));
  const behindSince = isMissed ? (isKnown ? missedAt : at.getTime()) : undefined;
  const canArrive = record !== undefined && !failure;
  return {
    record,
    behindSince: behindSince === undefined ? undefined : new Date(behindSince),
    isLate: !isEnding && behindSince !== undefined && age(behindSince) > LATE,
    failure,
    isAwaited:
      isEnding &&
      canArrive &&
      behindSince !== undefined &&
      wholeAt <= behindSince &&
      age(behindSince) < MOST_AWAITED,
  };
}

const isHibernating = (status: MysqlStatus | undefined): boolean =>
  status?.conditions?.some(({ type, reason }) => type === 'Ready' && reason === 'Hibernating') ?? false;

/**
 * Milliseconds. While clients write, the archive moves on every minute. If the status followed each time, its change would wake the function, which would
 * find another one.
 */
const FOLLOWS_AFTER = 600_000;

/** What the status tells of the archive. */
export function archiveStatus({ record, behindSince }: Archive, told: BackupStatus, at: Date): BackupStatus {
  const { lastRecoverabilityPoint: last } = told;
  const mayFollow = at.getTime() - millisOf(last) >= FOLLOWS_AFTER;
  const point = record?.last && mayFollow ? timestamp(new Date(record.last)) : last;
  return {
    ...(record?.since ? { continuousSince: timestamp(new Date(record.since)) } : {}),
    ...(point ? { lastRecoverabilityPoint: point } : {}),
    ...(behindSince ? { behindSince: timestamp(behindSince) } : {}),
  };
}

/** Why no restore reaches the last minutes; undefined: it does. `status`: what will be told now. */
export function troubleWith(
  { record, failure, isLate }: Archive,
  { lastSuccessfulBackup: good, lastRecoverabilityPoint: last }: BackupStatus,
): { readonly reason: ProtectionReason; readonly message: string } | undefined {
  if (failure) {
    return {
      reason: failure.reason,
      message: `The binary log is not archived: ${sentence(failure.message)}`,
    };
  }
  if (isLate) {
    const message = last
      ? `Binlog archiving is behind: it has reached ${last}.`
      : 'The binary log is not archived, and the archiver has never reported.';
    return { reason: 'ArchiveLate', message };
  }
  if (!record?.since || !good || reachesArchive(good, record)) return undefined;
  return {
    reason: 'Gap',
    message: `The binlog archive has a gap at ${timestamp(new Date(record.since))}. Point-in-time recovery beyond it needs the next backup, which starts now.`,
  };
}
