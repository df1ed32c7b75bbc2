/**
 * On a real cluster, two sources post events to the function all the time: Knative's ApiServerSource for changes of Mysqls and their objects
 * (knative/base/source.yaml), and the watch in each member's pod. The third source, the resync, is a process of its own (resync-job.ts).
 */
import { randomUUID } from 'node:crypto';
import { API_VERSION, DATABASE_KIND, KIND, type MysqlRef } from '../../api/names.ts';
import { NOTIFICATION } from '../../runtime/event/concern.ts';
import { eventHeaders } from '../../runtime/event/headers.ts';
import { WATCHED } from '../../runtime/event/watched.ts';
import type { ModelledAgents } from './agent/index.ts';
import type { EmbeddedCluster } from './cluster.ts';
import { Forwarder, type ForwarderOptions } from './knative/index.ts';

export interface EventSourcesOptions extends Omit<ForwarderOptions, 'api' | 'resources'> {
  /** Called after every notification with the status of the answer; 0: there was none. */
  readonly onNotified?: (mysql: MysqlRef, status: number) => void;
  /** Calls the archive function; true: everything is in the bucket. Never rejects. Absent: there is no such function. */
  readonly archive?: (mysql: MysqlRef) => Promise<boolean>;
}

export class EventSources {
  readonly #forwarder: Forwarder;
  readonly #agents: ModelledAgents;
  #stopped = false;

  constructor(
    { api, clients, agents }: EmbeddedCluster,
    { onNotified, archive = async () => false, ...options }: EventSourcesOptions,
  ) {
    const mysqls = [KIND, DATABASE_KIND].map((kind) => ({ kind: api.kindOf(API_VERSION, kind) }));
    const pods = { kind: api.kindOf('v1', 'Pod'), labelSelector: 'app=mysql' };
    const ours = [{ apiVersion: 'batch/v1', kind: 'Job' }, ...WATCHED].map(({ apiVersion, kind }) => ({
      kind: api.kindOf(apiVersion, kind),
      labelSelector: 'app.kubernetes.io/managed-by=mysql-operator',
    }));
    this.#forwarder = new Forwarder({ ...options, api, resources: [...mysqls, pods, ...ours] });
    const operator = async ({ namespace, name }: MysqlRef) => {
      const headers = notificationHeaders(namespace, name, randomUUID());
      const status = await this.#forwarder.post({ headers, body: '' });
      // the end of the forwarder closes the connections of notifications that are under way
      if (!this.#stopped) onNotified?.({ namespace, name }, status);
      return status;
    };
    this.#agents = agents;
    agents.sinks = { operator, archiver: async (mysql) => ((await archive(mysql)) ? 204 : 503) };
    clients.onNotification((namespace, name) => void operator({ namespace, name }));
  }

  /** They post until the returned function is called. */
  run(): () => Promise<void> {
    return async () => {
      this.#stopped = true;
      this.#agents.sinks = undefined;
      await this.#forwarder.stop();
    };
  }
}

/** The headers that a real agent sends (src/agent/adapters/post.ts). */
export const notificationHeaders = (namespace: string, cluster: string, id: string): Record<string, string> =>
  eventHeaders({
    type: NOTIFICATION,
    source: `/mysql/${namespace}/${cluster}`,
    id,
    subject: `${namespace}/${cluster}`,
  });
