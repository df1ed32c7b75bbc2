/**
 * Plans the restore of a verification so that it ends exactly at the GTID set of the live data's checksums.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { parseGtidSet } from '../../mysql/gtid.ts';
import type { BackupJobContext } from '../job/context-and-shared-paths.ts';
import { readChecksums, writeChecksums } from '../job/live-table-checksums-file.ts';
import { planRestoreToGtidSet, type RestorePlan } from './plan.ts';
import type { Unusables } from './unusable-error.ts';

/**
 * The first delay between checks of the archive. It grows, because each check reads all indexes since the
 * backup.
 */
const FIRST_DELAY_SECONDS = 1;
const MAX_DELAY_SECONDS = 30;

/**
 * Waits until the archive reaches the GTID set of the checksums, and returns the plan. Returns undefined if
 * there are no checksums or the set cannot be reached; in the second case, the reason replaces the checksums
 * in their file.
 */
export async function planForChecksums(
  job: BackupJobContext,
  unusable: Unusables,
  sleep = (seconds: number) => pause(seconds * 1_000, undefined, { signal: job.signal }),
): Promise<RestorePlan | undefined> {
  const { settings, say } = job;
  const checksums = await readChecksums(settings.volume);
  if (!checksums || 'why' in checksums) return undefined;
  const wanted = parseGtidSet(checksums.executed);
  let waited = 0;
  for (let next = FIRST_DELAY_SECONDS; ; next = Math.min(2 * next, MAX_DELAY_SECONDS)) {
    const plan = await planRestoreToGtidSet(job, wanted, unusable);
    if (!('why' in plan)) return plan;
    if (!plan.mayCome || waited >= settings.timeout) {
      await giveUpComparison(job, plan.why + (plan.mayCome ? ` after ${waited} s` : ''));
      return undefined;
    }
    if (waited === 0) say(`waiting: ${plan.why}`);
    await sleep(next);
    waited += next;
  }
}

export async function giveUpComparison({ settings, say }: BackupJobContext, why: string): Promise<void> {
  say(`the rows will not be compared: ${why}`);
  await writeChecksums(settings.volume, { why });
}
