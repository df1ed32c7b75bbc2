/** The rule for the state QuorumLost. */

import { seesMajority } from '../../mysql/group/group-from-majority-view.ts';
import type { MemberView } from '../facts/member-view.ts';
import { mayHaveServedUnseen } from '../facts/possibly-serving-members.ts';
import { describeMemberProblems, names } from './message-parts.ts';
import { adviceOnMissing } from './missing-member-advice.ts';
import type { Rule } from './rule-types.ts';
import { unknownAvailability } from './unreachable-member-messages.ts';

/**
 * Matches if members report that they are in a group, but no majority agrees. The rule waits for missing
 * members, which may have transactions that the others lack. If all members respond and still form no
 * majority, it stops Group Replication on all of them, and the next reconcile finds a FullOutage. Stopping
 * loses nothing, because a group without a majority acknowledges no write.
 */
export const quorumLost: Rule = (facts) => {
  const { group, selfReportedInGroup, unresponsive, isLongOutage } = facts;
  if (group || selfReportedInGroup.length === 0) return undefined;
  const who = `${names(selfReportedInGroup)} cannot form a majority`;
  const unsure = (mayReform(selfReportedInGroup) && !isLongOutage) || mayHaveServedUnseen(facts);
  if (unresponsive.length > 0) {
    const { transitional, wayOut } = adviceOnMissing(facts, unresponsive);
    const finding = unknownAvailability(facts) ?? `${who}.`;
    return {
      state: 'QuorumLost',
      message: `${finding} Still missing: ${describeMemberProblems(unresponsive)}.${wayOut}`,
      transitional,
      unsure,
    };
  }
  if (unsure) {
    return {
      state: 'QuorumLost',
      message: `${who} at this moment; every member answers, so the group may be about to form again.`,
      transitional: true,
      unsure,
    };
  }
  return {
    state: 'QuorumLost',
    message: `${who} although every member answers: stopping the group to bootstrap it again.`,
    transitional: true,
    actions: selfReportedInGroup.flatMap(({ member }) => (member ? [{ do: 'leave', member }] : [])),
  };
};

/**
 * True if the group may still be alive: one member sees a majority, or more than half of the members of one
 * view report that they are in some group. The member reports are from slightly different moments. During a
 * view change, some show the old view and some the new one, and the group lists a joining member before that
 * member reports so itself. A member that did not respond may only have been slow.
 */
const mayReform = (selfReportedInGroup: readonly MemberView[]): boolean =>
  selfReportedInGroup.some(({ report }) => {
    if (!report) return false;
    const up = report.peers.filter((peer) =>
      selfReportedInGroup.some((other) => other.report?.uuid === peer.uuid),
    );
    return seesMajority(report) || up.length * 2 > report.peers.length;
  });
