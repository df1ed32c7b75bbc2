/**
 * Notifies the operator of signs that writes have bypassed the binary log. The server forgets them when it ends, so they are kept on the volume.
 * The operator records which marks it has dealt with.
 */
import type { AgentSigns, Marks, Signs } from '../../../mysql/protocol/unlogged.ts';
import { withTimeout } from '../../../util/with-timeout.ts';
import { Background } from '../background.ts';
import type { TableFindings } from '../tables/findings.ts';
import { type Context, LONGEST_BACKOFF, type Task } from '../task.ts';
import { type MemoryRows, type MemoryTable, mayBeConverted } from './memory-rows.ts';

export interface Scan extends Signs {
  /** Tells one start of the server from the next. */
  readonly start: string;
  readonly hasOwnSpelling: boolean;
  /** False: the digests are switched off. */
  readonly isCounting: boolean;
  /** Since when the digests have rows for the common spellings. Undefined: there was no room. */
  readonly reservedAt: string | undefined;
}

export interface SignsPort {
  /** Changes with each statement that may be a sign. It takes no query of its own. */
  statementCount(): string | undefined;
  scan(signal: AbortSignal): Promise<Scan>;
  memoryTables(signal: AbortSignal): Promise<readonly MemoryTable[]>;
  /** From the volume. */
  loadMarks(): Promise<Marks>;
  saveMarks(marks: Marks): Promise<void>;
}

interface MemoryCheck {
  readonly rows: MemoryRows;
  readonly isSign: boolean;
}

export interface WatchingSigns {
  readonly task: Task;
  /** Before the server stops. Never rejects. */
  finish(): Promise<void>;
}

/** The pause after a scan, as a multiple of its duration, and at most in milliseconds. */
const [PAUSE_FACTOR, LONGEST_PAUSE] = [50, 30_000];
/** Milliseconds by which the last scan may delay the end of the pod. */
const FINISH_TIMEOUT = 2_000;
/** Notifications in quick succession. After those there is one for each LONGEST_BACKOFF: a client that keeps setting sql_log_bin must not keep the function awake. */
const NOTIFICATION_BURST = 10;

export function watchingSigns(context: Context, port: SignsPort, findings: TableFindings): WatchingSigns {
  const { clock, publish, published, notify } = context;
  const reservation = context.remembered<Pick<Scan, 'start' | 'reservedAt'>>('digests');
  const memoryRows = context.remembered<MemoryRows>('memory-rows');
  const scanning = new Background();
  /** The connection and the count for which a scan has begun. */
  let scanned: string | undefined;
  let pausesUntil = 0;
  let saved: string | undefined;
  let hasNews = false;
  let isInGroup = false;
  /** When the whole burst is available again. */
  let refilledAt = 0;

  function notifyIfDue(): void {
    const now = clock.now();
    if (!hasNews || refilledAt - now > (NOTIFICATION_BURST - 1) * LONGEST_BACKOFF) return;
    [hasNews, refilledAt] = [false, Math.max(refilledAt, now) + LONGEST_BACKOFF];
    notify();
  }

  /** At most one mark for each start of the server: a monitor may truncate the digests every minute. */
  function uncountedMark({ start, isCounting, reservedAt, hasOwnSpelling }: Scan): string | undefined {
    if (!isCounting) return 'off';
    // on a server of an earlier release, they have filled up before any agent could reserve a row
    if (reservedAt === undefined) return hasOwnSpelling ? start : undefined;
    const before = reservation.get();
    return before?.start === start && before.reservedAt !== reservedAt ? start : undefined;
  }

  async function checkMemory({ start }: Scan, signal: AbortSignal): Promise<MemoryCheck> {
    const before = memoryRows.get() ?? { start, names: [] };
    if (!isInGroup || (!findings.otherEngines && before.names.length === 0))
      return { rows: before, isSign: false };
    const tables = await port.memoryTables(signal);
    const names = tables.filter(({ hasRows }) => hasRows).map(({ name }) => name);
    return { rows: { start, names }, isSign: mayBeConverted(before, start, tables) };
  }

  function signsOf(scan: Scan, memory: MemoryCheck, before: AgentSigns): AgentSigns {
    const [memoryTable] = memory.rows.names;
    const { open, isIncomplete, hasOwnSpelling } = scan;
    const { setSession, ...certain } = scan.marks;
    const uncounted = uncountedMark(scan);
    const marks = {
      ...before.marks,
      ...certain,
      ...(setSession && hasOwnSpelling && { setSession }),
      ...(open === 'client' && before.open !== 'client' && { session: String(clock.date()) }),
      ...(uncounted && { uncounted }),
      ...(memory.isSign && { converted: String(clock.date()) }),
    };
    return {
      marks,
      ...(open && { open }),
      ...(isIncomplete && { isIncomplete }),
      ...(hasOwnSpelling && { hasOwnSpelling }),
      ...(memoryTable && { memoryTable }),
    };
  }

  async function check(signal: AbortSignal): Promise<void> {
    const began = clock.now();
    const scan = await port.scan(signal);
    const memory = await checkMemory(scan, signal);
    pausesUntil = clock.now() + Math.min(PAUSE_FACTOR * (clock.now() - began), LONGEST_PAUSE);
    const last = published('unlogged');
    const before = last ?? { marks: await port.loadMarks() };
    saved ??= JSON.stringify(before.marks);
    const signs = signsOf(scan, memory, before);
    const text = JSON.stringify(signs.marks);
    publish('unlogged', signs);
    hasNews ||= text !== '{}' && (text !== JSON.stringify(last?.marks) || signs.open !== last?.open);
    hasNews ||= signs.memoryTable !== last?.memoryTable;
    notifyIfDue();
    if (text !== saved) await port.saveMarks(signs.marks);
    saved = text;
    memoryRows.set(memory.rows);
    reservation.set({ start: scan.start, reservedAt: scan.reservedAt });
  }

  return {
    task({ state, standalone, isFull, connection, now }) {
      isInGroup = state === 'ONLINE' && !standalone;
      notifyIfDue();
      const result = scanning.take();
      if (result?.ok === false) {
        scanned = undefined;
        throw result.error;
      }
      if (state === 'DOWN' || !isFull || scanning.isRunning || now < pausesUntil) return;
      const watched = isInGroup ? `${findings.otherEngines}${memoryRows.get()?.names ?? ''}` : '';
      const count = `${connection} ${port.statementCount()} ${watched}`;
      // the end of a session is no statement
      if (count === scanned && !published('unlogged')?.open) return;
      scanned = count;
      scanning.start(check);
    },
    async finish() {
      const over = new AbortController();
      await withTimeout(check(over.signal), FINISH_TIMEOUT, undefined, clock).catch(() => undefined);
      over.abort();
    },
  };
}
