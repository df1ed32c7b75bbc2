/**
 * Gives a dump's statements a trial run on the server without changing data, to find incompatibilities that
 * the plugin has no rule for. The server parses each statement, and creates each table as an empty temporary
 * table, which neither the binary log nor other sessions see.
 */
import { randomBytes } from 'node:crypto';
import { quoteBytes } from '../../../mysql/sql/quote.ts';
import type { SqlSession } from '../../client/sql-session.ts';
import { ALTER_TABLE, columnsAt, type Statement, tableOf } from '../parse/classify-statements.ts';
import { type MaskedSql, NAME, pattern } from '../parse/search-outside-quotes.ts';
import type { TableShape } from './match-foreign-key.ts';
import { readShape } from './read-foreign-keys.ts';
import { programKind } from './rewrite-routine-types-and-engines.ts';
import { CHARACTER_OPTION } from './track-schema-objects.ts';

export interface ServerError {
  readonly errno: number;
  readonly message: string;
}
export type TrialResult = Promise<ServerError | undefined>;

const PARSE_ERROR = 1064;
const NOT_PREPARABLE = 1295;
const NO_SUCH_FUNCTION = 1305;
/**
 * The errors that depend only on a statement's text, and not on objects that earlier statements would have
 * created: bad syntax, and unknown or overlong names.
 */
const TEXT_ONLY_ERRORS = [PARSE_ERROR, 1059, 1115, 1149, 1166, 1193, 1253, 1273];
/**
 * Matches errors about table names that the server resolves while parsing. They are ignored, because the
 * trial run has a different default database than the dump.
 */
const NAME_RESOLUTION_ERROR = /in MULTI DELETE|in locking clause/;
const BOILERPLATE =
  /^\s*((UN)?LOCK\s+TABLES?|COMMIT|USE|DROP\s+(TABLE|VIEW))\b[^;]*$|\b(DIS|EN)ABLE\s+KEYS\s*$/i;

const USER_VARIABLE = String.raw`(?<!@)@(?:[\w$.]+|${NAME})`;
/**
 * Matches the SET assignments that are safe to execute while a dump is only being validated, and captures the
 * variable's name. They set user variables, or settings that affect how a definition is interpreted. Others,
 * such as gtid_next, could cause a write.
 */
const SAFE_ASSIGNMENT = pattern`^\s*(?:(?:NAMES|CHARACTER SET|CHARSET)\b|(?:SESSION |@@(?:SESSION\.)?)?(${USER_VARIABLE}|sql_mode|time_zone|character_set_\w+|collation_\w+|default_collation_for_utf8mb4|innodb_strict_mode|explicit_defaults_for_timestamp|sql_(?:require|generate_invisible)_primary_key)\s*:?=)`;
const MENTIONED = pattern`${USER_VARIABLE}`;
/**
 * Matches an expression that may call a stored function, and so could write: one with any opening parenthesis
 * other than that of CONCAT or REPLACE.
 */
