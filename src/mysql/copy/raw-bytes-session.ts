/**
 * The SQL session of a copy, which can send and receive bytes without character set conversion. It runs one
 * statement at a time.
 */
import type { Readable } from 'node:stream';
import type { DriverReply, DriverStatement } from '../sql/driver.ts';
import { QUERY_TIMEOUT_MS, type Queryable, type Rows } from '../sql/queryable.ts';
import { NO_TIMEOUT, type Session } from '../sql/session.ts';
import type { Side } from './copy-errors.ts';
import { RowPackets, type RowSink } from './intercept-row-packets.ts';

/**
 * Raw bytes in a string, one character for each byte. A CREATE statement may mix character sets, so it cannot
 * be decoded.
 */
export type Bytes = string;
export const bytesOf = (text: string): Bytes => Buffer.from(text).toString('latin1');
export const textOf = (bytes: Bytes): string => Buffer.from(bytes, 'latin1').toString();

export interface Warning {
  readonly code: number;
  /** The server's warning text, which may quote row data. */
  readonly message: string;
}

/** The idle time before TCP keepalive probes start. They detect a connection that a firewall has dropped. */
const KEEPALIVE_IDLE_MS = 30_000;

/**
 * A session on the source or the target. Only `query` has a timeout. Each error is tagged with the side that
 * it came from.
 */
export class CopySession implements Queryable {
  readonly #session: Session;
  readonly #side: Side;
  #timedQueries = 0;

  constructor(session: Session, side: Side) {
    this.#session = session;
    this.#side = side;
    if (side === 'source') session.driver.socket.setKeepAlive(true, KEEPALIVE_IDLE_MS);
  }

  /** True while a call of `query` waits for the server. */
  get isInQuery(): boolean {
    return this.#timedQueries > 0;
  }

  async query(sql: string, timeout = QUERY_TIMEOUT_MS): Promise<Rows> {
    this.#timedQueries += 1;
    try {
      return (await this.#send({ sql }, timeout)).tables[0] ?? [];
    } finally {
      this.#timedQueries -= 1;
    }
  }

  async queryBytes(sql: string): Promise<readonly (readonly (Bytes | null)[])[]> {
    return (await this.#send({ sql, returnsBytes: true })).tables[0] ?? [];
  }

  execute(sql: Bytes): Promise<readonly Warning[]> {
    return this.#warningsOf({ sql, sendsBytes: true });
  }

  /** Runs a LOAD DATA LOCAL statement with `data` as its input, whatever file the server requests. */
  load(sql: string, data: Readable): Promise<readonly Warning[]> {
    return this.#warningsOf({ sql, infileStreamFactory: () => data });
  }

  /** Runs a SELECT and passes its rows to `sink` as they arrive, bypassing the driver. */
  async stream(sql: string, sink: RowSink): Promise<void> {
    try {
      await this.#send({ sql, intercept: (parser) => new RowPackets(sink, parser) });
    } finally {
      this.resume();
    }
  }

  pause(): void {
    this.#session.driver.socket.pause();
  }

  resume(): void {
    this.#session.driver.socket.resume();
  }

  close(): void {
    this.#session.close();
  }

  #send(statement: DriverStatement, timeout = NO_TIMEOUT): Promise<DriverReply<Rows[number]>> {
    return this.#session
      .send<Rows[number]>({ ...statement, rowsAsArray: true }, timeout)
      .catch((error: Error) => Promise.reject(Object.assign(error, { side: this.#side })));
  }

  async #warningsOf(statement: DriverStatement): Promise<readonly Warning[]> {
    const { hasWarnings } = await this.#send(statement);
    const rows = hasWarnings ? await this.query('SHOW WARNINGS') : [];
    return rows.map(([, code, message]) => ({ code: Number(code), message: message ?? '' }));
  }
}
