/**
 * A lease is a client's exclusive use of one server connection. It lasts until the connection is handed back
 * to the pool or the client disconnects.
 */
import type { PinReason } from '../api/pooler-report.ts';
import { detectPermanentState } from './detect-permanent-state.ts';
import { INTERNAL_TIMEOUT_MS } from './open-and-reuse-connections.ts';
import type { Slot } from './pool/fair-wait-queue.ts';
import type { Granted, Holder, Pool } from './pool.ts';
import { command } from './protocol/commands.ts';
import { COM } from './protocol/constants.ts';
import { probe } from './save-and-restore-session.ts';
import type { ServerConnection } from './server-connection.ts';
import type { Session } from './session/session.ts';

export interface LeaseEvents {
  /**
   * Called when the server connection closes while a client is using it, which loses that client's session
   * state.
   */
  lost(server: ServerConnection): void;
  lacksProbe(): void;
  /** Called when the client has left while the server may still be running its command. */
  abandoned(): void;
}

/**
 * How long to wait for the server to close a connection whose client left in the middle of a statement. It
 * applies only while the pooler has no session that monitors the primary, because nothing else would then
 * detect a dead server.
 */
const ABANDONED_TIMEOUT_MS = 60_000;
/**
 * Deactivates roles before a connection is reused. An active role survives COM_RESET_CONNECTION, and on MySQL
 * 8.4 also COM_CHANGE_USER.
 */
const NO_ROLE = 'SET ROLE NONE';

export class Lease implements Holder {
  readonly server: ServerConnection;
  readonly slot: Slot;
  readonly since: number = performance.now();
  session: Session;
  idleSince: number | undefined;
  lastPauseMs = 0;
  /** True once the server connection no longer belongs to this client. */
  isOver = false;
  readonly #pool: Pool;
  readonly #events: LeaseEvents;
  #releasing: Promise<void> | undefined;
  #isBusy = true;

  constructor(pool: Pool, { server, slot }: Granted, session: Session, events: LeaseEvents) {
    this.server = server;
    this.slot = slot;
    this.session = session;
    this.#pool = pool;
    this.#events = events;
    server.onClose = () => events.lost(server);
    pool.hold(this);
  }

  get isReleasing(): boolean {
    return this.#releasing !== undefined;
  }

  get expectsFoundRows(): boolean {
    return this.session.diagnostics.expectsFoundRows;
  }

  pin(now: number, isUrgent?: boolean): PinReason | undefined {
    return this.session.pin(now, isUrgent);
  }

  /**
   * Marks the server connection as busy before a command. If the pool is just trying to take the connection
   * back, this waits for that attempt, so check `isOver` afterwards to see whether the client still has it.
   */
  claim(): Promise<void> | undefined {
    this.#isBusy = true;
    this.idleSince = undefined;
    return this.#releasing;
  }

  /**
   * Marks the connection as idle after a command. `lastPauseMs` is how long the client paused before that
   * command.
   */
  markIdle(since: number, lastPauseMs: number): void {
    this.lastPauseMs = lastPauseMs;
    this.#isBusy = false;
    this.idleSince = since;
  }

  release(): Promise<void> {
    this.#releasing ??= this.#release().finally(() => {
      this.#releasing = undefined;
    });
    return this.#releasing;
  }

  /**
   * Gives up the server connection because the client has disconnected or changes its user. The connection is
   * reset or closed, so open transactions and locks end at once, as on a direct connection.
   */
  async end(): Promise<void> {
    const wasBusy = this.#isBusy;
    await this.claim();
    if (this.isOver) return;
    this.isOver = true;
    const { server, session } = this;
    server.onClose = undefined;
    const isReusable =
      !wasBusy &&
      !session.lastingPin &&
      (await server.within(INTERNAL_TIMEOUT_MS, this.#reset()).catch(() => false));
    if (isReusable) return this.#pool.takeBack(this, server, false);
    this.#pool.discard(this, server);
    if (!wasBusy) return server.quit(INTERNAL_TIMEOUT_MS);
    server.wire.closeSendingSide();
    server.wire.discardUntilClosed(this.#pool.gate.hasSession ? undefined : ABANDONED_TIMEOUT_MS);
    this.#events.abandoned();
  }

  async #release(): Promise<void> {
    const { server, session, idleSince } = this;
    this.idleSince = undefined;
    try {
      const reason = await server.within(INTERNAL_TIMEOUT_MS, probe(server, session));
      // Cache the reason why the session must keep its connection, unless that is a transaction or a table
      // lock. The server's responses show when those end, and a cached reason would outlast them.
      session.probed(reason === session.transaction.hold ? undefined : reason, performance.now());
      if (reason === 'no-probe') this.#events.lacksProbe();
      if (reason && !this.#isBusy) this.idleSince = idleSince;
      if (reason) return;
      if (session.role !== 'NONE') await server.within(INTERNAL_TIMEOUT_MS, server.row(NO_ROLE));
      this.isOver = true;
      session.statements.forgetServer();
      this.#pool.takeBack(this, server, true);
    } catch {
      server.wire.destroy();
      await server.closed;
    }
  }

  /**
   * Resets the server session for the next client. Returns false if the connection must not be reused.
   */
  async #reset(): Promise<boolean> {
    const { server, session } = this;
    await detectPermanentState(server, session);
    if (session.permanentPin) return false;
    const replies = await server.run([command(COM.RESET_CONNECTION), server.query(NO_ROLE)]);
    return replies.every(({ response }) => !response.error);
  }
}
