/**
 * Lists and runs simulated fault scenarios. A scenario is a workload (a script of user actions) with a fault
 * injected at one point. Its id names all three, as in `create/crash-after/write=7`.
 */
import { PAIRS, play, scenarioOf } from '../pairs/scenarios.ts';
import { COMBINED, KINDS, Point, type ScenarioKind } from '../scenarios/kinds.ts';
import { baselineOf, check } from '../scenarios/run.ts';
import { incremental, sequenceOf } from '../scenarios/sequences.ts';
import { WORKLOADS, type Workload, workloadOf } from '../scenarios/workloads.ts';

export interface Chosen {
  readonly workloads: readonly Workload[];
  readonly kinds: readonly ScenarioKind[];
  /** The number of scenarios with several simultaneous faults to generate for each workload. */
  readonly combined: number;
  readonly seed: number;
}

export interface Result {
  readonly id: string;
  /** A message for each failed check. The list is empty if the scenario passed. */
  readonly faults: readonly string[];
}

/**
 * The id prefix of scenarios that apply a random sequence of specs to one Mysql, instead of injecting a
 * fault.
 */
const SEQUENCE = 'sequence/incremental';
/** The name by which `--only` selects the scenarios that apply a sequence of specs. */
export const SEQUENCES = 'sequence';

/** Returns the ids of `count` scenarios that each apply a random sequence of specs. */
export const sequences = (count: number, seed: number): string[] =>
  Array.from({ length: count }, (_, index) => `${SEQUENCE}/seed=${seed + index}`);

export function kindOf(name: string): ScenarioKind {
  const found = KINDS.find((kind) => kind.name === name);
  if (!found) throw new Error(`there is no kind ${name}: ${KINDS.map((one) => one.name).join(', ')}`);
  return found;
}

/** Returns the ids of all scenarios for the chosen workloads and fault kinds, ordered by workload. */
export async function scenariosOf({ workloads, kinds, combined, seed }: Chosen): Promise<string[]> {
  const ids: string[] = [];
  for (const workload of workloads) {
    for (const kind of kinds) {
      const points =
        kind === COMBINED
          ? Array.from({ length: combined }, (_, index) => `seed=${seed + index}`)
          : kind.points(await baselineOf(workload, kind.requeues));
      ids.push(...points.map((point) => `${workload.name}/${kind.name}/${point}`));
    }
  }
  return ids;
}

/** Runs one scenario. Throws for an invalid id. */
export async function run(id: string, trace?: (line: string) => void): Promise<Result> {
  const [name = '', kindName = '', text = ''] = id.split('/');
  if (name === PAIRS) {
    const scenario = scenarioOf(id);
    return checked(id, () => play(scenario, trace));
  }
  const point = new Point(text);
  if (`${name}/${kindName}` === SEQUENCE) {
    const sequence = await sequenceOf(point.number('seed'));
    return checked(id, () => incremental(sequence, trace));
  }
  const kind = kindOf(kindName);
  const requeues = kind.requeues ?? true;
  const baseline = await baselineOf(workloadOf(name), requeues);
  const perturbations = kind.at(point, baseline);
  return checked(id, () => check(name, { perturbations, requeues, trace }));
}

async function checked(id: string, check: () => Promise<string[]>): Promise<Result> {
  try {
    return { id, faults: await check() };
  } catch (error) {
    return { id, faults: [`the harness gave up: ${error instanceof Error ? error.stack : String(error)}`] };
  }
}

/** Returns at most `limit` evenly spaced ids. A kind of fault with few scenarios may be left out. */
export const thinned = (ids: readonly string[], limit: number): string[] =>
  ids.length <= limit
    ? [...ids]
    : Array.from({ length: limit }, (_, index) => ids[Math.floor((index * ids.length) / limit)] ?? '');

export const allWorkloads: readonly Workload[] = WORKLOADS;
