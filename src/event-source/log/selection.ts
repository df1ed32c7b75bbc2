/** Decides which tables a source sends, by spec.tables and spec.excludeTables. */
import type { SourceSettings } from '../../api/source.ts';
import { isWorkingTable } from './working-tables.ts';

/** Splits `DATABASE.TABLE`. A table's name may have dots, but a database's may not. */
export function splitTable(name: string): [database: string, table: string] {
  const at = name.indexOf('.');
  return [name.slice(0, at), name.slice(at + 1)];
}

/** Splits `DATABASE.TABLE.COLUMN`. */
export function splitColumn(name: string): [database: string, table: string, column: string] {
  const at = name.lastIndexOf('.');
  return [...splitTable(name.slice(0, at)), name.slice(at + 1)];
}

export class Selection {
  readonly #fold: (name: string) => string;
  readonly #tables: ReadonlySet<string>;
  readonly #excluded: ReadonlySet<string>;
  readonly #databases: ReadonlySet<string>;

  /** `ignoresCase` is true for a server with lower_case_table_names. */
  constructor(
    { tables, excludeTables }: Pick<SourceSettings, 'tables' | 'excludeTables'>,
    ignoresCase: boolean,
  ) {
    this.#fold = ignoresCase ? (name) => name.toLowerCase() : (name) => name;
    this.#tables = new Set(tables.map((name) => this.keyOf(...splitTable(name))));
    this.#databases = new Set(tables.map((name) => this.#fold(splitTable(name)[0])));
    // An exclusion ignores case on every server, because a table that leaks is worse than one that is missed.
    this.#excluded = new Set(excludeTables.map((name) => name.toLowerCase()));
  }

  /** Returns a map key for a table. It ignores letter case if the server does. */
  keyOf(database: string, table: string): string {
    return this.#fold(`${database}\0${table}`);
  }

  hasDatabase(database: string): boolean {
    return this.#databases.has(this.#fold(database));
  }

  has(database: string, table: string): boolean {
    const isSelected =
      this.#tables.has(this.keyOf(database, table)) ||
      (this.#tables.has(this.keyOf(database, '*')) && !isWorkingTable(table));
    return isSelected && !this.#excluded.has(`${database}.${table}`.toLowerCase());
  }
}
