/** The rule for the state Hibernating, which stops all members when `spec.size` is 0. */

import { millisOf } from '../../api/timestamp.ts';
import { countWithNoun } from '../../util/count-with-noun.ts';
import type { Facts } from '../facts/facts.ts';
import { isBucketDamaged } from '../features/backup/facts-bucket-check.ts';
import { shutdownStep } from './archive-before-shutdown.ts';
import { describeMemberProblems, names } from './message-parts.ts';
import type { Rule } from './rule-types.ts';

/**
 * The maximum time that hibernation waits for the last writes to be archived. It is short because users
 * expect a prompt stop, and the volumes keep any writes that were not archived.
 */
const ARCHIVE_TIMEOUT_MS = 120_000;
/**
 * The maximum time that hibernation waits for a backup that replaces lost objects, besides twice the duration
 * of the last backup. A node may first have to be provisioned for the Job.
 */
const BACKUP_TIMEOUT_MS = 900_000;

/** Returns the milliseconds since the shutdown began, as of the time `at`. */
function shutdownAge({ observed: { mysql } }: Facts, at: number): number {
  const { shutdown } = mysql.status ?? {};
  return shutdown?.generation === mysql.metadata.generation ? at - millisOf(shutdown.since) : 0;
}

/**
 * Returns the timeout of the wait for a backup that replaces objects which the bucket has lost. Returns
 * undefined if no such backup is needed, or if it has failed or timed out.
 */
function backupTimeoutMs(facts: Facts): number | undefined {
  const { primary, protection, at } = facts;
  const { lastSuccessfulBackup: good, lastFailedBackup: failed } = protection.status ?? {};
  if (!primary || !good || !isBucketDamaged(facts)) return undefined;
  if (millisOf(failed?.time) > millisOf(good.time)) return undefined;
  const timeoutMs = BACKUP_TIMEOUT_MS + 2_000 * (good.seconds ?? 0);
  return shutdownAge(facts, at.getTime()) < timeoutMs ? timeoutMs : undefined;
}

/**
 * Returns the timeout of the wait for the archiver. It starts anew when a Job ends during the shutdown,
 * because the bucket must be checked again for a new backup.
 */
const archiveTimeoutMs = (facts: Facts): number =>
  ARCHIVE_TIMEOUT_MS + Math.max(0, shutdownAge(facts, millisOf(facts.protection.status?.seenUntil)));

/**
 * Matches if `spec.size` is 0 and members still run. Their last writes are archived first, because only the
 * bucket can be read during hibernation. Then one apply scales the StatefulSet to 0 and records its previous
 * replica count. On resuming, all of those members come back before the bootstrap member is chosen (state
 * Starting).
 */
export const hibernating: Rule = (facts) => {
  const { size, replicas, sizeBeforeStop = 0, memberViews } = facts;
  if (size !== 0) return undefined;
  if (replicas > 0) {
    const forBackup = backupTimeoutMs(facts);
    const { waitsFor, ...step } = shutdownStep(facts, forBackup ?? archiveTimeoutMs(facts));
    if (forBackup !== undefined) {
      const minutes = Math.ceil(forBackup / 60_000);
      const message = `The bucket has lost objects. Waiting for a new backup, for ${countWithNoun(minutes, 'minute')} at most. Then the members stop.`;
      return { ...step, state: 'Hibernating', message, transitional: true };
    }
    if (waitsFor) {
      const message = `Waiting until ${waitsFor}, for two minutes at most. Then the members stop.`;
      return { ...step, state: 'Hibernating', message, transitional: true };
    }
    return {
      ...step,
      state: 'Hibernating',
      message: `Stopping ${countWithNoun(replicas, 'member')}; the data is kept.`,
      transitional: true,
      // Keep a higher count that was recorded earlier. Replicas that were raised by hand since then do not
      // show how many volumes have data.
      membership: { replicas: 0, sizeBeforeStop: Math.max(replicas, sizeBeforeStop) },
    };
  }
  const stuck = memberViews.filter((view) => view.stuck);
  return {
    state: 'Hibernating',
    message: `Waiting for ${names(memberViews)} to end${stuck.length > 0 ? `: ${describeMemberProblems(stuck)}` : ''}.`,
    transitional: stuck.length < memberViews.length,
  };
};
