/**
 * Reads a dump as a stream of statements, each classified by kind, database and table. The reader throws
 * CommandError if the dump is truncated.
 */

import { unquoted } from '../../../mysql/sql/lexer.ts';
import { CommandError } from '../../client/kubectl.ts';
import { IDENTIFIER, MaskedSql, NAME, pattern } from './search-outside-quotes.ts';
import { errorAtLine, Splitter, type StatementOrComment } from './split-statements.ts';

export interface Statement {
  readonly kind:
    | 'rows'
    | 'set'
    | 'use'
    | 'database'
    | 'alter database'
    | 'create table'
    | 'alter table'
    | 'other';
  readonly sql: MaskedSql;
  readonly line: number;
  /** The statement's position in the dump, from 1. Only the parts of one INSERT share a number. */
  readonly number: number;
  readonly part?: StatementOrComment['part'];
  /** The database that the statement names, or else the current default database. */
  readonly database: string;
  /** The name of the table or other object that the statement acts on. Empty if unknown. */
  readonly table: string;
  /** True if the statement is between a dump tool's header and closing line, and so is not handwritten. */
  readonly isInDump: boolean;
}

export const MYSQLDUMP_HEADER = /^-- (MySQL|MariaDB) dump \d/m;
export const ACCOUNT = String.raw`(${NAME})(?:\s*@\s*([\w$.%-]+|${NAME}))?`;

const OBJECT = String.raw`\b\s*(?:IF (?:NOT )?EXISTS\b\s*)?(?:(${NAME})\s*\.\s*)?(${NAME})`;
const MODIFIERS = String.raw`(?: (?:LOW_PRIORITY|HIGH_PRIORITY|DELAYED|QUICK|IGNORE|INTO|FROM|TABLE)\b)*`;
export const ALTER_TABLE: RegExp = pattern`^\s*ALTER TABLE${OBJECT}`;
export const CREATE_TABLE: RegExp = pattern`^\s*CREATE (?:OR REPLACE )?(?:TEMPORARY )?TABLE${OBJECT}(\s*\()?`;
const OPTION = String.raw`(?:DEFAULT|CHARACTER|CHAR|COLLATE|READ)\b`;
/**
 * Matches an ALTER DATABASE that names its database, and captures the name. The lookaheads distinguish a name
 * from an option, since the name is optional and may itself be CHARSET or ENCRYPTION.
 */
export const ALTER_DATABASE: RegExp = pattern`^\s*ALTER (?:DATABASE|SCHEMA)\b\s*(?!${OPTION})(${IDENTIFIER})(?![\w$])(?=\s*(?:${OPTION}|CHARSET\b|ENCRYPTION\b))`;
/** The patterns that classify a statement. The first match wins, and captures the database and the object. */
const KINDS: readonly (readonly [Statement['kind'], RegExp])[] = [
  ['rows', pattern`^\s*(?:INSERT|REPLACE)${MODIFIERS}${OBJECT}`],
  ['set', pattern`^\s*SET\b(?! (?:PASSWORD|DEFAULT ROLE)\b)`],
  ['use', pattern`^\s*USE\b\s*(${NAME})\s*$`],
  ['database', pattern`^\s*(?:CREATE|DROP) (?:DATABASE|SCHEMA)\b\s*(?:IF (?:NOT )?EXISTS\b\s*)?(${NAME})`],
  ['alter database', ALTER_DATABASE],
  ['create table', CREATE_TABLE],
  ['alter table', ALTER_TABLE],
  ['other', pattern`^\s*(?:UPDATE|DELETE|TRUNCATE)${MODIFIERS}${OBJECT}`],
  [
    'other',
    pattern`^\s*(?:CREATE|DROP|ALTER|LOCK|RENAME)\b[^(]*?\b(?:TABLES?|VIEW|TRIGGER|PROCEDURE|FUNCTION|EVENT|ON)${OBJECT}`,
  ],
];
/** Matches the second line of a dump of phpMyAdmin before 3.4. */
const OLD_PHPMYADMIN = /^-- version (2\.|3\.[0-3]\b)/;
const ASSIGNMENT = pattern`(@?[\w$]+)\s*:?=\s*((?:[^,(]|\([^)]*\))+)`;

export class DumpReader {
  readonly #splitter: Splitter;
  /** User variables that hold an SQL mode with NO_BACKSLASH_ESCAPES. */
  readonly #savedModes = new Set<string>();
  #database: string;
  #count = 0;
  /**
   * The format of the dump that is being read, from its header until its closing line, and otherwise
   * undefined. If it is still set at the end of the input, the dump is truncated. `settings` is a dump
   * without comments, which is recognised by the session settings that it saves first and restores last.
   */
  #open: 'mysqldump' | 'phpMyAdmin' | 'settings' | undefined;
  /**
   * What phpMyAdmin's header has shown so far. Its dump has closing lines only if it begins a transaction, or
   * saves the character set in version 3.4 or later.
   */
  #phpMyAdmin = { isOld: false, isInHeader: false, hasClosingLines: false };
  #hasSavedCharacterSet = false;

  /** An INSERT of more than `longestInsert` bytes may be yielded in parts. */
  constructor(database = '', longestInsert = Infinity) {
    this.#splitter = new Splitter(longestInsert);
    this.#database = database;
  }

