/**
 * Publishes why Group Replication has rejected writes on the primary: an incompatible table (error 3098) or
 * an oversized transaction (error 3100). Only the error log has these causes.
 */
import type { FaultyTable } from '../../../mysql/agent-protocol/table-check-codecs.ts';
import { type Context, isPrimary, type Task } from '../task-types.ts';
import type { TableFindings } from './scan-findings.ts';

export interface LoggedRejections {
  /** The time of the latest rejection, in microseconds since the epoch. */
  readonly cursor: number;
  /** The size of the largest transaction that exceeded the limit, or 0 if none did. */
  readonly bytes: number;
  readonly tables: readonly FaultyTable[];
}

export interface RejectedWritesPort {
  /**
   * Summarizes the rejected writes that were logged after `cursor` and within the last `seconds`, naming at
   * most `maxTables` tables. Returns undefined if there are none.
   */
  rejections(cursor: number, seconds: number, maxTables: number): Promise<LoggedRejections | undefined>;
  /** Returns the transaction size limit in bytes, or 0 if there is no limit. */
  sizeLimit(): Promise<number>;
}

/**
 * How long a rejected write is reported, unless its cause is seen to be gone sooner. The unit is iterations
 * of the agent's loop, of about a second each.
 */
export const REJECTED_TICKS = 600;
const MAX_TABLES = 10;

/**
 * The rejections that are being reported. They are stored for the next agent, because a rejection is reported
 * until its table is repaired, which the error log does not show.
 */
interface Reported {
  cursor: number;
  /**
   * The largest transaction that exceeded the size limit. `until` is the iteration of the agent's loop at
   * which it stops being reported.
   */
  size: { bytes: number; limit: number; until: number } | undefined;
  /**
   * The tables with rejected writes. `until` is the iteration of the agent's loop at which a table stops
   * being reported. It is `exists` once a scan has confirmed that the table is incompatible with Group
   * Replication, and the table is then reported until it is repaired or dropped.
   */
  tables: { readonly table: FaultyTable; until: number | 'exists' }[];
}

/**
 * Returns the rejected writes from before an agent restart with the new expiry `until`. Expiries are counted
 * in iterations of the agent's loop, and that count restarts at 0.
 */
const renewed = ({ cursor, size, tables }: Reported, until: number): Reported => ({
  cursor,
  size: size && { ...size, until },
  tables: tables.map((entry) => (entry.until === 'exists' ? entry : { ...entry, until })),
});

function add(reported: Reported, { cursor, bytes, tables }: LoggedRejections, until: number): void {
  reported.cursor = cursor;
  if (bytes > 0) reported.size = { bytes: Math.max(bytes, reported.size?.bytes ?? 0), limit: 0, until };
  for (const table of tables) {
    const entry = reported.tables.find(
      (one) => one.table.name === table.name && one.table.fault === table.fault,
    );
    if (!entry && reported.tables.length < MAX_TABLES) reported.tables.push({ table, until });
    else if (entry && entry.until !== 'exists') entry.until = until;
  }
}

export function reportingRejectedWrites(
  context: Context,
  port: RejectedWritesPort,
  findings: TableFindings,
  lifetime: number = REJECTED_TICKS,
): Task {
  const memory = context.remembered<Reported>('rejected');
  const reported = renewed(memory.get() ?? { cursor: 0, size: undefined, tables: [] }, lifetime);
  let ticks = 0;
  let logReadAt: string | undefined;

  function publish(shouldNotify: boolean): void {
    const { size, tables } = reported;
    const value = {
      tables: tables.map(({ table }) => table),
      size: size && { megabytes: Math.ceil(size.bytes / 1e6), limit: size.limit },
    };
    context.publish('rejected', value, shouldNotify);
  }

  async function readLog(): Promise<void> {
    const { logWrittenAt } = findings;
    if (logWrittenAt === logReadAt) return;
    const logged = await port.rejections(reported.cursor, lifetime, MAX_TABLES);
    logReadAt = logWrittenAt;
    if (logged) add(reported, logged, ticks + lifetime);
  }

  function expireTables(): void {
    const { isIncompatible } = findings;
    if (!isIncompatible) return;
    reported.tables = reported.tables.flatMap(({ table, until }): Reported['tables'] => {
      if (isIncompatible(table.name)) return [{ table, until: 'exists' }];
      return until !== 'exists' && ticks < until ? [{ table, until }] : [];
    });
  }

  async function expireSize(): Promise<void> {
    const { size } = reported;
    if (!size) return;
    const limit = await port.sizeLimit();
    reported.size = limit > 0 && limit < size.bytes && ticks < size.until ? { ...size, limit } : undefined;
  }

  publish(false);
  return async (tick) => {
    ticks += 1;
    if (!tick.isFull || !isPrimary(tick) || tick.standalone) return;
    await readLog();
    expireTables();
    await expireSize();
    publish(true);
    memory.set(reported);
  };
}
