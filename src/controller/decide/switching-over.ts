/** The rule for the state SwitchingOver, and the switchover helpers that other rules share. */

import { isDiskBlocker } from '../../mysql/agent-protocol/write-blocker-reasons.ts';
import { compareVersions, mayBeMadePrimary } from '../../mysql/dialect-for-version.ts';
import type { Action } from '../actions/action.ts';
import type { Facts } from '../facts/facts.ts';
import type { MemberView } from '../facts/member-view.ts';
import { whyPrimaryWaits } from '../features/disk/decide.ts';
import { withPoolerAnnouncement } from '../features/pooler/decide-setup-and-switchover-announcement.ts';
import { isWarming } from '../features/warm-up/facts.ts';
import { names } from './message-parts.ts';
import type { Rule } from './rule-types.ts';

/** Performs a planned switchover if `spec.primary` names an ONLINE member other than the current primary. */
export const switchingOver: Rule = (facts) => {
  const { preferredPrimary: target, primary } = facts;
  if (!target || !primary || target.ordinal === primary.ordinal) return undefined;
  // Do not promote a member whose volume is full or failing. `storageDegraded` reports the cause.
  if (isDiskBlocker(target.blocker)) return undefined;
  // Do not promote a member whose volume hangs or is slow, or has been so lately. Later rules report that.
  if (whyPrimaryWaits(facts)) return undefined;
  // Do not promote a lagging member, because no client could write until it caught up. `replicaLagging`
  // reports the lag.
  if (target.lag.isLagging) return undefined;
  // Do not promote a member that loads its buffer pool. `awaitingWarmPool` reports the wait.
  if (isWarming(target)) return undefined;
  if (target.report && !canSwitchTo(facts, target)) {
    return {
      state: 'SwitchingOver',
      message: whyNot(target, target.report.version, facts),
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

/**
 * Returns the message on why the member cannot become the primary. With a mutable image tag, the pods can run
 * different MySQL versions indefinitely.
 */
function whyNot({ name }: MemberView, version: string, { online, primary }: Facts): string {
  const older = online.filter(({ report }) => report && compareVersions(report.version, version) < 0);
  return older.length === 0
    ? `${name} cannot be made the primary on command in MySQL ${version}: without ${primary?.name} the group elects another one.`
    : `${name} runs MySQL ${version} and cannot be the primary while ${names(older)} ${older.length === 1 ? 'is' : 'are'} older: delete an older pod to restart it with the current image.`;
}

/**
 * True if the group would accept a switchover to `target`. A group with mixed MySQL versions accepts only a
 * primary of the lowest version.
 */
export const canSwitchTo = (facts: Facts, target: MemberView): boolean =>
  target.report !== undefined &&
  mayBeMadePrimary(
    target.report.version,
    facts.online.flatMap(({ report }) => report?.version ?? []),
  );

/**
 * Returns the command that makes `target` the primary. It is sent to the current primary if that responds,
 * and otherwise to the target itself.
 */
export function switchTo(facts: Facts, target: MemberView): readonly Action[] {
  const via = facts.primary?.report ? facts.primary.member : target.member;
  return target.report && target.member && via
    ? [
        {
          do: 'setPrimary',
          via: withPoolerAnnouncement(facts, via),
          target: target.member,
          uuid: target.report.uuid,
        },
      ]
    : [];
}
