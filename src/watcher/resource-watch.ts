/**
 * Keeps the watch of one kind open, and resumes it from the last resource version. If that is impossible, it
 * continues from the current version, and reports a gap.
 */
import { VERBS } from '../runtime/event/reference-event.ts';
import type { WatchedResource } from '../runtime/event/watched-resources.ts';
import { messageOf } from '../util/error-message.ts';
import type { Change, Context } from './context.ts';
import { backoffMs, pause } from './limits.ts';
import { isNewer, type MetadataClient, statusOf } from './metadata-client.ts';

export interface WatchOptions extends Context {
  readonly client: MetadataClient;
  readonly resource: WatchedResource;
  readonly onChange: (change: Change) => void;
  /**
   * Called when changes may have been missed, once the watch is open again. `since` is the last version
   * before the gap, or undefined after a start.
   */
  readonly onGap: (since: string | undefined) => void;
}

export class ResourceWatch {
  readonly #options: WatchOptions;
  #version: string | undefined;
  #isExpired = false;
  #isReady = false;
  #lastFailure: string | undefined;

  constructor(options: WatchOptions) {
    this.#options = options;
  }

  /** True while the watch is established or being renewed, or while its optional CRD is missing. */
  get isReady(): boolean {
    return this.#isReady;
  }

  /** Watches until the watcher stops. It never rejects. */
  async run(): Promise<void> {
    const { limits, signal } = this.#options;
    let shortWatches = 0;
    while (!signal.aborted) {
      const began = performance.now();
      await this.#watchOnce().catch((error: unknown) => this.#onFailure(error));
      // An expiry shows that the API server is back, so the delay from its outage does not apply once more.
      if (this.#isExpired) await this.#watchOnce().catch((error) => this.#onFailure(error));
      // Back off by duration and not by outcome, because a proxy may end each watch at once without an error.
      shortWatches = performance.now() - began < limits.maxReconnectMs ? shortWatches + 1 : 0;
      if (shortWatches > 0)
        await pause(backoffMs(shortWatches, limits.firstRetryMs, limits.maxReconnectMs), signal);
    }
  }

  async #watchOnce(): Promise<void> {
    const { client, resource, onChange, onGap, log } = this.#options;
    const { kind } = resource;
    const last = this.#version;
    // After a restore of etcd, the last version may lie in the future. The API server would accept a watch
    // from it, and send nothing until it gets there.
    const current = await client.currentVersion(resource);
    const canResume = last !== undefined && !this.#isExpired && !isNewer(last, current);
    const from = canResume ? last : current;
    const events = await client.watch(resource, from);
    if (!this.#isReady || !canResume) log.info({ kind, resumed: canResume }, 'watching');
    this.#version = from;
    this.#isExpired = false;
    this.#isReady = true;
    this.#lastFailure = undefined;
    if (!canResume) onGap(last);
    for await (const { type, object } of events) {
      const { namespace, name, resourceVersion } = object.metadata;
      if (type !== 'BOOKMARK') onChange({ verb: VERBS[type], kind, namespace, name });
      this.#version = resourceVersion;
    }
  }

  #onFailure(error: unknown): void {
    const { resource, log, signal } = this.#options;
    const [status, why] = [statusOf(error), messageOf(error)];
    const isNotInstalled = status === 404 && resource.isOptional === true;
    this.#isReady = isNotInstalled;
    this.#isExpired ||= status === 410;
    if (why === this.#lastFailure || signal.aborted) return;
    this.#lastFailure = why;
    if (isNotInstalled) log.info({ kind: resource.kind }, 'waiting for the optional CRD');
    else log[status === 410 ? 'info' : 'warn']({ kind: resource.kind, why }, 'watch failed: retrying');
  }
}
