import type { Rule } from './conclusion.ts';
import { names, troubles } from './sentences.ts';

/**
 * Members run and do not let us in: a changed Secret has not reached them yet, or they take no more connections. They may be the group, so
 * no group is started, even if the user accepted a loss: it could be a second group beside one that still serves.
 */
export const lockedOut: Rule = ({ group, members }) => {
  const closed = members.filter((view) => view.lockedOut);
  if (group || closed.length === 0) return undefined;
  const hint = closed.every(({ blocker }) => blocker)
    ? ''
    : ' A changed Secret reaches a pod within two minutes; one that is deleted takes it at its next start.';
  return {
    state: 'LockedOut',
    message: `${names(closed)} cannot be queried, but may still be serving: ${troubles(closed)}.${hint}`,
    transitional: true,
  };
};
