/** A session on a MySQL server. It starts with fixed session variables, and every statement has a timeout. */

import { randomUUID } from 'node:crypto';
import { Disconnected } from '../../errors.ts';
import { isTooManyConnections, serverError, Unproven } from './classify-errors.ts';
import {
  Driver,
  type DriverCallback,
  type DriverOptions,
  type DriverReply,
  type DriverStatement,
  loadDriver,
  type Mysql2,
} from './driver.ts';
import { killAbandonedSession, mustFinish, TAG_ATTRIBUTE } from './kill-abandoned.ts';
import { type AdminLogin, logInAtConnectionLimit } from './log-in-at-connection-limit.ts';
import type { Queryable, Row, Rows, Sql } from './queryable.ts';
import { redacted } from './redact.ts';
import { sessionInitSqlFor, UNPRIVILEGED_PREAMBLE } from './session-init-sql.ts';

export interface SessionOptions extends DriverOptions {
  /** The default timeout of each statement, in milliseconds. */
  readonly timeout: number;
  /** The timeout of the login, in milliseconds. The default is `timeout`. */
  readonly connectTimeout?: number;
  /**
   * Returns the administrative interface to try when a member has no free connection. Only the operator's
   * accounts set this.
   */
  readonly admin?: () => AdminLogin | undefined;
  /** Aborting this signal closes the session. */
  readonly signal?: AbortSignal | undefined;
}

export const NO_TIMEOUT = Number.POSITIVE_INFINITY;
/** The total time limit of the extra session that kills an abandoned statement. */
const KILL_TIMEOUT_MS = 5_000;
const ER_SPECIFIC_ACCESS_DENIED = 1227;

const kills = new Set<Promise<unknown>>();

/**
 * Resolves when every pending KILL of an abandoned statement has been sent or has timed out. A process calls
 * this before it exits.
 */
export async function killsSettled(): Promise<void> {
  // Yield first, because sessions that share the caller's abort signal may not have closed yet.
  await new Promise((resolve) => setImmediate(resolve));
  await Promise.all(kills);
}

export class Session implements Sql, Queryable, Disposable {
  /** The underlying connection, exposed for code that reads the socket directly. */
  readonly driver: Driver;
  readonly #options: SessionOptions;
  readonly #tag = randomUUID();
  /** The statements that await a response, by their callbacks. The server has received only the first. */
  readonly #waiting = new Map<(error: Error) => void, string>();
  readonly #abort = (): void => this.close();
  #killsAbandoned = false;
  #ended: Disconnected | undefined;

