import { compareVersions, mayBeMadePrimary } from '../../mysql/dialect.ts';
import { isOfDisk } from '../../mysql/protocol/blocker.ts';
import type { Action } from '../actions/action.ts';
import type { Facts } from '../facts/facts.ts';
import type { MemberView } from '../facts/member-view.ts';
import { announcing } from '../features/pooler/decide.ts';
import type { Rule } from './conclusion.ts';
import { names } from './sentences.ts';

/** `spec.primary` names another ONLINE member than the primary: a planned switchover, without failed writes. */
export const switchingOver: Rule = (facts) => {
  const { preferredPrimary: target, primary } = facts;
  if (!target || !primary || target.ordinal === primary.ordinal) return undefined;
  // it could not commit: storageDegraded tells why
  if (isOfDisk(target.blocker)) return undefined;
  // nobody could write until it has caught up: replicaLagging tells so
  if (target.lag.isLagging) return undefined;
  if (target.answer && !canSwitchTo(facts, target)) {
    return {
      state: 'SwitchingOver',
      message: whyNot(target, target.answer.version, facts),
      transitional: false,
    };
  }
  return {
    state: 'SwitchingOver',
    message: `Making ${target.name} the primary instead of ${primary.name}.`,
    transitional: true,
    actions: switchTo(facts, target),
  };
};

/** Where an image is a tag that moves, the pods may go on running different versions. */
function whyNot({ name }: MemberView, version: string, { online, primary }: Facts): string {
  const older = online.filter(({ answer }) => answer && compareVersions(answer.version, version) < 0);
  return older.length === 0
    ? `${name} cannot be made the primary on command in MySQL ${version}: without ${primary?.name} the group elects another one.`
    : `${name} runs MySQL ${version} and cannot be the primary while ${names(older)} ${older.length === 1 ? 'is' : 'are'} older: a pod that is deleted gets the image as it is now.`;
}

/** Whether the group would take the command: a group of several versions only accepts a primary of the lowest one. */
export const canSwitchTo = (facts: Facts, target: MemberView): boolean =>
  target.answer !== undefined &&
  mayBeMadePrimary(
    target.answer.version,
    facts.online.flatMap(({ answer }) => answer?.version ?? []),
  );

/** The order is given through the primary when it answers, else through the target itself. */
export function switchTo(facts: Facts, target: MemberView): readonly Action[] {
  const via = facts.primary?.answer ? facts.primary.member : target.member;
  return target.answer && target.member && via
    ? [{ do: 'setPrimary', via: announcing(facts, via), target: target.member, uuid: target.answer.uuid }]
    : [];
}
