/** Reads and raises the AUTO_INCREMENT counter that a CREATE TABLE or ALTER TABLE gives its table. */

import { ALTER_TABLE, columnsAt, type Statement } from '../parse/classify-statements.ts';
import { type ColumnDefinition, columnsOf, definitionsAddedBy } from '../parse/create-table.ts';
import { type MaskedSql, pattern } from '../parse/search-outside-quotes.ts';

type Definition = Pick<Statement, 'kind' | 'sql'>;

const OPTION = pattern`\bAUTO_INCREMENT(?:\s*=\s*| )(\d+)`;
const INTEGER_BITS: readonly (readonly [RegExp, bigint])[] = [
  [/^(tinyint|int1)$/, 8n],
  [/^(smallint|int2)$/, 16n],
  [/^(mediumint|middleint|int3)$/, 24n],
  [/^(int|integer|int4)$/, 32n],
];

/** Returns the AUTO_INCREMENT column that a CREATE TABLE or ALTER TABLE defines, if any. */
export const counterColumnOf = ({ kind, sql }: Definition): ColumnDefinition | undefined =>
  columnsOf(kind === 'alter table' ? definitionsAddedBy(sql) : sql).find(
    ({ type, definition }) => type === 'serial' || definition.is(/\b(AUTO_INCREMENT|SERIAL\s+DEFAULT)\b/i),
  );

/** Returns the largest value of an AUTO_INCREMENT column. */
export function largestValueOf({ type, definition }: ColumnDefinition): bigint {
  const bits = INTEGER_BITS.find(([names]) => names.test(type))?.[1] ?? 64n;
  const isUnsigned = type === 'serial' || definition.is(/\b(UNSIGNED|ZEROFILL)\b/i);
  return 2n ** (isUnsigned ? bits : bits - 1n) - 1n;
}

/** Returns the offset from which a statement may have table options, or undefined if that is unknown. */
function optionsAt({ kind, sql }: Definition): number | undefined {
  if (kind === 'alter table') return sql.match(ALTER_TABLE)[0]?.length;
  const columns = kind === 'create table' ? columnsAt(sql) : undefined;
  return columns && sql.list(columns).end + 1;
}

/** Returns the value of the table option AUTO_INCREMENT, if the statement has it. */
export function counterSetBy(statement: Definition): bigint | undefined {
  const from = optionsAt(statement);
  const value = from && statement.sql.slice(from).matches(OPTION).at(-1)?.[1];
  return value ? BigInt(value) : undefined;
}

/** Returns the statement with a counter of at least `least`, if it defines or sets a counter. */
export function withCounter(statement: Definition, least: bigint): MaskedSql {
  const { kind, sql } = statement;
  const from = optionsAt(statement);
  if (!from) return sql;
  const [head, rest] = [sql.text.slice(0, from), sql.slice(from)];
  const option = `AUTO_INCREMENT=${least}`;
  if (rest.is(OPTION))
    return sql.with(
      head + rest.replace(OPTION, ([all = '', value = '']) => (BigInt(value) < least ? option : all)).text,
    );
  if (!counterColumnOf(statement)) return sql;
  return sql.with(`${head} ${option}${kind === 'alter table' ? ',' : ' '}${rest.text}`);
}
