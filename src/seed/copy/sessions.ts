/** All connections of a copy. A statement may rightly take hours, so one more connection checks that the source is still there. */
import { setTimeout as sleep } from 'node:timers/promises';
import { errorNumberOf } from '../../mysql/source/client-error.ts';
import type { Session } from '../../mysql/sql/session.ts';
import { explained, type Side } from './failure.ts';
import { misreadsDoubles } from './json-doubles.ts';
import { CopySession } from './session.ts';
import { prepareSource, prepareTarget, prepareTargetServer } from './settings.ts';
import type { Pair } from './transfer.ts';

export interface Servers {
  /** Each call opens a new session, which the copy closes. */
  readonly connectSource: () => Promise<Session>;
  /** To an empty server without a binary log or other clients, as an account with all privileges. */
  readonly connectTarget: () => Promise<Session>;
  readonly signal?: AbortSignal | undefined;
  /** Milliseconds after which a source that does not answer has vanished. */
  readonly silence?: number | undefined;
}

/** Milliseconds. */
const SILENCE = 60_000;
const CHECKS_IN_SILENCE = 10;
/** Beyond max_connections, max_user_connections, and the limit of the account. */
const NO_MORE_CONNECTIONS = [1040, 1203, 1226];

export class Sessions {
  readonly #servers: Servers;
  readonly #open: Record<Side, CopySession[]> = { source: [], target: [] };
  readonly #failed = Promise.withResolvers<never>();
  readonly #needsSource = new AbortController();
  #isDestroyed = false;

  constructor(servers: Servers) {
    this.#servers = servers;
  }

  /** One pair for definitions, and `workers` for rows: fewer if the source has no more connections, but at least one. */
  async open(workers: number): Promise<Pair & { readonly pairs: readonly Pair[] }> {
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

  /** Rejects as soon as the source has vanished or the copy is aborted. */
  async guard<T>(work: Promise<T>): Promise<T> {
    const { signal } = this.#servers;
    const abort = (): void => this.#failed.reject(signal?.reason);
    if (signal?.aborted) abort();
    signal?.addEventListener('abort', abort);
    return Promise.race([work, this.#failed.promise]).finally(() =>
      signal?.removeEventListener('abort', abort),
    );
  }

  /** Ends the snapshot. */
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

  async #pair(): Promise<Pair> {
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
    const { silence = SILENCE } = this.#servers;
    const { signal } = this.#needsSource;
    try {
      while (!signal.aborted) {
        await source.query('DO 0', silence);
        await sleep(silence / CHECKS_IN_SILENCE, undefined, { signal });
      }
    } catch (error) {
      if (!signal.aborted) this.#failed.reject(explained(error, 'it was copied'));
    }
  }
}
