/** The step of a verification that reads the live data. Whatever goes wrong with the members, the backup is still verified. */
import { setTimeout as pause } from 'node:timers/promises';
import { onMember } from '../../mysql/sql/member.ts';
import { killsSettled } from '../../mysql/sql/session.ts';
import { messageOf } from '../../util/message-of.ts';
import { targetOf } from '../full/ask.ts';
import { findDonors } from '../full/check.ts';
import { type Checksums, type NotCompared, writeChecksums } from '../job/checksums.ts';
import type { Job } from '../job/job.ts';
import { addressOf } from '../job/settings.ts';
import { liveChecksums } from './live.ts';

/** Each reads all rows. */
const ATTEMPTS = 2;
/** Milliseconds: the deadline of the Job. */
const SESSION_TIMEOUT = 24 * 3_600_000;

export async function checksum(job: Job): Promise<undefined> {
  const checksums = await withRetry((attempt) => ofAMember(job, attempt), job).finally(killsSettled);
  await writeChecksums(job.settings.volume, checksums);
}

/** DDL or a failover may spoil an attempt. */
export async function withRetry(
  take: (attempt: number) => Promise<Checksums>,
  { say, signal }: Pick<Job, 'say' | 'signal'>,
): Promise<Checksums | NotCompared> {
  let doubtful: Checksums | undefined;
  let why = '';
  for (let attempt = 0; attempt < ATTEMPTS; attempt += 1) {
    try {
      const checksums = await take(attempt);
      say(`took checksums of ${checksums.tables.length} tables at ${checksums.executed}`);
      if (!checksums.hadDdl) return checksums;
      say('DDL ran meanwhile');
      doubtful = checksums;
    } catch (error) {
      signal.throwIfAborted();
      why = `the live data could not be read: ${messageOf(error)}`;
      say(why);
    }
  }
  return doubtful ?? { why };
}

async function ofAMember(job: Job, attempt: number): Promise<Checksums> {
  const { settings, clock, say, signal } = job;
  // secondaries come first
  const { donors } = await findDonors(job);
  const donor = donors[attempt < donors.length - 1 ? attempt : 0] ?? '';
  say(`taking checksums on ${donor}`);
  const target = { ...(await targetOf(addressOf(donor), settings)), replyLimit: Number.POSITIVE_INFINITY };
  return liveChecksums({
    clock,
    say,
    sleep: (milliseconds) => pause(milliseconds, undefined, { signal }),
    inSession: (work) => onMember(target, SESSION_TIMEOUT, signal, ({ server }) => work(server)),
  });
}
