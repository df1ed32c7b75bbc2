/**
 * Delivers the embedded cluster's events to the reconciler. They come from a fake ApiServerSource, which
 * watches Mysqls and their objects as in knative/base/source.yaml, and from the agents and doorbells. The
 * resync runs as a separate process (resync-job.ts).
 */
import { randomUUID } from 'node:crypto';
import type { MysqlRef } from '../../api/object-names-labels-and-ports.ts';
import { apiVersionOf } from '../../kubernetes/resource-paths.ts';
import { eventHeaders } from '../../runtime/event/headers.ts';
import { NOTIFICATION } from '../../runtime/event/route-to-mysql.ts';
import { labelSelectorOf, WATCHED_RESOURCES } from '../../runtime/event/watched-resources.ts';
import type { SimulatedAgentManager } from './agent/index.ts';
import type { EmbeddedCluster } from './embedded-cluster.ts';
import { Forwarder, type ForwarderOptions } from './knative/index.ts';

export interface EventSourcesOptions extends Omit<ForwarderOptions, 'api' | 'resources'> {
  /**
   * Called after each notification from an agent or doorbell, with the reconciler's HTTP status, or 0 if it
   * did not respond.
   */
  readonly onNotified?: (mysql: MysqlRef, status: number) => void;
  /**
   * Calls the archiver, and resolves with true if all transactions are in the bucket. It must not reject.
   * Without this option, every request to archive fails.
   */
  readonly archive?: (mysql: MysqlRef) => Promise<boolean>;
}

export class EventSources {
  readonly #forwarder: Forwarder;
  readonly #agents: SimulatedAgentManager;
  #stopped = false;

  constructor(
    { api, clients, agents }: EmbeddedCluster,
    { onNotified, archive = async () => false, ...options }: EventSourcesOptions,
  ) {
    const resources = WATCHED_RESOURCES.map((resource) => ({
      kind: api.kindOf(apiVersionOf(resource.kind), resource.kind),
      labelSelector: labelSelectorOf(resource),
    }));
    this.#forwarder = new Forwarder({ ...options, api, resources });
    const operator = async ({ namespace, name }: MysqlRef) => {
      const headers = notificationHeaders(namespace, name, randomUUID());
      const status = await this.#forwarder.post({ headers, body: '' });
      // Stopping the forwarder aborts the notifications in flight, so do not report those as failures.
      if (!this.#stopped) onNotified?.({ namespace, name }, status);
      return status;
    };
    this.#agents = agents;
    agents.sinks = { operator, archiver: async (mysql) => ((await archive(mysql)) ? 204 : 503) };
    clients.onNotification((namespace, name) => void operator({ namespace, name }));
  }

  /**
   * Returns a function that stops the event sources. It starts nothing, because the constructor has already
   * started them.
   */
  run(): () => Promise<void> {
    return async () => {
      this.#stopped = true;
      this.#agents.sinks = undefined;
      await this.#forwarder.stop();
    };
  }
}

/** The headers that a real agent sends (src/agent/adapters/post-cloudevent.ts). */
export const notificationHeaders = (namespace: string, cluster: string, id: string): Record<string, string> =>
  eventHeaders({
    type: NOTIFICATION,
    source: `/mysql/${namespace}/${cluster}`,
    id,
    subject: `${namespace}/${cluster}`,
  });
