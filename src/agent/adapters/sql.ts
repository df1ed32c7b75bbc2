/** A session on a MySQL server in which every statement has a deadline. */
import type { Duplex } from 'node:stream';
import {
  type ConnectionOptions,
  createConnection,
  type Connection as Driver,
  type QueryError,
  type TypeCastField,
} from 'mysql2';
import type { Queryable, Rows } from '../../mysql/checksum/query.ts';
import { bounded } from '../../mysql/sql/bounds.ts';
import { ignoringServerCharset } from '../../mysql/sql/encoding.ts';
import { serverError } from '../../mysql/sql/failure.ts';
import { Disconnected } from '../tasks/task.ts';

/** Each value as the server prints it. */
export type Row = Readonly<Record<string, string | null>>;

/**
 * Each method takes one or more statements, and a timeout in milliseconds. It rejects with the server's error (see `serverError`), or with
 * Disconnected; the session is then over.
 */
export interface Sql {
  /** The rows of each statement that returns any kind of table. */
  results(statements: string, timeout?: number): Promise<Row[][]>;
  /** The last of those. */
  rows(statements: string, timeout?: number): Promise<Row[]>;
  /** The first value in them. Undefined: there is no row, or it is NULL. */
  value(statements: string, timeout?: number): Promise<string | undefined>;
}

export interface SessionOptions extends ConnectionOptions {
  /** Milliseconds for the login, and for each statement without a timeout of its own. */
  readonly timeout: number;
  /** Ends the session. The server still finishes the statement that it has received. */
  readonly signal?: AbortSignal | undefined;
  /** Bytes that the server may send in the whole session, for one that is not ours. */
  readonly replyLimit?: number;
  /** That limit is for each statement, as the session is a long one. */
  readonly isLimitPerStatement?: boolean;
}

/** A text as a literal. Sessions have no sql_mode, so a backslash escapes. */
export { quoteText as literal } from '../../mysql/checksum/query.ts';

type Cast = (field: TypeCastField, value: () => unknown) => unknown;

const connect = (options: ConnectionOptions, cast: Cast = (_, value) => value()): Driver =>
  createConnection({
    charset: 'utf8mb4_general_ci',
    multipleStatements: true,
    // or the driver compiles and keeps a parser for each set of column names
    disableEval: true,
    typeCast: (field) => cast(field, () => field.buffer()?.toString() ?? null),
    // a server must not read our files
    flags: ['-LOCAL_FILES'],
    connectTimeout: 0,
    ...options,
  });

export class Session implements Sql, Queryable {
  readonly #driver: Driver;
  readonly #timeout: number;
  readonly #signal: AbortSignal | undefined;
  readonly #waiting = new Set<(error: Error) => void>();
  readonly #abort = (): void => this.close();
  #ended: Disconnected | undefined;

  private constructor({ timeout, signal, replyLimit, isLimitPerStatement, ...options }: SessionOptions) {
    signal?.throwIfAborted();
    this.#timeout = timeout;
    this.#signal = signal;
    this.#driver = replyLimit
      ? bounded(({ typeCast }) => connect(options, typeCast as Cast), replyLimit, isLimitPerStatement)
      : connect(options);
    ignoringServerCharset(this.#driver).on('error', (error) => this.#end(error.message, error));
    signal?.addEventListener('abort', this.#abort);
  }

  /** Logs in, and does nothing else. */
  static async login(options: SessionOptions): Promise<Session> {
    const session = new Session(options);
    try {
      await session.#within(options.timeout, (done) => session.#driver.connect((error) => done(error)));
    } catch (error) {
      session.close();
      // the driver reports a refusal as the end of the connection
      const { cause } = error as Error;
      throw serverError(cause) === undefined ? error : cause;
    }
    return session;
  }

  static async open(options: SessionOptions): Promise<Session> {
    const session = await Session.login(options);
    try {
      // spec.config may make a backslash a plain character, and have the server ignore the character set of the login
      await session.results("SET NAMES utf8mb4 COLLATE utf8mb4_general_ci, SESSION sql_mode = ''");
    } catch (error) {
      session.close();
      throw error;
    }
    return session;
  }

  get isOpen(): boolean {
    return this.#ended === undefined;
  }

  results(statements: string, timeout = this.#timeout): Promise<Row[][]> {
    return this.#within(timeout, (done) =>
      this.#driver.query(statements, (error, result, fields) => {
        if (error) return done(error);
        // the driver nests the results only when there are several
        const isOne = !fields?.some((field) => field === undefined || Array.isArray(field));
        done(null, ((isOne ? [result] : result) as unknown[]).filter(Array.isArray));
      }),
    );
  }

  async rows(statements: string, timeout?: number): Promise<Row[]> {
    return (await this.results(statements, timeout)).at(-1) ?? [];
  }

  async value(statements: string, timeout?: number): Promise<string | undefined> {
    const [row = {}] = await this.rows(statements, timeout);
    return Object.values(row)[0] ?? undefined;
  }

  query(sql: string, timeout: number): Promise<Rows> {
    return this.#within(timeout, (done) =>
      this.#driver.query({ sql, rowsAsArray: true }, (error, rows) =>
        done(error, Array.isArray(rows) ? (rows as unknown as Rows) : []),
      ),
    );
  }

  close(): void {
    // without a goodbye, the server counts and logs an aborted connection
    if (this.isOpen && this.#waiting.size === 0) this.#driver.end(() => undefined);
    this.#end('the session was closed');
  }

  #within<Value>(
    timeout: number,
    start: (done: (error: QueryError | null, value?: Value) => void) => void,
  ): Promise<Value> {
    if (this.#ended) return Promise.reject(this.#ended);
    return new Promise((resolve, reject) => {
      const expire = (): void => {
        if (this.#waiting.has(done)) this.#end(`no answer within ${timeout / 1_000} s`);
      };
      // Node runs timers before it reads sockets, and under a CPU limit the answer may have been there for long
      const timer = setTimeout(() => setImmediate(expire), timeout);
      const done = (error: Error | null, value?: Value): void => {
        if (!this.#waiting.has(done)) return;
        if (error && !(error instanceof Disconnected) && serverError(error) === undefined)
          return this.#end(error.message, error);
        clearTimeout(timer);
        this.#waiting.delete(done);
        if (error) reject(error);
        else resolve(value as Value);
      };
      this.#waiting.add(done);
      start(done);
    });
  }

  #end(why: string, cause?: Error): void {
    if (this.#ended) return;
    const ended = new Disconnected(why, { cause });
    this.#ended = ended;
    this.#signal?.removeEventListener('abort', this.#abort);
    for (const done of this.#waiting) done(ended);
    // the driver only closes its own half, and a server that hangs never closes the other
    const { stream } = this.#driver as unknown as { readonly stream: Duplex };
    stream.end(() => stream.destroy());
    if (stream.writableLength > 0) stream.destroy();
  }
}

/** Opens a session, works, and always closes it. */
export async function inSession<Value>(
  options: SessionOptions,
  work: (sql: Sql & Queryable) => Promise<Value>,
): Promise<Value> {
  const session = await Session.open(options);
  try {
    return await work(session);
  } finally {
    session.close();
  }
}
