/** Collects the changes of one transaction at a time from its events, without decoding any row. */
import type { Change, ChangeKind } from '../../api/history.ts';
import { describeStatement } from './describe-statement.ts';
import { HEADER, hasBytesAt, STATEMENT_EVENTS, TYPE_AT } from './event-format.ts';
import type { EventReader } from './event-splitter.ts';
import { rawStatementIn, sessionIn, statementAt } from './query-event.ts';

const EVENT = { xid: 16, tableMap: 19, xaPrepare: 38 } as const;

/** The kinds of row events by type code: version 1, version 2, and the partial update of JSON values. */
const ROW_KINDS: Readonly<Record<number, ChangeKind>> = {
  23: 'insert',
  24: 'update',
  25: 'delete',
  30: 'insert',
  31: 'update',
  32: 'delete',
  39: 'update',
};

/**
 * The events that change nothing by themselves: a statement's variables (5, 13, 14), the file of a LOAD DATA
 * (9, 11, 17), ignorable events and Rows_query (28, 29), and those of Group Replication (36, 37).
 */
const WITHOUT_CHANGE: ReadonlySet<number> = new Set([5, 13, 14, 9, 11, 17, 28, 29, 36, 37]);

const MAX_STATEMENT_BYTES = 1024 * 1024;
/** Enough bytes of any other event, of which a table map needs the most, for its two names. */
const HEAD_BYTES = 1024;
const TABLE_ID_BYTES = 6;
const DATABASE_LENGTH_AT = HEADER + 8;
const BEGIN = Buffer.from('BEGIN');
const MAX_CACHED_TABLES = 10_000;

interface MappedTable {
  readonly database: string;
  readonly table: string;
  /** Both names as the table map has them. An ID can stand for another table after a restart. */
  readonly names: Buffer;
  /** The results of `keyOf` for this table, which would be costly to build for every row event. */
  readonly keys: Partial<Record<ChangeKind, string>>;
}

export interface Collected {
  /** Empty for a view change or an empty transaction. See docs/reference/history.md. */
  readonly changes: readonly Change[];
  /** The ID of the connection that has written the transaction to this log. */
  readonly session: number | undefined;
  /** The query event of an ALTER TABLE. It holds statement text, so no output may include it. */
  readonly alterEvent: Buffer | undefined;
}

export class ChangeCollector implements EventReader {
  /** The tables by their IDs. They outlast a transaction, so that their names are decoded only once. */
  readonly #tables = new Map<number, MappedTable>();
  #changes = new Map<string, Change>();
  #session: number | undefined;
  #alterEvent: Buffer | undefined;
  #isOpen = true;

  /** True if the last event cannot be the end of a transaction. */
  get isOpen(): boolean {
    return this.#isOpen;
  }

  /** Returns the distinct changes in the order of their first events, and begins the next transaction. */
  take(): Collected {
    const changes = [...this.#changes.values()];
    const collected = { changes, session: this.#session, alterEvent: this.#alterEvent };
    if (this.#tables.size > MAX_CACHED_TABLES) this.#tables.clear();
    this.#changes = new Map();
    this.#session = undefined;
    this.#alterEvent = undefined;
    this.#isOpen = true;
    return collected;
  }

  bytesNeeded(type: number): number {
    return isStatement(type) ? MAX_STATEMENT_BYTES : HEAD_BYTES;
  }

  /** The events inside a payload have no checksums. */
  hasChecksum(): boolean {
    return false;
  }

  onEvent(head: Buffer, isWhole: boolean): void {
    const type = head.readUInt8(TYPE_AT);
    const kind = ROW_KINDS[type];
    this.#isOpen = kind !== undefined || type === EVENT.tableMap || WITHOUT_CHANGE.has(type);
    if (kind) this.#onRows(head, kind);
    else if (type === EVENT.tableMap) this.#onTableMap(head);
    else if (isStatement(type)) this.#onStatement(head, isWhole);
    else if (type === STATEMENT_EVENTS.incident) this.#add({ kind: 'other', verb: 'INCIDENT' });
    else if (type === EVENT.xaPrepare) this.#onXaPrepare(head);
    // An event of a later MySQL version may change anything, so it must not go unnoticed.
    else if (type !== EVENT.xid && !this.#isOpen) this.#add({ kind: 'other' });
  }

  #onTableMap(head: Buffer): void {
    const id = head.readUIntLE(HEADER, TABLE_ID_BYTES);
    const known = this.#tables.get(id);
    if (known && hasBytesAt(head, DATABASE_LENGTH_AT, known.names)) return;
    const databaseEnd = DATABASE_LENGTH_AT + 1 + head.readUInt8(DATABASE_LENGTH_AT);
    const tableEnd = databaseEnd + 2 + head.readUInt8(databaseEnd + 1);
    // Do not allocate from Node's pool, of which each cached table could keep a whole block alive.
    const names = Buffer.alloc(tableEnd - DATABASE_LENGTH_AT);
    head.copy(names, 0, DATABASE_LENGTH_AT);
    this.#tables.set(id, {
      database: head.toString('utf8', DATABASE_LENGTH_AT + 1, databaseEnd),
      table: head.toString('utf8', databaseEnd + 2, tableEnd),
      names,
      keys: {},
    });
  }

  #onRows(head: Buffer, kind: ChangeKind): void {
    const mapped = this.#tables.get(head.readUIntLE(HEADER, TABLE_ID_BYTES));
    if (!mapped) {
      this.#add({ kind });
      return;
    }
    const change = { kind, database: mapped.database, table: mapped.table };
    mapped.keys[kind] ??= keyOf(change);
    this.#changes.set(mapped.keys[kind], change);
  }

  #onStatement(head: Buffer, isWhole: boolean): void {
    const at = statementAt(head);
    this.#session ??= sessionIn(head);
    // Nearly all query events are a BEGIN, so skip parsing for those.
    this.#isOpen = head.length === at + BEGIN.length && hasBytesAt(head, at, BEGIN);
    if (this.#isOpen) return;
    const statement = rawStatementIn(head.subarray(0, MAX_STATEMENT_BYTES));
    const isTruncated = !isWhole || head.length > MAX_STATEMENT_BYTES;
    const changes = describeStatement(statement, isTruncated);
    for (const change of changes) this.#add(change);
    if (changes[0]?.verb === 'ALTER TABLE' && !isTruncated) this.#alterEvent = Buffer.from(head);
  }

  /** XA COMMIT … ONE PHASE is logged as this event too, with a flag, and is an ordinary commit. */
  #onXaPrepare(head: Buffer): void {
    if (head.readUInt8(HEADER) === 0) this.#add({ kind: 'other', verb: 'XA PREPARE' });
  }

  #add(change: Change): void {
    // One statement can rename a table several times, and each of those steps counts.
    const key = change.renamedTo ? String(this.#changes.size) : keyOf(change);
    this.#changes.set(key, change);
  }
}

const keyOf = ({ kind, verb, database, table, object, alterations }: Change): string =>
  [kind, verb, database, table, object, alterations].join('\0');

const isStatement = (type: number): boolean =>
  type === STATEMENT_EVENTS.query || type === STATEMENT_EVENTS.loadData;
