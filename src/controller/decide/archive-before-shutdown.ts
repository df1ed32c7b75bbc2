/**
 * Prepares a Mysql with backups for hibernation or sleep (docs/adr/0035). It makes the primary read-only,
 * records the final GTID set in the status, and waits until that set is archived and the bucket is checked.
 * Once the members have stopped, they cannot be queried for transactions that the bucket lacks.
 */

import type { ShutdownRecord } from '../../api/mysql.ts';
import { millisOf, timestamp } from '../../api/timestamp.ts';
import { readValue } from '../../mysql/agent-protocol/agent-published-values.ts';
import { canClone } from '../../mysql/dialect-for-version.ts';
import { contains, formatGtidSet, parseGtidSet, union } from '../../mysql/gtid.ts';
import type { Action } from '../actions/action.ts';
import type { Facts } from '../facts/facts.ts';
import { isCatchingUp } from '../facts/write-blockers.ts';
import { isBucketUnchecked } from '../features/backup/facts-bucket-check.ts';

export interface ShutdownStep {
  readonly shutdown?: ShutdownRecord;
  /**
   * What the shutdown still waits for, as a phrase for the status message. Undefined if the members may stop.
   */
  readonly waitsFor?: string;
  readonly actions?: readonly Action[];
  readonly callsArchiver?: true;
}

/**
 * The maximum time that a shutdown without a timeout waits for the check of the bucket. An archiver that is
 * down must not keep the primary read-only when it has nothing left to upload.
 */
const CHECK_TIMEOUT_MS = 120_000;

/**
 * Returns the next step before the members may stop. After `timeoutMs` they may stop even if the archive is
 * incomplete.
 */
export function shutdownStep(facts: Facts, timeoutMs = Number.POSITIVE_INFINITY): ShutdownStep {
  const { spec, primary, archive, at, observed } = facts;
  const { status, metadata } = observed.mysql;
  if (!spec.backup) return {};
  const live = status?.shutdown?.generation === metadata.generation ? status.shutdown : undefined;
  const since = live?.since ?? timestamp(at);
  const isOverdue = at.getTime() - millisOf(since) >= timeoutMs;
  const last = lastTransactions(facts);
  // After the timeout, record no final GTID set if the set is still changing. On a follower it may change
  // forever, and each change would postpone the shutdown.
  const executed = isOverdue && last !== live?.executed ? undefined : last;
  const shutdown = { since, generation: metadata.generation, ...(executed !== undefined && { executed }) };
  const waitsFor = archive ? 'the last writes are archived' : 'the last writes are recorded';

  // Write status.shutdown before acting. It must survive a crash of the reconciler, because it shows that the
  // primary has to be made writable again.
  if (!live || live.executed !== executed) return { shutdown, waitsFor };
  if (isOverdue) return { shutdown };
  if (executed === undefined) {
    // A server without the clone plugin has no backups, so there is nothing to wait for.
    return primary?.member && canClone(primary.version ?? '')
      ? {
          shutdown,
          waitsFor,
          actions: primary.report?.superReadOnly
            ? []
            : [{ do: 'setReadOnly', primary: primary.member, readOnly: 'untilRestart' }],
        }
      : { shutdown };
  }
  return { shutdown, ...awaitArchiver(facts, since, executed, timeoutMs) };
}

/** Returns what the shutdown still needs from the archiver, once the final GTID set is recorded. */
function awaitArchiver(
  { primary, archive, protection, at }: Facts,
  since: string,
  executed: string,
  timeoutMs: number,
): Pick<ShutdownStep, 'waitsFor' | 'callsArchiver'> {
  const archiverStatus = archive?.archiverStatus;
  if (!primary || !archiverStatus || archive.failure) return {};
  const mayWait = Number.isFinite(timeoutMs) || at.getTime() - millisOf(since) < CHECK_TIMEOUT_MS;
  // The primary's agent calls the archiver only after a write, so the reconciler asks for the check.
  const check = mayWait && isBucketUnchecked({ protection, archive }, since);
  const call = check && ({ callsArchiver: true } as const);
  if (!contains(parseGtidSet(archiverStatus.gtids), parseGtidSet(executed)))
    return { waitsFor: 'the last writes are archived', ...call };
  return call ? { waitsFor: 'the bucket is checked', ...call } : {};
}

/**
 * Returns the cluster's final GTID set. Returns undefined while any member can still commit, or may have
 * transactions that are not known.
 */
function lastTransactions({ primary, members }: Facts): string | undefined {
  if (primary)
    return primary.report?.superReadOnly && !primary.report.becomingReadOnly && !isCatchingUp(primary.report)
      ? primary.report.executed
      : undefined;
  const counted = members.filter(({ declaredLost }) => !declaredLost);
  return counted.every(({ report }) => report?.superReadOnly)
    ? formatGtidSet(union(...counted.map(({ transactions }) => transactions)))
    : undefined;
}

/**
 * True if the primary is still read-only from the preparation for a hibernation or sleep. It stays true for
 * the few seconds after that in which the primary's agent still reports PrimaryReadOnly.
 */
const isLeftReadOnly = ({ primary, readOnly, replicas, observed }: Facts): boolean =>
  observed.mysql.status?.shutdown !== undefined &&
  replicas > 0 &&
  !readOnly &&
  (primary?.report?.superReadOnly === true ||
    readValue(primary?.report?.agent, 'blocker') === 'PrimaryReadOnly');

/** Makes the primary writable again after a hibernation or sleep was cancelled. */
export const resumeWrites = (facts: Facts): readonly Action[] =>
  facts.primary?.member && isLeftReadOnly(facts) && !isCatchingUp(facts.primary.report)
    ? [{ do: 'setReadOnly', primary: facts.primary.member, readOnly: false }]
    : [];

/**
 * Returns status.shutdown for a reconcile in which no rule stops the members. The record is kept until a
 * primary accepts writes again. Its GTID set is dropped as soon as a primary runs, because the set is no
 * longer final.
 */
export function retainedShutdownRecord(facts: Facts): ShutdownRecord | undefined {
  const { primary, replicas, observed } = facts;
  const live = observed.mysql.status?.shutdown;
  if (!live || !primary || replicas === 0) return live;
  const { executed: _, ...rest } = live;
  return !primary.report || isLeftReadOnly(facts) ? rest : undefined;
}
