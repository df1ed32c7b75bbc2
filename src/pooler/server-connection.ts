/**
 * One connection from the pooler to the primary, with methods to log in and to run the pooler's own commands.
 */
import type { Socket } from 'node:net';
import { connect, type SecureContext } from 'node:tls';
import { PacketSocket } from './packet-socket.ts';
import { authResponseFor, CACHING_SHA2, SHA2 } from './protocol/auth.ts';
import { isPrintableAscii, nulTerminatedString, packet } from './protocol/bytes.ts';
import { command, queryPayload, SHAPES } from './protocol/commands.ts';
import { COM, FIRST_BYTE, ON_EVERY_SERVER } from './protocol/constants.ts';
import {
  changeUserPayload,
  type Greeting,
  type Login,
  loginPayload,
  type Proof,
  parseAuthSwitch,
  parseGreeting,
  tlsRequest,
} from './protocol/handshake.ts';
import { type Ok, parseError, parseOk, parseRow, type Row } from './protocol/ok-error-and-row-packets.ts';
import { type Listener, ResponseStreamParser } from './protocol/response-stream-parser.ts';

export interface Credentials extends Login {
  readonly password: string;
}

export interface Reply {
  readonly response: ResponseStreamParser;
  readonly rows: readonly Row[];
  /** The raw packets of the response. */
  readonly bytes: readonly Buffer[];
}

const MAX_LOGIN_BYTES = 64 * 1024;
const MAX_AUTH_ROUNDS = 5;

export class ServerConnection {
  readonly wire: PacketSocket;
  readonly openedAt: number = performance.now();
  /** The capability flags that were negotiated at login. COM_SET_OPTION can change them later. */
  capabilities = 0;
  greeting: Greeting | undefined;
  user = '';
  /**
   * The server's server_uuid. It is set only if it was checked against that of the known primary at login.
   */
  uuid: string | undefined;
  /** Called when the socket has closed. */
  onClose: (() => void) | undefined;
  readonly closed: Promise<void>;
  isClosed = false;
  #nonce: Buffer = Buffer.alloc(0);
  #loginCollation = 0;

  constructor(socket: Socket) {
    const closed = Promise.withResolvers<void>();
    this.closed = closed.promise;
    this.wire = new PacketSocket(socket, () => {
      this.isClosed = true;
      this.onClose?.();
      closed.resolve();
    });
  }

  async readGreeting(): Promise<Greeting> {
    const payload = await this.wire.read(MAX_LOGIN_BYTES);
    if (payload[0] === FIRST_BYTE.ERROR) throw parseError(payload);
    this.greeting = parseGreeting(payload);
    this.#nonce = this.greeting.nonce;
    return this.greeting;
  }

