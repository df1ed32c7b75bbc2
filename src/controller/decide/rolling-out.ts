/** The rules for the state RollingOut, which replace outdated pods one at a time. */

import { identityOf } from '../../kubernetes/client-interface.ts';
import { isDiskBlocker } from '../../mysql/agent-protocol/write-blocker-reasons.ts';
import { supportsSetAsPrimary } from '../../mysql/dialect-for-version.ts';
import { isAppliedFrom } from '../desired/detect-object-drift.ts';
import { hasCurrentPodFields } from '../desired/equivalent-pod-revisions.ts';
import { rolloutGracePeriodOf } from '../desired/shutdown-time.ts';
import { agentImageFor, statefulSet } from '../desired/statefulset.ts';
import type { Facts } from '../facts/facts.ts';
import { isServing, type MemberView } from '../facts/member-view.ts';
import { hasIllVolume } from '../features/disk/decide.ts';
import { freshestOf } from '../features/lag/decide.ts';
import { isOutsideAndCutFrom } from '../features/links/facts.ts';
import { isWarming } from '../features/warm-up/facts.ts';
import type { Conclusion, Rule } from './rule-types.ts';
import { canSwitchTo, switchTo } from './switching-over.ts';
import { UNKNOWN_AGENT_IMAGE } from './waiting-for-pods.ts';

/**
 * Replaces an outdated pod that is not serving, ahead of the normal rollout. No client is disturbed, and a
 * corrected image thus repairs the cluster without further help. A stuck pod is also replaced if its template
 * is equivalent but not the newest, as after an operator upgrade.
 *
 * A pod that runs without serving is replaced in only two cases. If there never was a group, the pod has no
 * data. If a group exists without it, the pod may still recover by itself, so all members of the new revision
 * must serve first. During an outage the pod is kept, because it may have the latest writes.
 */
export const replacingBroken: Rule = (facts) => {
  const mayTouchRunning = facts.group ? isNewRevisionServing(facts) : !facts.bootstrapRecord;
  const broken = facts.memberViews.find((view) => {
    const { outdated, isNewest, deleting, stuck, state, report } = view;
    if (deleting) return false;
    // Skip a member that a scale-down is about to remove. Its new pod could be stopped in the middle of
    // upgrading its data.
    if (facts.group && view.ordinal >= facts.size) return false;
    // Skip a member that waits for a cut link. Its new pod would not know of that link, and would join.
    if (isOutsideAndCutFrom(view, facts.staying, facts)) return false;
    if (!outdated) return isNewest === false && stuck;
    return state === 'NotReady' || (mayTouchRunning && !isServing(view) && !report?.cloning);
  });
  return broken && replaceMemberPod(broken, 'does not serve and is outdated: replacing it');
};

/** True if every member that runs the new revision, or is about to, is serving. */
const isNewRevisionServing = (facts: Facts): boolean =>
  facts.staying.every(
    (view) => isServing(view) || (view.outdated && !view.deleting && view.state !== 'Missing'),
  );

/**
 * Replaces outdated pods, for example after a change of the image. All members are ONLINE, because `joining`
 * precedes this rule. The secondaries are replaced one at a time, highest ordinal first. Then the primary
 * switches over to an updated member, and its pod is replaced last. A group refuses a primary with a newer
 * version than its other members, so in that case the old primary's pod is deleted and the group elects a new
 * primary.
 */
export const rollingOut: Rule = (facts) => {
  const { primary } = facts;
  const outdated = facts.staying.filter((view) => view.outdated);
  if (!facts.group || outdated.length === 0) return undefined;
  const secondary = outdated.findLast((view) => view.ordinal !== primary?.ordinal);
  // Replace no pod beside a member whose volume hangs, crawls or fails, because only one working copy might
  // be left. A later rule reports the cause.
  if (facts.staying.some((view) => view !== (secondary ?? primary) && hasIllVolume(view, facts)))
    return undefined;
  // Wait while a remaining secondary loads its buffer pool, because it would get the reads or the primary
  // role. `awaitingWarmPool` reports that.
  if (facts.staying.some((view) => view !== secondary && view !== primary && isWarming(view)))
    return undefined;
  if (secondary) return replaceMemberPod(secondary, `is outdated: replacing it (${outdated.length} to go)`);
  // Do not replace the primary while another member has a full or failing volume, because that member could
  // become the next primary. The rule `storageDegraded` reports the cause.
  if (facts.staying.some((view) => view !== primary && isDiskBlocker(view.blocker))) return undefined;
  const successor = successorOf(facts);
  if (successor && primary) {
    if (!canSwitchTo(facts, successor))
      return replaceMemberPod(primary, `is outdated and ${whyNot(primary)}: replacing it`);
    return {
      state: 'RollingOut',
      message: `Only the primary ${primary.name} is outdated: switching over to ${successor.name} first.`,
      transitional: true,
      actions: switchTo(facts, successor),
    };
  }
  return (
    outdated[0] &&
    replaceMemberPod(outdated[0], 'is outdated and has no other member to hand over to: replacing it')
  );
};

const whyNot = ({ report }: MemberView): string =>
  report && !supportsSetAsPrimary(report.version)
    ? `cannot hand over on command in MySQL ${report.version}`
    : 'cannot hand over to a newer version';

/**
 * Chooses the next primary: the updated member with the least replica lag. A tie goes to spec.primary, and
 * then to the member that was replaced first, because the last one has only just joined and has cold caches.
 * A member whose volume is slow or has hung lately is the last choice.
 */
function successorOf({ staying, preferredPrimary }: Facts): MemberView | undefined {
  const candidates = [preferredPrimary ?? [], staying.toReversed()].flat();
  const updated = candidates.filter((view) => !view.outdated);
  return freshestOf(updated.filter(({ disk }) => !disk)) ?? freshestOf(updated);
}

export function replaceMemberPod({ name, pod }: MemberView, why: string): Conclusion {
  return {
    state: 'RollingOut',
    message: `${name} ${why}.`,
    transitional: true,
    actions: pod
      ? [{ do: 'delete', target: identityOf('Pod', pod), gracePeriodSeconds: rolloutGracePeriodOf(pod) }]
      : [],
  };
}

const AWAITING_REVISION: Conclusion = {
  state: 'RollingOut',
  message: 'Waiting for the StatefulSet controller to take up the newest change.',
  transitional: true,
};

/**
 * Waits until the StatefulSet controller has seen the latest change, before which it is unknown which pods
 * are outdated. This delays a requested switchover, because the coming rollout would move the primary again.
 */
export const awaitingRevision: Rule = (facts) => (facts.awaitsController ? AWAITING_REVISION : undefined);

/**
 * Reports RollingOut if the members match the live StatefulSet, but this reconcile is about to apply a newer
 * one. Only a changed spec counts: a StatefulSet that was edited by hand, or that the API server stores in a
 * different form, still carries the digest of the current spec.
 */
export const rollingOutNewSpec: Rule = ({ membership, observed: { mysql, children, jobs, podDefaults } }) => {
  const live = children.statefulSet;
  if (live && !agentImageFor(jobs.image, live) && !hasCurrentPodFields(mysql, live))
    return { state: 'RollingOut', message: UNKNOWN_AGENT_IMAGE, transitional: true };
  const wanted = statefulSet(mysql, membership, live, jobs.image, podDefaults);
  return wanted && isAppliedFrom(wanted, live) ? undefined : AWAITING_REVISION;
};
