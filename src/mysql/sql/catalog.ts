/** Reads a server's tables, columns and keys from information_schema, for checksums, copies and exports. */
import { QUERY_TIMEOUT_MS, type Queryable } from './queryable.ts';
import { quoteBytes, quoteName, quoteText, shownName } from './quote.ts';

export interface TableName {
  readonly schema: string;
  readonly name: string;
}

export interface Column {
  readonly name: string;
  /** The column's DATA_TYPE, such as `int` or `varchar`. */
  readonly type: string;
  /** The full COLUMN_TYPE without integer display widths, which differ between MySQL versions. */
  readonly definition: string;
  readonly charset: string | undefined;
  readonly collation: string | undefined;
  readonly generated: 'virtual' | 'stored' | undefined;
  readonly isInvisible?: true;
}

export const isFloat = (type: string): boolean => type === 'float' || type === 'double';

/** Returns SQL that converts a FLOAT to a DOUBLE, because the server prints only six digits of a FLOAT. */
export const exactFloat = (expression: string): string => `${expression} * 1e0`;

export interface Table extends TableName {
  readonly engine: string;
  readonly columns: readonly Column[];
  /**
   * The unique index by which the table is split into ranges, with its leading columns that can serve as
   * bounds. If undefined, the table is read in one piece.
   */
  readonly key: { readonly index: string; readonly columns: readonly Column[] } | undefined;
  /** The server's estimate of the row count. Like `bytes`, it may be a day old. */
  readonly rows: number;
  readonly bytes: number;
}

/** The schemas that MySQL itself creates. */
export const SERVER_SCHEMAS: readonly string[] = ['mysql', 'sys', 'information_schema', 'performance_schema'];

/** The schemas of MySQL and of the operator. They may differ between servers that have the same user data. */
export const SYSTEM_SCHEMAS: readonly string[] = [...SERVER_SCHEMAS, 'mysql_operator'];

export interface SchemaFilter {
  /** If set, only the tables of this schema are listed. */
  readonly schema?: string | undefined;
  /** The schemas to leave out in addition to the system schemas. */
  readonly excludedSchemas?: readonly string[] | undefined;
  /** The system schemas to leave out. The default is `SYSTEM_SCHEMAS`. */
  readonly systemSchemas?: readonly string[] | undefined;
}

export const quoteTable = ({ schema, name }: TableName): string => `${quoteName(schema)}.${quoteName(name)}`;
export const shownTable = ({ schema, name }: TableName): string => `${shownName(schema)}.${shownName(name)}`;

export async function listTables(
  db: Queryable,
  { schema, excludedSchemas = [], systemSchemas = SYSTEM_SCHEMAS }: SchemaFilter = {},
): Promise<TableName[]> {
  const excluded = [...systemSchemas, ...excludedSchemas];
  const chosen = schema === undefined ? `NOT IN (${excluded.map(quoteText)})` : `= ${quoteText(schema)}`;
  const rows = await db.query(
    `SELECT TABLE_SCHEMA, TABLE_NAME FROM information_schema.TABLES WHERE TABLE_TYPE = 'BASE TABLE' AND TABLE_SCHEMA ${chosen} ORDER BY 1, 2`,
    QUERY_TIMEOUT_MS,
  );
  return rows.map(([schema, name]) => ({ schema: schema ?? '', name: name ?? '' }));
}

const COLUMN_FIELDS = 'COLUMN_NAME, DATA_TYPE, COLUMN_TYPE, CHARACTER_SET_NAME, COLLATION_NAME, EXTRA';
const withoutNulls = (fields: string): string[] => fields.split(', ').map((field) => `IFNULL(${field}, '')`);

/** Returns a name as an SQL expression in pure ASCII, so that the session's character set does not matter. */
const asciiName = (name: string): string => `CONVERT(${quoteBytes(name)} USING utf8mb3)`;

/**
 * Reads the columns of many tables in one query. Without `schema` it covers all but the system schemas, and
 * with empty `names` all tables.
 */
export async function listColumns(
  db: Queryable,
  schema: string | undefined,
  names: readonly string[],
): Promise<Pick<Table, 'schema' | 'name' | 'columns'>[]> {
  const chosen = schema ? `= ${asciiName(schema)}` : `NOT IN (${SYSTEM_SCHEMAS.map(asciiName)})`;
  const named = names.length > 0 ? `AND TABLE_NAME IN (${names.map(asciiName)})` : '';
  const rows = await db.query(
    `SELECT TABLE_SCHEMA, TABLE_NAME, ${withoutNulls(COLUMN_FIELDS)}
      FROM information_schema.COLUMNS JOIN information_schema.TABLES USING (TABLE_SCHEMA, TABLE_NAME)
      WHERE TABLE_TYPE = 'BASE TABLE' AND TABLE_SCHEMA ${chosen} ${named} ORDER BY 1, 2, ORDINAL_POSITION`,
    QUERY_TIMEOUT_MS,
  );
  return [...Map.groupBy(rows, (row) => JSON.stringify(row.slice(0, 2))).values()].map((own) => ({
    schema: own[0]?.[0] ?? '',
    name: own[0]?.[1] ?? '',
    columns: own.map((row) => columnOf(row.slice(2))),
  }));
}

