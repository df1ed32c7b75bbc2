/** The agents of all modelled members. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { LABEL } from '../../../api/names.ts';
import { type Api, textAt } from '../kubernetes/index.ts';
import type { GroupModel, Server } from '../mysql/index.ts';
import { VirtualTime } from '../time/virtual-time.ts';
import { AgentContainer, type AgentHooks, type Node } from './container.ts';
import { TICKS_TO_REACT } from './pace.ts';
import type { Sinks } from './ports/pod.ts';

/** What a task does is a change too, so one reaction may lead to the next. */
const CATCH_UP_TICKS = 3 * TICKS_TO_REACT;

export class ModelledAgents implements Node {
  readonly model: GroupModel;
  readonly ticks: VirtualTime;
  readonly busy = new Set<AgentContainer>();
  /** Undefined: nobody listens. */
  sinks: Sinks | undefined;
  hooks: AgentHooks = {};
  changed: (server: Server) => void = () => undefined;
  readonly #api: () => Api;
  readonly #containers = new Map<Server, AgentContainer>();

  constructor(model: GroupModel, api: () => Api) {
    this.model = model;
    this.#api = api;
    this.ticks = new VirtualTime(model.now);
    model.onChange((server) => this.of(server)?.noteChange());
    model.onUse((server) => this.of(server)?.noteChange());
  }

  get api(): Api {
    return this.#api();
  }

  /** When the next of them ticks. They do that for ever. */
  get nextTick(): number | undefined {
    return this.ticks.next;
  }

  /** For a while, none has seen a change or made one. */
  get areAtRest(): boolean {
    return this.busy.size === 0;
  }

  /** Call it once the API is there. */
  watchMounts(): void {
    this.api.onChange(({ stored: { resource, namespace, name, object } }) => {
      const cluster = textAt(object, 'metadata', 'labels', LABEL.cluster);
      if (!cluster || !['configmaps.', 'secrets.', 'pods.'].includes(resource)) return;
      for (const server of this.model.clusterOf(namespace, cluster))
        if (resource !== 'pods.' || server.pod === name) this.of(server)?.refresh();
    });
  }

  start(server: Server): AgentContainer {
    const container = new AgentContainer(server, this);
    this.#containers.set(server, container);
    return container;
  }

  end(server: Server): void {
    this.of(server)?.end();
    this.#containers.delete(server);
  }

  of(server: Server): AgentContainer | undefined {
    return this.#containers.get(server);
  }

  /** Starts the ticks that are due by the model's clock. After a jump of that clock, each agent ticks once. */
  advance(): void {
    this.ticks.advance(this.model.now);
  }

  /** For tests that move the clock in jumps: lets each agent tick now until it has seen all changes. */
  async catchUp(): Promise<void> {
    await nextTurn();
    for (let round = 0; round < CATCH_UP_TICKS; round += 1) {
      const behind = [...this.busy].filter(({ isBehind }) => isBehind);
      if (behind.length === 0) return;
      for (const container of behind) container.tick(round === 0);
      await nextTurn();
    }
  }
}