  async *statements(
    chunks: AsyncIterable<Buffer> | Iterable<Buffer>,
    onComment?: (comment: StatementOrComment) => void,
  ): AsyncGenerator<Statement> {
    for await (const chunk of chunks) yield* this.#read(this.#splitter.push(chunk), onComment);
    yield* this.#read(this.#splitter.end(), onComment);
    const { isInHeader, hasClosingLines } = this.#phpMyAdmin;
    if (this.#open === 'phpMyAdmin' ? isInHeader || hasClosingLines : this.#open) throw this.#truncated();
    if (this.#count === 0) throw new CommandError('there is no SQL statement in it');
  }

  *#read(
    pieces: Iterable<StatementOrComment>,
    onComment?: (comment: StatementOrComment) => void,
  ): Generator<Statement> {
    for (const piece of pieces) {
      if (piece.kind === 'statement') yield this.#statement(piece);
      else {
        this.#comment(piece.text);
        onComment?.(piece);
      }
    }
  }

  #truncated(): CommandError {
    return errorAtLine(
      this.#splitter.line,
      'the dump is truncated: its closing lines are missing. If you shortened it on purpose, end it with the line "-- Dump completed"',
    );
  }

  #comment(text: string): void {
    if (text.startsWith('-- Dump completed')) this.#open = undefined;
    else if (text.startsWith('-- phpMyAdmin SQL Dump')) {
      this.#open ??= 'phpMyAdmin';
      this.#phpMyAdmin = { isOld: false, isInHeader: true, hasClosingLines: false };
    } else if (OLD_PHPMYADMIN.test(text)) this.#phpMyAdmin.isOld = true;
    else if (MYSQLDUMP_HEADER.test(text)) {
      if (this.#open === 'mysqldump') throw this.#truncated();
      this.#open = 'mysqldump';
    }
  }

  #statement({ text, line, part }: StatementOrComment): Statement {
    const sql = new MaskedSql(text, this.#splitter.backslashEscapes);
    // Classify an INSERT by its start alone. Rows make up nearly all of a dump, and are costly to scan.
    const { kind, database, table } = classify(
      /^(INSERT|REPLACE)\b/i.test(text) ? sql.with(text.slice(0, 512)) : sql,
    );
    if (kind === 'use') this.#database = database;
    if (kind === 'set') this.#follow(sql);
    if (this.#open === 'phpMyAdmin') this.#followPhpMyAdmin(kind, sql);
    return {
      kind,
      sql,
      line,
      number: !part || part === 'first' ? ++this.#count : this.#count,
      part,
      database: database || this.#database,
      table,
      isInDump: this.#open !== undefined,
    };
  }

  #followPhpMyAdmin(kind: Statement['kind'], sql: MaskedSql): void {
    const header = this.#phpMyAdmin;
    if (sql.text === 'COMMIT') this.#open = undefined;
    if (!header.isInHeader) return;
    header.isInHeader = kind === 'set';
    header.hasClosingLines ||=
      kind === 'set'
        ? !header.isOld && sql.is(/@OLD_CHARACTER_SET_CLIENT\b/i)
        : sql.text === 'START TRANSACTION';
  }

  /** Follows an assignment that may save a setting at the start of a dump, or restore it at the end. */
  #followSaved(set: MaskedSql, name: string, value: string): void {
    if (/^@old_(sql_mode|character_set_client)$/.test(name)) this.#open ??= 'settings';
    this.#hasSavedCharacterSet ||= name === '@old_character_set_client';
    if (!/@old_(sql_mode|character_set_client)\b/.test(value) || this.#open === 'mysqldump') return;
    // Sequel Ace and Sequel Pro restore the SQL mode in this form after each trigger and routine.
    if (this.#hasSavedCharacterSet && set.is(/^\s*SET\s+SESSION\s+SQL_MODE\s*=\s*@OLD_SQL_MODE\s*$/i)) return;
    this.#open = undefined;
    this.#hasSavedCharacterSet = false;
  }

  #follow(set: MaskedSql): void {
    if (set.is(/\b(GLOBAL|PERSIST)\b/i)) return;
    const before = this.#splitter.backslashEscapes;
    for (const groups of set.matches(ASSIGNMENT)) {
      const [, name = '', value = ''] = groups.map((text) => text.toLowerCase());
      this.#followSaved(set, name, value);
      const isOff =
        !value.startsWith('replace') &&
        (value.includes('no_backslash_escapes') ||
          (/@@(session\.)?sql_mode/.test(value)
            ? !before
            : this.#savedModes.has(/@[\w$]+/.exec(value)?.[0] ?? '')));
      if (/^@?sql_mode$/.test(name)) this.#splitter.backslashEscapes = !isOff;
      else if (isOff) this.#savedModes.add(name);
      else this.#savedModes.delete(name);
    }
  }
}

function classify(sql: MaskedSql): Pick<Statement, 'kind' | 'database' | 'table'> {
  for (const [kind, start] of KINDS) {
    const [all, database = '', table = ''] = sql.match(start);
    if (all) return { kind, database: unquoted(database), table: unquoted(table) };
  }
  return { kind: 'other', database: '', table: '' };
}

export const tableOf = ({ database, table }: Pick<Statement, 'database' | 'table'>): string =>
  database ? `${database}.${table}` : table;

/** Returns the offset of the column definitions in a CREATE TABLE, or undefined if it uses LIKE or SELECT. */
export function columnsAt(sql: MaskedSql): number | undefined {
  const [head, , , parenthesis] = sql.match(CREATE_TABLE);
  return parenthesis && !sql.is(/\bSELECT\b|\(\s*LIKE\b/i) ? head?.length : undefined;
}
