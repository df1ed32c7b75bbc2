/** The rule for the state LockedOut, in which running members reject the operator's connections. */

import { describeMemberProblems, names } from './message-parts.ts';
import type { Rule } from './rule-types.ts';

/**
 * Matches if no group is visible and some members reject the operator's login, because a changed Secret has
 * not reached them or they have no free connection. These members may still serve as a group, so no second
 * one is bootstrapped, even if the user has accepted their loss.
 */
export const lockedOut: Rule = ({ group, members }) => {
  const closed = members.filter((view) => view.lockedOut);
  if (group || closed.length === 0) return undefined;
  const hint = closed.every(({ blocker }) => blocker)
    ? ''
    : ' A changed Secret reaches a pod within two minutes; a pod that you delete gets it at its next start. A backup lock delays the new password, and the agent’s log then names the holder.';
  return {
    state: 'LockedOut',
    message: `${names(closed)} cannot be queried, but may still be serving: ${describeMemberProblems(closed)}.${hint}`,
    transitional: true,
  };
};
