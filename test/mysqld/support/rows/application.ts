/** The application's sessions. They run statements one at a time, and record each with its result. */
import assert from 'node:assert/strict';
import type { Connection } from 'mysql2/promise';

export type Row = Readonly<Record<string, unknown>>;

const ER_PARSE_ERROR = 1064;

export class Application implements Disposable {
  readonly log: string[] = [];
  /** The error number of each statement that has failed. */
  readonly errors: number[] = [];
  readonly #connect: () => Promise<Connection>;
  readonly #sessions = new Map<number, Connection>();

  constructor(connect: () => Promise<Connection>) {
    this.#connect = connect;
  }

  /** Runs a statement, and returns its error if the server refuses it. A syntax error fails the test. */
  async attempt(sql: string, session = 0): Promise<{ errno?: number; message: string } | undefined> {
    const connection = await this.#session(session);
    try {
      await connection.query(sql);
      this.log.push(`/* ${session} */ ${sql};`);
      return undefined;
    } catch (caught) {
      const error = caught as Error & { errno?: number; fatal?: boolean };
      assert.notEqual(error.errno, ER_PARSE_ERROR, `${sql}: ${error.message}`);
      this.log.push(`/* ${session} */ ${sql}; -- ${error.errno} ${error.message.slice(0, 100)}`);
      this.errors.push(error.errno ?? 0);
      if (error.fatal || !error.errno) this.disconnect(session);
      return error;
    }
  }

  /** Runs statements that must succeed. */
  async run(statements: readonly string[], session = 0): Promise<void> {
    for (const sql of statements) {
      const error = await this.attempt(sql, session);
      if (error) assert.fail(`${sql}: ${error.message}`);
    }
  }

  /** Reads rows in a session of its own, without counting the statement. */
  async read(sql: string): Promise<readonly Row[]> {
    const [rows] = await (await this.#session(-1)).query(sql);
    return rows as Row[];
  }

  /** Ends a session, so that its next statement has the default settings. */
  disconnect(session: number): void {
    this.#sessions.get(session)?.destroy();
    this.#sessions.delete(session);
  }

  async #session(session: number): Promise<Connection> {
    const connection = this.#sessions.get(session) ?? (await this.#connect());
    this.#sessions.set(session, connection);
    return connection;
  }

  [Symbol.dispose](): void {
    for (const session of this.#sessions.keys()) this.disconnect(session);
  }
}
