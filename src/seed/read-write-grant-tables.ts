/**
 * Reads and writes rows of the grant tables. All values are transferred in hexadecimal, so no name is ever
 * parsed or quoted.
 */
import { QUERY_TIMEOUT_MS, type Queryable } from '../mysql/sql/queryable.ts';
import { quoteName } from '../mysql/sql/quote.ts';

/** A row of a grant table: hexadecimal values by lower-case column name. */
export type GrantRow = Readonly<Record<string, string | null>>;

export interface GrantTable {
  readonly name: string;
  /** The columns that both servers have. A managed service may have added its own. */
  readonly columns: readonly Column[];
}

interface Column {
  readonly name: string;
  readonly isBinary: boolean;
}

const ROWS_PER_STATEMENT = 500;

async function columnsOf(db: Queryable, table: string): Promise<Column[]> {
  const rows = await db.query(`SHOW COLUMNS FROM mysql.${table}`, QUERY_TIMEOUT_MS);
  return rows.map(([name, type]) => ({ name: `${name}`.toLowerCase(), isBinary: /blob/.test(`${type}`) }));
}

export async function grantTableWithCommonColumns(
  source: Queryable,
  target: Queryable,
  name: string,
): Promise<GrantTable> {
  const theirs = new Set((await columnsOf(source, name)).map((column) => column.name));
  return { name, columns: (await columnsOf(target, name)).filter((column) => theirs.has(column.name)) };
}

export async function readRows(
  db: Queryable,
  { name, columns }: GrantTable,
  where: string,
): Promise<GrantRow[]> {
  const values = columns.map((column) =>
    column.isBinary
      ? `HEX(${quoteName(column.name)})`
      : `HEX(CONVERT(${quoteName(column.name)} USING utf8mb4))`,
  );
  const rows = await db.query(
    `SELECT ${values.join(', ')} FROM mysql.${name} WHERE ${where}`,
    QUERY_TIMEOUT_MS,
  );
  return rows.map((row) => Object.fromEntries(columns.map((column, at) => [column.name, row[at] ?? null])));
}

function literalOf(hex: string | null | undefined, { isBinary }: Column): string {
  if (hex === null || hex === undefined) return 'NULL';
  // Validate the text before it goes into SQL, because it comes from the source, which is not trusted.
  if (!/^[0-9a-f]*$/i.test(hex)) throw new SyntaxError('a value of a grant table is not hexadecimal');
  return isBinary ? `x'${hex}'` : `CONVERT(x'${hex}' USING utf8mb4)`;
}

export async function writeRows(
  db: Queryable,
  { name, columns }: GrantTable,
  rows: readonly GrantRow[],
): Promise<void> {
  const names = columns.map((column) => quoteName(column.name)).join(', ');
  for (let at = 0; at < rows.length; at += ROWS_PER_STATEMENT) {
    const tuples = rows
      .slice(at, at + ROWS_PER_STATEMENT)
      .map((row) => `(${columns.map((column) => literalOf(row[column.name], column)).join(', ')})`);
    await db.query(`REPLACE INTO mysql.${name} (${names}) VALUES ${tuples.join(', ')}`, QUERY_TIMEOUT_MS);
  }
}
