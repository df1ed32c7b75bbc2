/**
 * Rewrites a transaction with a joined DELETE (find-candidates.ts), so that a server can apply it. The result
 * is applied as strictly as any other transaction: each row that the source deleted must be found once.
 */
import { BOUNDARY_EVENTS, HEADER, LENGTH_AT, MAGIC, TYPE_AT } from '../binlog/event-format.ts';
import { CHECKSUM_BYTES, damaged } from '../binlog/event-splitter.ts';
import { parseTableMap, rowsIn, TABLE_MAP_EVENT, type TableMap, tableIdIn } from '../binlog/row-images.ts';
import { type Candidate, StatementWatcher } from './find-candidates.ts';
import { LoggedCascades } from './logged-cascades.ts';
import { Precondition } from './precondition.ts';
import { eventsOf } from './read-candidate.ts';
import { FLAG, hasFlag, isDelete, kindOf, withFlags } from './row-event-flags.ts';

/** How the deletes of a statement are rewritten. */
type Method =
  /** The cascades are in the log: see logged-cascades.ts. */
  | { readonly is: 'correct' }
  /**
   * All rows are first deleted without cascades, which proves that they were there. In the place of each
   * delete, its rows are then inserted and deleted again, so that their cascades reach the unlogged rows.
   */
  | { readonly is: 'repeat' }
  /** Partial images cannot be inserted, so the deletes from the first `table` go after the others. */
  | { readonly is: 'reorder'; readonly table: number };

interface MappedTable {
  readonly map: TableMap;
  /** The table map event. */
  readonly event: Buffer;
}

/** A row event with the map of its table. Other events have only `event`. */
interface Step {
  readonly event: Buffer;
  /** The number of the statement within the transaction. */
  readonly statement: number;
  readonly table?: MappedTable;
}

/** In each version of the row events, the type of an insert is this much lower than that of a delete. */
const DELETE_TO_INSERT = 2;

export class Rewrite {
  /** What the schema must be like for the result to be exact. It is complete once `file` has ended. */
  readonly precondition = new Precondition();
  /** False if `file` has turned out to be the same transaction. */
  hasChanged = false;
  readonly #descriptor: number;
  readonly #candidate: Candidate;
  #held: Buffer | undefined;

  /** `descriptor` is the open file in which the candidate was found. */
  constructor(descriptor: number, candidate: Candidate) {
    this.#descriptor = descriptor;
    this.#candidate = candidate;
  }

