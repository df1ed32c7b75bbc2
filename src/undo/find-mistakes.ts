/** Looks up the transactions to undo, and the DDL since, in the members' logs and the bucket. */
import { type HistoryEntry, MAX_LIMIT } from '../api/history.ts';
import { microsOf } from '../api/timestamp.ts';
import { type HistoryJob, searchHistory } from '../backup/history/command.ts';
import { Permanent } from '../errors.ts';
import { count, formatGtidSet, type GtidSet, isEmpty, parseGtidSet, subtract } from '../mysql/gtid.ts';
import { CannotUndo } from './base/session.ts';

const OPEN = Number.POSITIVE_INFINITY;

/** Returns the transactions in log order. Throws Permanent unless each of them is found. */
export async function findTransactions(job: HistoryJob, gtids: GtidSet): Promise<HistoryEntry[]> {
  const { transactions, notes = [] } = await searchHistory(
    { gtids, since: -OPEN, until: OPEN, limit: count(gtids) },
    job,
  );
  const missing = subtract(gtids, parseGtidSet(transactions.map(({ gtid }) => gtid).join()));
  if (!isEmpty(missing))
    throw new Permanent(
      [
        `the binary log has no transaction ${formatGtidSet(missing)}`,
        ...notes,
        'kubectl mysql history lists what it has',
      ].join('; '),
    );
  return transactions.toReversed();
}

/** Returns the DDL from a time on. Throws CannotUndo if some of it may be unknown. */
export async function findDdlSince(job: HistoryJob, time: string): Promise<readonly HistoryEntry[]> {
  const query = { kinds: ['ddl'], since: microsOf(time) ?? -OPEN, until: OPEN, limit: MAX_LIMIT } as const;
  const { transactions, gaps, isTruncated } = await searchHistory(query, job);
  if (isTruncated) throw new CannotUndo(`over ${MAX_LIMIT} DDL statements have followed the mistake`);
  // A gap without an end is the last moments, which a lagging member has not applied yet.
  const gap = gaps.find(({ to }) => to !== undefined && to > time);
  if (gap)
    throw new CannotUndo(
      `the binary log since the mistake has a gap until ${gap.to}, in which a table may have been replaced (${gap.why})`,
    );
  return transactions.filter(({ isAbandoned }) => !isAbandoned);
}
