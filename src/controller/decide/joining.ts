import { isLaterView } from '../../mysql/group/group.ts';
import { isCloneUnderWay } from '../facts/clones.ts';
import type { Facts } from '../facts/facts.ts';
import type { MemberView } from '../facts/member-view.ts';
import { canCloneFrom } from '../facts/rebuilds.ts';
import { isRefusedAgainAndAgain, isStuckApplying, mustWait } from '../facts/refusals.ts';
import type { Rule } from './conclusion.ts';
import { names, troubles } from './sentences.ts';

/**
 * A member outside the majority's view tells of a later view of the same group. Its answer is newer than those of the others: 5.7 answers nobody
 * while it starts or stops replication. Judged together, they would make it a stray, or its newest transactions errant. So all are asked again.
 */
export const askingAgain: Rule = ({ group, sayInGroup }) => {
  if (!group) return undefined;
  const ahead = sayInGroup.filter(
    ({ listed, answer }) => !listed && answer?.viewId && isLaterView(answer.viewId, group.viewId),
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
 * A member believes in another group than the majority's: it was paused and woke up, or it lost a split. It is told to leave, which also
 * fences it. Only a member that says ONLINE is told so. A member that is just joining may already
 * report the new view, while the answers of the others still show the old one.
 */
export const removingStray: Rule = ({ group, sayInGroup }) => {
  if (!group) return undefined;
  const strays = sayInGroup.filter((view) => !view.listed && view.answer?.state === 'ONLINE');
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
 * A clone that did not end has dropped the data of its member, which cannot join with the rest. It is cloned anew, one member at a time,
 * without asking: it holds nothing that anybody would want to look at first.
 */
export const cloningAnew: Rule = (facts) => {
  const due = facts.staying.filter((view) => view.halfCloned && !view.deleting && !mustWait(view.answer));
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

/** During an upgrade, only some members are of its series, or none. */
const donorFor = (view: MemberView, { donor, online, differing }: Facts): MemberView | undefined =>
  [donor, ...online].find((one) => one?.steady && canCloneFrom(one, view) && !differing.includes(one));

/**
 * There is a group, but a member is not ONLINE in it yet, or the group has no primary at this moment. The non-disruptive step `join` gives the commands to join
 * (non-disruptive.ts). The rules after this one may count on every member that stays.
 */
export const joining: Rule = ({ group, staying, primary, follow }) => {
  if (!group) return undefined;
  const absent = staying.filter((view) => !view.steady);
  if (absent.length === 0) {
    return primary
      ? undefined
      : { state: 'Joining', message: 'Waiting for the group to elect a primary.', transitional: true };
  }
  const message = `Waiting for ${names(absent)} to be ONLINE: ${troubles(absent)}.`;
  if (primary && absent.every(({ listed, answer }) => !listed && isStuckApplying(answer)))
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
  const refused = absent.every(({ inGroup, answer }) => !inGroup && isRefusedAgainAndAgain(answer));
  return refused && primary
    ? { state: 'Joining', message: `${message} Retrying every few minutes.`, transitional: false }
    : { state: 'Joining', message, transitional: true };
};
