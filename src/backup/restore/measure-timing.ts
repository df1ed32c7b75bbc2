/** Collects how long the parts of a verification took, from which the time of a restore is estimated. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { SHARED } from '../job/context-and-shared-paths.ts';
import type { RestoreTiming } from '../status/estimate-restore-time.ts';
import type { Verified } from '../status/termination-message.ts';
import { readShared } from './explain-stopped-replay.ts';

/** The part that `backup fetch` measures. Its `logMillis` are those of the download alone. */
type FetchTiming = Omit<RestoreTiming, 'otherMillis'>;

export const writeFetchTiming = (volume: string, timing: FetchTiming): Promise<void> =>
  writeFile(join(volume, SHARED.fetchTiming), JSON.stringify(timing));

/** Returns the result with its timing, unless a step of another release has not recorded its part. */
export async function withTiming(verified: Verified, volume: string): Promise<Verified> {
  const fetched = await readShared(volume, SHARED.fetchTiming);
  const [, replay, total] = /^(\d+) (\d+)$/m.exec(await readShared(volume, SHARED.adoptSeconds)) ?? [];
  if (!fetched || !total) return verified;
  const timing = JSON.parse(fetched) as FetchTiming;
  const logMillis = timing.logMillis + 1_000 * Number(replay);
  return {
    ...verified,
    timing: { ...timing, logMillis, otherMillis: 1_000 * (Number(total) - Number(replay)) },
  };
}
