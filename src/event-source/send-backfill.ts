/**
 * Sends the rows that exist, between the transactions of the log. For each range of a table's key:
 *
 * 1. The source stops reading the log between two transactions, and selects the range.
 * 2. It reads on, and applies each change to the selected rows too (backfill/held-rows.ts).
 * 3. Once it has read every transaction that the SELECT may have seen, it puts the rows into the queue.
 *
 * The rows thus have exactly the values of their place among the changes, so that an old value never follows
 * a newer one. The position passes a range only after its last event, and a new connection selects it again.
 */
import { randomBytes } from 'node:crypto';
import type { SourceSettings } from '../api/source.ts';
import type { BackfillPosition } from '../api/source-record.ts';
import type { Transaction } from '../mysql/binlog/gtid-event.ts';
import { GtidSetBuilder } from '../mysql/binlog/gtid-set-builder.ts';
import { count, type GtidSet, has, subtract, union } from '../mysql/gtid.ts';
import type { Target } from '../mysql/sql/connect.ts';
import {
  afterRange,
  atNextTable,
  repeating,
  tablesOf,
  validCursor,
  withoutTable,
} from './backfill/cursor.ts';
import { TableReader } from './backfill/table-reader.ts';
import { columnsOfBound, mayMove, type ReadRange, TableScan, Unreadable } from './backfill/table-scan.ts';
import { originOf } from './build-events.ts';
import { encoderUnder } from './decode-rows.ts';
import type { Step } from './log/committed-changes.ts';
import { nameOf, type TableRef } from './log/renames.ts';
import type { Selection } from './log/selection.ts';
import type { Outbox } from './outbox.ts';
import type { Position } from './position.ts';
import { logIn, type ServerState } from './server.ts';
import { ColumnsExposed } from './stop.ts';
import { type DecodedRow, decodedRow } from './values/row-encoder.ts';
import { layoutOfSelect } from './values/selected-values.ts';
import type { Charsets } from './values/text.ts';

type Request = NonNullable<SourceSettings['backfill']>;

export interface BackfillOptions {
  readonly position: Position;
  readonly selection: Selection;
  readonly target: Target;
  readonly state: ServerState;
  readonly charsets: Charsets;
  readonly outbox: Outbox;
  /**
   * Gets the error for which the backfill waits, and undefined once it goes on. Changes are sent meanwhile.
   */
  readonly onTrouble: (error: unknown) => void;
  readonly retryMs: number;
  readonly signal: AbortSignal;
}

/** A range that has been selected, and waits for its place in the log. */
interface WaitingRange extends ReadRange {
  readonly scan: TableScan;
  /** The time of the SELECT, in microseconds since the epoch. */
  readonly readAt: number;
  /** The transactions that were running right after the SELECT. */
  readonly committing: GtidSet;
  /** The transactions that must be read first, once they are known, and how many of them are left. */
  awaited?: { readonly gtids: GtidSet; left: number };
}

export class Backfill {
  readonly #request: Request;
  readonly #options: BackfillOptions;
  /** How far the rows have been put into the queue. The position follows when they are delivered. */
  #cursor: BackfillPosition;
  /** The transactions that were done at the connect, and those that have been read since. */
  readonly #doneAtStart: GtidSet;
  readonly #read = new GtidSetBuilder();
  #reader: TableReader | undefined;
  #tables: readonly TableRef[] | undefined;
  #scan: TableScan | undefined;
  #waiting: WaitingRange | undefined;
  #retryAt = 0;

