/** The rule for the state Hibernating, which stops all members when `spec.size` is 0. */

import { shutdownStep } from './archive-before-shutdown.ts';
import { describeMemberProblems, names } from './message-parts.ts';
import type { Rule } from './rule-types.ts';

/**
 * The maximum time that hibernation waits for the last writes to be archived. It is short because users
 * expect a prompt stop, and the volumes keep any writes that were not archived.
 */
const ARCHIVE_TIMEOUT_MS = 120_000;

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
    const { waitsFor, ...step } = shutdownStep(facts, ARCHIVE_TIMEOUT_MS);
    if (waitsFor) {
      const message = `Waiting until ${waitsFor}, for two minutes at most. Then the members stop.`;
      return { ...step, state: 'Hibernating', message, transitional: true };
    }
    return {
      ...step,
      state: 'Hibernating',
      message: `Stopping ${replicas} members; their volumes stay.`,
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
