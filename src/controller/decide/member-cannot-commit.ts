/**
 * The rules for a complete group in which a member cannot commit, for example because its volume is full. The
 * member agent triggers a reconcile when the problem ends.
 */

import { identityOf } from '../../kubernetes/client-interface.ts';
import { isDiskBlocker } from '../../mysql/agent-protocol/write-blocker-reasons.ts';
import { abbreviateList } from '../../util/abbreviate-list.ts';
import type { MemberView } from '../facts/member-view.ts';
import { isReadOnlyPrimary } from '../facts/write-blockers.ts';
import { STALLED } from '../features/disk/facts.ts';
import { describeWriteBlockers } from './message-parts.ts';
import type { Rule } from './rule-types.ts';
import { canSwitchTo, switchingOver } from './switching-over.ts';

/**
 * Moves the primary role when `spec.primary` names another member but the primary is too blocked for a normal
 * switchover. If the primary has no free connection, the command is sent through its successor. If its
 * commits wait for its disk, it cannot hand over at all, so its pod is deleted and the others elect a
 * primary. The others must form a healthy majority, which ensures that they have every acknowledged write.
 */
export const leavingBlockedPrimary: Rule = (facts) => {
  const { primary, preferredPrimary: target, members } = facts;
  if (!primary?.pod || primary.deleting || !target || target.ordinal === primary.ordinal) return undefined;
  if (facts.settings.keepsPrimary) return undefined;
  const others = members.filter(({ ordinal }) => ordinal !== primary.ordinal);
  const canCarryOn =
    others.length >= 2 &&
    others.every(({ steady, blocker, disk }) => steady && !blocker && disk !== 'Stalled');
  if (!canCarryOn || !canSwitchTo(facts, target)) return undefined;
  if (primary.blocker === 'TooManyConnections' && primary.lockedOut) return switchingOver(facts);
  if (!isDiskBlocker(primary.blocker)) return undefined;
  return {
    state: 'SwitchingOver',
    message: `${primary.name} cannot hand over while it cannot write to its volume: restarting it, so that the others elect a primary.`,
    transitional: true,
    actions: [{ do: 'delete', target: identityOf('Pod', primary.pod) }],
  };
};

/**
 * Reports why the primary does not accept writes. The rule repairs nothing, because an administrator may have
 * locked the primary or made it read-only on purpose.
 */
export const notWritable: Rule = ({ primary, readOnly }) => {
  if (primary?.blocker)
    return {
      state: 'NotWritable',
      message: `${describeWriteBlockers([primary])}${lockHolders(primary)}`,
      transitional: false,
    };
  return primary && !readOnly && isReadOnlyPrimary(primary.report)
    ? {
        state: 'Joining',
        message: `Waiting for the primary ${primary.name} to become writable.`,
        transitional: true,
      }
    : undefined;
};

const MAX_NAMED = 3;

/**
 * Returns a sentence that lists the sessions behind a global read lock. It omits their ages, which would keep
 * changing the status while the lock lasts.
 */
function lockHolders({ blocker, report }: MemberView): string {
  const holders = (report?.activities ?? [])
    .filter(({ kind, statement }) => kind === 'lock' || statement === 'FLUSH')
    .map(({ id, user }) => `${id} of ${user}`)
    .sort();
  return blocker === 'GlobalReadLock' && holders.length > 0
    ? ` Sessions that hold or ask for locks: ${abbreviateList(holders.slice(0, MAX_NAMED), holders.length)}.`
    : '';
}

/**
 * Reports members whose volume is full, fails or hangs. A secondary with such a volume stays ONLINE but falls
 * behind.
 */
export const storageDegraded: Rule = ({ online }) => {
  const message = online
    .flatMap((view) => {
      if (isDiskBlocker(view.blocker)) return describeWriteBlockers([view]);
      return view.disk === 'Stalled' ? `${view.name} ${STALLED}.` : [];
    })
    .join(' ');
  return message ? { state: 'StorageDegraded', message, transitional: false } : undefined;
};