const MAY_WRITE = /(?<![=,(]\s*(?:CONCAT|REPLACE))\(/i;

const TABLE_OPTION = pattern`\b(?:ENGINE\b\s*=?\s*${NAME}|ROW_FORMAT\b\s*=?\s*(?!COMPRESSED)\w+)`;
const FOREIGN_KEY = pattern`^(\s*(?:ADD )?)(?:CONSTRAINT\b[^(]*?)?\bFOREIGN KEY\b[^(]*(\([^)]*\))`;
/** Matches the ALTER TABLE clauses that can be tried on a temporary table. phpMyAdmin's dumps use them. */
const REPEATABLE_CHANGE =
  /^\s*(ADD\s+(CONSTRAINT|PRIMARY|UNIQUE|KEY|INDEX|FULLTEXT|SPATIAL|FOREIGN)|MODIFY|AUTO_INCREMENT)\b/i;
/**
 * The maximum number of ALTER TABLE statements to try for one table. Each trial creates the table again and
 * repeats all earlier changes.
 */
const MAX_CHANGES = 8;

export class TrialRun {
  readonly #session: Pick<SqlSession, 'errorOf' | 'rows'>;
  readonly #scratch = `mysql.import_${randomBytes(6).toString('hex')}`;
  /** For each table whose definition is known, the statements that create its temporary copy. */
  readonly #tables = new Map<string, readonly string[]>();
  /**
   * The variables whose values the trial run does not know, because it did not execute the statements that
   * set them.
   */
  readonly #unknown = new Set<string>();

  /**
   * The session needs `--force` to survive errors. Its default database must be performance_schema, where
   * nothing can be written.
   */
  constructor(session: Pick<SqlSession, 'errorOf' | 'rows'>) {
    this.#session = session;
  }

  /**
   * Tries a statement on the server, and resolves with its error, if any. `sql` is the statement after
   * rewriting, and `defaults` is its database's character set, as table options. Calls may overlap.
   */
  judge(sql: MaskedSql, statement: Statement, defaults: string): TrialResult {
    const { kind, isInDump } = statement;
    if (kind === 'set' && !sql.is(/;/)) return firstError([this.#parse(sql, isInDump), this.#set(sql)]);
    if (sql.is(BOILERPLATE) && isInDump) return Promise.resolve(undefined);
    if (!isInDump && !programKind(sql)) for (const name of variablesIn(sql)) this.#unknown.add(name);
    // Skip the trial while a setting such as the SQL mode is unknown, because the result could be wrong.
    if ([...this.#unknown].some((name) => !name.startsWith('@'))) {
      this.#tables.clear();
      return Promise.resolve(undefined);
    }
    const parsed = this.#parse(sql, isInDump);
    const steps = this.#stepsFor(sql, statement, defaults);
    if (steps) this.#tables.set(tableOf(statement), steps);
    else if (kind === 'create table') this.#tables.delete(tableOf(statement));
    else if (
      sql.is(/^\s*(ALTER\s+TABLE|RENAME|CALL|EXECUTE|(CREATE|DROP)\s+(\w+\s+)?INDEX)\b|;/i) &&
      !programKind(sql)
    )
      this.#tables.clear();
    return steps ? firstError([parsed, this.#build(steps)]) : parsed;
  }

  /**
   * Resolves with the columns and indexes of the table that `judge` has just been given, as the server
   * interprets them, or with undefined if they are unknown.
   */
  async shapeOf(statement: Statement): Promise<TableShape | undefined> {
    const steps = this.#tables.get(tableOf(statement));
    if (!steps) return undefined;
    const [, shape] = await Promise.all([
      Promise.all(steps.map((step) => this.#execute(step))),
      readShape(this.#session, this.#scratch),
      this.#session.errorOf(`DROP TEMPORARY TABLE IF EXISTS ${this.#scratch}`),
    ]);
    return shape;
  }

  async lacksFunction(name: string): Promise<boolean> {
    return (await this.#prepare(`DO ${name}()`))?.errno === NO_SUCH_FUNCTION;
  }

  async #parse(sql: MaskedSql, isInDump: boolean): TrialResult {
    const error = await this.#prepare(sql.text);
    if (!error || error.errno === NOT_PREPARABLE || NAME_RESOLUTION_ERROR.test(error.message))
      return undefined;
    const kind = programKind(sql);
    // Ignore a syntax error right after a semicolon. With a custom DELIMITER, a script can send several
    // statements at once, but PREPARE accepts only one.
    if (error.errno === PARSE_ERROR && !(kind && isInDump) && isAfterStatement(sql, error)) return undefined;
    // Every error in a stored program counts, because the server checks only its text and looks up no tables.
    return (kind && kind !== 'VIEW') || TEXT_ONLY_ERRORS.includes(error.errno) ? error : undefined;
  }

  async #set(set: MaskedSql): TrialResult {
    const known = set.list(set.mask.search(/SET/i) + 3).items.filter((item) => {
      const [head, variable = ''] = item.match(SAFE_ASSIGNMENT);
      if (!head) return false;
      const isKnown =
        !item.is(MAY_WRITE) && !variablesIn(item.slice(head.length)).some((name) => this.#unknown.has(name));
      if (isKnown) this.#unknown.delete(variableName(variable));
      else this.#unknown.add(variableName(variable));
      return isKnown;
    });
    const error = known.length > 0 ? await this.#execute(`SET ${known.map(({ text }) => text)}`) : undefined;
    // Ignore a syntax error here, because #parse has checked the syntax of the original statement.
    return error?.errno === PARSE_ERROR ? undefined : error;
  }

  /**
   * Returns the statements that create a temporary copy of the table as this statement leaves it, or
   * undefined if the statement's effect is unknown.
   */
  #stepsFor(sql: MaskedSql, statement: Statement, defaults: string): readonly string[] | undefined {
    if (sql.is(/;/)) return undefined;
    const columns = statement.kind === 'create table' && columnsAt(sql);
    if (columns) {
      const { items, end } = sql.list(columns);
      const options = sql.slice(end, sql.mask.search(/\bPARTITION\s+BY\b|$/i));
      const optionsLike = (option: RegExp): string => options.matches(option).join(' ');
      return [
        `CREATE TEMPORARY TABLE ${this.#scratch} (${forTemporary(items)}) ${optionsLike(TABLE_OPTION)} ${optionsLike(CHARACTER_OPTION) || defaults}`,
      ];
    }
    const earlier = statement.kind === 'alter table' && this.#tables.get(tableOf(statement));
    if (!earlier || earlier.length > MAX_CHANGES) return undefined;
    const { items } = sql.list(sql.match(ALTER_TABLE)[0]?.length ?? 0);
    if (!items.every((item) => item.is(REPEATABLE_CHANGE))) return undefined;
    return [...earlier, `ALTER TABLE ${this.#scratch} ${forTemporary(items)}`];
  }

  /**
   * Runs `steps` on a temporary table and returns the error of the last one. Errors of earlier steps were
   * already reported.
   */
  async #build(steps: readonly string[]): TrialResult {
    const results = steps.map((step) => this.#execute(step));
    const dropped = this.#session.errorOf(`DROP TEMPORARY TABLE IF EXISTS ${this.#scratch}`);
    const errors = (await Promise.all([dropped, ...results])).slice(1);
    const error = errors.pop();
    // Ignore errors that the trial itself may have caused. #parse has checked the syntax of the original
    // statement.
    if (!error || errors.some(Boolean) || error.errno === PARSE_ERROR || /temporary/i.test(error.message))
      return undefined;
    return { ...error, message: error.message.replaceAll(/(mysql\.)?import_[\da-f]{12}/g, '...') };
  }

  /**
   * Executes `sql` through PREPARE, which rejects a second statement after the first. It uses a different
   * statement name than #parse, so that a failed PREPARE can never lead to executing a statement of the dump.
   */
  #execute(sql: string): TrialResult {
    return firstError([this.#prepare(sql, 'import_run'), this.#session.errorOf('EXECUTE import_run')]);
  }

  /**
   * Prepares `sql` without executing it. The text is sent in hexadecimal, so that no SQL mode or character
   * set changes it.
   */
  #prepare(sql: string, name = 'import_parse'): TrialResult {
    return firstError([
      this.#session.errorOf(`SET @${name} = ${quoteBytes(sql, 'latin1')}`),
      this.#session.errorOf(`PREPARE ${name} FROM @${name}`),
    ]);
  }
}

const firstError = async (verdicts: readonly TrialResult[]): TrialResult =>
  (await Promise.all(verdicts)).find(Boolean);

const variableName = (variable: string): string => variable.replace(/['"`]/g, '').toLowerCase();
const variablesIn = (sql: MaskedSql): readonly string[] =>
  sql.matches(MENTIONED).map(([name = '']) => variableName(name));

/**
 * Adapts column and index definitions to the limits of a temporary table: it drops full-text indexes, and
 * turns foreign keys into plain indexes.
 */
const forTemporary = (items: readonly MaskedSql[]): string =>
  items
    .filter((item) => !item.is(/^\s*(ADD\s+)?FULLTEXT\b/i))
    .map((item) => {
      const [all, start, columns] = item.match(FOREIGN_KEY);
      return all ? `${start}KEY ${columns}` : item.text;
    })
    .join(',');

function isAfterStatement(sql: MaskedSql, { message }: ServerError): boolean {
  const near = /near '[;\s]*([!-~]*)/.exec(message)?.[1]?.replace(/'$/, '') ?? '';
  return [...sql.mask.matchAll(/;\s*/g)].some(({ index, 0: gap }) =>
    sql.text.slice(index, index + gap.length + near.length).includes(near),
  );
}
