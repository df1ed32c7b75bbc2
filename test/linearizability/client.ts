/**
 * A client that reads, writes and compares-and-sets registers through the primary's Service, and writes down what it did.
 *
 * A plain SELECT is not linearizable on Group Replication, by design: a primary that was paused or cut off goes on answering reads for
 * seconds after the others have replaced it. So a read that counts here locks the row, writes it (with the same value) and commits: the commit
 * goes through the group, which refuses it when the member is no longer its primary. A lock alone proves nothing, because it is local to the
 * server. Plain reads are made too, and judged by less: see `contradictions` in history.ts.
 */
import { setTimeout as pause } from 'node:timers/promises';
import type { Connection, ResultSetHeader, RowDataPacket } from 'mysql2/promise';
import type { Random } from '../support/random.ts';
import type { Operation, Sight } from './history.ts';

export const TABLE = 'app.registers';

/** What all clients of a run write into. */
export class Diary {
  readonly operations: Operation[] = [];
  readonly sights: Sight[] = [];
  #last = 0;

  /** A number that nothing else has: each written value tells who wrote it. */
  next(): number {
    this.#last += 1;
    return this.#last;
  }
}

export interface ClientOptions {
  readonly id: number;
  readonly random: Random;
  readonly diary: Diary;
  /** Connects through the Service. Rejects when it leads nowhere. */
  readonly connect: () => Promise<Connection>;
}

/** Milliseconds that a client waits for one statement. Then it gives up the connection. */
const TIMEOUT = 3_000;
/** The most milliseconds between two operations, and those after one that failed. */
const LEISURE = 40;
const RETRY = 100;

/** ER_OPTION_PREVENTS_STATEMENT: the server is read-only, so it did not even begin. */
const NEVER_BEGAN = 1290;

export class Client {
  readonly #options: ClientOptions;
  /** Those it works on. */
  registers: readonly number[] = [];
  #session: { readonly server: Connection; readonly id: number } | undefined;

  constructor(options: ClientOptions) {
    this.#options = options;
  }

  /** Reads each of these registers once, however many attempts that takes. */
  async readAll(registers: readonly number[]): Promise<void> {
    for (const register of registers) while (!(await this.#operate(register, 'read'))) await pause(RETRY);
  }

  async work(signal: AbortSignal): Promise<void> {
    const { random } = this.#options;
    while (!signal.aborted) {
      const register = random.pick(this.registers);
      const kind = random.pick(['read', 'write', 'compare-and-set', 'compare-and-set'] as const);
      const leisure = random.below(LEISURE);
      await pause((await this.#operate(register, kind)) ? leisure : RETRY);
    }
    this.#session?.server.destroy();
  }

  /** Returns whether it was acknowledged. */
  async #operate(register: number, kind: 'read' | 'write' | 'compare-and-set'): Promise<boolean> {
    const { id: client, diary, connect } = this.#options;
    const value = diary.next();
    let saw: number | null = null;
    let put: number | null = null;
    let committing = false;
    let called = now();
    const note = (returned: number | null) =>
      diary.operations.push({ client, register, called, returned, saw, put });
    try {
      this.#session ??= { server: await connect(), id: diary.next() };
      const expected = kind === 'compare-and-set' ? await this.#see(register) : undefined;
      called = now();
      if (kind === 'write') {
        put = value;
        committing = true;
        await this.#set(register, value);
      } else {
        await this.#query('START TRANSACTION');
        saw = await this.#see(register, 'FOR UPDATE');
        if (saw === expected) put = value;
        await this.#set(register, put ?? saw);
        committing = true;
        await this.#query('COMMIT');
      }
      note(now());
      return true;
    } catch (error) {
      this.#session?.server.destroy();
      this.#session = undefined;
      const unknown = committing && (error as { errno?: number }).errno !== NEVER_BEGAN;
      // a read that nobody answered says nothing
      if (unknown && put !== null) note(null);
      return false;
    }
  }

  async #see(register: number, lock = ''): Promise<number> {
    const rows = await this.#query<(RowDataPacket & { value: number; version: number })[]>(
      `SELECT value, version FROM ${TABLE} WHERE id = ${register} ${lock}`,
    );
    const [{ value, version }] = rows as [{ value: number; version: number }];
    this.#options.diary.sights.push({ connection: this.#session?.id ?? 0, register, version, value });
    return value;
  }

  #set(register: number, value: number): Promise<ResultSetHeader> {
    return this.#query(`UPDATE ${TABLE} SET value = ${value}, version = version + 1 WHERE id = ${register}`);
  }

  async #query<T extends RowDataPacket[] | ResultSetHeader>(sql: string): Promise<T> {
    if (!this.#session) throw new Error('not connected');
    const [answer] = await this.#session.server.query<T>({ sql, timeout: TIMEOUT });
    return answer;
  }
}

/** Microseconds on a clock that never goes back. */
const now = (): number => Math.round(performance.now() * 1_000);
