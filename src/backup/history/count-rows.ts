/**
 * Counts the rows of transactions, and finds the columns that their updates have changed. It keeps no value.
 */
import type { Change } from '../../api/history.ts';
import { TYPE_AT } from '../../mysql/binlog/event-format.ts';
import { filterTransactions } from '../../mysql/binlog/filter-transactions.ts';
import type { Transaction } from '../../mysql/binlog/gtid-event.ts';
import { GtidSetBuilder } from '../../mysql/binlog/gtid-set-builder.ts';
import { type RowEvent, readRowEvents } from '../../mysql/binlog/read-row-events.ts';
import { isSameValue, ROW_KINDS, rowsIn } from '../../mysql/binlog/row-images.ts';
import type { TransactionSummary } from '../../mysql/binlog/summarize-transactions.ts';
import { type GtidSet, has, parseGtidSet } from '../../mysql/gtid.ts';
import { messageOf } from '../../util/error-message.ts';
import type { ColumnNames } from './column-names.ts';
import type { LogPart } from './log-part.ts';
import { isSameName, isSelected, type Query } from './query.ts';

/** The rows of one kind of change to one table, in one transaction. */
interface Tally {
  rows: number;
  /** The positions of the changed columns, from 0. */
  readonly changed: Set<number>;
  readonly names: readonly string[] | undefined;
}

/** The size above which an event is not decoded. MySQL puts only one row into so large an event. */
const MAX_EVENT_BYTES = 16 * 2 ** 20;

const gtidOf = ({ source, number }: Transaction): string => `${source}:${number}`;
const keyOf = (one: Transaction, { kind, database, table }: Change): string =>
  JSON.stringify([gtidOf(one), kind, database, table]);

const changeOf = ({ map, event }: RowEvent): Change => ({
  kind: ROW_KINDS[event.readUInt8(TYPE_AT)] ?? 'other',
  database: map.database,
  table: map.table,
});

const eventsOf = (read: LogPart['read'], gtids: GtidSet): AsyncIterable<RowEvent> =>
  readRowEvents(
    filterTransactions(read(gtids), ({ source, number }) => has(gtids, source, number)),
    MAX_EVENT_BYTES,
  );

/** Returns the number of an event's rows, and adds the positions of the columns that it updates to a set. */
function countRows({ event, map, isWhole }: RowEvent, changed: Set<number>): number {
  if (!isWhole) return 1;
  let rows = 0;
  for (const { before, after } of rowsIn(event, map)) {
    rows += 1;
    if (!before || !after) continue;
    // A minimal image has only the columns that the statement has assigned, and lacks their old values.
    for (let place = 0; place < after.length; place += 1)
      if (after[place] !== undefined && !isSameValue(before[place], after[place])) changed.add(place);
  }
  return rows;
}

export class RowCounter {
  readonly #query: Query;
  readonly #names: ColumnNames;
  readonly #note: (text: string) => void;

  constructor(query: Query, names: ColumnNames, note: (text: string) => void) {
    this.#query = query;
    this.#names = names;
    this.#note = note;
  }

  /** Call this for each transaction of a part before its rows are counted, because DDL decides the names. */
  see(one: TransactionSummary): void {
    if (one.changes[0]?.kind === 'ddl') this.#names.see(one);
  }

  /** Returns those of the transactions that may have changed one of the query's columns. */
  async findChangesOfColumns(read: LogPart['read'], gtids: GtidSet): Promise<GtidSet> {
    const { columns = [] } = this.#query;
    const found = new GtidSetBuilder();
    let last: Transaction | undefined;
    for await (const one of eventsOf(read, gtids)) {
      const change = changeOf(one);
      if (one.transaction === last || change.kind !== 'update' || !isSelected(this.#query, change)) continue;
      const names = await this.#names.namesAt(one);
      const places = names?.flatMap((name, at) =>
        columns.some((wanted) => isSameName(wanted, name)) ? at : [],
      );
      if (places?.length === 0) continue;
      const changed = new Set<number>();
      countRows(one, changed);
      if (one.isWhole && places && !places.some((place) => changed.has(place))) continue;
      last = one.transaction;
      found.add(last.source, last.number);
    }
    return found.set;
  }

  /** Returns the summaries with the rows and columns of each change. After a failure, they have none. */
  async withCounts(read: LogPart['read'], summaries: TransactionSummary[]): Promise<TransactionSummary[]> {
    const withRows = summaries.filter(({ changes }) => changes.some(({ verb }) => !verb));
    if (withRows.length === 0) return summaries;
    const tallies = await this.#tally(read, parseGtidSet(withRows.map(gtidOf).join())).catch(
      (error: unknown) => {
        this.#note(`the rows of some transactions could not be counted: ${messageOf(error)}`);
        return new Map<string, Tally>();
      },
    );
    return summaries.map((one) => ({
      ...one,
      changes: one.changes.map((change) => withTally(change, tallies.get(keyOf(one, change)))),
    }));
  }

  async #tally(read: LogPart['read'], gtids: GtidSet): Promise<Map<string, Tally>> {
    const tallies = new Map<string, Tally>();
    for await (const one of eventsOf(read, gtids)) {
      const change = changeOf(one);
      const key = keyOf(one.transaction, change);
      const tally = tallies.get(key) ?? {
        rows: 0,
        changed: new Set(),
        names: change.kind === 'update' ? await this.#names.namesAt(one) : undefined,
      };
      tally.rows += countRows(one, tally.changed);
      tallies.set(key, tally);
    }
    return tallies;
  }
}

function withTally(change: Change, tally: Tally | undefined): Change {
  if (!tally) return change;
  const columns = [...tally.changed].sort((a, b) => a - b).map((at) => tally.names?.[at] ?? `@${at + 1}`);
  return { ...change, rows: tally.rows, ...(columns.length > 0 && { columns }) };
}
