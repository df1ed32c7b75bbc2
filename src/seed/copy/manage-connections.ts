/**
 * Manages all connections of a copy. A statement may legitimately take hours, so an extra connection checks
 * that the source still responds.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { asCopyFailure, type Side } from '../../mysql/copy/copy-errors.ts';
import { CopySession } from '../../mysql/copy/raw-bytes-session.ts';
import { prepareSource, prepareTarget, prepareTargetServer } from '../../mysql/copy/session-variables.ts';
import { errorNumberOf } from '../../mysql/source/client-error-numbers.ts';
import type { Session } from '../../mysql/sql/session.ts';
import { misreadsDoubles } from './preserve-json-doubles.ts';
import type { SessionPair } from './stream-key-range.ts';

export interface Servers {
  /** Opens a new session on the source, which the copy closes. */
  readonly connectSource: () => Promise<Session>;
  /**
   * Opens a session with all privileges on the target, which must be an empty server without a binary log or
   * other clients.
   */
  readonly connectTarget: () => Promise<Session>;
  readonly signal?: AbortSignal | undefined;
  /** The time after which an unresponsive source counts as lost, in milliseconds. */
  readonly silence?: number | undefined;
  /**
   * Is told each second whether the target should be working. It need not while the source runs a query with
   * a timeout of its own, such as the count of a large table.
   */
  readonly expectProgress?: ((isExpected: boolean) => void) | undefined;
}

/** The default time after which an unresponsive source counts as lost, in milliseconds. */
const SOURCE_TIMEOUT_MS = 60_000;
const PINGS_PER_TIMEOUT = 10;
const EXPECT_PROGRESS_EVERY_MS = 1_000;
/** The largest wait_timeout that MySQL accepts, which is a year. */
const MAX_IDLE_SECONDS = 31_536_000;
/** The error numbers for exceeding max_connections, max_user_connections and the account's own limit. */
const NO_MORE_CONNECTIONS = [1040, 1203, 1226];

export class CopyConnections {
  readonly #servers: Servers;
  readonly #open: Record<Side, CopySession[]> = { source: [], target: [] };
  readonly #failed = Promise.withResolvers<never>();
  readonly #needsSource = new AbortController();
  #isDestroyed = false;

  constructor(servers: Servers) {
    this.#servers = servers;
  }

  /**
   * Opens one pair of source and target sessions for DDL, and `workers` pairs for rows. If the source runs
   * out of connections, there are fewer pairs for rows, but at least one.
   */
  async open(workers: number): Promise<SessionPair & { readonly pairs: readonly SessionPair[] }> {
    void this.#watch(await this.#connect('source'));
    await prepareTargetServer(await this.#connect('target'));
    for (const first of this.#open.target.splice(0)) first.close();
    const own = await this.#pair();
    const pairs = [await this.#pair()];
    try {
      while (pairs.length < workers) pairs.push(await this.#pair());
    } catch (error) {
      if (!NO_MORE_CONNECTIONS.includes(errorNumberOf(error))) throw error;
    }
    return { ...own, pairs };
  }

  /**
   * Keeps both servers from closing idle sessions. The session for DDL waits during the whole copy of the
   * rows, and the others while the last large table is copied, which can take days.
   */
  async keepIdleSessions(): Promise<void> {
    for (const session of [...this.#workingOnSource, ...this.#open.target])
      await session.query(`SET wait_timeout = ${MAX_IDLE_SECONDS}`);
  }

  /** The sessions on the source, without the first one, which only checks that the source responds. */
  get #workingOnSource(): readonly CopySession[] {
    return this.#open.source.slice(1);
  }

  /** Waits for `work`, but rejects as soon as the source is lost or the copy is aborted. */
  async guard<T>(work: Promise<T>): Promise<T> {
    const { signal, expectProgress } = this.#servers;
    const timer = setInterval(
      () => expectProgress?.(!this.#workingOnSource.some(({ isInQuery }) => isInQuery)),
      EXPECT_PROGRESS_EVERY_MS,
    );
    const abort = (): void => this.#failed.reject(signal?.reason);
    if (signal?.aborted) abort();
    signal?.addEventListener('abort', abort);
    return Promise.race([work, this.#failed.promise]).finally(() => {
      clearInterval(timer);
      signal?.removeEventListener('abort', abort);
    });
  }

  /** Closes all sessions on the source, which ends the snapshot. */
  leaveSource(): void {
    this.#needsSource.abort();
    for (const session of this.#open.source.splice(0)) session.close();
  }

  end(): void {
    this.leaveSource();
    for (const session of this.#open.target.splice(0)) session.close();
  }

  destroy(): void {
    this.#isDestroyed = true;
    this.#needsSource.abort();
    for (const session of [...this.#open.source, ...this.#open.target]) session.close();
  }

  async #pair(): Promise<SessionPair> {
    const source = await this.#connect('source');
    await prepareSource(source);
    const target = await this.#connect('target');
    await prepareTarget(target);
    return { source, target, misreadsDoubles: await misreadsDoubles(target) };
  }

  async #connect(side: Side): Promise<CopySession> {
    const { connectSource, connectTarget } = this.#servers;
    const session = new CopySession(await (side === 'source' ? connectSource() : connectTarget()), side);
    this.#open[side].push(session);
    if (this.#isDestroyed) session.close();
    return session;
  }

  async #watch(source: CopySession): Promise<void> {
    const { silence = SOURCE_TIMEOUT_MS } = this.#servers;
    const { signal } = this.#needsSource;
    try {
      while (!signal.aborted) {
        await source.query('DO 0', silence);
        await sleep(silence / PINGS_PER_TIMEOUT, undefined, { signal });
      }
    } catch (error) {
      if (!signal.aborted) this.#failed.reject(asCopyFailure(error, 'it was copied'));
    }
  }
}
