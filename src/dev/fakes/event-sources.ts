/**
 * On a real cluster, two sources post events to the function all the time: Knative's ApiServerSource for changes of Mysqls, their pods, Jobs and Services
 * (knative/base/source.yaml), and the watch in each member's pod. The third source, the resync, is a process of its own (resync-job.ts).
 */
import { randomUUID } from 'node:crypto';
import { isArchived, type Mysql } from '../../api/mysql.ts';
import { API_VERSION, KIND, type MysqlRef, refOf } from '../../api/names.ts';
import { NOTIFICATION } from '../../runtime/event/concern.ts';
import type { ModelledAgents } from './agent/index.ts';
import type { EmbeddedCluster } from './cluster.ts';
import { Forwarder, type ForwarderOptions } from './knative/index.ts';
import { callingForArchive } from './mysql/index.ts';

export interface EventSourcesOptions extends Omit<ForwarderOptions, 'api' | 'resources'> {
  /** Called after every notification with the status of the answer; 0: there was none. */
  readonly onNotified?: (mysql: MysqlRef, status: number) => void;
  /** Calls the archive function; true: everything is in the bucket. Never rejects. Absent: there is no such function. */
  readonly archive?: (mysql: MysqlRef) => Promise<boolean>;
}

/** Milliseconds. The watch in a real pod checks its server every second; modelled servers may be quicker than real ones. */
const PROBE_PERIOD = 250;

export class EventSources {
  /** The watch in every pod checks its server once. `now` is in milliseconds. */
  readonly probe: (now: number) => void;
  readonly #forwarder: Forwarder;
  readonly #agents: ModelledAgents;
  #stopped = false;

  constructor(
    { api, model, clients, agents }: EmbeddedCluster,
    { onNotified, archive = async () => false, ...options }: EventSourcesOptions,
  ) {
    const mysqls = { kind: api.kindOf(API_VERSION, KIND) };
    const pods = { kind: api.kindOf('v1', 'Pod'), labelSelector: 'app=mysql' };
    const ours = [api.kindOf('batch/v1', 'Job'), api.kindOf('v1', 'Service')].map((kind) => ({
      kind,
      labelSelector: 'app.kubernetes.io/managed-by=mysql-operator',
    }));
    this.#forwarder = new Forwarder({ ...options, api, resources: [mysqls, pods, ...ours] });
    const operator = async ({ namespace, name }: MysqlRef) => {
      const headers = notificationHeaders(namespace, name, randomUUID());
      const status = await this.#forwarder.post({ headers, body: '' });
      // the end of the forwarder closes the connections of notifications that are under way
      if (!this.#stopped) onNotified?.({ namespace, name }, status);
      return status;
    };
    const notify = (namespace: string, name: string) => void operator({ namespace, name });
    this.#agents = agents;
    agents.sinks = { operator, archiver: async (mysql) => ((await archive(mysql)) ? 204 : 503) };
    clients.onNotification(notify);
    const callForArchive = callingForArchive({
      model,
      archived: () => (api.list(mysqls.kind) as unknown as Mysql[]).filter(isArchived).map(refOf),
      call: archive,
      notify,
    });
    this.probe = (now) => {
      callForArchive(now);
    };
  }

  /** Runs in real time until the returned function is called. */
  run(): () => Promise<void> {
    const timer = setInterval(() => this.probe(Date.now()), PROBE_PERIOD);
    return async () => {
      clearInterval(timer);
      this.#stopped = true;
      this.#agents.sinks = undefined;
      await this.#forwarder.stop();
    };
  }
}

/** The headers that a real agent sends (src/agent/adapters/post.ts). */
export const notificationHeaders = (
  namespace: string,
  cluster: string,
  id: string,
): Record<string, string> => ({
  'ce-specversion': '1.0',
  'ce-type': NOTIFICATION,
  'ce-source': `/mysql/${namespace}/${cluster}`,
  'ce-id': id,
  'ce-subject': `${namespace}/${cluster}`,
});