  /** Yields a binlog file without checksums that holds only the rewritten transaction. */
  *file(): Generator<Buffer> {
    const format = Buffer.from(this.#candidate.format);
    yield Buffer.concat([MAGIC, format.fill(0, format.length - CHECKSUM_BYTES - 1), noPreviousGtids()]);
    for (const event of this.#events()) {
      event.writeUInt32LE(event.length, LENGTH_AT);
      yield event;
    }
  }

  /** A statement can exceed the memory, so a second reader runs ahead for the deletes that go first. */
  *#events(): Generator<Buffer> {
    const methods = this.#chooseMethods();
    const ahead = this.#steps();
    let current: number | undefined;
    let cascades = new LoggedCascades();
    try {
      for (const { event, statement, table } of this.#steps()) {
        const method = methods.get(statement);
        if (!method || !table) {
          if (!method || method.is === 'correct' || event[TYPE_AT] !== TABLE_MAP_EVENT) yield event;
          continue;
        }
        if (statement !== current) {
          current = statement;
          cascades = new LoggedCascades();
          yield* firstDeletes(ahead, statement, method);
        }
        if (method.is === 'correct') yield* this.#correct(event, table.map, cascades);
        else yield* asStatements(this.#move(event, table.map, method), table);
      }
    } finally {
      ahead.return(undefined);
    }
  }

  /** Each event is yielded one step late, because it must end the statement if those after it are dropped. */
  *#correct(event: Buffer, map: TableMap, cascades: LoggedCascades): Generator<Buffer> {
    const corrected = cascades.correct(event, map);
    this.hasChanged ||= cascades.hasCorrected;
    for (const table of cascades.mustHaveKey) this.precondition.requireKey(table);
    if (corrected && this.#held) yield this.#held;
    this.#held = corrected ?? this.#held;
    if (!this.#held || !hasFlag(event, FLAG.endOfStatement)) return;
    yield withFlags(this.#held, FLAG.endOfStatement);
    this.#held = undefined;
  }

  #move(event: Buffer, map: TableMap, method: Method): Buffer[] {
    this.hasChanged = true;
    if (kindOf(event) !== 'insert') this.precondition.requireAnyOrder(map, !isDelete(event));
    if (!isDelete(event)) return [event];
    if (method.is === 'reorder') return tableIdIn(event) === method.table ? [event] : [];
    const insert = withFlags(event, FLAG.unchecked);
    insert.writeUInt8(event.readUInt8(TYPE_AT) - DELETE_TO_INSERT, TYPE_AT);
    return [insert, event];
  }

  /** Returns the methods by the numbers of the statements that need one. */
  #chooseMethods(): Map<number, Method> {
    const methods = new Map<number, Method>();
    const watcher = new StatementWatcher();
    let first: number | undefined;
    let isPartial = false;
    for (const { event, statement, table } of this.#steps()) {
      if (watcher.bytesNeeded(event.readUInt8(TYPE_AT)) > 0) watcher.onEvent(event);
      if (table && isDelete(event)) {
        first ??= tableIdIn(event);
        isPartial ||= Boolean(rowsIn(event, table.map).next().value?.before?.includes(undefined));
      }
      if (!table || !hasFlag(event, FLAG.endOfStatement)) continue;
      if (watcher.isSuspect) methods.set(statement, methodFor(event, isPartial ? first : undefined));
      [watcher.isSuspect, first, isPartial] = [false, undefined, false];
    }
    return methods;
  }

  *#steps(): Generator<Step> {
    const tables = new Map<number, MappedTable>();
    let statement = 0;
    for (const event of eventsOf(this.#descriptor, this.#candidate)) {
      if (event[TYPE_AT] === TABLE_MAP_EVENT)
        tables.set(tableIdIn(event), { map: parseTableMap(event), event });
      if (!kindOf(event)) {
        yield { event, statement };
        continue;
      }
      const table = tables.get(tableIdIn(event));
      if (!table) throw damaged('a row event lacks its table map');
      yield { event, statement, table };
      if (hasFlag(event, FLAG.endOfStatement)) statement += 1;
    }
  }
}

/** Returns the event with which a file says that no GTIDs precede it. A server refuses a file without one. */
function noPreviousGtids(): Buffer {
  const event = Buffer.alloc(HEADER + 8);
  event.writeUInt8(BOUNDARY_EVENTS.previousGtids, TYPE_AT);
  event.writeUInt32LE(event.length, LENGTH_AT);
  return event;
}

/** `table` is the first from which the statement deletes, if its images are partial. */
function methodFor(last: Buffer, table: number | undefined): Method {
  if (hasFlag(last, FLAG.loggedCascades)) return { is: 'correct' };
  return table === undefined ? { is: 'repeat' } : { is: 'reorder', table };
}

/** Advances `ahead` to the end of the statement, and yields the deletes that go before its other events. */
function* firstDeletes(ahead: Generator<Step>, wanted: number, method: Method): Generator<Buffer> {
  if (method.is === 'correct') return;
  for (let next = ahead.next(); !next.done; next = ahead.next()) {
    const { event, statement, table } = next.value;
    if (!table || statement !== wanted) continue;
    if (isDelete(event) && (method.is === 'repeat' || tableIdIn(event) !== method.table))
      yield* asStatements([method.is === 'repeat' ? withFlags(event, FLAG.unchecked) : event], table);
    if (hasFlag(event, FLAG.endOfStatement)) return;
  }
}

/**
 * Makes each row event a statement of its own. InnoDB reads whether to check foreign keys only when a
 * statement begins, so within one, the flags of the first event would hold for all.
 */
const asStatements = (events: readonly Buffer[], table: MappedTable): Buffer[] =>
  events.flatMap((event) => [table.event, withFlags(event, FLAG.endOfStatement)]);
