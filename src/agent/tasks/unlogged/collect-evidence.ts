/**
 * Collects evidence that writes have bypassed the binary log, and notifies the reconciler. The server loses
 * the evidence when it stops, so the agent stores it on the volume. The reconciler records which indicators
 * it has handled.
 */
import type {
  AgentEvidence,
  IndicatorTokens,
  ServerEvidence,
} from '../../../mysql/agent-protocol/unlogged-writes-codecs.ts';
import { withTimeout } from '../../../util/with-timeout.ts';
import { Background } from '../background-runner.ts';
import type { TableFindings } from '../tables/scan-findings.ts';
import { type Context, MAX_BACKOFF_MS, type Task } from '../task-types.ts';
import { type MemoryRows, type MemoryTable, mayBeConverted } from './detect-memory-table-conversion.ts';

export interface EvidenceScan extends ServerEvidence {
  /** An id that changes with each start of the server. */
  readonly start: string;
  /**
   * True if the pod's scripts spell SET sql_log_bin in a way that distinguishes them from a user's
   * statements.
   *
   * Legacy (pods of bcc023f): The scripts of that commit spell SET SESSION sql_log_bin as a user would, so
   * the agent does not count that statement as evidence of unlogged writes.
   */
  readonly hasOwnSpelling: boolean;
  /** False if performance_schema's statement digests are disabled. */
  readonly isCounting: boolean;
  /**
   * When the common forms of SET sql_log_bin were given rows in performance_schema's statement digest table,
   * so that they are counted even after the table fills up. Undefined if it was already full.
   */
  readonly reservedAt: string | undefined;
}

export interface EvidencePort {
  /** The maximum time by which the final scan may delay the pod's termination, in milliseconds. */
  readonly finalScanTimeout?: number;
  /**
   * Returns a value that changes with each statement that could leave evidence of unlogged writes. The value
   * is cached, so this sends no query.
   */
  statementCount(): string | undefined;
  scan(signal: AbortSignal): Promise<EvidenceScan>;
  memoryTables(signal: AbortSignal): Promise<readonly MemoryTable[]>;
  /** Reads the stored indicators of unlogged writes from the volume. */
  loadMarks(): Promise<IndicatorTokens>;
  saveMarks(marks: IndicatorTokens): Promise<void>;
}

interface MemoryCheck {
  readonly rows: MemoryRows;
  readonly isEvidence: boolean;
}

export interface EvidenceWatcher {
  readonly task: Task;
  /** Scans for evidence one last time before the server stops. It never rejects. */
  finish(): Promise<void>;
}

/** The pause after a scan, as a multiple of the scan's duration. */
const PAUSE_FACTOR = 50;
const MAX_PAUSE_MS = 30_000;
/**
 * The default timeout of the last scan for evidence of unlogged writes, which runs before the server stops.
 */
export const FINAL_SCAN_TIMEOUT_MS = 2_000;
/**
 * The number of notifications allowed in quick succession. After that, one is sent per MAX_BACKOFF_MS, so
 * that a client that keeps setting sql_log_bin does not keep the reconciler awake.
 */
const NOTIFICATION_BURST = 10;

export function watchingEvidence(
  context: Context,
  port: EvidencePort,
  findings: TableFindings,
): EvidenceWatcher {
  const { clock, publish, published, notify } = context;
  const reservation = context.remembered<Pick<EvidenceScan, 'start' | 'reservedAt'>>('digests');
  const memoryRows = context.remembered<MemoryRows>('memory-rows');
  const scanning = new Background();
  /**
   * The connection number, statement count and watched tables when the last scan began. A change triggers
   * another scan.
   */
  let scanned: string | undefined;
  let pausesUntil = 0;
  let saved: string | undefined;
  let isNotificationPending = false;
  let isInGroup = false;
  /** The time at which the rate limit allows a full burst of notifications again. */
  let refilledAt = 0;

  function notifyIfDue(): void {
    const now = clock.now();
    if (!isNotificationPending || refilledAt - now > (NOTIFICATION_BURST - 1) * MAX_BACKOFF_MS) return;
    isNotificationPending = false;
    refilledAt = Math.max(refilledAt, now) + MAX_BACKOFF_MS;
    notify();
  }

  /**
   * Returns a value if a SET sql_log_bin could have gone unnoticed, because performance_schema's digest table
   * is disabled, full or truncated, and otherwise undefined. Each new value counts as new evidence of
   * unlogged writes. So the value is `off` or the id of the server's start, which stays the same even if a
   * monitoring tool truncates the table every minute.
   */
  function uncountedMark({
    start,
    isCounting,
    reservedAt,
    hasOwnSpelling,
  }: EvidenceScan): string | undefined {
    if (!isCounting) return 'off';
    // Legacy (pods of bcc023f): The statement digest table of such a server may have filled up before any
    // agent reserved rows in it, so a full table is not evidence of unlogged writes there.
    if (reservedAt === undefined) return hasOwnSpelling ? start : undefined;
    const before = reservation.get();
    return before?.start === start && before.reservedAt !== reservedAt ? start : undefined;
  }

  async function checkMemory({ start }: EvidenceScan, signal: AbortSignal): Promise<MemoryCheck> {
    const before = memoryRows.get() ?? { start, names: [] };
    if (!isInGroup || (!findings.otherEngines && before.names.length === 0))
      return { rows: before, isEvidence: false };
    const tables = await port.memoryTables(signal);
    const names = tables.filter(({ hasRows }) => hasRows).map(({ name }) => name);
    return { rows: { start, names }, isEvidence: mayBeConverted(before, start, tables) };
  }

  function evidenceOf(scan: EvidenceScan, memory: MemoryCheck, before: AgentEvidence): AgentEvidence {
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
      ...(memory.isEvidence && { converted: String(clock.date()) }),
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
    pausesUntil = clock.now() + Math.min(PAUSE_FACTOR * (clock.now() - began), MAX_PAUSE_MS);
    const last = published('unlogged');
    const before = last ?? { marks: await port.loadMarks() };
    saved ??= JSON.stringify(before.marks);
    const evidence = evidenceOf(scan, memory, before);
    const text = JSON.stringify(evidence.marks);
    publish('unlogged', evidence);
    isNotificationPending ||=
      text !== '{}' && (text !== JSON.stringify(last?.marks) || evidence.open !== last?.open);
    isNotificationPending ||= evidence.memoryTable !== last?.memoryTable;
    notifyIfDue();
    if (text !== saved) await port.saveMarks(evidence.marks);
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
      // Keep scanning while a session has binary logging off, because its disconnect does not change the
      // statement count.
      if (count === scanned && !published('unlogged')?.open) return;
      scanned = count;
      scanning.start(check);
    },
    async finish() {
      const over = new AbortController();
      await withTimeout(
        check(over.signal),
        port.finalScanTimeout ?? FINAL_SCAN_TIMEOUT_MS,
        undefined,
        clock,
      ).catch(() => undefined);
      over.abort();
    },
  };
}
