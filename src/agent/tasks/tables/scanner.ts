/** Scans the table definitions in the background after DDL, and knows for which transactions a scan holds. */
import { isDeepStrictEqual } from 'node:util';
import type { DatedDefinitions, Definitions, Incompatible } from '../../../mysql/protocol/tables.ts';
import { messageOf } from '../../../util/message-of.ts';
import { Background } from '../background.ts';
import { type Context, Disconnected, doubled } from '../task.ts';
import type { TableFindings } from './findings.ts';

/** GTID sets are text without white space. */
export interface Counters {
  /** Read first, so that all DDL among them has been counted. */
  readonly executed: string;
  /** DDL statements that have begun since the server's start, also those on temporary tables. */
  readonly ddlCount: number;
  /** False unless asked for. */
  readonly isDdlRunning: boolean;
  readonly logWrittenAt: string | undefined;
  readonly rollbacks?: string | undefined;
  /** Changes with each OPTIMIZE TABLE, which rebuilds a table. `ddlCount` is compared between releases, and cannot include it. */
  readonly optimizations?: string | undefined;
}

export interface Scan {
  readonly executedBefore: string;
  readonly executedAfter: string;
  readonly definitions: Definitions;
  readonly incompatible: Incompatible;
  readonly isIncompatible: (name: string) => boolean;
  readonly otherEngines?: string | undefined;
  /** At its end, DDL had its exclusive lock. It keeps that until its GTID counts as executed. */
  readonly isLocked: boolean;
  /** Milliseconds. */
  readonly duration: number;
}

export interface TablesPort {
  counters(asksForRunningDdl: boolean): Promise<Counters>;
  scan(signal: AbortSignal): Promise<Scan>;
}

/** After so many ticks without a pause in DDL, it scans anyway: the counters also count temporary tables. */
const BUSY_TICKS = 15;
/** After a scan it pauses for ten times as long, up to so many ticks. */
const LONGEST_PAUSE = 60;
const ticksIn = (duration: number): number => Math.floor(duration / 1_000);

/** What is known of the tables since the last `forget`. */
interface Known {
  digest?: DatedDefinitions | undefined;
  incompatible?: Incompatible | undefined;
  ddlCount?: number;
  optimizations?: string | undefined;
  /** For how many ticks a scan has been due. Undefined: none is. */
  dueTicks: number | undefined;
  /** The count at the start of the scan. Undefined: it began in the middle of DDL. */
  scannedCount?: number | undefined;
  lastScan?: Pick<Scan, 'definitions' | 'incompatible'>;
}

export class Scanner {
  #known: Known = { dueTicks: 0 };
  #pauseTicks = 0;
  #backoff: number;
  readonly #scan = new Background<Scan>();
  readonly #context: Context;
  readonly #port: TablesPort;
  readonly #findings: TableFindings;

  constructor(context: Context, port: TablesPort, findings: TableFindings) {
    this.#context = context;
    this.#port = port;
    this.#findings = findings;
    this.#backoff = context.repeat;
  }

  get known(): Readonly<Known> {
    return this.#known;
  }

  get isDue(): boolean {
    return this.#known.dueTicks !== undefined;
  }

  forget(): void {
    this.#scan.cancel();
    this.#known = { dueTicks: 0 };
  }

  countTick(): void {
    this.#pauseTicks = Math.max(0, this.#pauseTicks - 1);
  }

  async followDdl(): Promise<void> {
    // first: only counters from after a scan tell that no DDL overlapped it
    if (this.#scan.isRunning) return;
    const known = this.#known;
    const counters = await this.#port.counters(this.isDue);
    const hasCounted = counters.ddlCount !== known.ddlCount || counters.optimizations !== known.optimizations;
    [known.ddlCount, known.optimizations] = [counters.ddlCount, counters.optimizations];
    this.#findings.logWrittenAt = counters.logWrittenAt;
    this.#findings.rollbacks = counters.rollbacks;
    if (known.dueTicks === undefined) {
      if (hasCounted) [known.dueTicks, known.incompatible] = [0, undefined];
      else known.digest &&= { ...known.digest, covers: counters.executed };
      return;
    }
    known.dueTicks += 1;
    const isBusy = known.dueTicks >= BUSY_TICKS;
    const result = this.#scan.take();
    if (result?.ok) return this.#take(result.value, counters, isBusy);
    if (result) this.#fail(result.error);
    if (this.#pauseTicks > 0 || (hasCounted ? !isBusy : counters.isDdlRunning)) return;
    known.scannedCount = hasCounted ? undefined : counters.ddlCount;
    this.#scan.start((signal) => this.#port.scan(signal));
  }

  #take(scan: Scan, counters: Counters, isBusy: boolean): void {
    const known = this.#known;
    const { definitions, incompatible } = scan;
    const isRepeated = isDeepStrictEqual(known.lastScan, { definitions, incompatible }) && !scan.isLocked;
    known.lastScan = { definitions, incompatible };
    this.#findings.isIncompatible = scan.isIncompatible;
    this.#findings.otherEngines = scan.otherEngines ?? '';
    this.#findings.scans += 1;
    this.#backoff = this.#context.repeat;
    const leastPause = known.scannedCount === undefined ? BUSY_TICKS : 0;
    this.#pauseTicks = Math.max(leastPause, Math.min(ticksIn(10 * scan.duration), LONGEST_PAUSE));

    const isUndisturbed = known.scannedCount === counters.ddlCount;
    if (isUndisturbed) known.dueTicks = undefined;
    if (isUndisturbed || (isBusy && isRepeated)) {
      const covers = isUndisturbed ? counters.executed : scan.executedBefore;
      known.digest = { ...definitions, covers, within: scan.executedAfter };
      known.incompatible = incompatible;
    } else if (isBusy) known.digest = known.incompatible = undefined;
  }

  #fail(error: unknown): void {
    if (!(error instanceof Disconnected))
      this.#context.log(`the tables are not scanned: ${messageOf(error)}`);
    this.#known.digest = this.#known.incompatible = undefined;
    this.#pauseTicks = ticksIn(this.#backoff);
    this.#backoff = doubled(this.#backoff);
  }
}
