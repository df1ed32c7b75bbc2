/** Wraps mysql2. This is the only file that loads it, connects with it and uses its private fields. */
import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import type { Connection, ConnectionOptions, QueryOptions, TypeCastField } from 'mysql2';
import { Unproven } from './classify-errors.ts';
import { TLS_GROUPS } from './tls-key-exchange-groups.ts';

export interface DriverOptions extends Omit<ConnectionOptions, 'connectTimeout' | 'typeCast'> {
  /**
   * The SHA-256 fingerprints of the trusted certificates. The password is sent only after the server has
   * presented one of them.
   */
  readonly certificates?: readonly string[] | undefined;
  /**
   * The maximum number of bytes that the server may send over the whole connection, including the handshake.
   */
  readonly replyLimit?: number;
  /** True to apply `replyLimit` to each statement separately, for a long-lived session. */
  readonly isLimitPerStatement?: boolean;
}

/**
 * Driver options that send each character of a statement as one byte, whatever the session's character set
 * is. A statement can so be in any character set, although the bundled programs have no encoding tables.
 */
export const AS_BYTES = { charset: 'binary', flags: ['-LOCAL_FILES', '-SESSION_TRACK'] };

export interface PacketSink {
  execute(data: Buffer): void;
}

interface PacketParser extends PacketSink {
  /** Whether a packet has arrived in part. mysql2 asks this only once, when TLS has started. */
  hasPendingData?(): boolean;
}

export interface DriverStatement extends Pick<QueryOptions, 'sql' | 'rowsAsArray' | 'infileStreamFactory'> {
  /** True to send each character of `sql` as one byte. */
  readonly sendsBytes?: boolean;
  /** True to return each byte of a value as one character, instead of decoding UTF-8. */
  readonly returnsBytes?: boolean;
  /** Wraps mysql2's packet parser, to see the raw reply first. No other statement may be in progress. */
  readonly intercept?: (parser: PacketSink) => PacketSink;
}

export interface DriverReply<Row> {
  /** The rows of each statement that returned a result set. */
  readonly tables: Row[][];
  readonly hasWarnings: boolean;
}

export type DriverCallback<Value> = (error: Error | null, value?: Value) => void;

interface Command {
  start(...args: unknown[]): unknown;
}

interface PrivateFields {
  readonly stream: Socket;
  readonly config: { charsetNumber: number };
  serverEncoding: string;
  packetParser: PacketParser;
  handlePacket(packet: unknown): void;
  addCommand(command: unknown): unknown;
  startTLS(done: (error?: Error) => void): void;
}

/**
 * The assumed memory cost of each received packet or value, even an empty one. `replyLimit` divided by this
 * is the maximum number of them that a server may send.
 */
const ITEM_BYTES = 32;
const BINARY_CHARSET = 63;

const DEFAULTS: ConnectionOptions = {
  charset: 'utf8mb4_general_ci',
  multipleStatements: true,
  // Disable LOAD DATA LOCAL, so that a server cannot read our files.
  flags: ['-LOCAL_FILES'],
  // Session enforces the connect timeout itself.
  connectTimeout: 0,
  // Otherwise mysql2 compiles and caches a parser for each set of column names.
  disableEval: true,
  // We prepare no statements, and their cache takes half a megabyte for each connection by default.
  maxPreparedStatements: 1,
  // Otherwise mysql2 captures a stack trace for each query.
  trace: false,
};

export type Mysql2 = Pick<typeof import('mysql2'), 'createConnection'>;

/**
 * Loads mysql2 on demand. A reconcile without members does not need it, and every millisecond counts in a
 * cold start.
 */
export const loadDriver = (): Promise<Mysql2> => import('mysql2');

/** One mysql2 connection. It has no timeouts, which `Session` adds. */
export class Driver {
  readonly #connection: Connection;
  readonly #fields: PrivateFields;
  #countItem = (): void => undefined;
  #isLoggedIn = false;

