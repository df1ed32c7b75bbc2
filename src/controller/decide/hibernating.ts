import type { Rule } from './conclusion.ts';
import { names, troubles } from './sentences.ts';
import { shutdownStep } from './shutdown.ts';

/** Milliseconds. Nobody wants to wait long for a cluster to hibernate, and its volumes keep what is not archived. */
const TIMEOUT = 120_000;

/**
 * `spec.size` is 0 and members still run. Their last writes go to the bucket first: while the cluster sleeps, nobody can read them anywhere else. Then the
 * replicas go to 0, and their number is noted in the same apply. Waking brings all members back before it judges which one has every transaction
 * (Starting).
 */
export const hibernating: Rule = (facts) => {
  const { size, replicas, sizeBeforeStop = 0, memberViews } = facts;
  if (size !== 0) return undefined;
  if (replicas > 0) {
    const { waitsFor, ...step } = shutdownStep(facts, TIMEOUT);
    if (waitsFor) {
      const message = `Waiting until ${waitsFor}, for two minutes at most. Then the members stop.`;
      return { ...step, state: 'Hibernating', message, transitional: true };
    }
    return {
      ...step,
      state: 'Hibernating',
      message: `Stopping ${replicas} members; their volumes stay.`,
      transitional: true,
      // an earlier, higher note stays: replicas that somebody raised by hand meanwhile say nothing about the data
      membership: { replicas: 0, sizeBeforeStop: Math.max(replicas, sizeBeforeStop) },
    };
  }
  const stuck = memberViews.filter((view) => view.stuck);
  return {
    state: 'Hibernating',
    message: `Waiting for ${names(memberViews)} to end${stuck.length > 0 ? `: ${troubles(stuck)}` : ''}.`,
    transitional: stuck.length < memberViews.length,
  };
};
