/**
 * Runs a workload (a script of user actions) in the simulation, with or without a fault. It then sends one
 * resync and waits for convergence. Finally it delivers all events again, which must cause no write.
 */

import { AgentSteps } from './agent-faults.ts';
import type { Step } from './archivist.ts';
import { awaitsBackupRetry, passRetryDelay, withBackupRetry } from './backup-retry.ts';
import { endState } from './mask.ts';
import { type Baseline, countsOf, faultsOf, timelinesOf } from './oracles.ts';
import type { Rest } from './rest.ts';
import { notRestorable } from './restorable.ts';
import { type Workload, workloadOf } from './workloads.ts';
import { type Moment, type Perturbation, World } from './world.ts';

export interface Recorded extends Baseline {
  readonly moments: readonly Moment[];
  readonly events: number;
  readonly steps: readonly Step[];
  /**
   * The points at which scenarios kill an agent, as indexes into the sequence of the agents' calls. Only
   * points where a kill can change the outcome are listed.
   */
  readonly agentSteps: readonly number[];
  /** The pods that purged binary logs. */
  readonly purgedBy: readonly string[];
  /**
   * The indexes of the reconciles that began after a Kubernetes object or a member had changed. Faults are
   * injected into these, because the others only repeat the previous reconcile.
   */
  readonly fresh: readonly number[];
}

export interface RunOptions {
  readonly perturbations?: readonly Perturbation[];
  readonly requeues?: boolean;
  readonly trace?: ((line: string) => void) | undefined;
}

/**
 * The simulated milliseconds to wait at most after each user action (STEP), and for convergence after the
 * final resync (END).
 */
const STEP = 60_000;
const END = 600_000;
const SECOND = 1_000;

const rests = new Map<Workload['before'], Promise<Rest>>();
const recorded = new Map<string, Promise<Recorded>>();

/**
 * Returns the cached fault-free run of a workload, with whose final state all other runs are compared. If
 * `requeues` is false, the reconciler never requeues.
 */
export function baselineOf(workload: Workload, requeues = true): Promise<Recorded> {
  const key = `${workload.name} ${requeues}`;
  const known = recorded.get(key) ?? record(workload, requeues);
  recorded.set(key, known);
  return known;
}

async function record(workload: Workload, requeues: boolean): Promise<Recorded> {
  const agentSteps = new AgentSteps();
  const world = await play(workload, { requeues, perturbations: [agentSteps] });
  const restless = await rested(world);
  const baseline = requeues
    ? { end: endState(world), counts: countsOf(world), timelines: timelinesOf(world) }
    : await baselineOf(workload, true);
  const faults = [
    ...restless,
    ...faultsOf(world, workload, baseline),
    ...(await notRestorable(world)),
    ...(await replayed(world)),
  ];
  if (faults.length > 0) throw new Error(`${workload.name}, undisturbed: ${faults.join('; ')}`);
  return {
    end: baseline.end,
    counts: baseline.counts,
    timelines: baseline.timelines,
    moments: world.moments,
    events: world.events.length,
    steps: world.steps,
    purgedBy: [...new Set(world.purges.map(({ pod }) => pod))].sort(),
    agentSteps: [...new Set(agentSteps.distinct)],
    fresh: world.fresh,
  };
}

/** Runs a workload with faults, and returns a message for each check that fails. */
export async function check(name: string, options: RunOptions): Promise<string[]> {
  const workload = workloadOf(name);
  const baseline = await baselineOf(workload);
  const world = await play(workload, options);
  // If an agent was killed, let time pass before the final resync. The status reports a restarted agent as
  // failing until it has run for a minute, and only a resync clears that.
  if (options.perturbations?.some(({ agent }) => agent)) await world.run(END);
  const restless = await rested(world);
  const isRetried = awaitsBackupRetry(world);
  if (isRetried) {
    // The backup whose result is lost must already restore every write, before its retry.
    restless.push(...(await notRestorable(world, { all: true })));
    await passRetryDelay(world);
    restless.push(...(await rested(world)));
  }
  const expected = isRetried ? withBackupRetry(baseline) : baseline;
  const faults = [...faultsOf(world, workload, expected), ...(await notRestorable(world))];
  return [...restless, ...faults, ...(await replayed(world))];
}

async function play(workload: Workload, options: RunOptions): Promise<World> {
  const world = new World({ ...options, from: await restBefore(workload) });
  await world.workload(async () => {
    for (const { say, act, most = STEP, until } of workload.steps) {
      world.trace(`==    ${say}`);
      act(world);
      if (!until) await world.run(most);
      else for (let left = most; left > 0 && !until(world); left -= SECOND) await world.run(SECOND);
    }
  });
  return world;
}

/** Sends one resync, and reports a failure unless the simulated cluster then converges by itself. */
async function rested(world: World): Promise<string[]> {
  world.trace('==    one resync');
  world.resync();
  return (await world.run(END)) ? [] : [`not at rest ${END / 1_000} s after the resync`];
}

async function replayed(world: World): Promise<string[]> {
  world.trace('==    all events once more');
  const before = world.writes;
  await world.replay();
  const writes = world.writes - before;
  return writes === 0 ? [] : [`${writes} writes when all events were replayed over the converged Mysql`];
}

function restBefore(workload: Workload): Promise<Rest> {
  const known = rests.get(workload.before) ?? converge(workload);
  rests.set(workload.before, known);
  return known;
}

async function converge(workload: Workload): Promise<Rest> {
  const world = new World();
  workload.before(world);
  if (!(await world.run(END)))
    throw new Error(`${workload.name}: what is there before does not come to rest`);
  return world.rest();
}
