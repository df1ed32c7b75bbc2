/**
 * The `backup checksum` step of a verification, which takes checksums of the live data. If the members cannot
 * be read, the backup is still verified, without the comparison.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { withMemberSession } from '../../mysql/sql/member-session.ts';
import { killsSettled } from '../../mysql/sql/session.ts';
import { countWithNoun } from '../../util/count-with-noun.ts';
import { messageOf } from '../../util/error-message.ts';
import { findDonors } from '../full/preflight.ts';
import { targetOf } from '../full/query-members.ts';
import type { BackupJobContext } from '../job/context-and-shared-paths.ts';
import { type Checksums, type NotCompared, writeChecksums } from '../job/live-table-checksums-file.ts';
import { addressOf } from '../job/settings.ts';
import { liveChecksums } from './live-checksums.ts';

/** The maximum number of attempts to take the checksums. It is low because each attempt reads all rows. */
const MAX_ATTEMPTS = 2;
/**
 * The timeout of the checksum session in milliseconds. It does not grow with the data, because the member
 * keeps the old version of each changed row for as long as the snapshot is open.
 */
const SESSION_TIMEOUT_MS = 24 * 3_600_000;
const TOO_LARGE =
  'the live data cannot be read within 24 hours, and the member must not keep a snapshot for longer';

export async function checksumLiveData(job: BackupJobContext): Promise<undefined> {
  const checksums = await withRetry((attempt) => checksumsOfDonor(job, attempt), job).finally(killsSettled);
  await writeChecksums(job.settings.volume, checksums);
}

/**
 * Takes the checksums, and retries if DDL or an error such as a failover spoils the attempt. If no attempt is
 * clean, returns the checksums taken during DDL, or else the reason why there are none.
 */
export async function withRetry(
  take: (attempt: number) => Promise<Checksums>,
  { clock, say, signal }: Pick<BackupJobContext, 'clock' | 'say' | 'signal'>,
): Promise<Checksums | NotCompared> {
  let doubtful: Checksums | undefined;
  let why = '';
  for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt += 1) {
    const began = clock().getTime();
    try {
      const checksums = await take(attempt);
      say(`took checksums of ${countWithNoun(checksums.tables.length, 'table')} at ${checksums.executed}`);
      if (!checksums.hadDdl) return checksums;
      say('DDL ran while the checksums were taken');
      doubtful = checksums;
    } catch (error) {
      signal.throwIfAborted();
      const hasTimedOut = clock().getTime() - began >= SESSION_TIMEOUT_MS;
      why = hasTimedOut ? TOO_LARGE : `the live data could not be read: ${messageOf(error)}`;
      say(why);
      if (hasTimedOut) break;
    }
  }
  return doubtful ?? { why };
}

async function checksumsOfDonor(job: BackupJobContext, attempt: number): Promise<Checksums> {
  const { settings, clock, say, signal } = job;
  // Secondaries come first in the list. A retry moves to the next donor unless that is the last one, which is
  // usually the primary.
  const { donors } = await findDonors(job);
  const donor = donors[attempt < donors.length - 1 ? attempt : 0] ?? '';
  say(`taking checksums on ${donor}`);
  const target = { ...(await targetOf(addressOf(donor), settings)), replyLimit: Number.POSITIVE_INFINITY };
  return liveChecksums({
    clock,
    say,
    sleep: (milliseconds) => pause(milliseconds, undefined, { signal }),
    inSession: (work) => withMemberSession(target, SESSION_TIMEOUT_MS, signal, ({ server }) => work(server)),
  });
}
