/**
 * Finds the transactions of a binlog stream, and their changes to the selected tables. It decodes no value.
 */
import { describeStatement } from '../../mysql/binlog/describe-statement.ts';
import {
  BOUNDARY_EVENTS,
  HEADER,
  hasBytesAt,
  isTransaction,
  STATEMENT_EVENTS,
  TYPE_AT,
} from '../../mysql/binlog/event-format.ts';
import { damaged, EventSplitter } from '../../mysql/binlog/event-splitter.ts';
import { type Transaction, transactionIn, transactionLengthIn } from '../../mysql/binlog/gtid-event.ts';
import { rawStatementIn, statementAt } from '../../mysql/binlog/query-event.ts';
import {
  Cursor,
  parseTableMap,
  ROW_KINDS,
  TABLE_MAP_EVENT,
  type TableMap,
  tableIdIn,
} from '../../mysql/binlog/row-images.ts';
import { type WholeEventReader, WholeEvents } from '../../mysql/binlog/whole-events.ts';
import type { Selection } from './selection.ts';
import { type Entry, entriesOfStatement } from './statement-entries.ts';

/** The largest row that is sent, in bytes of the log. The values before and after an update both count. */
export const MAX_ROW_BYTES = 8 * 2 ** 20;
const MAX_STATEMENT_BYTES = 2 ** 20;
/**
 * The most bytes kept of a Table_map event. That fits 4,096 columns with long names and many ENUM members.
 */
const MAX_MAP_BYTES = 4 * 2 ** 20;
const ROWS_HEADER_BYTES = HEADER + 8;
const MAX_MAPS = 1_000;

const EVENT = {
  ...{ intVariable: 5, appendBlock: 9, deleteFile: 11, random: 13, userVariable: 14, xid: 16, beginLoad: 17 },
  ...{ rowsQuery: 29, ignorable: 28, transactionContext: 36, viewChange: 37, xaPrepare: 38 },
} as const;
/** The flag of an event's header that lets a reader pass over the event if it does not know its type. */
const IGNORABLE = { at: 17, bit: 0x80 } as const;
const BOUNDARY_TYPES: ReadonlySet<number> = new Set(Object.values(BOUNDARY_EVENTS));
/** The event types that change no data, and so are skipped. They are all of `EVENT` except XA_PREPARE. */
const WITHOUT_CHANGE: ReadonlySet<number> = new Set(
  Object.values(EVENT).filter((type) => type !== EVENT.xaPrepare),
);
/** The events that can change something, apart from row events. */
const WITH_CHANGE: ReadonlySet<number> = new Set([
  ...Object.values(STATEMENT_EVENTS),
  EVENT.xaPrepare,
  TABLE_MAP_EVENT,
]);
const BEGIN = Buffer.from('BEGIN');

function isIgnorable(head: Buffer): boolean {
  const type = head.readUInt8(TYPE_AT);
  return (
    (head.readUInt16LE(IGNORABLE.at) & IGNORABLE.bit) > 0 && !(type in ROW_KINDS || WITH_CHANGE.has(type))
  );
}

export type LogEntry =
  | Entry
  | { readonly is: 'begin'; readonly transaction: Transaction }
  | { readonly is: 'end'; readonly isViewChange: boolean };

export class TransactionReader implements WholeEventReader, Disposable {
  readonly #selection: Selection;
  readonly #onEntry: (entry: LogEntry) => void;
  readonly #whole = new WholeEvents(this);
  readonly #events = new EventSplitter(this.#whole);
  /**
   * The parsed Table_map events by table ID, with null for a table that is not selected. They are kept across
   * transactions, so that an unchanged one is not parsed again.
   */
  readonly #maps = new Map<number, { readonly bytes: Buffer; readonly map: TableMap } | null>();
  /** The bytes of the current transaction that have not been read yet. */
  #remaining = 0;
  #isViewChange = false;

  constructor(selection: Selection, onEntry: (entry: LogEntry) => void) {
    this.#selection = selection;
    this.#onEntry = onEntry;
  }

  get isWithinTransaction(): boolean {
    return this.#remaining > 0 || this.#events.isWithinEvent;
  }

  /** Throws if the stream is damaged. */
  write(chunk: Buffer): void {
    this.#events.write(chunk);
  }

