/** The primary of a group publishes the causes of errors 3098 and 3100, which only the error log has. */
import type { FaultyTable } from '../../../mysql/protocol/tables.ts';
import { type Context, isPrimary, type Task } from '../task.ts';
import type { TableFindings } from './findings.ts';

export interface LoggedRejections {
  /** The time of the last one, in microseconds since the epoch. */
  readonly cursor: number;
  /** Bytes of the largest transaction that was too large; 0 when none was. */
  readonly bytes: number;
  readonly tables: readonly FaultyTable[];
}

export interface RejectedPort {
  /** Those after the cursor and within the last seconds, with at most so many tables. Undefined: there are none. */
  rejections(cursor: number, seconds: number, mostTables: number): Promise<LoggedRejections | undefined>;
  /** Bytes; 0 for no limit. */
  sizeLimit(): Promise<number>;
}

/** For how many ticks a rejection is reported when nothing shows that its cause is gone. */
export const REJECTED_TICKS = 600;
const MOST_TABLES = 10;

/** The error log cannot tell a new agent this: a rejection is reported for as long as its table stays as it is, and not after the repair. */
interface Reported {
  cursor: number;
  /** `until`: the tick in which it expires. */
  size: { bytes: number; limit: number; until: number } | undefined;
  /** `exists`: a scan has found the table, and the rejection lasts as long. */
  tables: { readonly table: FaultyTable; until: number | 'exists' }[];
}

/** A new agent counts its ticks from 0, so each rejection gets its whole time again. */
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
    if (!entry && reported.tables.length < MOST_TABLES) reported.tables.push({ table, until });
    else if (entry && entry.until !== 'exists') entry.until = until;
  }
}

export function reportingRejected(
  context: Context,
  port: RejectedPort,
  findings: TableFindings,
  lifetime: number = REJECTED_TICKS,
): Task {
  const memory = context.remembered<Reported>('rejected');
  const reported = renewed(memory.get() ?? { cursor: 0, size: undefined, tables: [] }, lifetime);
  let ticks = 0;
  let logReadAt: string | undefined;

  function publish(isNews: boolean): void {
    const { size, tables } = reported;
    const value = {
      tables: tables.map(({ table }) => table),
      size: size && { megabytes: Math.ceil(size.bytes / 1e6), limit: size.limit },
    };
    context.publish('rejected', value, isNews);
  }

  async function readLog(): Promise<void> {
    const { logWrittenAt } = findings;
    if (logWrittenAt === logReadAt) return;
    const logged = await port.rejections(reported.cursor, lifetime, MOST_TABLES);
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
