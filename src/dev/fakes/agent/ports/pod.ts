/** What the ports of a modelled agent stand on. It outlives the agent, as the run folder does. */
import type { MysqlRef } from '../../../../api/names.ts';
import type { Api } from '../../kubernetes/index.ts';
import type { GroupModel, Server } from '../../mysql/index.ts';

/** The functions. Each resolves with the HTTP status of the answer; 0: there was none. */
export interface Sinks {
  readonly operator: (mysql: MysqlRef) => Promise<number>;
  readonly archiver: (mysql: MysqlRef) => Promise<number>;
}

export interface Mounts {
  /** The data of the ConfigMap. */
  readonly config: Readonly<Record<string, string>>;
  /** The pod's label; empty when it has none. */
  readonly role: string;
  /** For the API; empty when there is none. */
  readonly token: string;
}

export interface Pod {
  readonly server: Server;
  readonly model: GroupModel;
  readonly api: Api;
  readonly mounts: Mounts;
  /** The preStop hook waits. */
  readonly isStopRequested: boolean;
  confirmStop(): void;
  /** Milliseconds that the next request is on its way to the API. */
  requestDelay(): number;
  /** The text under this key of the ConfigMap; empty when there is none. */
  config(key: string): string;
  /** Resolves with the HTTP status if that is 2xx. */
  post(sink: keyof Sinks, timeout: number): Promise<number>;
  /** A port has changed something, or has a result. The agent ticks without pauses again, to follow it up. */
  acted(): void;
}
