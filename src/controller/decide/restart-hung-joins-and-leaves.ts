/** The rule that restarts members which hang while leaving or joining a group that no longer exists. */

import { names } from './message-parts.ts';
import { stateWithoutGroup } from './not-bootstrapped.ts';
import type { Rule } from './rule-types.ts';

/**
 * Restarts mysqld on members that wait for a group that is gone (docs/adr/0038). They block the bootstrap: a
 * member that is leaving cannot report, and one that is joining cannot bootstrap. The rule never matches
 * while a group may still exist, because that group could need them for its majority.
 */
export const restartingHung: Rule = (facts) => {
  const { bootstrapPlan, unresponsive } = facts;
  if (!bootstrapPlan) return undefined;
  // Members that do not respond for an unknown reason may still form a group.
  if (unresponsive.some(({ busy }) => !busy)) return undefined;
  const { bootstrapMember } = bootstrapPlan;
  const leaving = unresponsive.filter(({ busy }) => busy === 'leaving');
  const hung = [...leaving, ...(bootstrapMember?.report.joining ? [bootstrapMember] : [])].filter(
    ({ agent }) => agent,
  );
  if (hung.length === 0) return undefined;
  return {
    state: stateWithoutGroup(facts),
    message: `Group Replication on ${names(hung)} waits for a group that is gone: restarting mysqld there, unless the member still sees a majority.`,
    transitional: true,
    actions: hung.flatMap(({ member }) => (member ? [{ do: 'cancel', member }] : [])),
  };
};
