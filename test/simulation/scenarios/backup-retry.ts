/**
 * Covers a fault that deletes the pod of a successful backup before the reconciler has read its result. The
 * status then goes on reporting the gap that the backup has closed, until the hourly retry takes another.
 */

import { objectsAt } from '../../../src/dev/fakes/kubernetes/index.ts';
import type { Baseline } from './oracles.ts';
import type { World } from './world.ts';

const MINUTE_MS = 60_000;
const RETRY_DELAY_MINUTES = 60;

export const awaitsBackupRetry = (world: World): boolean =>
  world.hasLostJobResult &&
  world
    .mysqls()
    .flatMap((mysql) => objectsAt(mysql, 'status', 'conditions'))
    .some(({ type, reason }) => type === 'Protected' && reason === 'Gap');

/** Advances the clock by one timer for each minute, because the simulation does not wait for distant ones. */
export async function passRetryDelay(world: World): Promise<void> {
  world.trace('==    an hour passes');
  for (let minute = 0; minute < RETRY_DELAY_MINUTES; minute += 1) {
    world.time.after(MINUTE_MS, () => undefined);
    await world.run(MINUTE_MS);
  }
}

/**
 * Allows one more unscheduled backup than the fault-free run has. The Jobs of the earlier ones expire within
 * the hour, and so does the Job of the first backup, which precedes the scenario.
 */
export function withBackupRetry(baseline: Baseline): Baseline {
  const retried = Object.entries(baseline.counts)
    .filter(([what]) => /^added jobs .*-backup-<cause>$/.test(what))
    .flatMap(([what, count]) => [
      [what, count + 1],
      [what.replace('added', 'deleted'), count + 1],
    ]);
  return { ...baseline, counts: { ...baseline.counts, ...Object.fromEntries(retried) } };
}