  private constructor(request: Request, options: BackfillOptions) {
    const { position } = options;
    [this.#request, this.#options, this.#doneAtStart] = [request, options, position.done];
    this.#cursor = validCursor(position.backfill, request.id);
  }

  /** Returns undefined without a request, or if the backfill with its id is finished. */
  static of(request: Request | undefined, options: BackfillOptions): Backfill | undefined {
    const backfill = request && new Backfill(request, options);
    return backfill?.isRunning ? backfill : undefined;
  }

  get isRunning(): boolean {
    return !this.#cursor.isDone;
  }

  /**
   * Returns the function that must get each change of a table, if that table is being read. `row` is
   * undefined if it could not be decoded, and `isSent` is false if spec.excludeOperations leaves its event
   * out.
   */
  readerOf(table: TableRef): ((row: DecodedRow | undefined, isSent: boolean) => void) | undefined {
    if (!this.#isCurrent(table)) return undefined;
    const bound = columnsOfBound(this.#scan?.boundType ?? this.#cursor.table?.boundType);
    return (row, isSent) => {
      const held = this.#waiting?.held;
      if (row && `${row.encoder.names}` === `${held?.encoder.names}`) held?.apply(row);
      else this.#waiting = undefined;
      // An update can move a row into a range that was read already. A whole event makes up for that.
      const isMissed = row && mayMove(row, bound) && !(isSent && row.encoder.isWhole(row.after ?? []));
      if (isMissed) this.repeat(table);
    };
  }

  /** Has a table read once more after its present pass, if it is being read. */
  repeat(table: TableRef): void {
    if (this.#isCurrent(table) && !this.#cursor.table?.isRepeated) this.#moveTo(repeating(this.#cursor));
  }

  /** Notes a step of the log after its events are queued. Returns true if `advance` has work now. */
  follow(step: Step, transaction: Transaction | undefined): boolean {
    if (step.is === 'ddl' || step.is === 'renames') [this.#tables, this.#scan] = [undefined, undefined];
    if (step.is === 'ddl' || step.is === 'renames' || step.is === 'obstacle') this.#waiting = undefined;
    const awaited = this.#waiting?.awaited;
    if (step.is === 'end' && transaction) {
      this.#read.add(transaction.source, transaction.number);
      if (awaited && has(awaited.gtids, transaction.source, transaction.number)) awaited.left -= 1;
    }
    const isBetweenTransactions = step.is === 'end' || step.is === 'idle';
    return isBetweenTransactions && this.isRunning && !awaited?.left && performance.now() >= this.#retryAt;
  }

  /** Sends ranges until the log has new transactions. Call it only between two transactions. */
  async advance(): Promise<void> {
    while (this.isRunning) {
      const waiting = this.#waiting;
      if (waiting?.awaited?.left === 0) await this.#send(waiting);
      else if (waiting?.awaited || !(await this.#prepare())) return;
    }
    this.#reader?.session.close();
  }

  #isCurrent(table: TableRef): boolean {
    return this.isRunning && nameOf(table) === this.#cursor.table?.name;
  }

  get #readSoFar(): GtidSet {
    return union(this.#doneAtStart, this.#read.set);
  }

  /** Does the next work on the server. Resolves with false if the backfill has to wait. */
  async #prepare(): Promise<boolean> {
    const { target, state, outbox, onTrouble, retryMs, signal } = this.#options;
    try {
      if (!this.#reader?.session.isOpen)
        this.#reader = await TableReader.on(await logIn(target, signal), state.uuid);
      if (!this.#waiting) await this.#selectRange(this.#reader);
      return !this.#waiting || (await this.#findPlace(this.#reader, this.#waiting));
    } catch (error) {
      if (error instanceof ColumnsExposed) return outbox.stopAtExposed(this.#request.id, error);
      // A new session also gets the privileges that have been granted meanwhile.
      this.#reader?.session.close();
      [this.#tables, this.#scan, this.#waiting] = [undefined, undefined, undefined];
      this.#retryAt = performance.now() + retryMs;
      if (!signal.aborted) onTrouble(error);
      return false;
    }
  }

  /** Selects the next range, or moves the cursor to the next table. */
  async #selectRange(reader: TableReader): Promise<void> {
    await reader.waitFor(this.#readSoFar);
    const { selection, state } = this.#options;
    this.#tables ??= await tablesOf(this.#request, selection, state.ignoresCase, (names) =>
      reader.list(names),
    );
    const { table } = this.#cursor;
    const ref = table && !table.isDone ? this.#tables.find((one) => nameOf(one) === table.name) : undefined;
    try {
      this.#scan = ref && (this.#scan ?? (await this.#beginScan(reader, ref)));
      const scan = this.#scan;
      if (!scan) return this.#moveTo(atNextTable(this.#cursor, this.#tables.map(nameOf), this.#request));
      const range = await scan.read(reader, table?.boundType === scan.boundType ? table.after : undefined);
      this.#waiting = range && {
        ...range,
        scan,
        readAt: Date.now() * 1_000,
        committing: await reader.owned(),
      };
    } catch (error) {
      if (!(error instanceof Unreadable)) throw error;
      this.#moveTo(withoutTable(this.#cursor, error.message));
    }
  }

  async #beginScan(reader: TableReader, ref: TableRef): Promise<TableScan | undefined> {
    const { position, charsets } = this.#options;
    const table = await reader.describe({ schema: ref.database, name: ref.table });
    if (!table) return undefined;
    const layout = layoutOfSelect(table.columns, table.primaryKey, charsets);
    return new TableScan(table, encoderUnder(position.hidden.rulesFor(), ref, layout));
  }

  /**
   * Finds out which transactions must be read before the range is sent. Resolves with false if it cannot yet.
   */
  async #findPlace(reader: TableReader, waiting: WaitingRange): Promise<boolean> {
    const executed = await reader.executedAfter(waiting.committing);
    if (!executed) {
      // An undo owns a GTID for as long as its transaction runs, so do not ask after every other one.
      this.#retryAt = performance.now() + this.#options.retryMs / 10;
      return false;
    }
    const gtids = subtract(executed, this.#readSoFar);
    waiting.awaited = { gtids, left: count(gtids) };
    return true;
  }

  async #send({ held, scan, upTo, readAt }: WaitingRange): Promise<void> {
    const { position, outbox, onTrouble } = this.#options;
    const { queue, builder } = outbox;
    const { id } = this.#request;
    const ref = { database: scan.table.schema, table: scan.table.name };
    const origin = originOf(ref, { backfill: id, readAt });
    // A range that is selected again may have other values, so its events get other ids.
    const prefix = `${position.timeline}/${id}.${randomBytes(8).toString('hex')}/${origin.subject}/`;
    // Few rows may wait in the queue, because the changes that follow wait behind them.
    const hasRoom = (): boolean => !queue.isFull && outbox.openReads <= 3 * queue.concurrency;
    const [{ rows }, began] = [held, performance.now()];
    this.#waiting = undefined;
    onTrouble(undefined);
    for (const [at, values] of rows.entries()) {
      if (!hasRoom()) await queue.until(hasRoom);
      const row = decodedRow(held.encoder, undefined, values);
      const event = builder.ofRow(prefix + (at + 1), 'read', origin, row);
      outbox.addRow({ ...event, identity: `${id}/${origin.subject}/${row.key}` }, 'read', origin, row);
    }
    scan.adapt(performance.now() - began);
    const next = afterRange(this.#cursor, {
      rows: rows.length,
      upTo,
      boundType: scan.boundType,
      estimate: scan.table.rows,
    });
    // The next pass over this table must read its highest key again.
    if (!upTo) this.#scan = undefined;
    const isComplete = next.table?.isDone && !next.table.isRepeated;
    this.#moveTo(next);
    if (isComplete) queue.mark(position.unsent.removalOf(nameOf(ref)));
  }

  #moveTo(cursor: BackfillPosition): void {
    const { position, outbox } = this.#options;
    if (cursor.table?.name !== this.#cursor.table?.name || cursor.table?.isDone) this.#scan = undefined;
    this.#cursor = cursor;
    outbox.queue.mark(() => {
      position.backfill = cursor;
    });
  }
}
