/** Checks whether a follower's own binary log has gained anything other than empty transactions. */

import type { Row, Sql } from '../../../mysql/sql/queryable.ts';
import { quoteText } from '../../../mysql/sql/quote.ts';
import type { LogPosition, LogSince } from '../../tasks/follow/io-interface.ts';

/**
 * The maximum amount of binary log to inspect, about 250 empty transactions. A larger range is assumed to
 * contain writes and is not read, because one event may hold a statement of any length.
 */
const MAX_BYTES = 64 * 1024;
/**
 * The number of events in an empty transaction, and the most that one query reads. SHOW BINLOG EVENTS expands
 * a compressed transaction, which may hold far more than MAX_BYTES. Its first three events are always small:
 * the GTID, the payload's description and BEGIN.
 */
const EVENTS_PER_QUERY = 3;

/**
 * True for a GTID, BEGIN or COMMIT event. A replica logs only these for a transaction that its replication
 * filter has emptied, and MySQL never compresses a transaction without rows.
 */
const isBoundaryEvent = ({ Event_type: type, Info: info }: Row): boolean =>
  type === 'Gtid' || type === 'Gtid_tagged' || (type === 'Query' && (info === 'BEGIN' || info === 'COMMIT'));

async function hasOnlyEmptyTransactions(sql: Sql, from: LogPosition, to: LogPosition): Promise<boolean> {
  if (from.file !== to.file || to.offset - from.offset > MAX_BYTES) return false;
  let { offset } = from;
  while (offset < to.offset) {
    const events = await sql.rows(
      `SHOW BINLOG EVENTS IN ${quoteText(from.file)} FROM ${offset} LIMIT ${EVENTS_PER_QUERY}`,
    );
    const end = Number(events.at(-1)?.End_log_pos);
    const isEmpty = events.every(isBoundaryEvent) && end > offset;
    if (!isEmpty) return false;
    offset = end;
  }
  return offset === to.offset;
}

/**
 * Returns the current binary log position, and whether writes may have been logged since `from`. `logStatus`
 * is the statement that shows the position in this MySQL version.
 */
export async function detectBinlogWritesSince(
  sql: Sql,
  logStatus: string,
  from: LogPosition | undefined,
): Promise<LogSince> {
  const [row] = await sql.rows(logStatus);
  if (!row?.File) throw new Error('this member has no binary log');
  const position = { file: row.File, offset: Number(row.Position) };
  return { position, hasWrites: !from || !(await hasOnlyEmptyTransactions(sql, from, position)) };
}
