/**
 * Sends a dump's statements to the server in a pipeline, checks their warnings, and tracks the line that was
 * reached.
 */

import { quoteName } from '../../../mysql/sql/quote.ts';
import { CommandError } from '../../client/kubectl.ts';
import { formatBytes } from '../../client/progress.ts';
import { type SqlSession, toText } from '../../client/sql-session.ts';
import type { Statement } from '../parse/classify-statements.ts';
import { errorAtLine } from '../parse/split-statements.ts';
import type { ImportMessages } from './collect-messages.ts';
import { ADVICE } from './error-advice.ts';

/**
 * The maximum size of the statements that are sent but not yet executed. This much fits into the mysql
 * client's input pipe in the pod, so a slow statement does not block the connection and kubectl's keepalives.
 * A larger statement is sent alone.
 */
const MAX_IN_FLIGHT_BYTES = 60_000;
/** The size of the delimiters and the marker query that SqlSession sends after each statement. */
const OVERHEAD_BYTES = 140;

/** Matches the warnings that the server stored a different value than the dump has. */
const ALTERED = /^Warning \(Code (1048|1263|1264|1366|1406)\)/;
/**
 * Matches a "Data truncated" warning, and captures the column. The server also gives this warning for an
 * ENUM's error value '', although it stores that value unchanged.
 */
const TRUNCATED = /^Warning \(Code 1265\).*?'(.*)'/;
/**
 * Matches the warnings that are reported without failing the import: a substituted engine, or a row that
 * IGNORE skipped (for a duplicate key, a missing parent row, a missing partition or a failed CHECK).
 */
const NOTABLE = /^Warning \(Code (1062|1452|1526|3819|1266)\)/;
/**
 * Matches the row's value in a warning. It is removed, so that the warnings for many rows merge into one
 * message.
 */
const VALUE = / '.*'(?= for key)|(?<=no partition) for value.*/;
const NON_STANDARD_KEY = /^Warning \(Code 6124\).*?'(.*?)'/;

export class StatementSender {
  /** The line in the dump of the last statement that succeeded, or of the one that failed. */
  line = 0;
  readonly #session: SqlSession;
  readonly #messages: ImportMessages;
  readonly #unconfirmed: { readonly bytes: number; readonly settled: Promise<void> }[] = [];
  readonly #columns = new Map<string, Promise<string[][]>>();
  readonly #transactionLimitBytes: number;
  #bytes = 0;
  #failure: CommandError | undefined;

  constructor(session: SqlSession, messages: ImportMessages, transactionLimitBytes: number) {
    this.#transactionLimitBytes = transactionLimitBytes;
    this.#session = session;
    this.#messages = messages;
  }

  /** Sends a statement without waiting for its result. Throws if an earlier statement has failed. */
  async send(sql: string, statement: Statement): Promise<void> {
    const { line } = statement;
    const bytes = sql.length + OVERHEAD_BYTES;
    await this.drain(MAX_IN_FLIGHT_BYTES - bytes);
    this.#bytes += bytes;
    const warnings: string[] = [];
    const settled = this.#session
      .run(
        sql,
        (output) =>
          [ALTERED, TRUNCATED, NOTABLE, NON_STANDARD_KEY].some((kind) => kind.test(output)) &&
          warnings.push(output),
      )
      .then(async () => {
        for (const warning of warnings) await this.#handleWarning(warning, statement);
        if (!this.#failure) this.line = Math.max(this.line, line);
      })
      .catch((error: CommandError) => this.#fail(line, error.message));
    this.#unconfirmed.push({ bytes, settled });
  }

  /**
   * Waits until at most `bytes` bytes of statements are still in flight. Throws if a statement has failed.
   */
  async drain(bytes = 0): Promise<void> {
    while (this.#bytes > Math.max(bytes, 0)) {
      const oldest = this.#unconfirmed.shift();
      await oldest?.settled;
      this.#bytes -= oldest?.bytes ?? 0;
    }
    if (this.#failure) throw this.#failure;
  }

  /** Throws CommandError if the dump left a transaction open, which the server would roll back silently. */
  async requireCommitted(): Promise<void> {
    await this.#session.run('SET TRANSACTION READ WRITE').catch((error: CommandError) => {
      if (!error.message.startsWith('ERROR 1568')) throw error;
      throw new CommandError(
        'it ends inside a transaction, which was rolled back: it is truncated, or COMMIT is missing',
      );
    });
  }

  async #handleWarning(warning: string, statement: Statement): Promise<void> {
    const column = TRUNCATED.exec(warning)?.[1];
    const key = NON_STANDARD_KEY.exec(warning)?.[1];
    if (key)
      this.#messages.add(
        `kept the foreign key ${key}, which refers to no whole unique key: MySQL deprecates that`,
        statement.line,
      );
    else if (NOTABLE.test(warning)) this.#messages.add(warning.replace(VALUE, ''), statement.line);
    else if (column && statement.table && (await this.#isEnum(statement, column)))
      this.#messages.add(`the ENUM ${statement.table}.${column} got the error value ''`, statement.line);
    else throw new CommandError(`the server did not store a value as it is in the dump. ${toText(warning)}`);
  }

  async #isEnum({ database, table }: Statement, column: string): Promise<boolean> {
    const query = `SHOW COLUMNS FROM ${quoteName(database)}.${quoteName(table)}`;
    const columns = this.#columns.get(query) ?? this.#session.rows(query);
    this.#columns.set(query, columns);
    return (await columns).some(([name, type]) => name === column && type?.startsWith('enum'));
  }

  #fail(line: number, why: string): void {
    if (this.#failure) return;
    const advice = ADVICE[/(?:^ERROR|\(Code) (\d+)/.exec(why)?.[1] ?? ''];
    const isOverLimit = /^ERROR (3100|3231)/.test(why) && this.#transactionLimitBytes < Infinity;
    const limit = isOverLimit ? ` The limit is ${formatBytes(this.#transactionLimitBytes)}.` : '';
    this.line = line;
    this.#failure = errorAtLine(line, advice ? `${why}\n${advice}${limit}` : why);
  }
}
