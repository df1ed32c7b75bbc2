/** The faults of the members' agents. */
import { isDeepStrictEqual } from 'node:util';
import type { AgentContainer } from '../../../src/dev/fakes/agent/index.ts';
import type { Random } from '../../support/random.ts';
import type { Perturbation } from './world.ts';

/** Milliseconds. The longest outlasts the next election. */
const DELAYS = [0, 0, 10, 100, 600, 2_000, 12_000];

/** The patches of role labels may be long on their way. */
export const lateRequests = (random: Random): Perturbation => ({
  start({ cluster: { agents } }) {
    agents.hooks = { ...agents.hooks, requestDelay: () => random.pick(DELAYS) };
  },
});

/** Milliseconds until the kubelet starts another agent. The longer one outlasts a step of a workload, and spec.sleep.afterIdle. */
export const DOWNTIMES = { briefly: 1_000, long: 90_000 } as const;

export const agentKilledAt = (step: number, downFor: number): Perturbation => ({
  agent(number, agent, { call, when }, world) {
    if (number !== step) return;
    world.trace(`!!    the agent of ${agent.server.pod} is killed ${when} ${call}`);
    agent.kill(downFor);
  },
});

/** The last step of an agent that was kept. */
interface Kept {
  readonly acts: number;
  readonly at: number;
}

/**
 * Collects the steps at which a kill makes a difference. Reads leave nothing behind, so a kill at any of them is the same as one right after the
 * last effect. What is left: before and after each effect, and each moment in which the agent reads something new.
 */
export class AgentSteps implements Perturbation {
  readonly distinct: number[] = [];
  readonly #kept = new WeakMap<AgentContainer, Kept>();
  /** By pod and call: what it gave last. */
  readonly #results = new Map<string, unknown>();
  /** By the arguments of a call: the step before it. */
  readonly #began = new WeakMap<object, number>();

  readonly agent: NonNullable<Perturbation['agent']> = (
    number,
    agent,
    { call, when, args, result },
    world,
  ) => {
    if (when === 'before') return void this.#began.set(args, number);
    const key = `${agent.server.namespace}/${agent.server.pod} ${call}`;
    const isNews = this.#results.has(key) && !isDeepStrictEqual(this.#results.get(key), result);
    this.#results.set(key, result);
    const kept = this.#kept.get(agent);
    const [isEffect, isLater] = [kept && kept.acts !== agent.acts, kept?.at !== world.time.now];
    if (kept && !isEffect && !(isNews && isLater)) return;
    if (isLater) this.distinct.push(this.#began.get(args) ?? number);
    if (isEffect) this.distinct.push(number);
    this.#kept.set(agent, { acts: agent.acts, at: world.time.now });
  };
}
