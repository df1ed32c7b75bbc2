/** Reads the rows of tables for a backfill. It takes no row lock, and writes nothing. */
import { setTimeout as pause } from 'node:timers/promises';
import { CopySession } from '../../mysql/copy/raw-bytes-session.ts';
import { formatGtidSet, type GtidSet, intersection, isEmpty, parseGtidSet } from '../../mysql/gtid.ts';
import {
  describeTable,
  listTables,
  quoteTable,
  type Table,
  type TableName,
} from '../../mysql/sql/catalog.ts';
import { quoteText } from '../../mysql/sql/quote.ts';
import type { Session } from '../../mysql/sql/session.ts';
import type { RowEncoder, Values } from '../values/row-encoder.ts';
import { selectionOf } from '../values/selected-values.ts';

/** The most bytes that one SELECT may return. It is above MAX_ROW_BYTES, the limit for a row in the log. */
export const MAX_RANGE_BYTES = 9 * 2 ** 20;
const SELECT_TIMEOUT_MS = 15_000;
/**
 * How long `waitFor` waits for transactions to commit. It is short, because the log is not read meanwhile.
 */
const WAIT_SECONDS = 1;
const NULL = 0xfb;
/**
 * Maps the first byte of a length-encoded integer in MySQL's protocol to the number of bytes that follow it.
 * A first byte below 251 is the number itself.
 */
const LENGTH_BYTES: Readonly<Record<number, number>> = { 252: 2, 253: 3, 254: 8 };

export interface KeyedTable extends Table {
  /**
   * The columns of the primary key as the binary log reports it. For a table without one, they are those of
   * the unique NOT NULL index that MySQL uses in its place, if there is one.
   */
  readonly primaryKey: readonly string[];
}

export class TableReader {
  readonly session: Session;

  private constructor(session: Session) {
    this.session = session;
  }

  /**
   * Returns a reader that uses this session. It closes the session and throws if that is not connected to the
   * server `uuid`, whose binary log the source is reading.
   */
  static async on(session: Session, uuid: string): Promise<TableReader> {
    try {
      if ((await session.value('SELECT @@server_uuid')) !== uuid) throw new Error('the primary has changed');
      await session.query(
        `SET max_execution_time = ${SELECT_TIMEOUT_MS}, sql_mode = 'ALLOW_INVALID_DATES', character_set_results = binary`,
      );
      return new TableReader(session);
    } catch (error) {
      session.close();
      throw error;
    }
  }

  async list(databases: Iterable<string>): Promise<TableName[]> {
    const found: TableName[] = [];
    for (const schema of databases) found.push(...(await listTables(this.session, { schema })));
    return found;
  }

  /** Returns undefined if the table does not exist. */
  async describe(name: TableName): Promise<KeyedTable | undefined> {
    const table = await describeTable(this.session, name);
    if (!table) return undefined;
    const isThis = `TABLE_SCHEMA = ${quoteText(name.schema)} AND TABLE_NAME = ${quoteText(name.name)}`;
    const marked = await this.session.query(
      `SELECT 1 FROM information_schema.COLUMNS WHERE ${isThis} AND COLUMN_KEY = 'PRI'`,
    );
    // SHOW KEYS lists the primary key first, or the unique index that MySQL uses in its place.
    const parts = await this.session.rows(`SHOW KEYS FROM ${quoteTable(name)}`);
    return { ...table, primaryKey: parts.slice(0, marked.length).map((part) => part.Column_name ?? '') };
  }

  /**
   * Waits until these transactions are visible to a SELECT, and throws on a timeout. MySQL can send a
   * transaction to a binlog reader before InnoDB has committed it.
   */
  async waitFor(transactions: GtidSet): Promise<void> {
    const [[isLate] = []] = await this.session.query(
      `SELECT WAIT_FOR_EXECUTED_GTID_SET(${quoteText(formatGtidSet(transactions))}, ${WAIT_SECONDS})`,
    );
    if (isLate !== '0') throw new Error('the primary has not committed all transactions of its log yet');
  }

  /**
   * Returns the rows that match `condition`, as JSON values. If they exceed MAX_RANGE_BYTES, it closes the
   * session and returns undefined.
   */
  async select(
    table: Table,
    condition: string,
    encoder: RowEncoder,
  ): Promise<{ rows: Values[]; bytes: number } | undefined> {
    const list = table.columns.map((column, place) => (encoder.needs(place) ? selectionOf(column) : 'NULL'));
    const chunks: Buffer[] = [];
    let bytes = 0;
    const write = (data: Buffer, start: number, end: number): void => {
      bytes += end - start;
      if (bytes > MAX_RANGE_BYTES) this.session.close();
      else chunks.push(data.subarray(start, end));
    };
    const query = `SELECT ${list} FROM ${quoteTable(table)} WHERE ${condition}`;
    await new CopySession(this.session, 'source').stream(query, { write }).catch((error: unknown) => {
      if (bytes <= MAX_RANGE_BYTES) throw error;
    });
    if (bytes > MAX_RANGE_BYTES) return undefined;
    const rows: Values[] = [];
    for (const image of imagesIn(Buffer.concat(chunks), list.length)) {
      const values = encoder.decode(image);
      rows.push(values instanceof Promise ? await values : values);
    }
    return { rows, bytes };
  }

  /**
   * Returns a GTID set with every transaction that an earlier SELECT may have seen. `committing` is the
   * result of `owned` right after that SELECT. InnoDB makes a commit visible before MySQL moves its GTID from
   * gtid_owned to gtid_executed, so this first waits until none of `committing` is in gtid_owned. Returns
   * undefined if one is still there after about 100 ms.
   */
  async executedAfter(committing: GtidSet): Promise<GtidSet | undefined> {
    for (
      let waitMs = 1;
      !isEmpty(committing) && !isEmpty(intersection(committing, await this.owned()));
      waitMs *= 2
    ) {
      if (waitMs > 100) return undefined;
      await pause(waitMs);
    }
    return parseGtidSet((await this.session.value('SELECT @@global.gtid_executed')) ?? '');
  }

  /** Returns gtid_owned, the GTIDs of open transactions. Most transactions get a GTID only as they commit. */
  async owned(): Promise<GtidSet> {
    return parseGtidSet((await this.session.value('SELECT @@global.gtid_owned'))?.replace(/#\d+/g, '') ?? '');
  }
}

/**
 * Splits the row data of a text result set into rows of `width` values, each of which begins with its length.
 */
function* imagesIn(data: Buffer, width: number): Generator<(Buffer | null)[]> {
  for (let at = 0; at < data.length;) {
    const image: (Buffer | null)[] = [];
    while (image.length < width) {
      const first = data.readUInt8(at);
      const size = LENGTH_BYTES[first] ?? 0;
      const start = at + 1 + size;
      at = first === NULL ? start : start + (size > 0 ? data.readUIntLE(at + 1, Math.min(size, 6)) : first);
      image.push(first === NULL ? null : data.subarray(start, at));
    }
    yield image;
  }
}
