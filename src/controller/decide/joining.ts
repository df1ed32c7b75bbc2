/** The rules for the state Joining, in which a group exists but not every member is ONLINE in it. */

import { isLaterView } from '../../mysql/group/group-from-majority-view.ts';
import { isCloneUnderWay } from '../facts/clones-in-progress.ts';
import type { Facts } from '../facts/facts.ts';
import { isInJoinBackoff, isRepeatedlyRefused, isStuckApplying } from '../facts/join-backoff.ts';
import type { MemberView } from '../facts/member-view.ts';
import { canCloneFrom } from '../facts/rebuild-eligibility.ts';
import { describeMemberProblems, names } from './message-parts.ts';
import type { Rule } from './rule-types.ts';

/**
 * Requeues if a member that the majority does not list reports a later view ID of the same group. Its report
 * was then read after the others, as happens because MySQL 5.7 delays its response while it starts or stops
 * replication. Compared with the older reports, the member would wrongly seem to be in another group, or to
 * have errant transactions.
 */
export const awaitingConsistentView: Rule = ({ group, selfReportedInGroup }) => {
  if (!group) return undefined;
  const ahead = selfReportedInGroup.filter(
    ({ listed, report }) => !listed && report?.viewId && isLaterView(report.viewId, group.viewId),
  );
  return ahead.length === 0
    ? undefined
    : {
        state: 'Joining',
        message: `Asking all members again: ${names(ahead)} reported a newer view of the group than the others.`,
        transitional: true,
        unsure: true,
      };
};

/**
 * Makes a member leave if it reports a different group than the majority, as after a pause or a network
 * partition. Leaving also fences the member. Only members that report ONLINE are affected, because a joining
 * member may already report the new view while the others still report the old one.
 */
export const removingStray: Rule = ({ group, selfReportedInGroup }) => {
  if (!group) return undefined;
  const strays = selfReportedInGroup.filter((view) => !view.listed && view.report?.state === 'ONLINE');
  const stray = strays.find((view) => view.member);
  return stray?.member
    ? {
        state: 'Joining',
        message: `${names(strays)} reports a different group than the majority: rejoining it.`,
        transitional: true,
        actions: [{ do: 'leave', member: stray.member }],
      }
    : undefined;
};

/**
 * Repeats the clone of a member that cannot join because an interrupted clone erased its data. Members are
 * cloned one at a time. The user's consent is not needed, since such a member has nothing left to save.
 */
export const retryingClone: Rule = (facts) => {
  const due = facts.staying.filter(
    (view) => view.halfCloned && !view.deleting && !isInJoinBackoff(view.report),
  );
  for (const half of due) {
    const { member } = half;
    const donor = donorFor(half, facts)?.member;
    if (member && donor)
      return {
        state: 'Joining',
        message: `${member.name} lost its data to an interrupted clone: cloning it again.`,
        transitional: true,
        actions: isCloneUnderWay(facts) ? [] : [{ do: 'rebuild', member, donor }],
      };
  }
  return undefined;
};

/**
 * Returns a healthy member from which `view` can clone. During an upgrade, only some members run the same
 * MySQL release series, or none.
 */
const donorFor = (view: MemberView, { donor, online, differing }: Facts): MemberView | undefined =>
  [donor, ...online].find((one) => one?.steady && canCloneFrom(one, view) && !differing.includes(one));

/**
 * Matches if a group exists, but a member is not yet ONLINE in it or it has no primary. The rule only
 * reports: the step `join` in steps-safe-in-any-state.ts sends the commands. Later rules can assume that
 * every member within spec.size is ONLINE.
 */
export const joining: Rule = ({ group, staying, primary, follow }) => {
  if (!group) return undefined;
  const absent = staying.filter((view) => !view.steady);
  if (absent.length === 0) {
    return primary
      ? undefined
      : { state: 'Joining', message: 'Waiting for the group to elect a primary.', transitional: true };
  }
  const message = `Waiting for ${names(absent)} to be ONLINE: ${describeMemberProblems(absent)}.`;
  if (primary && absent.every(({ listed, report }) => !listed && isStuckApplying(report)))
    return {
      state: 'Joining',
      message: `${message} Retrying every hour, or when you delete the pod.`,
      transitional: false,
    };
  if (follow?.holdsJoins)
    return {
      state: 'Joining',
      message: `${message} The primary first finishes the transactions that it applies in parallel.`,
      transitional: true,
    };
  const refused = absent.every(
    ({ inGroup, report }) => !inGroup && !report?.cloning && isRepeatedlyRefused(report),
  );
  return refused && primary
    ? { state: 'Joining', message: `${message} Retrying every few minutes.`, transitional: false }
    : { state: 'Joining', message, transitional: true };
};
