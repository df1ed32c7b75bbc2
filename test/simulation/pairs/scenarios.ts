/** Every pair of features, in every order. An id says everything about a scenario: `pair/around/archive:archiver-away,hibernation`. */
import { objectsAt } from '../../../src/dev/fakes/kubernetes/index.ts';
import type { Feature, Workload } from './feature.ts';
import { FEATURES } from './features.ts';
import { restorableBy } from './rpo.ts';
import { Broken, Run } from './run.ts';
import { clockTime, conditionIn, HOUR, isProtected, MINUTE, mysqlIn, SECOND, statusInWords } from './site.ts';

/** Their ids begin with this, where other scenarios have their workload. */
export const PAIRS = 'pair';

/** Which of the two features acts, how, and for how many milliseconds. By default, the next act waits until the status has converged. */
type Turn = readonly [feature: 0 | 1, act: keyof Workload, wait?: number];

// biome-ignore format: a table
const ORDERS: Readonly<Record<string, readonly Turn[]>> = {
  after:    [[0, 'begin'], [0, 'end'], [1, 'begin'], [1, 'end']],
  around:   [[0, 'begin'], [1, 'begin'], [1, 'end'], [0, 'end']],
  across:   [[0, 'begin'], [1, 'begin'], [0, 'end'], [1, 'end']],
  // in one change of the manifest, or before the first one is done
  together: [[0, 'begin', 0], [1, 'begin'], [0, 'end', 0], [1, 'end']],
  during:   [[0, 'begin', 3 * SECOND], [1, 'begin'], [0, 'end', 3 * SECOND], [1, 'end']],
};

/** A feature, plain or with one of its troubles. */
interface Variant {
  readonly name: string;
  readonly feature: Feature;
  readonly make: () => Workload;
}

export interface Scenario {
  readonly variants: readonly Variant[];
  readonly turns: readonly Turn[];
  /** Neither trouble nor an overlap can keep a feature from its effect. */
  readonly isUndisturbed: boolean;
}

const VARIANTS: readonly Variant[] = FEATURES.flatMap((feature) => [
  { name: feature.name, feature, make: feature.plain },
  ...Object.entries(feature.troubles ?? {}).map(([name, make]) => ({
    name: `${feature.name}:${name}`,
    feature,
    make,
  })),
]);

/** Throws for an invalid id. One feature alone is valid too: `pair/after/sleep`. */
export function scenarioOf(id: string): Scenario {
  const [, order = '', names = ''] = id.split('/');
  const turns = Object.hasOwn(ORDERS, order) ? ORDERS[order] : undefined;
  if (!turns) throw new Error(`there is no order ${order}: ${Object.keys(ORDERS).join(', ')}`);
  const variants = names.split(',').map((name) => {
    const found = VARIANTS.find((variant) => variant.name === name);
    if (!found) throw new Error(`there is no feature ${name}: ${VARIANTS.map((one) => one.name).join(', ')}`);
    return found;
  });
  if (variants.length > 2) throw new Error(`a pair has two features, not ${variants.length}`);
  return {
    variants,
    turns: turns.filter(([which, act]) => variants[which]?.make()[act]),
    isUndisturbed: order === 'after' && !names.includes(':'),
  };
}

/** The ids of all scenarios. Of those that come to the same, as for features without an end, the first. */
export function pairs(): string[] {
  const ids = new Map<string, string>();
  for (const first of VARIANTS) {
    for (const second of VARIANTS.filter(({ feature }) => feature !== first.feature)) {
      for (const order of Object.keys(ORDERS)) {
        const id = `${PAIRS}/${order}/${first.name},${second.name}`;
        const { variants, turns } = scenarioOf(id);
        // a short wait matters only before an act of the other feature
        const acts = turns.map(([which, act, wait], index) =>
          [variants[which]?.name, act, (turns[index + 1]?.[0] ?? which) === which ? '' : wait].join(),
        );
        const key = `${[first.name, second.name].sort()} ${acts.join(' ')}`;
        if (!ids.has(key)) ids.set(key, id);
      }
    }
  }
  return [...ids.values()];
}

/** What the first oracle that fails has found; empty: none fails. */
export async function play(
  { variants, turns, isUndisturbed }: Scenario,
  trace?: (line: string) => void,
): Promise<string[]> {
  const run = new Run(Object.assign({}, ...variants.map(({ feature }) => feature.created)), trace);
  for (const { feature } of variants) feature.prepare?.(run);
  const workloads = variants.map(({ make }) => make());
  let firstChange = 0;
  try {
    await run.world.workload(async () => {
      run.act('create');
      run.create();
      await run.settle();
      if (turns.length > 0) {
        run.seen.clear();
        firstChange = run.world.past.changes.length;
      }
      for (const [index, [which, act, wait]] of turns.entries()) {
        run.act(`${variants[which]?.name} ${act}s`);
        await workloads[which]?.[act]?.(run);
        if (wait === undefined || (turns[index + 1]?.[0] ?? which) === which) await run.settle();
        else if (wait > 0) await run.wait(wait);
      }
      await finish(run);
    });
    // a status may be replaced before the run's next step
    const written = run.world.past.changes
      .slice(firstChange)
      .flatMap(({ stored }) => objectsAt(stored.object, 'status', 'conditions'))
      .flatMap(({ type, reason }) => (type === 'Ready' ? [String(reason)] : []));
    const excused = new Set([
      ...run.seen,
      ...written,
      ...variants.flatMap(({ feature }) => feature.hides ?? []),
    ]);
    const unused = isUndisturbed ? variants.filter(({ feature }) => !excused.has(feature.shows)) : [];
    return unused.map(
      ({ name, feature }) => `${name} had no effect: the status never showed ${feature.shows}`,
    );
  } catch (error) {
    if (error instanceof Broken) return [error.message];
    throw error;
  }
}

/** A failed backup is repeated on schedule. */
const LONGEST_RECOVERY = HOUR + 15 * MINUTE;

/** All trouble is over. The Mysql must become Ready and Protected, for an operator that never says so would satisfy the oracles too. */
async function finish(run: Run): Promise<void> {
  const { world, client } = run;
  const expect = async (type: 'Ready' | 'Protected', isDone: () => boolean) => {
    if (await run.until(isDone, LONGEST_RECOVERY)) return;
    throw new Broken(
      `${clockTime(world.time.now)}: long after the last trouble, ${statusInWords(world, type)}`,
    );
  };
  run.act('the end');
  await expect(
    'Ready',
    () => conditionIn(world, 'Ready')?.status === 'True' && client.failingSince === undefined,
  );
  const backup = mysqlIn(world)?.spec.backup;
  if (!backup) return;
  client.isIdle = true;
  await run.wait(restorableBy(backup, world.time.now) - world.time.now + MINUTE);
  await expect('Protected', () => isProtected(world));
}
