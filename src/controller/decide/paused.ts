/** The rule for the state Paused. */

import { serviceSelectorPatches } from '../features/sleep/decide-service-selectors.ts';
import { resumeWrites } from './archive-before-shutdown.ts';
import type { Rule } from './rule-types.ts';

/** Matches if `spec.paused` is true. The operator then makes no changes, but keeps the status up to date. */
export const paused: Rule = (facts) => {
  if (!facts.spec.paused) return undefined;
  const { sleepRecord } = facts.observed;
  return {
    state: 'Paused',
    message: `spec.paused is true: nothing is changed until it is false again.${sleepRecord ? ' Until then no connection wakes it.' : ''}`,
    transitional: false,
    allowedWork: 'none',
    // If the pause has cancelled a sleep or a hibernation, route the clients back to the members and allow
    // writes again.
    actions: sleepRecord ? [] : [...serviceSelectorPatches(facts), ...resumeWrites(facts)],
  };
};
