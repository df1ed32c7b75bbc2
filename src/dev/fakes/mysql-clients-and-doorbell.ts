/**
 * Simulates MySQL clients that connect through a Mysql's Services, and the doorbell pod that holds their
 * connections while a sleeping Mysql wakes, as src/doorbell does.
 */
import {
  awakeServiceName,
  LABEL,
  type MysqlRef,
  primaryServiceName,
} from '../../api/object-names-labels-and-ports.ts';
import type { DoorbellStatus } from '../../api/sleep-state-annotation.ts';
import {
  type Api,
  endpointsOf,
  type JsonObject,
  namespaceOf,
  type RunningContainers,
  type Runtime,
  textAt,
} from './kubernetes/index.ts';
import type { GroupModel, Server } from './mysql/index.ts';

export interface Client {
  state: 'held' | 'served' | 'failed';
  /** The server that accepted the client's connection. */
  server?: Server;
  close(): void;
}

interface Doorbell {
  readonly mysql: MysqlRef;
  held: number;
}

/**
 * The interval at which the doorbell, the pod that holds connections while a sleeping Mysql wakes, tries to
 * reach the primary.
 */
const DIAL_INTERVAL_MS = 250;
/**
 * The longest time that a client's connection is held while a sleeping Mysql wakes. After that, the
 * connection fails.
 */
const MAX_HOLD_MS = 120_000;
/** The longest pause between two requests to the reconciler to wake a sleeping Mysql for a waiting client. */
const MAX_NOTIFY_PAUSE_MS = 15_000;

export class ModelledClients implements Runtime {
  /**
   * Simulates a NetworkPolicy that blocks one kind of doorbell traffic: to the primary, to the reconciler, or
   * the reconciler's status requests.
   */
  blocked: 'primary' | 'function' | 'status' | undefined;
  readonly #model: GroupModel;
  readonly #api: () => Api;
  readonly #doorbells = new Map<string, Doorbell>();
  #notify = (_namespace: string, _name: string): void => {};

  constructor(model: GroupModel, api: () => Api) {
    this.#model = model;
    this.#api = api;
  }

  /** Sets the callback through which a doorbell notifies the reconciler of a waiting client. */
  onNotification(notify: (namespace: string, name: string) => void): void {
    this.#notify = notify;
  }

  connect(
    { namespace, name }: MysqlRef,
    user: string,
    served?: (client: Client) => void,
    service = primaryServiceName(name),
  ): Client {
    const client: Client = { state: 'held', close: () => undefined };
    const serve = (server: Server | undefined): void => {
      client.state = server ? 'served' : 'failed';
      if (server) Object.assign(client, { server, close: this.#model.login(server, user) });
      served?.(client);
    };
    const [address = ''] = endpointsOf(this.#api(), namespace, service);
    const doorbell = this.#doorbells.get(address);
    if (doorbell) this.#hold(doorbell, serve);
    else serve(this.#responsiveServerAt(address));
    return client;
  }

  /**
   * Returns the status that the doorbell at this address reports to the reconciler, or undefined if it cannot
   * be reached.
   */
  doorbellStatusAt(address: string): DoorbellStatus | undefined {
    const doorbell = this.#doorbells.get(address);
    if (!doorbell || this.blocked === 'status') return undefined;
    return {
      ringing: doorbell.held > 0,
      reachesPrimary: this.#primaryOf(doorbell) !== undefined,
      reachesFunction: this.blocked !== 'function',
    };
  }

  start(pod: JsonObject, address: string): RunningContainers | undefined {
    if (!textAt(pod, 'metadata', 'labels', LABEL.doorbell)) return undefined;
    const name = textAt(pod, 'metadata', 'labels', LABEL.cluster) ?? '';
    this.#doorbells.set(address, { mysql: { namespace: namespaceOf(pod), name }, held: 0 });
    const end = (): boolean => this.#doorbells.delete(address) || true;
    return { ready: true, stop: end, vanish: end };
  }

  removeVolume(): void {}
  onChange(): void {}

  #hold(doorbell: Doorbell, serve: (server: Server | undefined) => void): void {
    const began = this.#model.now;
    let notifyAt = began;
    let pause = 1_000;
    const dial = (): void => {
      const { now } = this.#model;
      const primary = this.#primaryOf(doorbell);
      if (primary || now - began >= MAX_HOLD_MS) {
        doorbell.held -= 1;
        serve(primary);
        return;
      }
      if (now >= notifyAt) {
        this.#notify(doorbell.mysql.namespace, doorbell.mysql.name);
        notifyAt = now + pause;
        pause = Math.min(2 * pause, MAX_NOTIFY_PAUSE_MS);
      }
      this.#model.after(DIAL_INTERVAL_MS, dial);
    };
    doorbell.held += 1;
    dial();
  }

  #primaryOf({ mysql: { namespace, name } }: Doorbell): Server | undefined {
    const [address = ''] = endpointsOf(this.#api(), namespace, awakeServiceName(name));
    return this.blocked === 'primary' ? undefined : this.#responsiveServerAt(address);
  }

  #responsiveServerAt(address: string): Server | undefined {
    const server = this.#model.serverAt(address);
    return server?.isResponsive ? server : undefined;
  }
}
