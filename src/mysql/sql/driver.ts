/** The only file that loads mysql2, connects with it, and touches the fields that its types do not tell. */
import type { Socket } from 'node:net';
import tls, { TLSSocket } from 'node:tls';
import type { Connection, ConnectionOptions, QueryOptions, TypeCastField } from 'mysql2';
import { Unproven } from './failure.ts';
import { TLS_GROUPS } from './tls-groups.ts';

export interface DriverOptions extends Omit<ConnectionOptions, 'connectTimeout' | 'typeCast'> {
  /** SHA-256 of the certificates that the server may show. It gets the password only after it has. */
  readonly certificates?: readonly string[] | undefined;
  /** Bytes that the server may send over the whole connection, the handshake included. */
  readonly replyLimit?: number;
  /** That limit is for each statement, as the session is a long one. */
  readonly isLimitPerStatement?: boolean;
}

/**
 * Options with which each character of a statement is sent as one byte, whatever character set the server is
 * told. So a statement can be in any of them, although the bundles have no tables of encodings.
 */
export const AS_BYTES = { charset: 'binary', flags: ['-LOCAL_FILES', '-SESSION_TRACK'] };

export interface PacketSink {
  execute(data: Buffer): void;
}

export interface Statement extends Pick<QueryOptions, 'sql' | 'rowsAsArray' | 'infileStreamFactory'> {
  /** Each character of `sql` is one byte. No other statement may be under way. */
  readonly sendsBytes?: boolean;
  /** Each byte of a value becomes one character. */
  readonly returnsBytes?: boolean;
  /** Makes a sink that gets the reply before mysql2's parser. No other statement may be under way. */
  readonly intercept?: (parser: PacketSink) => PacketSink;
}

export interface Reply<Row> {
  /** The rows of each statement that returns any kind of table. */
  readonly tables: Row[][];
  readonly hasWarnings: boolean;
}

export type Done<Value> = (error: Error | null, value?: Value) => void;

interface PrivateFields {
  readonly stream: Socket;
  readonly config: { charsetNumber: number };
  serverEncoding: string;
  packetParser: PacketSink;
  handlePacket(packet: unknown): void;
  addCommand(command: unknown): unknown;
  startTLS(done: (error?: Error) => void): void;
}

/** What each packet or value counts against a reply limit: also an empty one takes memory. */
const ITEM_BYTES = 32;
const BINARY_CHARSET = 63;

const DEFAULTS: ConnectionOptions = {
  charset: 'utf8mb4_general_ci',
  multipleStatements: true,
  // a server must not read our files
  flags: ['-LOCAL_FILES'],
  // the session has its own timer
  connectTimeout: 0,
  // or mysql2 compiles and keeps a parser for each set of column names
  disableEval: true,
  // We prepare none. Their cache is allocated with each connection: half a megabyte by default
  maxPreparedStatements: 1,
  // or it captures a stack for each query
  trace: false,
};

export type Mysql2 = Pick<typeof import('mysql2'), 'createConnection'>;

/** On demand: a reconcile without members does not need mysql2, and every millisecond counts in a cold start. */
export const loadDriver = (): Promise<Mysql2> => import('mysql2');

/** One connection. It has no timeouts: see Session. */
export class Driver {
  readonly #connection: Connection;
  readonly #fields: PrivateFields;
  #countItem = (): void => undefined;
  #isLoggedIn = false;