  /**
   * Switches to TLS and logs in; the greeting must have been read. No password is sent until the server has
   * presented a certificate from the Mysql's CA.
   */
  async logIn(credentials: Credentials, secureContext: SecureContext): Promise<Ok> {
    this.capabilities = this.#capabilitiesFor(credentials);
    this.#loginCollation = credentials.collation;
    const login = { ...credentials, capabilities: this.capabilities };
    this.wire.send(tlsRequest(login));
    // Skip the host name check, because a member's certificate need not include the name of the Service.
    const secure = this.wire.secure((socket) =>
      connect({ socket, secureContext, checkServerIdentity: () => undefined }),
    );
    await new Promise((resolve) => secure.once('secureConnect', resolve).once('close', resolve));
    if (this.wire.ended) throw this.wire.ended;
    this.wire.send(loginPayload(login, this.#proof(credentials)));
    return this.#authenticate(credentials);
  }

  /**
   * True if a client has this connection's account and capability flags. A user name that is not ASCII may
   * name another account in another character set, so the collation must then match too.
   */
  canServe(login: Login): boolean {
    return (
      login.user === this.user &&
      (login.collation === this.#loginCollation || isPrintableAscii(login.user)) &&
      this.#capabilitiesFor(login) === this.capabilities
    );
  }

  /**
   * Sends COM_CHANGE_USER, which resets the session and authenticates again. If the server refuses the login,
   * it closes the connection.
   */
  changeUser(credentials: Credentials): Promise<Ok> {
    this.wire.sequence = 0;
    this.wire.send(changeUserPayload(credentials, this.#proof(credentials)));
    return this.#authenticate(credentials);
  }

  query(sql: string): Buffer {
    return queryPayload(sql, this.capabilities);
  }

  /**
   * Sends the commands in one write and returns their replies. A failed command has its error in its reply,
   * and the others still run.
   */
  async run(payloads: readonly Buffer[], listener: Listener = {}): Promise<Reply[]> {
    this.wire.write(Buffer.concat(payloads.map((payload) => packet(0, payload))));
    const replies: Reply[] = [];
    for (const payload of payloads) {
      const rows: Row[] = [];
      const bytes: Buffer[] = [];
      const response = new ResponseStreamParser(SHAPES.get(payload[0] ?? 0) ?? 'result', this.capabilities, {
        ...listener,
        row: (row) => void rows.push(parseRow(row)),
      });
      for (;;) {
        this.wire.take(response.feed(this.wire.unread, bytes));
        if (response.isDone) break;
        await this.wire.more();
      }
      replies.push({ response, rows, bytes });
    }
    return replies;
  }

  /** Runs a query and returns its first row, or an empty array if it has none. Throws the server's error. */
  async row(sql: string): Promise<Row> {
    const [reply] = await this.run([this.query(sql)]);
    if (reply?.response.error) throw reply.response.error;
    return reply?.rows[0] ?? [];
  }

  /** Awaits `work`, and destroys the connection if that takes longer than the timeout. */
  async within<Value>(timeoutMs: number, work: Promise<Value>): Promise<Value> {
    const timer = setTimeout(() => this.wire.destroy(), timeoutMs);
    try {
      return await work;
    } finally {
      clearTimeout(timer);
    }
  }

  /**
   * Closes the connection with COM_QUIT, so that the server does not count an aborted client. No command may
   * be in progress. The server closes first, because the side that does so blocks its port for a minute, and
   * a pod with many accounts closes hundreds of connections a second.
   */
  quit(timeoutMs: number): void {
    if (this.user) this.wire.write(packet(0, command(COM.QUIT)));
    else this.wire.closeSendingSide();
    this.wire.discardUntilClosed(timeoutMs);
  }

  #capabilitiesFor({ capabilities }: Login): number {
    return (capabilities | ON_EVERY_SERVER) & (this.greeting?.capabilities ?? 0);
  }

  #proof({ password }: Credentials): Proof {
    // Use mysql_native_password if the greeting names it, because servers before 8.0 lack
    // caching_sha2_password.
    const plugin = this.greeting?.plugin === 'mysql_native_password' ? this.greeting.plugin : CACHING_SHA2;
    return { plugin, authResponse: authResponseFor(plugin, this.#nonce, password) };
  }

  async #authenticate({ user, password }: Credentials): Promise<Ok> {
    this.user = '';
    for (let round = 0; round < MAX_AUTH_ROUNDS; round += 1) {
      const payload = await this.wire.read(MAX_LOGIN_BYTES);
      if (payload[0] === FIRST_BYTE.ERROR) throw parseError(payload);
      if (payload[0] === FIRST_BYTE.OK) {
        this.user = user;
        return parseOk(payload);
      }
      if (payload[0] === FIRST_BYTE.EOF) {
        const { plugin, nonce } = parseAuthSwitch(payload);
        this.#nonce = nonce;
        this.wire.send(authResponseFor(plugin, nonce, password));
      } else if (payload[1] === SHA2.SEND_PASSWORD) this.wire.send(nulTerminatedString(password));
    }
    throw new Error('the server did not finish the authentication exchange');
  }
}
