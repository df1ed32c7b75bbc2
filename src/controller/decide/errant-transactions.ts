/** The rule for the state Errant, in which a member has transactions that its group lacks. */

import { ANNOTATION, claimName } from '../../api/object-names-labels-and-ports.ts';
import { canClone } from '../../mysql/dialect-for-version.ts';
import { formatGtidSet } from '../../mysql/gtid.ts';
import { isCloneUnderWay } from '../facts/clones-in-progress.ts';
import { isErrant, type MemberView } from '../facts/member-view.ts';
import { canCloneFrom } from '../facts/rebuild-eligibility.ts';
import { names } from './message-parts.ts';
import type { Rule } from './rule-types.ts';

/**
 * Matches if a member outside the group has errant transactions. The member is reported and kept out, but
 * never repaired automatically, because the user may want to inspect the transactions first. The user ends
 * the state with the `rebuild` annotation, which replaces the member's data by a clone, or with a `spec.size`
 * that excludes the member and keeps its volume. Scaling, rollouts and switchovers wait meanwhile, because
 * their rules come later.
 */
export const errant: Rule = (facts) => {
  const { group, staying, rebuildRequest, donor } = facts;
  const errants = staying.filter((view) => view.report && isErrant(view));
  const [first] = errants;
  if (!group || !first) return undefined;
  const rebuilt = errants.find((view) => view.name === rebuildRequest);
  if (rebuilt?.member && donor?.member && canCloneFrom(donor, rebuilt)) {
    return {
      state: 'Errant',
      message: `Rebuilding ${rebuilt.name} as a clone of ${donor.name}.`,
      transitional: true,
      actions: isCloneUnderWay(facts) ? [] : [{ do: 'rebuild', member: rebuilt.member, donor: donor.member }],
    };
  }
  const obstacle = whyNoClone(first, donor);
  return {
    state: 'Errant',
    message: `${errants.map(describeErrant).join('; ')}. ${names(errants)} ${errants.length > 1 ? 'stay' : 'stays'} out of service. Save what only ${first.name} has, as it may be the only copy; then, ${rebuildAdvice(facts.name, first, obstacle)}.`,
    transitional: false,
    ...(!obstacle && { rebuildCandidate: first.name }),
  };
};

/**
 * Returns why the member cannot clone from the donor, or undefined if it can. An errant member gets a new
 * image first, so it may run a different MySQL release series than the group.
 */
function whyNoClone(view: MemberView, donor: MemberView | undefined): string | undefined {
  const { version = '' } = view;
  if (!canClone(version)) return `MySQL ${version} has no clone`;
  return donor && !canCloneFrom(donor, view)
    ? `MySQL ${version} cannot clone from ${donor.version}`
    : undefined;
}

/**
 * Returns the advice on how to replace an errant member's data. A member that cannot clone needs a new
 * volume, and then gets the group's data as a new member does.
 */
const rebuildAdvice = (
  cluster: string,
  { name, ordinal }: MemberView,
  obstacle: string | undefined,
): string =>
  obstacle
    ? `to replace all its data, delete the volume claim ${claimName(cluster, ordinal)} and the pod ${name}: ${obstacle}`
    : `to replace all its data by a clone, annotate with ${ANNOTATION.rebuild}: ${name}`;

const describeErrant = ({ name, errantTransactions, declaredLost }: MemberView): string =>
  declaredLost
    ? `${name} was declared lost when the group was bootstrapped again, and may hold transactions that the group does not have`
    : `${name} holds ${formatGtidSet(errantTransactions)}, transactions that the group does not have`;