  constructor(mysql2: Mysql2, options: DriverOptions, onError: (error: Error) => void) {
    const { certificates, replyLimit, isLimitPerStatement = false, ...own } = options;
    this.#connection = mysql2.createConnection({ ...DEFAULTS, ...own });
    this.#fields = this.#connection as unknown as PrivateFields;
    this.#connection.on('error', onError).once('connect', () => {
      this.#isLoggedIn = true;
      // mysql2 decodes OK packets in the server's default character set, not in the session's. It throws at
      // one without a table, and the bundles have none (src/tools/build/substitutes/iconv-tables.cjs)
      this.#fields.serverEncoding = 'utf8';
    });
    if (replyLimit) this.#countItem = limitReplies(this.#fields, replyLimit, isLimitPerStatement);
    neverResume(this.#fields);
    offerOwnGroups(this.#fields);
    if (certificates) demandProof(this.#fields, certificates);
  }

  /** The encrypted socket, once TLS has started. */
  get socket(): Socket {
    return this.#fields.stream;
  }

  get config(): Readonly<ConnectionOptions> {
    return this.#connection.config;
  }

  logIn(done: Done<void>): void {
    this.#connection.connect((error) => done(error));
  }

  /** Values come as the server prints them. */
  send<Row>({ sendsBytes, returnsBytes, intercept, ...query }: Statement, done: Done<Reply<Row>>): void {
    const { config, packetParser } = this.#fields;
    const { charsetNumber } = config;
    const typeCast = (field: TypeCastField): string | null => {
      this.#countItem();
      return field.buffer()?.toString(returnsBytes ? 'latin1' : 'utf8') ?? null;
    };
    if (intercept) this.#fields.packetParser = intercept(packetParser);
    // an idle connection encodes the statement at once
    if (sendsBytes) config.charsetNumber = BINARY_CHARSET;
    this.#connection.query({ ...query, typeCast }, (error, result, columns) => {
      if (intercept) this.#fields.packetParser = packetParser;
      if (error) return done(error);
      // mysql2 nests the results only when there are several
      const isOne = !columns?.some((column) => column === undefined || Array.isArray(column));
      const tables = ((isOne ? [result] : result) as unknown[]).filter(Array.isArray);
      done(null, { tables, hasWarnings: 'warningStatus' in result && result.warningStatus > 0 });
    });
    config.charsetNumber = charsetNumber;
  }

  /** Without a goodbye, the server counts and logs an aborted connection. */
  sayGoodbye(): void {
    if (this.socket.writable) this.#connection.end(() => undefined);
  }

  /** mysql2 would close only its own half, and a server that hangs never closes the other. */
  disconnect(): void {
    const { socket } = this;
    if (!this.#isLoggedIn) return void socket.destroy();
    socket.end(() => socket.destroy());
    if (socket.writableLength > 0) socket.destroy();
  }
}

/** Fails the connection beyond `limit` bytes of replies. Returns the function that counts a value. */
function limitReplies(fields: PrivateFields, limit: number, isPerStatement: boolean): () => void {
  const { packetParser, handlePacket, addCommand } = fields;
  const mostItems = limit / ITEM_BYTES;
  let [bytes, items] = [0, 0];
  const countItem = (): void => {
    items += 1;
    if (items > mostItems) throw new Error(`its replies exceed ${mostItems} packets and values`);
  };
  if (isPerStatement)
    fields.addCommand = (command) => {
      [bytes, items] = [0, 0];
      return addCommand.call(fields, command);
    };
  fields.handlePacket = (packet) => {
    if (packet) countItem();
    handlePacket.call(fields, packet);
  };
  fields.packetParser = {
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

/** mysql2 would keep TLS sessions beside a shared context. In a resumed one, a server shows no certificate. */
function neverResume(fields: PrivateFields): void {
  const start = fields.startTLS;
  if (typeof start !== 'function') throw new Error('this version of mysql2 starts TLS elsewhere');
  fields.startTLS = (done) => {
    start.call(fields, done);
    fields.stream.removeAllListeners('session');
  };
}

/** mysql2 has no option for them. Node's default is changed only while it makes the context, so that HTTPS keeps its own. */
function offerOwnGroups(fields: PrivateFields): void {
  const start = fields.startTLS;
  fields.startTLS = (done) => {
    const before = tls.DEFAULT_ECDH_CURVE;
    tls.DEFAULT_ECDH_CURVE = TLS_GROUPS;
    try {
      start.call(fields, done);
    } finally {
      tls.DEFAULT_ECDH_CURVE = before;
    }
  };
}

/** mysql2 goes on with the password only when TLS has started without an error. */
function demandProof(fields: PrivateFields, certificates: readonly string[]): void {
  const start = fields.startTLS;
  fields.startTLS = (done) =>
    start.call(fields, (error) => {
      const { stream } = fields;
      const shown = stream instanceof TLSSocket ? stream.getPeerX509Certificate()?.fingerprint256 : undefined;
      const isProven = shown !== undefined && certificates.includes(shown);
      done(error ?? (isProven ? undefined : new Unproven()));
    });
}
