/**
 * Opens, reuses and closes a pooler pod's connections to the primary. A connection counts against the pod's
 * limit from the connection attempt until the server has closed it. It serves one account for its whole life,
 * because some session state survives COM_CHANGE_USER.
 */
import type { Certificates } from './certificates.ts';
import { ERRNO, isAccountFull, isTransient } from './errors.ts';
import { Closed } from './packet-socket.ts';
import type { SwitchoverGate } from './pause-during-switchover.ts';
import { ProtocolError } from './protocol/bytes.ts';
import { type Ok, SqlError } from './protocol/ok-error-and-row-packets.ts';
import type { Credentials, ServerConnection } from './server-connection.ts';

export interface LoggedIn {
  readonly server: ServerConnection;
  readonly ok: Ok;
}

interface Free {
  readonly server: ServerConnection;
  readonly since: number;
}

/** The timeout for a login to the server, and for each command that the pooler itself issues. */
export const INTERNAL_TIMEOUT_MS = 30_000;
/**
 * How long an unused server connection stays open. The time is short, because the connection keeps a Mysql
 * awake and counts against the limit of its account.
 */
const UNUSED_TIMEOUT_MS = 1_000;
/**
 * How long to retry a login that fails on the account's connection limit. It exceeds the time for which
 * another pooler pod keeps an idle connection of such an account.
 */
const ACCOUNT_FULL_FOR_MS = 2_500;

export class Connections {
  readonly #cap: number;
  readonly #dial: () => Promise<ServerConnection>;
  readonly #certificates: Certificates;
  readonly #open = new Set<ServerConnection>();
  /**
   * For each account, when the server first refused it for its connection limit while this pod had none of
   * its connections. A successful login clears the entry.
   */
  readonly #fullSince = new Map<string, number>();
  #free: Free[] = [];
  #dialling = 0;
  #closing = Promise.withResolvers<void>();

  constructor(cap: number, dial: () => Promise<ServerConnection>, certificates: Certificates) {
    this.#cap = cap;
    this.#dial = dial;
    this.#certificates = certificates;
  }

  get size(): number {
    return this.#open.size;
  }

  /**
   * Returns a predicate that is true if a login error is final, and false if the login should be retried. An
   * account at its connection limit is retried while this pod has one of its connections, and otherwise for
   * `fullForMs`.
   */
  finalErrorCheck(user: string, fullForMs: number = ACCOUNT_FULL_FOR_MS): (error: unknown) => boolean {
    let firstRefusedAt: number | undefined;
    return (error) => {
      if (!isAccountFull(error))
        return error instanceof SqlError ? !isTransient(error) : error instanceof ProtocolError;
      if (this.#open.values().some((server) => server.user === user && !server.wire.ended)) return false;
      const now = performance.now();
      const fullSince = this.#fullSince.get(user) ?? now;
      this.#fullSince.set(user, fullSince);
      firstRefusedAt ??= now;
      return now - Math.max(fullSince, firstRefusedAt) >= fullForMs;
    };
  }

  /**
   * Logs in on an unused server connection, or on a new one. The pool must already have granted the caller a
   * slot, which is the right to one connection. Throws the server's error if the login is refused.
   * A login that may be delayed must not reuse a connection, because SHOW PROCESSLIST in any session waits
   * until a COM_CHANGE_USER has been answered.
   */
  async logIn(
    credentials: Credentials,
    gate: Pick<SwitchoverGate, 'uuid'>,
    mayReuse: boolean,
  ): Promise<LoggedIn> {
    const reused = mayReuse ? this.#takeFree(credentials) : undefined;
    try {
      if (reused) return await this.#orClose(reused, reused.changeUser(credentials));
    } catch (error) {
      // Fall back to a new connection. An account counts twice during COM_CHANGE_USER to the same account,
      // which can exceed its connection limit.
      if (!(error instanceof Closed || isAccountFull(error))) throw error;
      await reused?.closed;
    }
    const server = await this.#dialWithinCap();
    return this.#orClose(server, this.#logInAnew(server, credentials, gate));
  }

  /**
   * Makes a connection available for reuse. Its session must hold no transaction, lock or other state that a
   * client needs.
   */
  free(server: ServerConnection): void {
    server.onClose = undefined;
    if (!server.wire.ended) this.#free.push({ server, since: performance.now() });
  }

  closeFree(isAll: boolean, now: number): void {
    for (
      let [first] = this.#free;
      first && (isAll || now - first.since >= UNUSED_TIMEOUT_MS);
      [first] = this.#free
    )
      this.#free.shift()?.server.quit(INTERNAL_TIMEOUT_MS);
  }

  destroy(which: (server: ServerConnection) => boolean): void {
    for (const server of this.#open) if (which(server)) server.wire.destroy();
  }

  #takeFree(credentials: Credentials): ServerConnection | undefined {
    this.#free = this.#free.filter(({ server }) => !server.wire.ended && server.wire.unread.length === 0);
    const index = this.#free.findLastIndex(({ server }) => server.canServe(credentials));
    return index < 0 ? undefined : this.#free.splice(index, 1)[0]?.server;
  }

  /**
   * Opens a new connection, first closing an unused one if the pod is at its limit. This cannot wait forever:
   * the pool admits no more clients than the limit, and the caller is one of them, so some connection must be
   * unused or already closing.
   */
  async #dialWithinCap(): Promise<ServerConnection> {
    while (this.#open.size + this.#dialling >= this.#cap) {
      const unused = this.#free.shift()?.server;
      unused?.quit(INTERNAL_TIMEOUT_MS);
      await (unused?.closed ?? this.#closing.promise);
    }
    this.#dialling += 1;
    try {
      const server = await this.#dial();
      this.#open.add(server);
      void server.closed.then(() => {
        this.#open.delete(server);
        this.#madeRoom();
      });
      return server;
    } finally {
      this.#dialling -= 1;
      this.#madeRoom();
    }
  }

  #madeRoom(): void {
    this.#closing.resolve();
    this.#closing = Promise.withResolvers();
  }

  async #logInAnew(
    server: ServerConnection,
    credentials: Credentials,
    gate: Pick<SwitchoverGate, 'uuid'>,
  ): Promise<Ok> {
    const ok = await server.logIn(credentials, this.#certificates.keys.forServer);
    if (gate.uuid === undefined) return ok;
    const [uuid] = await server
      .row('SELECT CAST(@@server_uuid AS BINARY) LIMIT 1')
      .catch((error: unknown) => {
        if (error instanceof SqlError && error.errno === ERRNO.PASSWORD_EXPIRED) return [gate.uuid];
        if (error instanceof SqlError && error.errno === ERRNO.INIT_CONNECT_FAILED) throw error;
        throw new Closed('a new connection does not answer', { cause: error });
      });
    if (uuid !== gate.uuid) throw new Closed('the Service still leads to another member');
    server.uuid = uuid;
    return ok;
  }

  async #orClose(server: ServerConnection, login: Promise<Ok>): Promise<LoggedIn> {
    try {
      const ok = await server.within(INTERNAL_TIMEOUT_MS, login);
      this.#fullSince.delete(server.user);
      return { server, ok };
    } catch (error) {
      server.quit(INTERNAL_TIMEOUT_MS);
      throw error;
    }
  }
}
