/** Reads what an undo must know about a table: its columns, unique keys, checks and foreign keys. */

import { showCreate } from '../../mysql/copy/copy-table-definitions.ts';
import { type Bytes, bytesOf, textOf } from '../../mysql/copy/raw-bytes-session.ts';
import { type Column, listColumns, quoteTable, shownTable, type TableName } from '../../mysql/sql/catalog.ts';
import { QUOTED_NAME, QUOTED_TEXT } from '../../mysql/sql/lexer.ts';
import { engineOf, itemsOf } from '../../mysql/sql/parse-show-create-table.ts';
import { quoteName, quoteText } from '../../mysql/sql/quote.ts';
import { CannotUndo, type UndoSession } from './session.ts';

export interface ShapedColumn extends Column {
  /** The column's line in SHOW CREATE TABLE. */
  readonly line: Bytes;
}

/** A column of a unique key, of which only the first `prefix` characters count if that is set. */
export interface KeyPart {
  readonly name: string;
  readonly prefix?: number;
}

export interface TableShape extends TableName {
  readonly statement: Bytes;
  readonly engine: string | undefined;
  readonly collation: string;
  readonly columns: readonly ShapedColumn[];
  /**
   * The key by which an undo finds rows: the primary key, or else a unique key on NOT NULL columns. It is
   * empty if the table has neither.
   */
  readonly key: readonly KeyPart[];
  /** All unique keys except those with an expression as a key part, beginning with `key`. */
  readonly uniques: readonly (readonly KeyPart[])[];
  /** The expressions of the enforced CHECK constraints. */
  readonly checks: readonly string[];
}

export interface ForeignKey {
  readonly name: string;
  readonly child: TableName;
  readonly parent: TableName;
  readonly columns: readonly string[];
  readonly parentColumns: readonly string[];
  /** True if deleting a parent, or changing its referenced columns, also changes its children. */
  readonly followsDelete: boolean;
  readonly followsUpdate: boolean;
}

export const isSameTable = (one: TableName, other: TableName): boolean =>
  one.schema === other.schema && one.name === other.name;

export const namesOf = (parts: readonly { readonly name: string }[]): string[] =>
  parts.map(({ name }) => name);

export const named = (names: readonly string[]): KeyPart[] => names.map((name) => ({ name }));

/** Returns the columns with these names, in that order. MySQL ignores the letter case of a column's name. */
export const columnsNamed = (
  { columns }: Pick<TableShape, 'columns'>,
  names: readonly string[],
): ShapedColumn[] =>
  names.flatMap((name) => columns.find((column) => column.name.toLowerCase() === name.toLowerCase()) ?? []);

/** Returns the columns that hold their own values, unlike generated ones. */
export const plainColumns = ({ columns }: Pick<TableShape, 'columns'>): ShapedColumn[] =>
  columns.filter(({ generated }) => !generated);

/** Removes a keyword from a column's line, but not from its name, comment or default. */
export const lineWithout = (line: Bytes, keyword: string): Bytes =>
  line.replace(new RegExp(`(${QUOTED_NAME}|${QUOTED_TEXT})| ${keyword}(?!\\w)`, 'g'), '$1');

export const hasKeyword = ({ line }: ShapedColumn, keyword: string): boolean =>
  lineWithout(line, keyword) !== line;

/**
 * True if the server computes values for the column: it has AUTO_INCREMENT, ON UPDATE, or a default that is
 * CURRENT_TIMESTAMP or an expression.
 */
export const isComputed = (column: ShapedColumn): boolean =>
  ['DEFAULT CURRENT_TIMESTAMP', 'DEFAULT(?= \\()', 'ON UPDATE', 'AUTO_INCREMENT'].some((keyword) =>
    hasKeyword(column, keyword),
  );

/**
 * Returns the columns' definitions without AUTO_INCREMENT and ON UPDATE. They are for the tables that hold an
 * undo's copies of rows, in which the server must not change a value by itself.
 */
export const passiveLines = ({ columns }: TableShape): Bytes[] =>
  columns.map(({ line }) =>
    lineWithout(line, String.raw`(?:AUTO_INCREMENT|ON UPDATE CURRENT_TIMESTAMP(?:\(\d\))?)`),
  );

/** Returns the refusal of a table whose rows cannot be found by a key, or written in a transaction. */
export function refusalOf(shape: TableShape): CannotUndo | undefined {
  const obstacle = obstacleIn(shape);
  const why = `${shownTable(shape)} ${obstacle}, so its rows cannot be merged`;
  return obstacle ? new CannotUndo(why, { exclude: [shape] }) : undefined;
}

