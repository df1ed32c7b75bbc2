/**
 * Whether the Service leads to a primary that is to stay one. While the pool is in use, a session of the pooler's
 * own account asks that. Closing it tells the operator that this pod is ready for a planned change.
 */
import { readFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { POOLER_USER } from '../api/accounts.ts';
import { withoutFinalBreaks } from '../api/secrets.ts';
import { GATE } from '../mysql/pooler/routines.ts';
import { NEVER_WAIT_FOR_GROUP } from '../mysql/sql/preamble.ts';
import { messageOf } from '../util/message-of.ts';
import type { Certificates } from './certificates.ts';
import { ERRNO, isTransient } from './errors.ts';
import { EMPTY } from './protocol/bytes.ts';
import { CLIENT } from './protocol/constants.ts';
import type { Greeting } from './protocol/handshake.ts';
import { type Row, SqlError } from './protocol/replies.ts';
import type { ServerConnection } from './server.ts';

export interface GatedPool {
  isInUse(): boolean;
  hasConnections(): boolean;
  /** No connection is left that a change of the primary should wait for. */
  isDrained(): boolean;
  /** Ends the connections to any other server, and those from before this one's start. */
  keepOnly(uuid: string, startedAt: number): void;
  changed(): void;
}

export interface GateOptions {
  /** Throws if nobody greets. */
  readonly dial: () => Promise<ServerConnection>;
  readonly certificates: Certificates;
  /** Undefined: the gate only knows whether a server greets. */
  readonly passwordFile: string | undefined;
  readonly log: (message: string) => void;
}

const POLL_MS = 100;
const ANSWER_TIMEOUT_MS = 5_000;
/** A transaction that never ends must not keep the gate from finding the next primary. */
const LONGEST_DRAIN_MS = 5_000;
/** Without its account or procedure, as on a follower. */
const RETRY_MS = 5_000;
/** No access to the schema or the procedure, neither of them there, or no definer. */
const NO_GATE = [1044, 1049, 1305, 1370, 1449];
const UTF8MB4 = 45;
/** Uptime has whole seconds. */
const UPTIME_SLACK_MS = 2_000;

export class Gate {
  isOpen = false;
  /** Of the primary. Undefined: it has no gate. */
  uuid: string | undefined;
  /** Clients that wait for the first greeting. */
  ungreeted = 0;
  /** Why the primary was last not reached. */
  trouble = '';
  readonly #options: GateOptions;
  readonly #pool: GatedPool;
  #greeting: Greeting | undefined;
  #isRunning = false;
  #loggedAt = Number.NEGATIVE_INFINITY;
  #server: ServerConnection | undefined;
  #turn: Promise<unknown> = Promise.resolve();

  constructor(options: GateOptions, pool: GatedPool) {
    this.#options = options;
    this.#pool = pool;
  }

  get hasSession(): boolean {
    return this.#server !== undefined;
  }

  /** Runs until the pool is no longer in use. */
  watch(): void {
    if (!this.#isRunning) void this.#run();
  }

  /**
   * The primary's last greeting. Only the pod's first clients wait for it, and wake a sleeping Mysql by that.
   * Undefined: none has come in time.
   */
  async greeting(timeoutMs: number, signal: AbortSignal): Promise<Greeting | undefined> {
    const deadline = performance.now() + timeoutMs;
    this.ungreeted += 1;
    try {
      while (!this.#greeting && performance.now() <= deadline) {
        this.watch();
        await pause(POLL_MS / 4, undefined, { signal });
      }
      return this.#greeting;
    } finally {
      this.ungreeted -= 1;
    }
  }

  /** A query of the pooler's own account. Undefined: it has no session. */
  ask(sql: string): Promise<Row | undefined> {
    const server = this.#server;
    const answer = this.#turn.then(() => server?.within(ANSWER_TIMEOUT_MS, server.row(sql)));
    this.#turn = answer.catch(() => undefined);
    return answer;
  }

  /** A connection has failed. Handovers between the remaining ones go on. */
  failed(error: unknown): void {
    this.trouble = messageOf(error);
    if (performance.now() - this.#loggedAt >= RETRY_MS) {
      this.#loggedAt = performance.now();
      this.#options.log(`no connection to the primary: ${this.trouble}`);
    }
    if (!this.#server && !this.#pool.hasConnections()) this.#set(false);
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    while (this.#pool.isInUse()) {
      const hasGate = await this.#visit().catch((error: unknown) => void this.failed(error));
      const until = performance.now() + (hasGate === false ? RETRY_MS : 0);
      do await pause(POLL_MS);
      while (this.isOpen && performance.now() < until && this.#pool.isInUse());
    }
    this.#isRunning = false;
    this.isOpen = false;
  }

  /** One session. False: the server has no gate, and is served without. */
  async #visit(): Promise<boolean> {
    const server = await this.#options.dial();
    try {
      this.#greeting = server.greeting;
      if ((await this.#logIn(server)) && (await this.#poll(server))) return true;
      this.uuid = undefined;
      this.#set(true);
      return false;
    } finally {
      this.#server = undefined;
      server.quit(ANSWER_TIMEOUT_MS / 5);
      await server.closed;
    }
  }

  async #logIn(server: ServerConnection): Promise<boolean> {
    const password = this.#password();
    if (!password) return false;
    const login = {
      user: POOLER_USER,
      password,
      database: '',
      collation: UTF8MB4,
      attributes: EMPTY,
      capabilities: CLIENT.MULTI_RESULTS,
    };
    try {
      await server.within(ANSWER_TIMEOUT_MS, server.logIn(login, this.#options.certificates.keys.forServer));
      // a server without Group Replication refuses this, which `run` does not throw
      const [first] = await server.within(
        ANSWER_TIMEOUT_MS,
        server.run([server.query(NEVER_WAIT_FOR_GROUP)]),
      );
      return first?.response.error?.errno !== ERRNO.INIT_CONNECT_FAILED;
    } catch (error) {
      if (error instanceof SqlError && !isTransient(error)) return false;
      throw error;
    }
  }

  async #poll(server: ServerConnection): Promise<boolean> {
    this.#server = server;
    let openAt: number | undefined;
    for (; this.#pool.isInUse(); await pause(POLL_MS)) {
      const answer = await this.#call();
      if (!answer) return false;
      const [isOpen, uuid] = answer;
      const wasClosed = !this.isOpen;
      if (isOpen === '1' && uuid) {
        if (openAt === undefined) await this.#found(uuid);
        openAt = performance.now();
      }
      this.#set(isOpen === '1');
      const isOverdue = performance.now() - (openAt ?? Number.NEGATIVE_INFINITY) > LONGEST_DRAIN_MS;
      if (!this.isOpen && (isOverdue || (wasClosed && this.#pool.isDrained()))) break;
    }
    return true;
  }

  /** Undefined: there is no gate. During an election the server refuses the call. */
  #call(): Promise<Row | undefined> {
    return this.ask(`CALL ${GATE}()`).catch((error: unknown) => {
      if (!(error instanceof SqlError)) throw error;
      return NO_GATE.includes(error.errno) ? undefined : [];
    });
  }

  /** A node that has lost its power closes no connection. */
  async #found(uuid: string): Promise<void> {
    const askedAt = performance.now();
    const [, uptime] = (await this.ask("SHOW GLOBAL STATUS LIKE 'Uptime'")) ?? [];
    this.uuid = uuid;
    this.#pool.keepOnly(uuid, askedAt - Number(uptime) * 1_000 - UPTIME_SLACK_MS);
  }

  #set(isOpen: boolean): void {
    if (isOpen === this.isOpen) return;
    this.isOpen = isOpen;
    if (isOpen) this.trouble = '';
    else this.#options.log('the primary is changing or unreachable, so new statements wait');
    this.#pool.changed();
  }

  #password(): string | undefined {
    try {
      const { passwordFile } = this.#options;
      return passwordFile && withoutFinalBreaks(readFileSync(passwordFile, 'latin1'));
    } catch {
      // the kubelet mounts a new key a little later
      return undefined;
    }
  }
}
