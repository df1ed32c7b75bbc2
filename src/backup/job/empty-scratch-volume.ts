/**
 * Empties a Job's scratch volume if MYSQL_EMPTY_SCRATCH requests it
 * (src/controller/desired/job-scratch-volume-cleanup.ts). job.sh does the same for scripts.
 */
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { SHARED } from './context-and-shared-paths.ts';
import { volumeIn } from './settings.ts';

/**
 * Removes the copied data and the Job's files, if requested. Never throws, so that a failed cleanup does not
 * change the Job's result.
 */
export function emptyScratch(env: NodeJS.ProcessEnv, exitCode: number, say: (text: string) => void): void {
  const when = env.MYSQL_EMPTY_SCRATCH;
  const isRequested = when === 'always' || (when === 'on-failure' && exitCode !== 0);
  // A `data` folder marks a member's volume, which must never be emptied.
  if (!isRequested || existsSync(join(volumeIn(env), 'data'))) return;
  for (const folder of [SHARED.copy, 'job']) {
    try {
      rmSync(join(volumeIn(env), folder), { recursive: true, force: true, maxRetries: 3 });
    } catch (error) {
      say(`data may remain on the scratch volume: ${error}`);
    }
  }
}
