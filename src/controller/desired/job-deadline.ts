/**
 * Computes the deadline of a Job. A backup or verification needs one because a run that never starts would
 * block all later ones. It grows with the Job's volume, whose size is known before the first backup.
 */
import { MAX_BACKUP_DURATION_MS } from '../../backup/repository/manifest.ts';
import type { JobKind } from './job-step-types.ts';

const DAY_SECONDS = 24 * 3_600;
/** The bytes of its volume for which a backup gets a day. It copies them twice, at 25 MB/s or more. */
const BACKUP_BYTES_PER_DAY = 2 ** 40;
/**
 * The bytes of its volume for which a verification or an undo gets a day. Up to 40% of them may be binary
 * log, with small transactions that take 0.3 ms each to replay.
 */
const REPLAY_BYTES_PER_DAY = 250 * 2 ** 30;

/**
 * Returns the deadline in seconds, which are whole days. A restore has none, because it blocks no other Job
 * and each new one would meet the same deadline. Its steps end themselves if they hang.
 */
export function jobDeadlineSeconds(
  kind: JobKind,
  volumeBytes: number,
  cloneMibPerSecond = Number.POSITIVE_INFINITY,
): number | undefined {
  if (kind === 'restore') return undefined;
  const throttledDays = volumeBytes / (cloneMibPerSecond * 2 ** 20) / DAY_SECONDS;
  const days =
    kind === 'backup'
      ? volumeBytes / BACKUP_BYTES_PER_DAY + throttledDays
      : volumeBytes / REPLAY_BYTES_PER_DAY;
  const seconds = Math.max(1, Math.ceil(days)) * DAY_SECONDS;
  return kind === 'backup' ? Math.min(seconds, MAX_BACKUP_DURATION_MS / 1_000) : seconds;
}