/** Reads one table's description, or returns undefined if the table does not exist. */
export const describeTable = async (db: Queryable, { schema, name }: TableName): Promise<Table | undefined> =>
  (await describeTables(db, schema, [name]))[0];

/**
 * Reads the descriptions of the named tables that exist. If there are several names, their letter case must
 * match the server's.
 */
export async function describeTables(
  db: Queryable,
  schema: string,
  names: readonly string[],
): Promise<Table[]> {
  const readByTable = async (fields: string, view: string, rest: string) => {
    const rows = await db.query(
      `SELECT ${withoutNulls(fields)}, TABLE_NAME FROM information_schema.${view} WHERE TABLE_SCHEMA = ${quoteText(schema)} AND TABLE_NAME IN (${names.map(quoteText)}) ${rest}`,
      QUERY_TIMEOUT_MS,
    );
    return Map.groupBy(rows, (row) => (names.length === 1 ? names[0] : row.at(-1)) ?? '');
  };
  const found = await readByTable(
    'ENGINE, TABLE_ROWS, DATA_LENGTH',
    'TABLES',
    "AND TABLE_TYPE = 'BASE TABLE'",
  );
  if (found.size === 0) return [];
  const fields = await readByTable(COLUMN_FIELDS, 'COLUMNS', 'ORDER BY ORDINAL_POSITION');
  const parts = await readByTable(
    'INDEX_NAME, COLUMN_NAME, SUB_PART, COLLATION, NULLABLE',
    'STATISTICS',
    "AND NON_UNIQUE = 0 AND INDEX_TYPE = 'BTREE' /*!80000 AND IS_VISIBLE = 'YES' */ ORDER BY INDEX_NAME <> 'PRIMARY', INDEX_NAME, SEQ_IN_INDEX",
  );
  return [...found].flatMap(([name, [row]]) => {
    const [engine, rows, bytes] = row ?? [];
    const columns = (fields.get(name) ?? []).map(columnOf);
    if (columns.length === 0) return [];
    const key = keyOf(parts.get(name) ?? [], columns);
    return { schema, name, engine: engine ?? '', columns, key, rows: Number(rows), bytes: Number(bytes) };
  });
}

type Fields = readonly (string | null)[];

/**
 * Replaces utf8, as servers before 8.0.30 call it, with utf8mb3 in the name of a character set or collation.
 */
const withMb3 = (name: string | null | undefined): string | undefined =>
  name?.replace(/^utf8(?=_|$)/, 'utf8mb3') || undefined;

const columnOf = ([name, type, definition, charset, collation, extra]: Fields): Column => ({
  name: name ?? '',
  type: type ?? '',
  // Remove the display width, which a table keeps when it is upgraded in place but loses when it is copied.
  definition: (definition ?? '').replace(/^(\w*int|year)\(\d+\)/, '$1'),
  charset: withMb3(charset),
  collation: withMb3(collation),
  generated: extra?.includes('VIRTUAL GENERATED')
    ? 'virtual'
    : extra?.includes('STORED GENERATED')
      ? 'stored'
      : undefined,
  ...(extra?.includes('INVISIBLE') && { isInvisible: true }),
});

/**
 * True if range conditions on the column are unreliable. An index sorts ENUM and SET by number, but `<`
 * compares them as text. With tis620_thai_ci, an index range misses rows.
 */
const isUnfitAsBound = ({ type, collation }: Column): boolean =>
  type === 'enum' || type === 'set' || collation === 'tis620_thai_ci';

function keyOf(parts: readonly Fields[], columns: readonly Column[]): Table['key'] {
  for (const [index, own] of Map.groupBy(parts, ([name]) => name ?? '')) {
    const fit: Column[] = [];
    for (const [, name, prefix, order, nullable] of own) {
      const column = columns.find((one) => one.name === name);
      const isSameOrder = order === own[0]?.[3];
      if (!column || prefix || nullable || !isSameOrder || isUnfitAsBound(column)) break;
      fit.push(column);
    }
    if (fit.length > 0) return { index, columns: fit };
  }
  return undefined;
}

/**
 * Returns a string that is equal for two tables whose rows can be compared. It covers the columns' names,
 * types and collations, but not indexes, defaults or options.
 */
export const layoutOf = ({ columns }: Table): string =>
  JSON.stringify(columns.map(({ name, definition, collation }) => [name, definition, collation]));
