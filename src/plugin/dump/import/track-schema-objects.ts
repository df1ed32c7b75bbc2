/**
 * Tracks which databases, tables and functions will exist at each statement of a dump, judging by the SQL
 * text alone. This finds missing and duplicate objects before anything is imported.
 */

import { SYSTEM_SCHEMAS } from '../../../mysql/sql/catalog.ts';
import { unquoted } from '../../../mysql/sql/lexer.ts';
import { type Statement, tableOf } from '../parse/classify-statements.ts';
import { IDENTIFIER, type MaskedSql, NAME, pattern } from '../parse/search-outside-quotes.ts';
import { EXISTS_ADVICE, NO_DATABASE_ADVICE } from './error-advice.ts';
import { PROGRAM } from './find-written-databases.ts';
import { programKind } from './rewrite-routine-types-and-engines.ts';

export interface ServerObjects {
  /** The default collation of each database. The entry with an empty name is the server's default. */
  readonly collations: readonly (readonly [database: string, collation: string])[];
  /** The server's tables and views, each as `database.name`. */
  readonly tables: readonly string[];
  readonly functions: readonly string[];
  /** The database given with --database. The import creates it if it is missing. */
  readonly database?: string | undefined;
}

const QUALIFIED = String.raw`(?:(${IDENTIFIER})\s*\.\s*)?(${IDENTIFIER})`;
const OBJECT = pattern`^\s*(?:IF (?:NOT )?EXISTS\b\s*)?${QUALIFIED}`;
const DROP = pattern`^\s*DROP (?:TABLES?|VIEW)\b`;
/** Matches statements that may create or drop tables in ways that the catalog cannot track. */
const OPAQUE = /^\s*(CALL|EXECUTE|IMPORT|BINLOG)\b|\bRENAME\b|;\s*\S/i;
export const CHARACTER_OPTION: RegExp = pattern`\b(?:CHARACTER SET|CHARSET|COLLATE)\b\s*=?\s*${NAME}`;

/**
 * A pattern for an object name with an optional database, in backquotes as the server prints it in a view.
 */
const QUOTED = String.raw`(?:(\x60_*\x60)\.)?(\x60_*\x60)`;
const READ = pattern`\b(?:from|join|straight_join) \(*${QUOTED}(?![.(])`;
/** Matches calls of functions such as EXTRACT and TRIM, in which FROM precedes a value and not a table. */
const TAKES_FROM = pattern`\b(?:extract|trim|substr|substring)\s*\(`;
const CALLED = pattern`${QUOTED}\(`;
const COMMON_TABLE = pattern`(${IDENTIFIER})\s*(?:\([^()]*\))? as \(`;

export class SchemaObjectTracker {
  readonly #defaults: Map<string, string>;
  readonly #tables: Set<string>;
  /**
   * All tables and views seen so far, in lower case because the server may ignore case. Dropped ones stay in
   * the set, so that a doubtful name never blocks the import.
   */
  readonly #known: Set<string>;
  readonly #functions: Set<string>;
  readonly #chosen: string | undefined;
  #isCertain = true;

  constructor({ collations, tables, functions, database }: ServerObjects) {
    this.#chosen = database;
    this.#defaults = new Map(collations.map(([name, collation]) => [name, `COLLATE ${collation}`]));
    this.#tables = new Set(tables);
    this.#known = new Set(tables.map((name) => name.toLowerCase()));
    this.#functions = new Set(functions.map((name) => name.toLowerCase()));
  }

  /** Returns the database's default character set or collation, written as table options. */
  defaultsOf(database: string): string {
    return this.#defaults.get(database) ?? this.#defaults.get('') ?? '';
  }

  hasFunction(database: string, name: string): boolean {
    return !this.#isCertain || this.#functions.has(`${database}.${name}`.toLowerCase());
  }

