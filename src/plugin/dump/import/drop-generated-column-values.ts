/** Replaces the values of generated columns with DEFAULT. MariaDB dumps them, but MySQL rejects them. */

import { type Statement, tableOf } from '../parse/classify-statements.ts';
import { type ColumnDefinition, columnsOf } from '../parse/create-table.ts';
import { headOf } from '../parse/insert-rows.ts';
import type { MaskedSql } from '../parse/search-outside-quotes.ts';
import type { ReportChange } from './rewrite-table-definitions.ts';

const isGenerated = ({ definition }: ColumnDefinition): boolean => definition.is(/\bAS\s*\(/i);

export class GeneratedColumns {
  /** The full column list of each table that has a generated column, keyed by `database.table`. */
  readonly #tables = new Map<string, readonly ColumnDefinition[]>();

  see(statement: Statement): void {
    const { kind, sql } = statement;
    if (kind === 'create table') {
      const columns = columnsOf(sql);
      if (columns.some(isGenerated)) this.#tables.set(tableOf(statement), columns);
      else this.#tables.delete(tableOf(statement));
    }
    // Forget the columns of renamed or altered tables. With an outdated column list, the value of an ordinary
    // column could be replaced with DEFAULT.
    else if (sql.is(/\bRENAME\b/i)) this.#tables.clear();
    else if (kind === 'alter table' && !sql.is(/\b(DIS|EN)ABLE\s+KEYS\s*$/i))
      this.#tables.delete(tableOf(statement));
  }

  withoutValues(statement: Statement, report: ReportChange): MaskedSql {
    const { sql, isInDump, table } = statement;
    const columns = isInDump ? this.#tables.get(tableOf(statement)) : undefined;
    const head = columns && headOf(sql);
    if (!columns || !head) return sql;
    const generated = columns.filter(isGenerated).map(({ name }) => name);
    const names =
      head.columns ??
      columns.filter(({ definition }) => !definition.is(/\bINVISIBLE\b/i)).map(({ name }) => name);
    const dropped = names.map((name) => generated.includes(name));
    if (!dropped.includes(true)) return sql;
    report(`left out the values of the generated columns of ${table}: MySQL computes them`);
    return sql.mapList(head.text.length, (row) => {
      const from = row.mask.indexOf('(') + 1;
      const { items, end } = row.list(from);
      if (items.length !== dropped.length) return row;
      const values = items.map(({ text }, at) => (dropped[at] ? 'DEFAULT' : text));
      return row.with(`${row.text.slice(0, from)}${values.join(',')}${row.text.slice(end)}`);
    });
  }
}
