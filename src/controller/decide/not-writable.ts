/** A group that is whole, and still cannot commit everywhere. The member agent wakes the function when that ends. */

import { identityOf } from '../../kubernetes/cluster.ts';
import { isOfDisk } from '../../mysql/protocol/blocker.ts';
import { andMore } from '../../util/and-more.ts';
import { isReadOnlyPrimary } from '../facts/blocked.ts';
import type { MemberView } from '../facts/member-view.ts';
import type { Rule } from './conclusion.ts';
import { blockers } from './sentences.ts';
import { canSwitchTo, switchingOver } from './switching-over.ts';

/**
 * `spec.primary` names another member, and the usual switchover would never come. A primary without a free connection does not answer, so the command
 * goes through its successor. One whose commits wait for its disk cannot hand over at all: its pod is deleted, and the others elect a primary. They
 * must be a sound majority without it, so they have every acknowledged write.
 */
export const leavingBlockedPrimary: Rule = (facts) => {
  const { primary, preferredPrimary: target, members } = facts;
  if (!primary?.pod || primary.deleting || !target || target.ordinal === primary.ordinal) return undefined;
  if (facts.settings.keepsPrimary) return undefined;
  const others = members.filter(({ ordinal }) => ordinal !== primary.ordinal);
  const canCarryOn = others.length >= 2 && others.every(({ steady, blocker }) => steady && !blocker);
  if (!canCarryOn || !canSwitchTo(facts, target)) return undefined;
  if (primary.blocker === 'TooManyConnections' && primary.lockedOut) return switchingOver(facts);
  if (!isOfDisk(primary.blocker)) return undefined;
  return {
    state: 'SwitchingOver',
    message: `${primary.name} cannot hand over while it cannot write to its volume: restarting it, so that the others elect a primary.`,
    transitional: true,
    actions: [{ do: 'delete', target: identityOf('Pod', primary.pod) }],
  };
};

/** Nothing is undone here: whoever locked the primary or set it read-only may have a reason. */
export const notWritable: Rule = ({ primary, readOnly }) => {
  if (primary?.blocker)
    return {
      state: 'NotWritable',
      message: `${blockers([primary])}${lockHolders(primary)}`,
      transitional: false,
    };
  return primary && !readOnly && isReadOnlyPrimary(primary.answer)
    ? {
        state: 'Joining',
        message: `Waiting for the primary ${primary.name} to become writable.`,
        transitional: true,
      }
    : undefined;
};

const MOST_NAMED = 3;

/** Without ages, as this state can last. */
function lockHolders({ blocker, answer }: MemberView): string {
  const holders = (answer?.activities ?? [])
    .filter(({ kind, statement }) => kind === 'lock' || statement === 'FLUSH')
    .map(({ id, user }) => `${id} of ${user}`)
    .sort();
  return blocker === 'GlobalReadLock' && holders.length > 0
    ? ` Sessions that hold or ask for locks: ${andMore(holders.slice(0, MOST_NAMED), holders.length)}.`
    : '';
}

/** Such a secondary stays ONLINE and falls behind. */
export const storageDegraded: Rule = ({ online }) => {
  const failing = online.filter(({ blocker }) => isOfDisk(blocker));
  return failing.length === 0
    ? undefined
    : { state: 'StorageDegraded', message: blockers(failing), transitional: false };
};
