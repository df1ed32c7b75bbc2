/** Sends statements to the server, and knows the line of the first one that it has not confirmed. */

import { quoteName } from '../../../mysql/sql/quote.ts';
import { CommandError } from '../../client/kubectl.ts';
import { type SqlSession, toText } from '../../client/sql-session.ts';
import type { Statement } from '../parse/read.ts';
import { atLine } from '../parse/split.ts';
import { ADVICE } from './advice.ts';
import type { Notes } from './notes.ts';

/**
 * Bytes that may be sent ahead of the server. They fit into the pipe of the client in the pod, so that a slow statement does not block the connection
 * and with it kubectl's keepalives. A larger statement is sent alone.
 */
const WINDOW = 60_000;
/** What the session adds to a statement. */
const OVERHEAD = 140;

/** Warnings of a value that was stored differently. */
const ALTERED = /^Warning \(Code (1048|1263|1264|1366|1406)\)/;
/** Also how the error value of an ENUM is reported, which is stored as it is. */
const TRUNCATED = /^Warning \(Code 1265\).*?'(.*)'/;
/** Warnings of a row that IGNORE has left out (a duplicate, an orphan, without a partition, against a CHECK), and of a substituted engine. */
const NOTABLE = /^Warning \(Code (1062|1452|1526|3819|1266)\)/;
/** It would make a note of each row. */
const VALUE = / '.*'(?= for key)|(?<=no partition) for value.*/;
const NON_STANDARD_KEY = /^Warning \(Code 6124\).*?'(.*?)'/;

export class Loader {
  /** Of the last confirmed statement, or of the one that failed. */
  line = 0;
  readonly #session: SqlSession;
  readonly #notes: Notes;
  readonly #unconfirmed: { readonly bytes: number; readonly settled: Promise<void> }[] = [];
  readonly #columns = new Map<string, Promise<string[][]>>();
  #bytes = 0;
  #failure: CommandError | undefined;

  constructor(session: SqlSession, notes: Notes) {
    this.#session = session;
    this.#notes = notes;
  }

  /** Resolves when it is on its way. Throws the error of an earlier statement. */
  async send(sql: string, statement: Statement): Promise<void> {
    const { line } = statement;
    const bytes = sql.length + OVERHEAD;
    await this.drain(WINDOW - bytes);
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
        for (const warning of warnings) await this.#judge(warning, statement);
        if (!this.#failure) this.line = Math.max(this.line, line);
      })
      .catch((error: CommandError) => this.#fail(line, error.message));
    this.#unconfirmed.push({ bytes, settled });
  }

  /** Waits until at most so many bytes are unconfirmed. */
  async drain(bytes = 0): Promise<void> {
    while (this.#bytes > Math.max(bytes, 0)) {
      const oldest = this.#unconfirmed.shift();
      await oldest?.settled;
      this.#bytes -= oldest?.bytes ?? 0;
    }
    if (this.#failure) throw this.#failure;
  }

  /** The server would roll back an open transaction without a word. */
  async requireCommitted(): Promise<void> {
    await this.#session.run('SET TRANSACTION READ WRITE').catch((error: CommandError) => {
      if (!error.message.startsWith('ERROR 1568')) throw error;
      throw new CommandError(
        'it ends inside a transaction, which was rolled back: it is truncated, or COMMIT is missing',
      );
    });
  }

  async #judge(warning: string, statement: Statement): Promise<void> {
    const column = TRUNCATED.exec(warning)?.[1];
    const key = NON_STANDARD_KEY.exec(warning)?.[1];
    if (key)
      this.#notes.add(
        `kept the foreign key ${key}, which refers to no whole unique key: MySQL deprecates that`,
        statement.line,
      );
    else if (NOTABLE.test(warning)) this.#notes.add(warning.replace(VALUE, ''), statement.line);
    else if (column && statement.table && (await this.#isEnum(statement, column)))
      this.#notes.add(`the ENUM ${statement.table}.${column} got the error value ''`, statement.line);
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
    this.line = line;
    this.#failure = atLine(line, advice ? `${why}\n${advice}` : why);
  }
}
