import { seesMajority } from '../../mysql/group/group.ts';
import type { MemberView } from '../facts/member-view.ts';
import { mayHaveServedUnseen } from '../facts/unanswered.ts';
import { awaiting } from './awaiting.ts';
import type { Rule } from './conclusion.ts';
import { names, troubles } from './sentences.ts';
import { unknownAvailability } from './unreachable.ts';

/**
 * Members say that they are in a group, but no majority agrees. A missing member may hold transactions that the others lack, so this rule waits for
 * it and names it.
 * When all members answer and can form no majority, the group is stopped everywhere, and the next reconcile is a FullOutage. Stopping loses
 * nothing: a group without a majority acknowledges no write.
 */
export const quorumLost: Rule = (facts) => {
  const { group, sayInGroup, silent, isLongOutage } = facts;
  if (group || sayInGroup.length === 0) return undefined;
  const who = `${names(sayInGroup)} cannot form a majority`;
  const unsure = (mayReform(sayInGroup) && !isLongOutage) || mayHaveServedUnseen(facts);
  if (silent.length > 0) {
    const { transitional, wayOut } = awaiting(facts, silent);
    const finding = unknownAvailability(facts) ?? `${who}.`;
    return {
      state: 'QuorumLost',
      message: `${finding} Still missing: ${troubles(silent)}.${wayOut}`,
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
    actions: sayInGroup.flatMap(({ member }) => (member ? [{ do: 'leave', member }] : [])),
  };
};

/**
 * Whether the group may still be alive. The answers are from slightly different moments. During a change of the view, some show the old view and some
 * the new one, and the others list a joining member before it says so itself. So the group may live as long as one member hears a majority, or more
 * than half of the members of one view say that they are in some group. A silent member may only have been slow.
 */
const mayReform = (sayInGroup: readonly MemberView[]): boolean =>
  sayInGroup.some(({ answer }) => {
    if (!answer) return false;
    const up = answer.peers.filter((peer) => sayInGroup.some((other) => other.answer?.uuid === peer.uuid));
    return seesMajority(answer) || up.length * 2 > answer.peers.length;
  });