  constructor(mysql2: Mysql2, options: DriverOptions, onError: (error: Error) => void) {
    const { certificates, replyLimit, isLimitPerStatement = false, ...own } = options;
    // Change the caller's object rather than a copy, because mysql2 caches its TLS context by that object.
    if (typeof own.ssl === 'object') own.ssl.ecdhCurve = TLS_GROUPS;
    this.#connection = mysql2.createConnection({ ...DEFAULTS, ...own });
    this.#fields = this.#connection as unknown as PrivateFields;
    this.#connection.on('error', onError).once('connect', () => {
      this.#isLoggedIn = true;
      // mysql2 decodes OK packets in the server's default character set, not in the session's. It throws if
      // it lacks the encoding table, and the bundles have none
      // (src/tools/build/substitutes/iconv-tables.cjs).
      this.#fields.serverEncoding = 'utf8';
    });
    if (replyLimit) this.#countItem = limitReplies(this.#fields, replyLimit, isLimitPerStatement);
    disableTlsResumption(this.#fields);
    disableCharsetQuery(this.#fields);
    if (certificates) pinCertificates(this.#fields, certificates);
  }

  /** The connection's socket, which is the TLS socket once TLS has started. */
  get socket(): Socket {
    return this.#fields.stream;
  }

  get config(): Readonly<ConnectionOptions> {
    return this.#connection.config;
  }

  logIn(done: DriverCallback<void>): void {
    this.#connection.connect((error) => done(error));
  }

  /** Sends a statement. Values are returned as the server's text, without conversion to other types. */
  send<Row>(
    { sendsBytes, returnsBytes, intercept, ...query }: DriverStatement,
    done: DriverCallback<DriverReply<Row>>,
  ): void {
    const { config, packetParser } = this.#fields;
    const typeCast = (field: TypeCastField): string | null => {
      this.#countItem();
      return field.buffer()?.toString(returnsBytes ? 'latin1' : 'utf8') ?? null;
    };
    if (intercept) this.#fields.packetParser = intercept(packetParser);
    const send = (): unknown =>
      this.#connection.query({ ...query, typeCast }, (error, result, columns) => {
        if (intercept) this.#fields.packetParser = packetParser;
        if (error) return done(error);
        // mysql2 nests the results only when there are several.
        const isOne = !columns?.some((column) => column === undefined || Array.isArray(column));
        const tables = ((isOne ? [result] : result) as unknown[]).filter(Array.isArray);
        done(null, { tables, hasWarnings: 'warningStatus' in result && result.warningStatus > 0 });
      });
    if (!sendsBytes) return void send();
    // mysql2 encodes a statement when its command starts: at once on an idle connection, or else later.
    const command = inBinary(config, send) as Command;
    const { start } = command;
    command.start = (...args) => inBinary(config, () => start.apply(command, args));
  }

  /** Sends COM_QUIT. Without it, the server counts and logs an aborted connection. */
  quit(): void {
    if (this.socket.writable) this.#connection.end(() => undefined);
  }

  /**
   * Closes the socket completely. mysql2 would only half-close it, and a hung server never closes the other
   * half.
   */
  disconnect(): void {
    const { socket } = this;
    if (!this.#isLoggedIn) return void socket.destroy();
    socket.end(() => socket.destroy());
    if (socket.writableLength > 0) socket.destroy();
  }
}

/** Calls `encode` while the connection encodes each character as one byte. */
function inBinary(config: PrivateFields['config'], encode: () => unknown): unknown {
  const { charsetNumber } = config;
  config.charsetNumber = BINARY_CHARSET;
  try {
    return encode();
  } finally {
    config.charsetNumber = charsetNumber;
  }
}

/**
 * Makes the connection fail once its replies exceed `limit` bytes. Returns a function to call for each
 * received value, because their number is limited too.
 */
function limitReplies(fields: PrivateFields, limit: number, isPerStatement: boolean): () => void {
  const { packetParser, handlePacket, addCommand } = fields;
  const maxItems = limit / ITEM_BYTES;
  let bytes = 0;
  let items = 0;
  const countItem = (): void => {
    items += 1;
    if (items > maxItems) throw new Error(`its replies exceed ${maxItems} packets and values`);
  };
  if (isPerStatement)
    fields.addCommand = (command) => {
      bytes = 0;
      items = 0;
      return addCommand.call(fields, command);
    };
  fields.handlePacket = (packet) => {
    if (packet) countItem();
    handlePacket.call(fields, packet);
  };
  fields.packetParser = {
    hasPendingData: () => packetParser.hasPendingData?.() ?? false,
    execute: (data) => {
      try {
        bytes += data.length;
        if (bytes > limit) throw new Error(`its replies exceed ${limit / 1024} KiB`);
        packetParser.execute(data);
      } catch (error) {
        fields.stream.destroy(error as Error);
      }
    },
  };
  return countItem;
}

/**
 * Disables TLS session resumption, which mysql2 would use with a shared context. In a resumed session the
 * server presents no certificate to check.
 */
function disableTlsResumption(fields: PrivateFields): void {
  const start = fields.startTLS;
  if (typeof start !== 'function') throw new Error('this version of mysql2 starts TLS elsewhere');
  fields.startTLS = (done) => {
    start.call(fields, done);
    fields.stream.removeAllListeners('session');
  };
}

/**
 * Turns off mysql2's own query for the session's character set. It sends that query after any statement that
 * contains `SET NAMES`, even in a value, and then encodes statements in the character set that it finds. That
 * would change the bytes of an `AS_BYTES` session. The query only serves mysql2's escaping, which we never
 * use.
 */
function disableCharsetQuery(fields: PrivateFields): void {
  if (!('_clientCharsetUnknown' in fields))
    throw new Error('this version of mysql2 tracks the character set elsewhere');
  Object.defineProperty(fields, '_clientCharsetUnknown', { get: () => false, set: () => undefined });
}

/**
 * Fails the start of TLS unless the server presents one of these certificates. mysql2 then never sends the
 * password.
 */
function pinCertificates(fields: PrivateFields, certificates: readonly string[]): void {
  const start = fields.startTLS;
  fields.startTLS = (done) =>
    start.call(fields, (error) => {
      const { stream } = fields;
      // Read the server's certificate with getPeerCertificate(). In Node 26.0, getPeerX509Certificate()
      // never frees the CA certificate that the server sends with it, and so leaks on every connection.
      const shown = stream instanceof TLSSocket ? stream.getPeerCertificate()?.fingerprint256 : undefined;
      const isProven = shown !== undefined && certificates.includes(shown);
      done(error ?? (isProven ? undefined : new Unproven()));
    });
}
