/** A connection that passes bytes on as they are. It runs one statement at a time. */
import type { Duplex, Readable } from 'node:stream';
import type { Connection as Driver, QueryOptions, ResultSetHeader, TypeCastField } from 'mysql2';
import type { Connection } from 'mysql2/promise';
import { queryable } from '../../mysql/checksum/driver.ts';
import { QUERY_TIMEOUT, type Queryable, type Rows } from '../../mysql/checksum/query.ts';
import type { Side } from './failure.ts';
import { type PacketSink, RowPackets, type RowSink } from './row-packets.ts';

/** One character for each byte. A definition may mix character sets, so it cannot be decoded. */
export type Bytes = string;
export const bytesOf = (text: string): Bytes => Buffer.from(text).toString('latin1');
export const textOf = (bytes: Bytes): string => Buffer.from(bytes, 'latin1').toString();

export interface Warning {
  readonly code: number;
  /** May quote a row. */
  readonly message: string;
}

/** The driver has these, and its types do not tell. */
interface Inside {
  readonly stream: Duplex & { setKeepAlive?(enable: boolean, idle: number): void };
  readonly config: { charsetNumber: number };
  packetParser: PacketSink;
}

const BINARY_CHARSET = 63;
/** Milliseconds. The kernel then notices a connection that a firewall has forgotten. */
const KEEPALIVE_IDLE = 30_000;

const asBytes = (field: TypeCastField): Bytes | null => field.buffer()?.toString('latin1') ?? null;

export class Session implements Queryable {
  readonly #driver: Driver;
  readonly #inside: Inside;
  readonly #side: Side;

  constructor(connection: Connection, side: Side) {
    this.#driver = (connection as unknown as { connection: Driver }).connection;
    this.#inside = this.#driver as unknown as Inside;
    this.#side = side;
    // the next statement reports it
    this.#driver.on('error', () => undefined);
    if (side === 'source') this.#inside.stream.setKeepAlive?.(true, KEEPALIVE_IDLE);
  }

  query(sql: string, timeout = QUERY_TIMEOUT): Promise<Rows> {
    return queryable(this.#driver)
      .query(sql, timeout)
      .catch((error: Error) => Promise.reject(this.#own(error)));
  }

  queryBytes(sql: string): Promise<readonly (readonly (Bytes | null)[])[]> {
    return this.#send({ sql, rowsAsArray: true, typeCast: asBytes });
  }

  /** Without a timeout. */
  async execute(sql: Bytes): Promise<readonly Warning[]> {
    const { config } = this.#inside;
    const { charsetNumber } = config;
    // an idle driver encodes the statement at once
    config.charsetNumber = BINARY_CHARSET;
    const result = this.#send<ResultSetHeader>({ sql });
    config.charsetNumber = charsetNumber;
    return this.#warningsOf(await result);
  }

  /** LOAD DATA LOCAL gets `data`, whatever file the server asks for. */
  async load(sql: string, data: Readable): Promise<readonly Warning[]> {
    return this.#warningsOf(await this.#send({ sql, infileStreamFactory: () => data }));
  }

  /** The rows go to `sink` as they arrive, and the driver sees none of them. */
  async stream(sql: string, sink: RowSink): Promise<void> {
    const { packetParser } = this.#inside;
    this.#inside.packetParser = new RowPackets(sink, packetParser);
    try {
      await this.#send({ sql, rowsAsArray: true });
    } finally {
      this.#inside.packetParser = packetParser;
      this.resume();
    }
  }

  pause(): void {
    this.#inside.stream.pause();
  }

  resume(): void {
    this.#inside.stream.resume();
  }

  /** Says goodbye, so that the server logs no aborted connection. */
  end(): void {
    this.#driver.end(() => undefined);
  }

  /** The driver's own method would wait for a server that has vanished. */
  destroy(): void {
    this.#inside.stream.destroy();
  }

  #send<T>(options: QueryOptions): Promise<T> {
    return new Promise((resolve, reject) => {
      this.#driver.query(options, (error, result) =>
        error ? reject(this.#own(error)) : resolve(result as T),
      );
    });
  }

  async #warningsOf({ warningStatus }: ResultSetHeader): Promise<readonly Warning[]> {
    const rows = warningStatus > 0 ? await this.query('SHOW WARNINGS') : [];
    return rows.map(([, code, message]) => ({ code: Number(code), message: message ?? '' }));
  }

  #own(error: Error): Error {
    return Object.assign(error, { side: this.#side });
  }
}