  /** Applies a statement to the catalog, and returns the reasons why it would fail on the server. */
  see(statement: Statement): readonly string[] {
    const { kind, sql, database, table, isInDump } = statement;
    const program = kind === 'other' ? programKind(sql) : undefined;
    if (kind !== 'rows' && !(program && isInDump) && sql.is(OPAQUE)) this.#isCertain = false;
    if (this.#isCertain && !database && table && (kind === 'rows' || kind === 'create table'))
      return [NO_DATABASE_ADVICE];
    if (kind === 'rows')
      return this.#lacks(database, table)
        ? [
            `there are rows for ${tableOf(statement)}, which neither the dump nor the server has: import its definition first`,
          ]
        : [];
    if (kind === 'use' && this.#lacksDatabase(database))
      return [`neither the dump nor the server has the database ${database}: create it first`];
    if (kind === 'create table') return this.#create(statement);
    if (kind === 'database' || kind === 'alter database') return this.#database(statement);
    if (program) return this.#program(statement, program);
    const [drop] = sql.match(DROP);
    for (const item of drop ? sql.list(drop.length).items : []) this.#tables.delete(nameIn(item, database));
    return [];
  }

  #create(statement: Statement): readonly string[] {
    const { sql } = statement;
    const name = tableOf(statement);
    this.#known.add(name.toLowerCase());
    if (sql.is(/^\s*CREATE\s+TEMPORARY\b/i)) {
      // Stop tracking this name, because a later DROP TABLE would drop the temporary table and not the
      // permanent one.
      this.#tables.delete(name);
      return [];
    }
    const exists = this.#isCertain && this.#tables.has(name) && !sql.is(/\bIF\s+NOT\s+EXISTS\b/i);
    this.#tables.add(name);
    return exists ? [`the table ${name} exists. ${EXISTS_ADVICE}`] : [];
  }

  #database({ kind, sql, database }: Statement): readonly string[] {
    if (sql.is(/^\s*DROP\b/i)) {
      this.#defaults.delete(database);
      for (const name of this.#tables) if (name.startsWith(`${database}.`)) this.#tables.delete(name);
      return [];
    }
    if (kind === 'database' && this.#defaults.has(database))
      return this.#isCertain && !sql.is(/\bIF\s+NOT\s+EXISTS\b/i)
        ? [`the database ${database} exists: drop it, or write CREATE DATABASE IF NOT EXISTS`]
        : [];
    const options = sql.matches(CHARACTER_OPTION).map(([option]) => option);
    this.#defaults.set(database, options.join(' ') || this.defaultsOf(database));
    return [];
  }

  #program({ sql, database: current, isInDump }: Statement, kind: string): readonly string[] {
    const rest = sql.slice(sql.match(PROGRAM)[0]?.length ?? 0);
    const name = nameIn(rest, current).toLowerCase();
    if (kind === 'FUNCTION') this.#functions.add(name);
    if (kind !== 'VIEW') return [];
    this.#known.add(name);
    if (!isInDump) return [];
    const own = [
      ...rest.matches(COMMON_TABLE).map(([, table = '']) => unquoted(table)),
      unquoted(rest.match(OBJECT)[2] ?? ''),
    ];
    const used = (what: RegExp, text: MaskedSql): readonly (readonly [string, string])[] =>
      text
        .matches(what)
        .filter(([, , object = '']) => !own.includes(unquoted(object)))
        .map(([, database = '', object = '']) => [unquoted(database) || current, unquoted(object)]);
    return [
      ...used(READ, withoutCalls(rest, TAKES_FROM))
        .filter(([database, table]) => this.#lacks(database, table))
        .map(
          (table) =>
            `this view reads ${table.join('.')}, which neither the dump nor the server has: import that first, or remove the view`,
        ),
      ...used(CALLED, rest)
        .filter(
          ([database, called]) => !SYSTEM_SCHEMAS.includes(database) && !this.hasFunction(database, called),
        )
        .map(
          (called) =>
            `this view calls ${called.join('.')}, which neither the dump nor the server has: dump with --routines, or remove the view`,
        ),
    ];
  }

  #lacks(database: string, table: string): boolean {
    const name = `${database}.${table}`.toLowerCase();
    return (
      this.#isComparable(name) && !SYSTEM_SCHEMAS.includes(database.toLowerCase()) && !this.#known.has(name)
    );
  }

  #lacksDatabase(database: string): boolean {
    const names = [...this.#defaults.keys(), this.#chosen ?? ''].map((name) => name.toLowerCase());
    return this.#isComparable(database) && !names.includes(database.toLowerCase());
  }

  /**
   * True if the catalog can reliably say whether `name` exists. The name must be ASCII, because the dump and
   * the server may encode other characters differently.
   */
  #isComparable(name: string): boolean {
    return this.#isCertain && /^[ -~]+$/.test(name);
  }
}

/**
 * Blanks out the arguments of some function calls. `start` matches such a call up to its opening parenthesis.
 */
function withoutCalls(sql: MaskedSql, start: RegExp): MaskedSql {
  let { text } = sql;
  for (const { index, 0: head } of sql.mask.matchAll(start)) {
    const from = index + head.length;
    const { end } = sql.list(from);
    text = text.slice(0, from).padEnd(end) + text.slice(end);
  }
  return sql.with(text);
}

function nameIn(sql: MaskedSql, current: string): string {
  const [, database = '', name = ''] = sql.match(OBJECT);
  return `${unquoted(database) || current}.${unquoted(name)}`;
}
