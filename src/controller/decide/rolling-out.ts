import { identityOf } from '../../kubernetes/cluster.ts';
import { canHandOver } from '../../mysql/dialect.ts';
import { isOfDisk } from '../../mysql/protocol/blocker.ts';
import { isAppliedFrom } from '../desired/digest.ts';
import { isAsAsked } from '../desired/revisions.ts';
import { agentImageFor, statefulSet } from '../desired/statefulset.ts';
import type { Facts } from '../facts/facts.ts';
import { isServing, type MemberView } from '../facts/member-view.ts';
import { freshestOf } from '../features/lag/decide.ts';
import type { Conclusion, Rule } from './conclusion.ts';
import { canSwitchTo, switchTo } from './switching-over.ts';
import { UNKNOWN_AGENT_IMAGE } from './waiting-for-pods.ts';

/**
 * An outdated pod that does not serve is replaced first. This disturbs nobody, and a corrected image repairs the cluster without further help. So is
 * one that cannot run by itself and has the template of an earlier operator. A pod that runs but does not serve is replaced in two cases only. There
 * never was a group: then it holds nothing. Or a group exists without it: then it may still recover by itself, so every member of the new revision
 * must serve before it is replaced. In an outage it may hold the last writes.
 */
export const replacingBroken: Rule = (facts) => {
  const mayTouchRunning = facts.group ? isProven(facts) : !facts.bootstrapRecord;
  const broken = facts.memberViews.find((view) => {
    const { outdated, isNewest, deleting, stuck, state, answer } = view;
    if (deleting) return false;
    // it is about to be removed, perhaps in the middle of the upgrade of its data
    if (facts.group && view.ordinal >= facts.size) return false;
    if (!outdated) return isNewest === false && stuck;
    return state === 'NotReady' || (mayTouchRunning && !isServing(view) && !answer?.cloning);
  });
  return broken && replace(broken, 'does not serve and is outdated: replacing it');
};

/** Every member that runs the new revision, or is about to, serves. */
const isProven = (facts: Facts): boolean =>
  facts.staying.every(
    (view) => isServing(view) || (view.outdated && !view.deleting && view.state !== 'Missing'),
  );

/**
 * Pods are outdated, as after a change of the image. Every member is steady, as Joining comes before this rule. The secondaries are replaced one at
 * a time, the highest ordinal first. Then the primary hands over to a member that is up to date, and its pod goes last. A group does not accept a
 * primary of a newer version than its other members: then the pod of the old primary is deleted, and the group elects another one.
 */
export const rollingOut: Rule = (facts) => {
  const { primary } = facts;
  const outdated = facts.staying.filter((view) => view.outdated);
  if (!facts.group || outdated.length === 0) return undefined;
  const secondary = outdated.findLast((view) => view.ordinal !== primary?.ordinal);
  if (secondary) return replace(secondary, `is outdated: replacing it (${outdated.length} to go)`);
  // the primary stays while a member that cannot commit could follow it: storageDegraded tells why
  if (facts.staying.some((view) => view !== primary && isOfDisk(view.blocker))) return undefined;
  const successor = successorOf(facts);
  if (successor && primary) {
    if (!canSwitchTo(facts, successor))
      return replace(primary, `is outdated and ${whyNot(primary)}: replacing it`);
    return {
      state: 'RollingOut',
      message: `Only the primary ${primary.name} is outdated: switching over to ${successor.name} first.`,
      transitional: true,
      actions: switchTo(facts, successor),
    };
  }
  return (
    outdated[0] && replace(outdated[0], 'is outdated and has no other member to hand over to: replacing it')
  );
};

const whyNot = ({ answer }: MemberView): string =>
  answer && !canHandOver(answer.version)
    ? `cannot hand over on command in MySQL ${answer.version}`
    : 'cannot hand over to a newer version';

/** Of equally fresh ones, by default the one that was replaced first: the last one has only just joined, and its caches are cold. */
function successorOf({ staying, preferredPrimary }: Facts): MemberView | undefined {
  const candidates = [preferredPrimary ?? [], staying.toReversed()].flat();
  return freshestOf(candidates.filter((view) => !view.outdated));
}

export function replace({ name, pod }: MemberView, why: string): Conclusion {
  return {
    state: 'RollingOut',
    message: `${name} ${why}.`,
    transitional: true,
    actions: pod ? [{ do: 'delete', target: identityOf('Pod', pod) }] : [],
  };
}

const AWAITING_REVISION: Conclusion = {
  state: 'RollingOut',
  message: 'Waiting for the StatefulSet controller to take up the newest change.',
  transitional: true,
};

/**
 * Nobody knows yet which pods are outdated. This holds back a requested switchover: the rollout to come would switch the primary again.
 */
export const awaitingRevision: Rule = (facts) => (facts.awaitsController ? AWAITING_REVISION : undefined);

/**
 * The members match the live StatefulSet, but this reconcile is about to apply a newer one. Only a changed spec counts: a StatefulSet that somebody
 * edited, or that the API server stores in another form, still carries the digest of this spec.
 */
export const newSpec: Rule = ({ membership, observed: { mysql, children, jobs, podDefaults } }) => {
  const live = children.statefulSet;
  if (live && !agentImageFor(jobs.image, live) && !isAsAsked(mysql, live))
    return { state: 'RollingOut', message: UNKNOWN_AGENT_IMAGE, transitional: true };
  const wanted = statefulSet(mysql, membership, live, jobs.image, podDefaults);
  return wanted && isAppliedFrom(wanted, live) ? undefined : AWAITING_REVISION;
};