/** Throws the table's refusal, if it has one. */
export function assertMergeable(shape: TableShape): void {
  const refusal = refusalOf(shape);
  if (refusal) throw refusal;
}

/** Returns why a table's rows cannot be merged, as the rest of a sentence that begins with its name. */
export function obstacleIn({ engine, key }: TableShape): string | undefined {
  if (engine !== 'InnoDB') return 'is not an InnoDB table';
  if (key.length === 0) return 'has no primary key';
  return key.some(({ prefix }) => prefix) ? 'has a primary key on the prefix of a column' : undefined;
}

const CHECK = new RegExp(`^CONSTRAINT ${QUOTED_NAME} CHECK (\\(.*\\))$`, 's');

/** Reads a table's definition. Returns undefined if the server has no such table. */
export async function readShape(db: UndoSession, table: TableName): Promise<TableShape | undefined> {
  const [found] = await listColumns(db, table.schema, [table.name]);
  if (!found) return undefined;
  const statement = await showCreate(db, found);
  const items = itemsOf(statement);
  const columns = found.columns.map((column, index) => {
    const line = items[index] ?? '';
    if (!line.startsWith(bytesOf(quoteName(column.name))))
      throw new Error(`the definition of ${quoteTable(found)} has changed while it was read`);
    return { ...column, line };
  });
  const isThisTable = `TABLE_SCHEMA = ${quoteText(found.schema)} AND TABLE_NAME = ${quoteText(found.name)}`;
  const [[collation] = []] = await db.run(
    `SELECT TABLE_COLLATION FROM information_schema.TABLES WHERE ${isThisTable}`,
  );
  const checks = items.flatMap((item) => CHECK.exec(item)?.[1] ?? []).map(textOf);
  return {
    ...found,
    ...(await readKeys(db, isThisTable)),
    ...{ statement, columns, checks, engine: engineOf(statement), collation: collation ?? 'binary' },
  };
}

async function readKeys(db: UndoSession, isThisTable: string): Promise<Pick<TableShape, 'key' | 'uniques'>> {
  const rows = await db.run(
    `SELECT INDEX_NAME, COLUMN_NAME, SUB_PART, NULLABLE FROM information_schema.STATISTICS
      WHERE ${isThisTable} AND NON_UNIQUE = 0 ORDER BY INDEX_NAME <> 'PRIMARY', INDEX_NAME, SEQ_IN_INDEX`,
  );
  // A part of a functional index has no column.
  const plain = [...Map.groupBy(rows, ([index]) => index ?? '').values()].filter((parts) =>
    parts.every(([, name]) => name),
  );
  const key = plain.find((parts) => parts.every(([, , , nullable]) => !nullable));
  const uniques = [...(key ? [key] : []), ...plain.filter((parts) => parts !== key)].map((parts) =>
    parts.map(([, name, prefix]) => ({ name: name ?? '', ...(prefix && { prefix: Number(prefix) }) })),
  );
  return { key: (key && uniques[0]) ?? [], uniques };
}

/** Reads all foreign keys of the server. */
export async function readForeignKeys(db: UndoSession): Promise<ForeignKey[]> {
  const rules = await db.run(
    'SELECT CONSTRAINT_SCHEMA, CONSTRAINT_NAME, DELETE_RULE, UPDATE_RULE FROM information_schema.REFERENTIAL_CONSTRAINTS',
  );
  const parts = await db.run(
    `SELECT TABLE_SCHEMA, CONSTRAINT_NAME, TABLE_NAME, REFERENCED_TABLE_SCHEMA, REFERENCED_TABLE_NAME, COLUMN_NAME, REFERENCED_COLUMN_NAME
      FROM information_schema.KEY_COLUMN_USAGE WHERE REFERENCED_TABLE_NAME IS NOT NULL ORDER BY 1, 2, ORDINAL_POSITION`,
  );
  const idOf = (row: readonly (string | null)[]): string => JSON.stringify(row.slice(0, 2));
  const rulesById = new Map(rules.map((row) => [idOf(row), row.slice(2)]));
  return [...Map.groupBy(parts, idOf)].map(([id, own]) => {
    const [schema = '', keyName = '', name = '', parentSchema = '', parentName = ''] = (own[0] ?? []).map(
      String,
    );
    const [followsDelete = false, followsUpdate = false] = (rulesById.get(id) ?? []).map(
      (rule) => rule === 'CASCADE' || rule === 'SET NULL',
    );
    return {
      name: keyName,
      child: { schema, name },
      parent: { schema: parentSchema, name: parentName },
      columns: own.map((row) => String(row[5])),
      parentColumns: own.map((row) => String(row[6])),
      followsDelete,
      followsUpdate,
    };
  });
}
