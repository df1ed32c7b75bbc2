/**
 * Makes up for missed changes. A list cannot show what was deleted, so a sweep reports every Mysql,
 * MysqlDatabase and MysqlSource, whose reconciles find what is missing. It also reports the other objects
 * that have changed since their watch expired.
 */
import { DATABASE_KIND, KIND, SOURCE_KIND } from '../api/object-names-labels-and-ports.ts';
import type { Kind } from '../kubernetes/client-interface.ts';
import { WATCHED_RESOURCES, type WatchedResource } from '../runtime/event/watched-resources.ts';
import { messageOf } from '../util/error-message.ts';
import type { Change, Context } from './context.ts';
import { backoffMs, pause } from './limits.ts';
import { isNewer, type MetadataClient, statusOf } from './metadata-client.ts';

export interface SweeperOptions extends Context {
  readonly client: MetadataClient;
  readonly areWatchesReady: () => boolean;
  /** Queues an event, after waiting for room. */
  readonly report: (change: Change) => Promise<void>;
}

/** A resource version that is older than every object. */
const BEGINNING = '0';

export class Sweeper {
  readonly #options: SweeperOptions;
  /** The kinds that are still to be listed, each with the version after which its objects are reported. */
  readonly #due = new Map<Kind, string>();
  #isRunning = false;

  constructor(options: SweeperOptions) {
    this.#options = options;
  }

  /** Requests a sweep that begins after this call. All requests that are waiting share one sweep. */
  request(expired?: { readonly kind: Kind; readonly since: string }): void {
    this.#markDue(KIND, BEGINNING);
    this.#markDue(DATABASE_KIND, BEGINNING);
    this.#markDue(SOURCE_KIND, BEGINNING);
    if (expired) this.#markDue(expired.kind, expired.since);
    if (!this.#isRunning) void this.#run();
  }

  #markDue(kind: Kind, since: string): void {
    const known = this.#due.get(kind);
    if (known === undefined || isNewer(known, since)) this.#due.set(kind, since);
  }

  async #run(): Promise<void> {
    const { limits, signal } = this.#options;
    this.#isRunning = true;
    for (let round = 1; this.#due.size > 0 && !signal.aborted; round += 1) {
      await pause(backoffMs(round, limits.firstRetryMs, limits.maxSweepDelayMs), signal);
      await this.#waitForWatches();
      for (const resource of WATCHED_RESOURCES) await this.#sweepIfDue(resource);
    }
    this.#isRunning = false;
  }

  /**
   * Waits for the other watches, which tend to expire together and would each request a sweep. The wait is
   * limited, because one of them may keep failing.
   */
  async #waitForWatches(): Promise<void> {
    const { limits, signal, areWatchesReady } = this.#options;
    const deadline = performance.now() + limits.maxSweepDelayMs;
    while (!areWatchesReady() && performance.now() < deadline && !signal.aborted)
      await pause(limits.firstRetryMs, signal);
  }

  async #sweepIfDue(resource: WatchedResource): Promise<void> {
    const { client, report, log, signal } = this.#options;
    const { kind } = resource;
    const since = this.#due.get(kind);
    if (since === undefined) return;
    this.#due.delete(kind);
    try {
      // Read all names first, because the list's continue token could expire during slow deliveries.
      const changes: Change[] = [];
      for await (const { namespace, name, resourceVersion } of client.list(resource))
        if (isNewer(resourceVersion, since)) changes.push({ verb: 'update', kind, namespace, name });
      for (const change of changes) await report(change);
      log.info({ kind, objects: changes.length }, 'swept');
    } catch (error) {
      if (signal.aborted || (resource.isOptional && statusOf(error) === 404)) return;
      log.warn({ kind, why: messageOf(error) }, 'sweep failed: retrying');
      this.#markDue(kind, since);
    }
  }
}
