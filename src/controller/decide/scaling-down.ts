import type { MemberView } from '../facts/member-view.ts';
import { freshestOf } from '../features/lag/decide.ts';
import { announcing } from '../features/pooler/decide.ts';
import type { Rule } from './conclusion.ts';
import { names, troubles } from './sentences.ts';
import { canSwitchTo, switchTo } from './switching-over.ts';

/**
 * Fewer members are wanted. They leave the group first, the primary after a switchover where the group takes that command, and only then the
 * replicas go down. Joining comes before this rule in the list, so every member that stays is steady.
 */
export const scalingDown: Rule = (facts) => {
  const { group, size, primary } = facts;
  const doomed = facts.members.filter((view) => view.ordinal >= size);
  if (!group || doomed.length === 0) return undefined;
  const base = { state: 'ScalingDown', transitional: true } as const;
  const successor = freshestOf([facts.preferredPrimary ?? [], facts.staying].flat());
  if (primary && primary.ordinal >= size && successor && canSwitchTo(facts, successor)) {
    return {
      ...base,
      message: `${primary.name} is the primary and will be removed: switching over to ${successor.name}.`,
      actions: switchTo(facts, successor),
    };
  }
  const listed = doomed.filter((view) => view.listed);
  const leaver = listed.findLast((view) => view.inGroup && view.answer);
  const member = leaver?.member && leaver === primary ? announcing(facts, leaver.member) : leaver?.member;
  if (listed.length > 0) {
    return {
      ...base,
      message: `Waiting for ${names(listed)} to leave the group${wayOutOf(listed)}.`,
      actions: member ? [{ do: 'leave', member }] : [],
    };
  }
  return { ...base, message: `Removing ${names(doomed)}; the volumes stay.`, membership: { replicas: size } };
};

/** We cannot order out a member that is in the group but does not answer us: its pod has to be deleted. */
function wayOutOf(listed: readonly MemberView[]): string {
  const deaf = listed.filter((view) => view.pod && !view.answer);
  return deaf.length === 0 ? '' : `: ${troubles(deaf)}. If that stays so, delete the pod of ${names(deaf)}`;
}

/**
 * Fewer members are wanted before there ever was a group. A member whose volume is older than this Mysql stays until it has been asked: the
 * volume may hold transactions.
 */
export const shrinkingUnstarted: Rule = (facts) => {
  const { size, claims } = facts;
  if (facts.group || facts.bootstrapRecord) return undefined;
  const doomed = facts.members.filter((view) => view.ordinal >= size);
  const mayHoldData = claims.some(
    ({ ordinal, hasHistory }) => hasHistory && doomed.some((one) => one.ordinal === ordinal),
  );
  if (doomed.length === 0 || mayHoldData) return undefined;
  return {
    state: 'ScalingDown',
    message: `Removing ${names(doomed)}, which never were in a group.`,
    transitional: true,
    membership: { replicas: size },
  };
};
