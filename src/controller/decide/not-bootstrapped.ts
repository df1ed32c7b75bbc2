/**
 * The rule for the state NotBootstrapped, and the test that distinguishes a new cluster from a full outage.
 */

import type { State } from '../../api/reasons.ts';
import type { Facts } from '../facts/facts.ts';
import { holdsData } from '../facts/member-view.ts';
import { awaitingAllMembers, describeMemberProblems } from './message-parts.ts';
import type { Rule } from './rule-types.ts';

/**
 * Waits for all members of a new cluster to respond. No group has existed and no member is known to have
 * data, but one may have the volume of an earlier cluster. Once all respond, the rules in full-outage.ts
 * bootstrap the group.
 */
export const notBootstrapped: Rule = (facts) =>
  facts.bootstrapPlan && facts.unresponsive.length > 0 && isNew(facts)
    ? {
        state: 'NotBootstrapped',
        message: `${awaitingAllMembers(facts)}: ${describeMemberProblems(facts.unresponsive)}.`,
        transitional: !facts.unresponsive.some(({ stuck }) => stuck),
      }
    : undefined;

/**
 * True if the cluster has no data to recover. If it once had a group, a member that does not respond may have
 * all the data, so the cluster does not count as new.
 */
const isNew = ({ members, unresponsive, bootstrapRecord }: Facts): boolean =>
  !members.some(holdsData) && (unresponsive.length === 0 || bootstrapRecord === undefined);

/** Returns the state to report for a cluster that has no group. */
export const stateWithoutGroup = (facts: Facts): State => (isNew(facts) ? 'NotBootstrapped' : 'FullOutage');
