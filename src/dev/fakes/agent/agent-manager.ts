/**
 * Manages the agents of all simulated members, and the virtual clock that drives their ticks. A tick is one
 * iteration of an agent's main loop.
 */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { LABEL } from '../../../api/object-names-labels-and-ports.ts';
import { type Api, textAt } from '../kubernetes/index.ts';
import type { GroupModel, Server } from '../mysql/index.ts';
import { VirtualTime } from '../time/virtual-time.ts';
import { AgentContainer, type AgentEnvironment, type AgentHooks } from './container.ts';
import { TICKS_TO_REACT } from './main-loop-schedule.ts';
import type { Sinks } from './ports/agent-pod-interface.ts';

/**
 * The maximum number of loop iterations (ticks) that `catchUp` runs for an agent. An agent's reaction to a
 * change is itself a change that it may react to, so this allows for a chain of three reactions.
 */
const CATCH_UP_TICKS = 3 * TICKS_TO_REACT;

export class SimulatedAgentManager implements AgentEnvironment {
  readonly model: GroupModel;
  readonly ticks: VirtualTime;
  readonly busy = new Set<AgentContainer>();
  /** Where the agents post their events. While this is undefined, every post fails. */
  sinks: Sinks | undefined;
  hooks: AgentHooks = {};
  changed: (server: Server) => void = () => undefined;
  readonly #api: () => Api;
  readonly #containers = new Map<Server, AgentContainer>();

  constructor(model: GroupModel, api: () => Api) {
    this.model = model;
    this.#api = api;
    this.ticks = new VirtualTime(model.now);
    model.onChange((server) => this.of(server)?.recordChange());
    model.onUse((server) => this.of(server)?.recordChange());
  }

  get api(): Api {
    return this.#api();
  }

  /** The virtual time at which any agent next runs its main loop, or undefined if no agent is running. */
  get nextTick(): number | undefined {
    return this.ticks.next;
  }

  /** True if no agent has seen or made a change within the last `AT_REST_AFTER_MS`. */
  get areAtRest(): boolean {
    return this.busy.size === 0;
  }

  /**
   * Refreshes an agent's mounted files whenever its pod, or a ConfigMap or Secret of its Mysql, changes. Call
   * this once the API server has been constructed.
   */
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

  /**
   * Starts an iteration of the main loop in each agent that is due at the current virtual time. If the clock
   * has jumped over several of an agent's iterations, only one runs.
   */
  advance(): void {
    this.ticks.advance(this.model.now);
  }

  /**
   * Runs each agent's main loop, without advancing the clock, until the agent has reacted to all changes or
   * `CATCH_UP_TICKS` is reached. Tests that move the clock in jumps need this, because a jump skips
   * iterations.
   */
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
