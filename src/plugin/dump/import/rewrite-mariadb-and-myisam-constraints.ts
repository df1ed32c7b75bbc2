/**
 * Rewrites indexes and constraints that MariaDB allows but MySQL's InnoDB does not. No rewrite
 * weakens a constraint.
 */

import { unquoted } from '../../../mysql/sql/lexer.ts';
import { quoteName } from '../../../mysql/sql/quote.ts';
import { columnsAt, type Statement, tableOf } from '../parse/classify-statements.ts';
import { columnOf, columnsOf } from '../parse/create-table.ts';
import { IDENTIFIER, type MaskedSql, NAME, pattern } from '../parse/search-outside-quotes.ts';
import type { ReportChange } from './rewrite-table-definitions.ts';

const IGNORED = pattern`(\)[^()]*?)\b(NOT )?IGNORED\b(?=[^()]*$)`;
const CHECK = pattern`(?:\bCONSTRAINT\b\s*(?:${NAME}\s*)??)?\bCHECK\s*\(`;

export function withMysqlConstraints(create: MaskedSql, report: ReportChange): MaskedSql {
  const from = columnsAt(create);
  if (!from) return create;
  const names = columnsOf(create).map(({ name }) => name);
  return create.mapList(from, (item) => {
    const column = columnOf(item);
    if (column)
      return withTableLevelCheck(item, (name) => name !== column.name && names.includes(name), report);
    return item.replace(IGNORED, ([, before, not]) => {
      report('changed an IGNORED index to INVISIBLE');
      return `${before}${not ? 'VISIBLE' : 'INVISIBLE'}`;
    });
  });
}

/**
 * Turns a column's CHECK into a table constraint if it refers to other columns, which MySQL allows only
 * there.
 */
function withTableLevelCheck(
  column: MaskedSql,
  isOther: (name: string) => boolean,
  report: ReportChange,
): MaskedSql {
  const at = column.mask.search(CHECK);
  if (at < 0) return column;
  const check = column.slice(at);
  const { end } = check.list(check.mask.indexOf('(') + 1);
  const named = check.slice(0, end).matches(pattern`${IDENTIFIER}(?![\w$(])`);
  if (check.slice(end + 1).is(/\S/) || !named.some(([name = '']) => isOther(unquoted(name).toLowerCase())))
    return column;
  report('moved a CHECK that names other columns from its column to the table');
  return column.with(`${column.text.slice(0, at)}, ${check.text}`);
}

export interface Constraint {
  readonly database: string;
  readonly table: string;
  readonly name: string;
  readonly type: string;
}

const NAMED = pattern`(\bCONSTRAINT\s*)(${IDENTIFIER})(?=\s*\b(CHECK|FOREIGN)\b)`;
const DROPPED = pattern`\bDROP (?:CHECK|CONSTRAINT|FOREIGN KEY)\s*(${IDENTIFIER})`;
/** The maximum length of a MySQL identifier. */
const MAX_NAME_CHARS = 64;

/**
 * Tracks the names of CHECK and foreign key constraints, and renames duplicates. MySQL requires a name to be
 * unique in its database, while in MariaDB it may be unique only in its table.
 */
export class ConstraintNames {
  readonly #taken = new Set<string>();
  /** The entries of #taken that belong to each table, keyed by `database.table`. */
  readonly #ofTable = new Map<string, string[]>();

  constructor(existing: readonly Constraint[]) {
    for (const constraint of existing) this.#take(constraint);
  }

  /**
   * Releases the names of the constraints that a statement drops, directly or with their table or database.
   */
  see(statement: Statement): void {
    const { kind, sql, database } = statement;
    if (kind === 'database' && sql.is(/^\s*DROP\b/i))
      for (const table of this.#ofTable.keys()) if (table.startsWith(`${database}.`)) this.#free(table);
    if (kind === 'create table' || sql.is(/^\s*DROP\s+TABLE\b|\bRENAME\b/i)) this.#free(tableOf(statement));
    if (kind !== 'alter table') return;
    for (const [, name = ''] of sql.matches(DROPPED))
      for (const type of ['CHECK', 'FOREIGN']) this.#taken.delete(keyOf(database, type, unquoted(name)));
  }

  withUniqueNames(sql: MaskedSql, { database, table }: Statement, report: ReportChange): MaskedSql {
    if (sql.is(/^\s*CREATE\s+TEMPORARY\b/i)) return sql;
    return sql.replace(NAMED, ([all = '', keyword, quoted = '', type = '']) => {
      const wanted = unquoted(quoted);
      let name = wanted;
      for (let attempt = 1; this.#taken.has(keyOf(database, type, name)); attempt += 1) {
        const long = `${table}_${wanted}`;
        name = attempt === 1 && long.length <= MAX_NAME_CHARS ? long : `constraint_${attempt}`;
      }
      this.#take({ database, table, name, type });
      if (name === wanted) return all;
      report(`renamed the constraint ${wanted} of ${table} to ${name}: another table has one of that name`);
      return `${keyword}${quoteName(name)}`;
    });
  }

  #take({ database, table, name, type }: Constraint): void {
    const key = keyOf(database, type, name);
    const owner = `${database}.${table}`;
    this.#taken.add(key);
    this.#ofTable.set(owner, [...(this.#ofTable.get(owner) ?? []), key]);
  }

  #free(table: string): void {
    for (const key of this.#ofTable.get(table) ?? []) this.#taken.delete(key);
    this.#ofTable.delete(table);
  }
}

const keyOf = (database: string, type: string, name: string): string =>
  JSON.stringify([database, /^CHECK/i.test(type), name.toLowerCase()]);
