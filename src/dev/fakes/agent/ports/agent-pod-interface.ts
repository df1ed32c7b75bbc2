/**
 * Declares what a simulated agent can access in its pod: the server, the mounted files and the network. The
 * pod's state survives a restart of the agent, as the run directory of a real pod does.
 */
import type { MysqlRef } from '../../../../api/object-names-labels-and-ports.ts';
import type { Api } from '../../kubernetes/index.ts';
import type { GroupModel, Server } from '../../mysql/index.ts';

/**
 * The receivers of an agent's events: the reconciler and the archiver. Each call resolves with the HTTP
 * status, or with 0 if there was no response.
 */
export interface Sinks {
  readonly operator: (mysql: MysqlRef) => Promise<number>;
  readonly archiver: (mysql: MysqlRef) => Promise<number>;
}

export interface Mounts {
  /** The data of the Mysql's ConfigMap. */
  readonly config: Readonly<Record<string, string>>;
  /** The value of the pod's role label, or '' if it has none. */
  readonly role: string;
  /** The agent's token for the Kubernetes API, or '' if it has none. */
  readonly token: string;
}

export interface AgentPod {
  readonly server: Server;
  readonly model: GroupModel;
  readonly api: Api;
  readonly mounts: Mounts;
  /** True while the preStop hook waits for the agent to confirm that the server may stop. */
  readonly isStopRequested: boolean;
  confirmStop(): void;
  /** Returns how many milliseconds the next request takes to reach the API server. */
  requestDelay(): number;
  /** Returns the value of this key in the mounted ConfigMap, or '' if the key is missing. */
  config(key: string): string;
  /**
   * Posts an event to the reconciler or the archiver. Resolves with a 2xx status, and rejects after any other
   * status or `timeout` milliseconds.
   */
  post(sink: keyof Sinks, timeout: number): Promise<number>;
  /**
   * Records that the agent has changed something or obtained a result. Its main loop, which the simulation
   * slows down while nothing happens, then returns to the normal rate so that its tasks can react.
   */
  acted(): void;
}