  private constructor(mysql2: Mysql2, options: SessionOptions) {
    const { timeout: _, connectTimeout: __, admin: ___, signal, ...rest } = options;
    signal?.throwIfAborted();
    this.#options = options;
    const tagged = { ...rest, connectAttributes: { [TAG_ATTRIBUTE]: this.#tag } };
    this.driver = new Driver(mysql2, tagged, (error) => this.#end(error.message, error));
    signal?.addEventListener('abort', this.#abort);
  }

  /**
   * Only logs in. Unlike `open`, it sets no session variables, and does not fall back to the administrative
   * interface.
   */
  static async login(options: SessionOptions): Promise<Session> {
    const session = new Session(await loadDriver(), options);
    try {
      await session.#within<void>(options.connectTimeout ?? options.timeout, '', (done) =>
        session.driver.logIn(done),
      );
    } catch (error) {
      session.close();
      // The driver reports a refused login as a lost connection, so throw the underlying cause.
      const { cause } = error as Error;
      throw cause instanceof Unproven || serverError(cause) !== undefined ? cause : error;
    }
    return session;
  }

  static async open(options: SessionOptions): Promise<Session> {
    const session = await Session.login(options).catch((error: unknown) => {
      if (!options.admin || !isTooManyConnections(error)) throw error;
      return logInAtConnectionLimit(options.admin(), (changes) => Session.login({ ...options, ...changes }));
    });
    try {
      await session.results(sessionInitSqlFor(options.user)).catch((error: unknown) => {
        if (serverError(error) !== ER_SPECIFIC_ACCESS_DENIED) throw error;
        // Set only the variables that need no privilege. The user name suggested one of the operator's
        // accounts, but on a follower's source an unprivileged account may have the same name.
        return session.results(UNPRIVILEGED_PREAMBLE);
      });
    } catch (error) {
      session.close();
      throw error;
    }
    session.#killsAbandoned = true;
    return session;
  }

  get isOpen(): boolean {
    return this.#ended === undefined;
  }

  send<Shape>(statement: DriverStatement, timeout = this.#options.timeout): Promise<DriverReply<Shape>> {
    return this.#within(timeout, statement.sql, (done) => this.driver.send(statement, done));
  }

  async results(statements: string, timeout?: number): Promise<Row[][]> {
    return (await this.send<Row>({ sql: statements }, timeout)).tables;
  }

  async rows(statements: string, timeout?: number): Promise<Row[]> {
    return (await this.results(statements, timeout)).at(-1) ?? [];
  }

  async value(statements: string, timeout?: number): Promise<string | undefined> {
    const [row = {}] = await this.rows(statements, timeout);
    return Object.values(row)[0] ?? undefined;
  }

  async query(sql: string, timeout?: number): Promise<Rows> {
    return (await this.send<Rows[number]>({ sql, rowsAsArray: true }, timeout)).tables[0] ?? [];
  }

  /**
   * Closes the session without waiting. A running statement is killed in the background, unless it
   * `mustFinish`.
   */
  close(): void {
    if (this.isOpen && this.#waiting.size === 0) this.driver.quit();
    this.#giveUp('the session was closed');
  }

  [Symbol.dispose](): void {
    this.close();
  }

  #within<Value>(timeout: number, sql: string, start: (done: DriverCallback<Value>) => void): Promise<Value> {
    if (this.#ended) return Promise.reject(this.#ended);
    return new Promise((resolve, reject) => {
      const expire = (): void => {
        if (this.#waiting.has(done)) this.#giveUp(`no answer within ${timeout / 1_000} s`);
      };
      // Node runs timers before it reads sockets, and under a CPU limit the response may have arrived long
      // ago. setImmediate lets it be read first.
      const timer = timeout === NO_TIMEOUT ? undefined : setTimeout(() => setImmediate(expire), timeout);
      const done: DriverCallback<Value> = (error, value) => {
        if (!this.#waiting.has(done)) return;
        if (error && !(error instanceof Disconnected) && serverError(error) === undefined)
          return this.#end(error.message, error);
        clearTimeout(timer);
        this.#waiting.delete(done);
        if (error) reject(withoutStatement(error));
        else resolve(value as Value);
      };
      this.#waiting.set(done, sql);
      start(done);
    });
  }

  #giveUp(why: string): void {
    const [running] = this.#waiting.values();
    this.#end(why);
    if (!this.#killsAbandoned || !running || mustFinish(running)) return;
    // The caller does not wait for the KILL, because the server may be down and a failover may be due.
    const kill: Promise<unknown> = this.#kill()
      .catch(() => undefined)
      .finally(() => kills.delete(kill));
    kills.add(kill);
  }

  async #kill(): Promise<void> {
    using killer = await Session.open({
      ...this.#options,
      timeout: KILL_TIMEOUT_MS,
      connectTimeout: KILL_TIMEOUT_MS,
      signal: AbortSignal.timeout(KILL_TIMEOUT_MS),
    });
    killer.#killsAbandoned = false;
    await killAbandonedSession(killer, this.#tag, this.#options.socketPath !== undefined);
  }

  #end(why: string, cause?: Error): void {
    if (this.#ended) return;
    const ended = new Disconnected(why, { cause });
    this.#ended = ended;
    this.#options.signal?.removeEventListener('abort', this.#abort);
    for (const done of this.#waiting.keys()) done(ended);
    this.driver.disconnect();
  }
}

/**
 * Removes the statement and quoted values from a server error. The driver attaches the statement, which may
 * hold a password, and errors end up in logs and statuses.
 */
function withoutStatement(error: Error): Error {
  if (serverError(error) === undefined) return error;
  const message = redacted(error.message);
  const stack = error.stack?.replace(error.message, () => message);
  return Object.assign(error, { message, stack, sqlMessage: message, sql: undefined });
}

/** Opens a session, runs `work`, and always closes the session. */
export async function inSession<Value>(
  options: SessionOptions,
  work: (sql: Sql & Queryable) => Promise<Value>,
): Promise<Value> {
  using session = await Session.open(options);
  return await work(session);
}
