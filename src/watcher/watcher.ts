/**
 * Starts the watcher, which replaces Knative's ApiServerSource on a cluster without Knative. It connects the
 * watches and the sweeper to the delivery queue (docs/design/watcher.md).
 */
import { randomUUID } from 'node:crypto';
import { setMaxListeners } from 'node:events';
import type { Logger } from 'pino';
import type { Credentials } from '../kubernetes/credentials.ts';
import { apiVersionOf, pluralOf } from '../kubernetes/resource-paths.ts';
import { referenceEvent } from '../runtime/event/reference-event.ts';
import { WATCHED_RESOURCES } from '../runtime/event/watched-resources.ts';
import { send } from '../runtime/http/send-internal-request.ts';
import type { Change, Context } from './context.ts';
import { DeliveryQueue } from './delivery-queue.ts';
import { LIMITS, type Limits } from './limits.ts';
import { MetadataClient } from './metadata-client.ts';
import { ResourceWatch } from './resource-watch.ts';
import { Sweeper } from './sweeper.ts';

export interface WatcherOptions {
  readonly credentials: Credentials;
  readonly sink: URL;
  readonly log: Logger;
  readonly limits?: Limits;
}

export interface Watcher {
  /** Returns true while all watches are established, whether or not the sink responds. */
  readonly isReady: () => boolean;
  /** The number of deliveries by their HTTP status, where 0 stands for no response. */
  readonly responses: ReadonlyMap<number, number>;
  /** Stops at once. The next watcher's first sweep makes up for the undelivered events. */
  readonly stop: () => void;
}

export function startWatcher({ credentials, sink, log, limits = LIMITS }: WatcherOptions): Watcher {
  const stopping = new AbortController();
  const { signal } = stopping;
  // Every delivery and pause listens to this signal, which Node would report as a leak.
  setMaxListeners(0, signal);
  const context: Context = { limits, log, signal };

  const responses = new Map<number, number>();
  const post = async (change: Change): Promise<number> => {
    const event = referenceEvent(
      { ...change, apiVersion: apiVersionOf(change.kind), plural: pluralOf(change.kind) },
      { source: credentials.server.origin, id: randomUUID(), time: new Date() },
    );
    let status = 0;
    try {
      // Each event gets a new connection, because one that was kept alive may lead to a pod on a lost node.
      ({ status } = await send(sink, {
        ...event,
        method: 'POST',
        timeoutMs: limits.deliveryTimeoutMs,
        signal,
      }));
      return status;
    } finally {
      responses.set(status, (responses.get(status) ?? 0) + 1);
    }
  };
  const isReady = (): boolean => watches.every((watch) => watch.isReady);

  const client = new MetadataClient(credentials, context);
  const queue = new DeliveryQueue({ ...context, post });
  const sweeper = new Sweeper({
    ...context,
    client,
    areWatchesReady: isReady,
    report: (change) => queue.addSwept(change),
  });
  const watches = WATCHED_RESOURCES.map(
    (resource) =>
      new ResourceWatch({
        ...context,
        client,
        resource,
        onChange: (change) => {
          if (!queue.addLive(change)) sweeper.request();
        },
        onGap: (since) => sweeper.request(since === undefined ? undefined : { kind: resource.kind, since }),
      }),
  );
  for (const watch of watches) void watch.run();
  return { isReady, responses, stop: () => stopping.abort() };
}
