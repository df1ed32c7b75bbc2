/**
 * Checks that a Mysql's final state depends only on its last spec. A random sequence of specs is applied,
 * some before the previous one has converged. The result must equal that of the last spec applied from
 * scratch. The same must hold after returning to the first spec.
 */
import * as fc from 'fast-check';
import { agentName, configMapName } from '../../../src/api/object-names-labels-and-ports.ts';
import { at, type JsonObject } from '../../../src/dev/fakes/kubernetes/index.ts';
import { differences, type EndState, endState } from './mask.ts';
import { DB } from './workloads.ts';
import { World } from './world.ts';

export interface Stage {
  readonly spec: JsonObject;
  /**
   * The most milliseconds to wait before applying the next spec. The wait ends early once the Mysql has
   * converged.
   */
  readonly most: number;
}

/** The milliseconds within which the Mysql must converge. */
const END = 600_000;

const AWAKE = [1, 2, 3, 5];

const specOf = (sizes: readonly number[]): fc.Arbitrary<JsonObject> =>
  fc
    .record(
      {
        size: fc.constantFrom(...sizes),
        image: fc.constantFrom('mysql:8.4', 'mysql:8.4.6'),
        config: fc.constantFrom({ max_connections: '500' }, { max_connections: '600' }),
        primary: fc.constantFrom(0, 1, 2),
        podTemplate: fc.constantFrom({ labels: { team: 'red' } }, { priorityClassName: 'important' }),
      },
      { requiredKeys: ['size', 'image'] },
    )
    .filter(({ size, primary = 0 }) => size === 0 || primary < size);

const stage = (sizes: readonly number[]): fc.Arbitrary<Stage> =>
  fc.record({ spec: specOf(sizes), most: fc.constantFrom(0, 700, 3_000, 9_000, 60_000) });

/**
 * Generates two to four specs. The first and the last are never of size 0, because the status of a hibernated
 * Mysql depends on whether it ever had data.
 */
const stages: fc.Arbitrary<Stage[]> = fc
  .tuple(stage(AWAKE), fc.array(stage([0, ...AWAKE]), { maxLength: 2 }), stage(AWAKE))
  .map(([first, between, last]) => [first, ...between, last]);

export const sequenceOf = async (seed: number): Promise<readonly Stage[]> =>
  (await fc.sample(stages, { seed, numRuns: 1 }))[0] ?? [];

/**
 * Applies a sequence of specs to one Mysql. Returns any violated invariants, and how the result differs from
 * a Mysql created directly with the last spec.
 */
export async function incremental(
  sequence: readonly Stage[],
  trace?: (line: string) => void,
): Promise<string[]> {
  const [first] = sequence;
  const last = sequence.at(-1);
  if (!first || !last) return [];
  const world = new World({ trace });
  for (const { spec, most } of sequence) {
    world.trace(`==    ${JSON.stringify(spec)}`);
    world.apply(DB, spec);
    await world.run(most);
  }
  const there = await compared(world, last.spec, 'in the end');
  world.trace('==    back to the first');
  world.apply(DB, first.spec);
  const back = await compared(world, first.spec, 'gone back to the first');
  return [...there, ...back, ...world.violations, ...world.cluster.model.violations];
}

async function compared(world: World, spec: JsonObject, when: string): Promise<string[]> {
  world.resync();
  const rested = await world.run(END);
  const expected = await fromScratch(spec);
  return [
    ...(rested ? [] : ['not at rest']),
    ...differences(hasBeenGroup(world) ? asGroup(expected) : expected, withoutSpare(endState(world), spec)),
  ].map((fault) => `${when}: ${fault}`);
}

/** True if the Mysql has had a spec of several members, and its status no longer records it as standalone. */
const hasBeenGroup = (world: World): boolean =>
  world.past.changes.some(
    ({ stored }) => stored.object.kind === 'Mysql' && Number(at(stored.object, 'spec', 'size')) > 1,
  ) && !at(world.mysqls()[0], 'status', 'bootstrap', 'standalone');

/**
 * Removes the standalone flag from an end state, because a group that shrinks to one member stays a group.
 */
function asGroup(state: EndState): EndState {
  const key = `ConfigMap ${DB.namespace}/${configMapName(DB.name)}`;
  const { standalone: _, ...data } = at(state[key], 'data') as JsonObject;
  return { ...state, [key]: { ...(state[key] as JsonObject), data } };
}

const scratch = new Map<string, Promise<EndState>>();

function fromScratch(spec: JsonObject): Promise<EndState> {
  const key = JSON.stringify(spec);
  const known = scratch.get(key) ?? converge(spec);
  scratch.set(key, known);
  return known;
}

async function converge(spec: JsonObject): Promise<EndState> {
  const world = new World();
  world.apply(DB, spec);
  if (!(await world.run(END))) throw new Error(`${JSON.stringify(spec)} does not come to rest from scratch`);
  return endState(world);
}

/**
 * Omits the leftovers that the operator keeps after a scale-down: the PVCs of former members, which hold
 * data, and the agent's ServiceAccount, which it may not delete.
 */
const withoutSpare = (state: EndState, { size }: JsonObject): EndState =>
  Object.fromEntries(
    Object.entries(state).filter(([key]) => {
      if (size === 1 && key.endsWith(`/${agentName(DB.name)}`)) return false;
      const ordinal = /^PersistentVolumeClaim .*-(\d+)$/.exec(key)?.[1];
      return ordinal === undefined || Number(ordinal) < Number(size);
    }),
  );
