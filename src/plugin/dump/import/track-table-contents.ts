/** Tracks the layout of the tables that a dump writes to, and whether they hold earlier data. */

import { unquoted } from '../../../mysql/sql/lexer.ts';
import { type Statement, tableOf } from '../parse/classify-statements.ts';
import { IDENTIFIER, pattern } from '../parse/search-outside-quotes.ts';
import { layoutOf, type TableLayout, UNKNOWN_LAYOUT } from './estimate-log-size.ts';
import type { ServerTables } from './read-server-tables.ts';
import { programKind } from './rewrite-routine-types-and-engines.ts';

export interface TableState {
  layout: TableLayout;
  /**
   * `imported` means that the table is empty or has only rows from the dump. `original` means that it still
   * has the rows that the server has now.
   */
  contents: 'imported' | 'original' | 'unknown';
  /** True if an INSERT may write to other tables through a trigger. */
  hasTriggers: boolean;
  /** True for a temporary table, whose rows do not reach the binary log. */
  readonly isTemporary?: boolean;
}

type TableName = Pick<Statement, 'database' | 'table'>;

const QUALIFIED = String.raw`(?:(${IDENTIFIER})\s*\.\s*)?(${IDENTIFIER})`;
export const DELETE_ALL: RegExp = pattern`^\s*DELETE FROM\b\s*${QUALIFIED}\s*$`;
const DROP = pattern`^\s*DROP (?:TEMPORARY )?TABLES?\b(?: IF EXISTS\b)?`;
const LISTED_TABLE = pattern`^\s*${QUALIFIED}`;
const TRIGGER_TABLE = pattern`\bON\b\s*${QUALIFIED}`;
const MOVES_TABLES = pattern`^\s*(?:RENAME TABLE|ALTER TABLE\b[^]*\b(?:RENAME\b(?! (?:COLUMN|INDEX|KEY)\b)|EXCHANGE PARTITION))`;

const named = ([, database = '', table = '']: readonly string[], current: string): TableName => ({
  database: unquoted(database) || current,
  table: unquoted(table),
});

export class TableContents {
  readonly #server: ServerTables;
  readonly #withTriggers: ReadonlySet<string>;
  /** The tables that the dump has named so far. The value is undefined if the table does not exist. */
  readonly #tables = new Map<string, TableState | undefined>();
  readonly #droppedDatabases = new Set<string>();
  #isCertain = true;

  /** `withTriggers` lists the server's tables that have triggers, each as `database.name`. */
  constructor(server: ServerTables, withTriggers: readonly string[]) {
    this.#server = server;
    this.#withTriggers = new Set(withTriggers.map((name) => name.toLowerCase()));
  }

  async stateOf(name: TableName): Promise<TableState> {
    return (await this.#find(name)) ?? { layout: UNKNOWN_LAYOUT, contents: 'unknown', hasTriggers: false };
  }

  /** Forgets what all tables hold, after a statement that may have moved rows into any of them. */
  forget(): void {
    this.#isCertain = false;
    for (const [name, state] of this.#tables) {
      if (state) state.contents = 'unknown';
      else this.#tables.delete(name);
    }
  }

  /** Follows a statement other than a plain INSERT. `isFinal` is true if it cannot be rolled back. */
  async see(statement: Statement, isFinal: boolean): Promise<void> {
    const { kind, sql, database } = statement;
    if (kind === 'create table') await this.#create(statement);
    else if (sql.is(/^\s*DROP\b/i)) this.#drop(statement);
    else if (sql.is(MOVES_TABLES) || sql.is(/^\s*LOAD\b/i)) this.forget();
    else if (kind === 'alter table' && !sql.is(/\b((DIS|EN)ABLE\s+KEYS|AUTO_INCREMENT[\s=]+\d+)\s*$/i))
      (await this.stateOf(statement)).layout = UNKNOWN_LAYOUT;
    else if (sql.is(/^\s*TRUNCATE\b/i)) (await this.stateOf(statement)).contents = 'imported';
    else if (sql.is(/^\s*(INSERT|REPLACE|UPDATE|DELETE)\b/i)) await this.#write(statement, isFinal);
    else if (programKind(sql) === 'TRIGGER')
      (await this.stateOf(named(sql.match(TRIGGER_TABLE), database))).hasTriggers = true;
  }

  async #write(statement: Statement, isFinal: boolean): Promise<void> {
    const state = await this.stateOf(statement);
    const isEmptied = statement.sql.is(DELETE_ALL) && (isFinal || state.contents === 'imported');
    state.contents = isEmptied ? 'imported' : 'unknown';
  }

  async #create(statement: Statement): Promise<void> {
    const { sql } = statement;
    const isTemporary = sql.is(/^\s*CREATE\s+TEMPORARY\b/i);
    const mayExist = !isTemporary && sql.is(/\bIF\s+NOT\s+EXISTS\b/i);
    if (mayExist && (await this.#find(statement))) return;
    const mayHaveRows = sql.is(/\bSELECT\b|\bTABLE\b.*\bTABLE\b/is) || (mayExist && !this.#isCertain);
    const contents = mayHaveRows ? 'unknown' : 'imported';
    this.#tables.set(tableOf(statement), {
      layout: layoutOf(sql),
      contents,
      hasTriggers: false,
      isTemporary,
    });
  }

  #drop({ kind, sql, database }: Statement): void {
    if (kind === 'database') {
      this.#droppedDatabases.add(database);
      for (const name of this.#tables.keys()) if (name.startsWith(`${database}.`)) this.#tables.delete(name);
    }
    const [drop] = sql.match(DROP);
    if (drop)
      for (const item of sql.list(drop.length).items)
        this.#dropTable(named(item.match(LISTED_TABLE), database), drop);
  }

  #dropTable(name: TableName, keywords: string): void {
    // A temporary table may have hidden one of the server's tables.
    if (this.#tables.get(tableOf(name))?.isTemporary) this.#tables.delete(tableOf(name));
    else if (!/TEMPORARY/i.test(keywords)) this.#tables.set(tableOf(name), undefined);
  }

  async #find(name: TableName): Promise<TableState | undefined> {
    const key = tableOf(name);
    if (this.#tables.has(key) || this.#droppedDatabases.has(name.database)) return this.#tables.get(key);
    const found = await this.#server.describe(name);
    const contents = found?.isEmpty ? 'imported' : 'original';
    this.#tables.set(
      key,
      found && {
        layout: found.layout,
        contents: this.#isCertain ? contents : 'unknown',
        hasTriggers: this.#withTriggers.has(key.toLowerCase()),
      },
    );
    return this.#tables.get(key);
  }
}
