import { ANNOTATION, claimName } from '../../api/names.ts';
import { canClone } from '../../mysql/dialect.ts';
import { formatGtidSet } from '../../mysql/gtid.ts';
import { isCloneUnderWay } from '../facts/clones.ts';
import { isErrant, type MemberView } from '../facts/member-view.ts';
import { canCloneFrom } from '../facts/rebuilds.ts';
import type { Rule } from './conclusion.ts';
import { names } from './sentences.ts';

/**
 * A member outside the group holds transactions that the group does not have. It is named and kept out of the group, and never repaired silently:
 * the user may want to look at the transactions first. The user ends this state with the annotation `rebuild`, which clones the member anew, or
 * with a `spec.size` that leaves it out; its volume stays then. Scaling, rollouts and switchovers wait meanwhile, as their rules come later.
 */
export const errant: Rule = (facts) => {
  const { group, staying, rebuildRequest, donor } = facts;
  const errants = staying.filter((view) => view.answer && isErrant(view));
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
    message: `${errants.map(held).join('; ')}. ${names(errants)} ${errants.length > 1 ? 'stay' : 'stays'} out of service. Save what only ${first.name} has, as it may be the only copy; then, ${wayOut(facts.name, first, obstacle)}.`,
    transitional: false,
    ...(!obstacle && { rebuildCandidate: first.name }),
  };
};

/** A new image replaces the pod of an errant member first, so it may run another series than the group. */
function whyNoClone(view: MemberView, donor: MemberView | undefined): string | undefined {
  const { version = '' } = view;
  if (!canClone(version)) return `MySQL ${version} has no clone`;
  return donor && !canCloneFrom(donor, view)
    ? `MySQL ${version} cannot clone from ${donor.version}`
    : undefined;
}

/** A server that cannot clone gets the data of the group as a new member does, on a new volume. */
const wayOut = (cluster: string, { name, ordinal }: MemberView, obstacle: string | undefined): string =>
  obstacle
    ? `to replace all its data, delete the volume claim ${claimName(cluster, ordinal)} and the pod ${name}: ${obstacle}`
    : `to replace all its data by a clone, annotate with ${ANNOTATION.rebuild}: ${name}`;

const held = ({ name, errantTransactions, declaredLost }: MemberView): string =>
  declaredLost
    ? `${name} was declared lost when the group was bootstrapped again, and may hold transactions that the group does not have`
    : `${name} holds ${formatGtidSet(errantTransactions)}, transactions that the group does not have`;
