/** Decides what waits for a member whose volume hangs or has hung lately. */
import type { Rule } from '../../decide/rule-types.ts';
import type { MemberView } from '../../facts/member-view.ts';

/** True if the member's volume hangs or fails. No working member may be taken away beside such a one. */
export const hasIllVolume = ({ disk, blocker }: MemberView): boolean =>
  disk === 'Stalled' || blocker === 'DiskError';

/**
 * Reports that the switchover to spec.primary waits, because that member has left the group for a hanging
 * volume within the last hour. The member's agent notifies the reconciler when the hour is over.
 */
export const awaitingRecoveredPrimary: Rule = ({ primary, preferredPrimary: target }) =>
  target?.disk === 'Recovered' && target.ordinal !== primary?.ordinal
    ? {
        state: 'StorageDegraded',
        message: `${target.name} has left the group because its volume hung, so it becomes the primary only an hour after that. To end the wait, change spec.primary or delete the pod ${target.name}.`,
        transitional: false,
      }
    : undefined;
