/** Reads one table for a backfill, a range of its key at a time. */
import { presentRange, type Range, rangeOf, ranges } from '../../mysql/checksum/split-key-ranges.ts';
import { quoteName } from '../../mysql/sql/quote.ts';
import type { DecodedRow, RowEncoder } from '../values/row-encoder.ts';
import { HeldRows } from './held-rows.ts';
import { type KeyedTable, MAX_RANGE_BYTES, type TableReader } from './table-reader.ts';

const FIRST_ROWS = 16;
const MAX_ROWS = 4_000;
const WANTED_BYTES = 2 ** 20;
/** The target time for sending one range. It is short, because the binary log is not read meanwhile. */
const WANTED_MS = 500;

/** The backfill cannot read the table. The message follows the table's name, as in "has no primary key". */
export class Unreadable extends Error {}

export interface ReadRange {
  readonly held: HeldRows;
  /** The range's upper bound, or undefined if it is the table's last range. */
  readonly upTo: readonly string[] | undefined;
}

/**
 * Returns the column names in a `TableScan.boundType`, which are the columns that split a table into ranges.
 */
export const columnsOfBound = (boundType = '[]'): string[] =>
  JSON.parse(boundType).map(([name]: string[]) => name);

/**
 * True if an update may move a row to another range, by changing its primary key or one of the columns
 * `bound`, which split the table into ranges. Those can belong to another unique index. If one of them is
 * hidden, it is not decoded, and so counts as changed.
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
  /**
   * The range up to the table's highest key when the scan began. The scan ends there, because rows beyond it
   * were written later, and are sent as changes from the binary log.
   */
  #end: Promise<Range> | undefined;
  #rows = FIRST_ROWS;
  #lastBytes = 0;

  /** Throws Unreadable if the table has no primary key. */
  constructor(table: KeyedTable, encoder: RowEncoder) {
    if (table.primaryKey.length === 0) throw new Unreadable('has no primary key');
    this.table = table;
    this.#encoder = encoder;
  }

  /**
   * The names, types and collations of the columns that split the table into ranges, as JSON. It is saved
   * with the last range's upper bound. If DDL has changed it since, the table is read again from its start.
   */
  get boundType(): string {
    return JSON.stringify(
      this.table.key?.columns.map((one) => [one.name, one.definition, one.collation]) ?? [],
    );
  }

  /**
   * Reads the range that follows the key `after`. If the result is too large, it closes the reader's session
   * and returns undefined, and the next call asks for fewer rows. Throws Unreadable if even the smallest
   * range is too large.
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

  /**
   * Sets the number of rows in the next range, from the last range's bytes and the time taken to queue it.
   */
  adapt(sendingMs: number): void {
    const factor = Math.min(4, WANTED_MS / sendingMs, WANTED_BYTES / this.#lastBytes);
    this.#rows = Math.max(1, Math.min(MAX_ROWS, Math.floor(this.#rows * factor)));
  }
}
