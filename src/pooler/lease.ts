/** A client's hold on one server connection, from its login or restore until a handover or the client's end. */
import type { PinReason } from '../api/pooler-report.ts';
import { OWN_TIMEOUT_MS } from './connections.ts';
import { probe } from './handover.ts';
import type { Slot } from './pool/queue.ts';
import type { Granted, Holder, Pool } from './pool.ts';
import { command } from './protocol/commands.ts';
import { COM } from './protocol/constants.ts';
import type { ServerConnection } from './server.ts';
import type { Session } from './session/session.ts';

export interface LeaseEvents {
  /** The session is gone, with whatever state it had. */
  lost(server: ServerConnection): void;
  lacksProbe(): void;
}

/** Without the gate, nothing else would notice that a statement's server is gone. */
const ABANDONED_TIMEOUT_MS = 60_000;
/** An active role outlives a reset, and on 8.4 also COM_CHANGE_USER. */
const NO_ROLE = 'SET ROLE NONE';

export class Lease implements Holder {
  readonly server: ServerConnection;
  readonly slot: Slot;
  readonly since: number = performance.now();
  session: Session;
  idleSince: number | undefined;
  lastPauseMs = 0;
  /** The connection is no longer this client's. */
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

  /** Before a command. The lease may be over once this has resolved. */
  claim(): Promise<void> | undefined {
    this.#isBusy = true;
    this.idleSince = undefined;
    return this.#releasing;
  }

  /** After a command. */
  rest(since: number, lastPauseMs: number): void {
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

  /** The client has gone, or logs in anew. What it has left open ends now, as on a direct connection. */
  async end(): Promise<void> {
    const wasBusy = this.#isBusy;
    await this.claim();
    if (this.isOver) return;
    this.isOver = true;
    const { server, session } = this;
    server.onClose = undefined;
    if (!wasBusy && !session.lastingPin && (await this.#reset()))
      return this.#pool.takeBack(this, server, false);
    if (wasBusy) server.wire.end(this.#pool.gate.hasSession ? undefined : ABANDONED_TIMEOUT_MS);
    else server.quit(OWN_TIMEOUT_MS);
    this.#pool.writeOff(this, server);
  }

  async #release(): Promise<void> {
    const { server, session, idleSince } = this;
    this.idleSince = undefined;
    try {
      const reason = await server.within(OWN_TIMEOUT_MS, probe(server, session));
      // a transaction ends without a probe
      session.probed(reason === session.transaction.hold ? undefined : reason, performance.now());
      if (reason === 'no-probe') this.#events.lacksProbe();
      if (reason && !this.#isBusy) this.idleSince = idleSince;
      if (reason) return;
      if (session.role !== 'NONE') await server.within(OWN_TIMEOUT_MS, server.row(NO_ROLE));
      this.isOver = true;
      session.statements.forgetServer();
      this.#pool.takeBack(this, server, true);
    } catch {
      server.wire.destroy();
      await server.closed;
    }
  }

  /** False: the connection is not as a new one. */
  async #reset(): Promise<boolean> {
    const { server } = this;
    const commands = [command(COM.RESET_CONNECTION), server.query(NO_ROLE)];
    const replies = await server.within(OWN_TIMEOUT_MS, server.run(commands)).catch(() => undefined);
    return replies?.every(({ response }) => !response.error) ?? false;
  }
}
