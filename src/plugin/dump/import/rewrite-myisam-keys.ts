/**
 * Adapts the keys of tables that were not InnoDB, in CREATE TABLE and in the ALTER TABLE statements with
 * which phpMyAdmin and schema designers complete a table.
 */

import { ALTER_TABLE, columnsAt, type Statement, tableOf } from '../parse/classify-statements.ts';
import {
  COLUMN,
  definitionsAddedBy,
  type IndexDefinition,
  indexesOf,
  tableWith,
} from '../parse/create-table.ts';
import { type MaskedSql, NAME, pattern } from '../parse/search-outside-quotes.ts';
import { counterColumnOf } from './counter-clauses.ts';
import { hasOtherEngine, type ReportChange } from './rewrite-table-definitions.ts';

const FOREIGN_KEY = pattern`^(\s*(?:ADD )?)(?:CONSTRAINT\b\s*(${NAME})?\s*)?\bFOREIGN KEY\b\s*(${NAME})?\s*(\([^)]*\))`;
const REFERENCE = pattern`\bREFERENCES\b[^]*\)(?:\s*(?:MATCH \w+|ON (?:DELETE|UPDATE) (?:SET |NO )?\w+))*`;

interface Table {
  indexes: readonly IndexDefinition[];
  /** True if the dump gives the table an engine that ignores foreign keys. */
  ignoresForeignKeys: boolean;
}

export class MyisamKeys {
  readonly #tables = new Map<string, Table>();

  /** Returns `sql`, which is the CREATE TABLE or ALTER TABLE `statement` as rewritten so far, adapted. */
  adapt(sql: MaskedSql, statement: Statement, report: ReportChange): MaskedSql {
    const isCreate = statement.kind === 'create table';
    const name = tableOf(statement);
    if (isCreate) this.#tables.set(name, { indexes: [], ignoresForeignKeys: false });
    const table = this.#tables.get(name);
    const from = isCreate ? columnsAt(sql) : sql.match(ALTER_TABLE)[0]?.length;
    if (!table || !from) return sql;
    if (isCreate || sql.is(/\bENGINE\b/i)) table.ignoresForeignKeys = hasOtherEngine(statement.sql);
    const adapted = table.ignoresForeignKeys ? withoutForeignKeys(sql, from, table, report) : sql;
    table.indexes = [...table.indexes, ...indexesOf(isCreate ? adapted : definitionsAddedBy(adapted))];
    const column = unindexedCounter({ ...statement, sql: adapted }, table, report);
    if (!column) return adapted;
    const { end } = adapted.list(from);
    const key = `, ${isCreate ? '' : 'ADD '}KEY (${column})`;
    return adapted.with(adapted.text.slice(0, end) + key + adapted.text.slice(end));
  }
}

/**
 * Returns the name of an AUTO_INCREMENT column that is only a later part of a composite key. MyISAM allows
 * such a key, and numbers the rows separately for each key prefix. InnoDB needs an index that begins with the
 * column.
 */
function unindexedCounter(
  statement: Statement,
  { indexes }: Table,
  report: ReportChange,
): string | undefined {
  const counter = counterColumnOf(statement);
  if (!counter) return undefined;
  const places = indexes.map(({ parts }) => parts.findIndex(({ name }) => name === counter.name));
  if (places.includes(0) || !places.some((place) => place > 0)) return undefined;
  const name = counter.definition.match(COLUMN)[2];
  report(
    `added an index on the AUTO_INCREMENT column ${name}: new rows are numbered through the table, not within each group`,
  );
  return name;
}

/**
 * Removes the foreign keys from the list at `from`. The source has never enforced them, so its rows may
 * violate them, and their cascades would be new. MyISAM does create their indexes, which therefore stay.
 */
function withoutForeignKeys(sql: MaskedSql, from: number, table: Table, report: ReportChange): MaskedSql {
  const { items, end } = sql.list(from);
  if (!items.some((item) => item.is(/\bREFERENCES\b/i))) return sql;
  const others = items.filter((item) => !item.is(FOREIGN_KEY));
  const indexes = [...table.indexes, ...indexesOf(tableWith(sql, others))];
  const kept = items.flatMap((item) => {
    if (!item.is(/\bREFERENCES\b/i)) return [item.text];
    report("removed a foreign key that the table's engine has ignored, because InnoDB would enforce it");
    const [all, start, constraint, index, columns] = item.match(FOREIGN_KEY);
    if (!all) return [item.replace(REFERENCE, () => '').text];
    const key = item.with(`${start}KEY ${constraint || index} ${columns}`);
    const [needed] = indexesOf(tableWith(sql, [key]));
    if (!needed || indexes.some((other) => beginsWith(other, needed))) return [];
    indexes.push(needed);
    return [key.text];
  });
  return sql.with(sql.text.slice(0, from) + kept.join(',') + sql.text.slice(end));
}

const beginsWith = ({ parts }: IndexDefinition, start: IndexDefinition): boolean =>
  start.parts.every(({ name }, at) => parts[at]?.name === name && !parts[at].isPrefix);