  bytesToKeep(head: Buffer, length: number): number {
    const type = head.readUInt8(TYPE_AT);
    if (BOUNDARY_TYPES.has(type)) return isTransaction(head) ? MAX_STATEMENT_BYTES : 0;
    if (isIgnorable(head)) return 0;
    if (this.#remaining <= 0) throw damaged('an event is not part of a transaction with a GTID');
    if (type === TABLE_MAP_EVENT) return this.#isSelected(head) ? MAX_MAP_BYTES : 0;
    if (!(type in ROW_KINDS)) return WITHOUT_CHANGE.has(type) ? 0 : MAX_STATEMENT_BYTES;
    const mapped = this.#maps.get(tableIdIn(head));
    if (mapped === undefined) throw damaged('a row event lacks its table map');
    if (!mapped) return 0;
    return length <= MAX_ROW_BYTES ? length : ROWS_HEADER_BYTES;
  }

  #isSelected(tableMap: Buffer): boolean {
    const cursor = new Cursor(tableMap);
    if (this.#selection.has(cursor.name(), cursor.name())) return true;
    this.#maps.set(tableIdIn(tableMap), null);
    return false;
  }

  onEvent(event: Buffer, isWhole: boolean): void {
    const type = event.readUInt8(TYPE_AT);
    if (isTransaction(event)) this.#begin(event);
    else if (type === TABLE_MAP_EVENT) this.#onTableMap(event);
    else if (type in ROW_KINDS) {
      const map = this.#maps.get(tableIdIn(event))?.map;
      if (map) this.#onEntry({ is: 'rows', map, event, isTooLarge: !isWhole });
    } else if (type === STATEMENT_EVENTS.query || type === STATEMENT_EVENTS.loadData)
      this.#onStatement(event, isWhole);
    // XA COMMIT … ONE PHASE is also logged as an XA_PREPARE event. A flag marks it as committed.
    else if (type === EVENT.xaPrepare)
      this.#onEntry({ is: 'xaEnd', isCommitted: event.readUInt8(HEADER) !== 0 });
    else this.#onEntry({ is: 'obstacle', why: `it has an incident or an event of the unknown type ${type}` });
  }

  onEnd(type: number, bytes: number): void {
    const isOutside =
      BOUNDARY_TYPES.has(type) &&
      type !== BOUNDARY_EVENTS.transaction &&
      type !== BOUNDARY_EVENTS.taggedTransaction;
    // Do not count events between transactions: rotations, heartbeats and the like, and ignorable events.
    if (isOutside || (this.#remaining === 0 && !BOUNDARY_TYPES.has(type))) return;
    this.#remaining -= bytes;
    if (this.#remaining < 0) throw damaged('a transaction is longer than its GTID event says');
    this.#isViewChange ||= type === EVENT.viewChange;
    if (this.#remaining === 0) this.#onEntry({ is: 'end', isViewChange: this.#isViewChange });
  }

  #begin(event: Buffer): void {
    if (this.#remaining > 0) throw damaged('a transaction is shorter than its GTID event says');
    [this.#remaining, this.#isViewChange] = [transactionLengthIn(event), false];
    if (this.#maps.size > MAX_MAPS) this.#maps.clear();
    this.#onEntry({ is: 'begin', transaction: transactionIn(event) });
  }

  /**
   * Parses a Table_map event, unless it equals the last one of that table, so that the table's encoders are
   * reused.
   */
  #onTableMap(event: Buffer): void {
    const id = tableIdIn(event);
    if (this.#maps.get(id)?.bytes.equals(event.subarray(HEADER))) return;
    // Copy the event out of Node's shared Buffer pool. A cached slice would keep a whole block of it in
    // memory.
    const own = Buffer.alloc(event.length, event);
    this.#maps.set(id, { bytes: own.subarray(HEADER), map: parseTableMap(own) });
  }

  #onStatement(event: Buffer, isWhole: boolean): void {
    const at = statementAt(event);
    if (event.length === at + BEGIN.length && hasBytesAt(event, at, BEGIN)) return;
    const statement = rawStatementIn(event);
    const changes = describeStatement(statement, !isWhole);
    for (const entry of entriesOfStatement(statement, changes, isWhole, this.#selection))
      this.#onEntry(entry);
  }

  [Symbol.dispose](): void {
    this.#whole.close();
  }
}
