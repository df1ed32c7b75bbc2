/** Reads one table for a backfill, a range of its key at a time. */
import { presentRange, type Range, rangeOf, ranges } from '../../mysql/checksum/split-key-ranges.ts';
import { quoteName } from '../../mysql/sql/quote.ts';
import type { DecodedRow, RowEncoder } from '../values/row-encoder.ts';
import { HeldRows } from './held-rows.ts';
import { type KeyedTable, MAX_RANGE_BYTES, type TableReader } from './table-reader.ts';

const FIRST_ROWS = 16;
const MAX_ROWS = 4_000;
const WANTED_BYTES = 2 ** 20;
/** How long the sink should take for one range. No change is sent meanwhile. */
const WANTED_MS = 500;

/** The table cannot be read in ranges. The message is a clause that follows the table's name. */
export class Unreadable extends Error {}

export interface ReadRange {
  readonly held: HeldRows;
  /** The range's upper bound, or undefined if it is the table's last range. */
  readonly upTo: readonly string[] | undefined;
}

/** Returns the names of the columns that a `boundType` describes. */
export const columnsOfBound = (boundType = '[]'): string[] =>
  JSON.parse(boundType).map(([name]: string[]) => name);

/**
 * True if a change may give a row another key, or other values in the columns `bound`. Those differ from the
 * key if the table is split by another unique index, and a hidden one is then not decoded.
 */
export const mayMove = (
  { encoder, before, after, formerKey }: DecodedRow,
  bound: readonly string[],
): boolean =>
  formerKey !== undefined ||
  (before !== undefined &&
    after !== undefined &&
    bound
      .map((name) => encoder.names.indexOf(name))
      .some(
        (place) => !encoder.needs(place) || (after[place] !== undefined && after[place] !== before[place]),
      ));

export class TableScan {
  readonly table: KeyedTable;
  readonly #encoder: RowEncoder;
  /** The highest key when the scan began. The rows beyond it are newer, and have events of their own. */
  #end: Promise<Range> | undefined;
  #rows = FIRST_ROWS;
  #lastBytes = 0;

  /** Throws Unreadable. */
  constructor(table: KeyedTable, encoder: RowEncoder) {
    if (table.primaryKey.length === 0) throw new Unreadable('has no primary key');
    this.table = table;
    this.#encoder = encoder;
  }

  /** Describes the columns of a bound. A bound that was saved under another description is useless. */
  get boundType(): string {
    return JSON.stringify(
      this.table.key?.columns.map((one) => [one.name, one.definition, one.collation]) ?? [],
    );
  }

  /**
   * Reads the rows that follow the bound `after`. Returns undefined if they were too large, and a further
   * call with a new reader tries fewer. Throws Unreadable.
   */
  async read(reader: TableReader, after: readonly string[] | undefined): Promise<ReadRange | undefined> {
    const { table } = this;
    this.#end ??= presentRange([reader.session], table);
    const names = table.key?.columns.map(({ name }) => quoteName(name)) ?? [];
    const rest = rangeOf(names, after, (await this.#end).upTo);
    const { value: range = rest } = await ranges(reader.session, table, this.#rows, rest).next();
    const found = await reader.select(table, range.condition, this.#encoder);
    if (!found && this.#rows === 1)
      throw new Unreadable(
        `has a row of over ${MAX_RANGE_BYTES / 2 ** 20} MiB, or a key by which its rows cannot be split into such parts`,
      );
    if (!found) this.#rows = Math.ceil(this.#rows / 8);
    this.#lastBytes = found?.bytes ?? 0;
    const isLast = range.condition === rest.condition;
    return found && { held: new HeldRows(this.#encoder, found.rows), upTo: isLast ? undefined : range.upTo };
  }

  /** Chooses the size of the next range, from the time that the queue has needed to take the last one. */
  adapt(sendingMs: number): void {
    const factor = Math.min(4, WANTED_MS / sendingMs, WANTED_BYTES / this.#lastBytes);
    this.#rows = Math.max(1, Math.min(MAX_ROWS, Math.floor(this.#rows * factor)));
  }
}
