/** Reports the members that load their buffer pool, and the planned changes that wait for them. */
import type { Rule } from '../../decide/rule-types.ts';
import type { Facts } from '../../facts/facts.ts';
import { readersOf } from '../lag/decide.ts';
import { isWarming } from './facts.ts';

/** Returns a sentence for each secondary that gets no reads yet, or an empty string if there is none. */
export const warmUpMessage = (facts: Facts): string =>
  facts.online
    .filter((view) => isWarming(view) && view !== facts.primary && !readersOf(facts).includes(view))
    .map(({ name, warming }) => `${name} gets no reads until it has loaded its buffer pool (${warming} %).`)
    .join(' ');

/**
 * Reports a rollout or a switchover that waits for a buffer pool. The member's agent notifies the reconciler
 * when the load ends. The rule comes late, so that the wait hides no other problem.
 */
export const awaitingWarmPool: Rule = ({ staying, primary, preferredPrimary }) => {
  const isRollout = staying.some(({ outdated }) => outdated);
  const awaited = staying.find(
    (view) => isWarming(view) && view !== primary && (isRollout || view === preferredPrimary),
  );
  if (!awaited) return undefined;
  const change = isRollout ? 'rolling update' : 'switchover';
  return {
    state: isRollout ? 'RollingOut' : 'SwitchingOver',
    message: `The ${change} waits for at most an hour until ${awaited.name} has loaded its buffer pool. To go on now, run SET GLOBAL innodb_buffer_pool_load_abort = ON there.`,
    transitional: true,
  };
};
