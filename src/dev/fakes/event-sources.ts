/**
 * On a real cluster, two sources post events to the function all the time: Knative's ApiServerSource for changes of Mysqls, their pods, Jobs and Services
 * (knative/base/source.yaml), and the watch in each member's pod. The third source, the resync, is a process of its own (resync-job.ts).
 */
import { randomUUID } from 'node:crypto';
import { isArchived, type Mysql } from '../../api/mysql.ts';
import { API_VERSION, KIND, type MysqlRef, refOf } from '../../api/names.ts';
import type { EmbeddedCluster } from './cluster.ts';
import { Forwarder, type ForwarderOptions } from './knative/index.ts';
import { callingForArchive, notificationHeaders, notifying } from './mysql/index.ts';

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
  #stopped = false;

  constructor(
    { api, model, clients }: EmbeddedCluster,
    { onNotified, archive = async () => false, ...options }: EventSourcesOptions,
  ) {
    const mysqls = { kind: api.kindOf(API_VERSION, KIND) };
    const pods = { kind: api.kindOf('v1', 'Pod'), labelSelector: 'app=mysql' };
    const ours = [api.kindOf('batch/v1', 'Job'), api.kindOf('v1', 'Service')].map((kind) => ({
      kind,
      labelSelector: 'app.kubernetes.io/managed-by=mysql-operator',
    }));
    this.#forwarder = new Forwarder({ ...options, api, resources: [mysqls, pods, ...ours] });
    const notify = (namespace: string, name: string) => {
      const headers = notificationHeaders(namespace, name, randomUUID());
      const posted = this.#forwarder.post({ headers, body: '' });
      // the end of the forwarder closes the connections of notifications that are under way
      void posted.then((status) => this.#stopped || onNotified?.({ namespace, name }, status));
    };
    clients.onNotification(notify);
    const watch = notifying({ model, send: notify });
    const callForArchive = callingForArchive({
      model,
      archived: () => (api.list(mysqls.kind) as unknown as Mysql[]).filter(isArchived).map(refOf),
      call: archive,
      notify,
    });
    this.probe = (now) => {
      watch(now);
      callForArchive(now);
    };
  }

  /** Runs in real time until the returned function is called. */
  run(): () => Promise<void> {
    const timer = setInterval(() => this.probe(Date.now()), PROBE_PERIOD);
    return async () => {
      clearInterval(timer);
      this.#stopped = true;
      await this.#forwarder.stop();
    };
  }
}
