/**
 * An SQL session that survives errors. The mysql client exits at its first error, so the next query starts a
 * new client.
 */
import type { Queryable, Rows } from '../../mysql/sql/queryable.ts';
import type { Kubectl } from './kubectl.ts';
import { SqlSession, toBinary, toText } from './sql-session.ts';

export class ReopeningSession implements Queryable {
  readonly #open: () => Promise<SqlSession>;
  readonly #prepare: (db: Queryable) => Promise<unknown>;
  #session: SqlSession | undefined;

  constructor(kubectl: Kubectl, pod: string, prepare: (db: Queryable) => Promise<unknown>) {
    this.#prepare = prepare;
    this.#open = () => SqlSession.outOfDigests(kubectl, pod);
  }

  async query(sql: string): Promise<Rows> {
    if (!this.#session) {
      this.#session = await this.#open();
      await this.#prepare(this);
    }
    try {
      return (await this.#session.rows(toBinary(sql))).map((row) => row.map(toText));
    } catch (error) {
      await this.close();
      const [, errno] = /^ERROR (\d+)/.exec((error as Error).message) ?? [];
      throw errno ? Object.assign(error as Error, { errno: Number(errno) }) : error;
    }
  }

  async close(): Promise<void> {
    await this.#session?.close();
    this.#session = undefined;
  }
}
