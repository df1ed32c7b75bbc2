import { route } from '../features/sleep/decide-routes.ts';
import type { Rule } from './conclusion.ts';
import { resumeWrites } from './shutdown.ts';

/** `spec.paused`: nothing is changed, and the status goes on telling what is there. */
export const paused: Rule = (facts) => {
  if (!facts.spec.paused) return undefined;
  const { sleepNote } = facts.observed;
  return {
    state: 'Paused',
    message: `spec.paused is true: nothing is changed until it is false again.${sleepNote ? ' Until then no connection wakes it.' : ''}`,
    transitional: false,
    allowedWork: 'none',
    // the pause has called off a sleep or a hibernation, and the clients must get their members back
    actions: sleepNote ? [] : [...route(facts), ...resumeWrites(facts)],
  };
};
