/** Parses the columns and indexes of a CREATE TABLE statement. */

import { unquoted } from '../../../mysql/sql/lexer.ts';
import { ALTER_TABLE, columnsAt } from './classify-statements.ts';
import { type MaskedSql, NAME, pattern } from './search-outside-quotes.ts';

export interface ColumnDefinition {
  /** The column's name. Both the name and the type are in lower case. */
  readonly name: string;
  readonly type: string;
  readonly definition: MaskedSql;
}

export interface IndexDefinition {
  readonly kind: 'primary' | 'unique' | 'other';
  /** The indexed columns, in order. A key part that is an expression has an empty name. */
  readonly parts: readonly { readonly name: string; readonly isPrefix: boolean }[];
}

const NO_COLUMN = String.raw`(?:PRIMARY|KEY|INDEX|UNIQUE|CONSTRAINT|FULLTEXT|SPATIAL|FOREIGN|CHECK|PERIOD\s+FOR)(?![\w$])`;
/**
 * Matches the start of a column definition. It captures the text before the type, the column's name, and the
 * type.
 */
export const COLUMN: RegExp = pattern`^(\s*(?!${NO_COLUMN})(${NAME})(?![\w$])\s*)(\w+)`;
/**
 * Matches an index definition up to the parenthesis before its columns, and captures its keyword, such as
 * UNIQUE.
 */
const INDEX = pattern`^\s*(?:CONSTRAINT\b\s*(?:${NAME}\s*)??)?\b(PRIMARY|UNIQUE|KEY|INDEX|FOREIGN)(?![\w$])[^(]*\(`;
const PART = pattern`^\s*(${NAME})\s*(\()?`;

/**
 * Returns the column, index and constraint definitions of a CREATE TABLE, or none if it uses LIKE or SELECT.
 */
export function itemsOf(create: MaskedSql): readonly MaskedSql[] {
  const from = columnsAt(create);
  return from ? create.list(from).items : [];
}

export function withItems(create: MaskedSql, added: string): MaskedSql {
  const { end } = create.list(columnsAt(create) ?? 0);
  return create.with(`${create.text.slice(0, end)},${added}${create.text.slice(end)}`);
}

/** Matches the words before the definition in a clause of ALTER TABLE that defines a column or an index. */
const DEFINING = pattern`^\s*(?:(?:ADD|MODIFY)\b(?: COLUMN\b)?|CHANGE\b(?: COLUMN\b)?\s*${NAME})`;

/** Returns a CREATE TABLE with the given definitions, or with those in the given clauses of ALTER TABLE. */
export const tableWith = (like: MaskedSql, items: readonly MaskedSql[]): MaskedSql =>
  like.with(`CREATE TABLE t (${items.map((item) => item.replace(DEFINING, () => '').text)}\n)`);

/** Returns a CREATE TABLE with the columns and indexes that an ALTER TABLE adds or redefines. */
export const definitionsAddedBy = (alter: MaskedSql): MaskedSql =>
  tableWith(
    alter,
    alter.list(alter.match(ALTER_TABLE)[0]?.length ?? 0).items.filter((item) => item.is(DEFINING)),
  );

export function columnOf(definition: MaskedSql): ColumnDefinition | undefined {
  const [, , name, type] = definition.match(COLUMN);
  return name && type
    ? { name: unquoted(name).toLowerCase(), type: type.toLowerCase(), definition }
    : undefined;
}

export const columnsOf = (create: MaskedSql): readonly ColumnDefinition[] =>
  itemsOf(create).flatMap((item) => columnOf(item) ?? []);

/**
 * Returns a table's indexes, including those declared in a column definition and those implied by foreign
 * keys.
 */
export const indexesOf = (create: MaskedSql): readonly IndexDefinition[] =>
  itemsOf(create).flatMap((item): IndexDefinition | never[] => {
    const column = columnOf(item);
    if (column) {
      const kind = item.is(/(?<!\bUNIQUE\s+)\bKEY\b/i)
        ? 'primary'
        : item.is(/\b(UNIQUE|SERIAL)\b/i) && 'unique';
      return kind ? { kind, parts: [{ name: column.name, isPrefix: false }] } : [];
    }
    const [head, keyword = ''] = item.match(INDEX);
    if (!head) return [];
    const kind = keyword.toLowerCase();
    const parts = item.list(head.length).items.map((part) => {
      const [, name = '', length] = part.match(PART);
      return { name: unquoted(name).toLowerCase(), isPrefix: Boolean(length) };
    });
    return { kind: kind === 'primary' || kind === 'unique' ? kind : 'other', parts };
  });

/**
 * True if the table has a primary key, or the equivalent that Group Replication accepts: a unique index on
 * whole NOT NULL columns.
 */
export function hasKey(create: MaskedSql): boolean {
  const required = columnsOf(create)
    .filter(({ definition }) => definition.is(/\b(NOT\s+NULL|SERIAL|AUTO_INCREMENT)\b/i))
    .map(({ name }) => name);
  return indexesOf(create).some(
    ({ kind, parts }) =>
      kind === 'primary' ||
      (kind === 'unique' && parts.every(({ name, isPrefix }) => !isPrefix && required.includes(name))),
  );
}
