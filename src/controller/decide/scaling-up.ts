/** The rules that add replicas to the StatefulSet, with the state ScalingUp. */

import { countWithNoun } from '../../util/count-with-noun.ts';
import type { Facts } from '../facts/facts.ts';
import { rollingOutNewSpec } from './rolling-out.ts';
import type { Conclusion, Rule } from './rule-types.ts';

/**
 * Scales the StatefulSet up to spec.size, after which the new members join. The rule requires a running
 * group, because an outage is recovered with the members that existed before it.
 */
export const scalingUp: Rule = (facts) =>
  facts.group && !facts.standalone && facts.size > facts.replicas && !awaitsImage(facts)
    ? growing(facts)
    : undefined;

/**
 * True if a new image must be rolled out before scaling up. New members would get that image, and cannot
 * clone from donors of another version. Any new image counts, because a tag does not reveal the version. A
 * pod whose image differs from the spec does not by itself prove that a rollout is due, because admission
 * webhooks rewrite images.
 */
function awaitsImage(facts: Facts): boolean {
  const others = facts.staying.filter(({ pod }) => pod?.spec?.containers[0]?.image !== facts.spec.image);
  const isUnknown = () => facts.awaitsController || rollingOutNewSpec(facts) !== undefined;
  return others.some(({ outdated }) => outdated) || (others.length > 0 && isUnknown());
}

/**
 * Scales up a cluster that has never had a group. This is always safe, because every member must respond
 * before the bootstrap.
 */
export const scalingUpBeforeBootstrap: Rule = (facts) =>
  !facts.group && !facts.bootstrapRecord && facts.replicas > 0 && facts.size > facts.replicas
    ? growing(facts)
    : undefined;

/**
 * Scales up during an outage if members within spec.size have a volume but are beyond the StatefulSet's
 * replica count. This happens when the StatefulSet was scaled down by hand, or spec.size was raised during
 * the outage. These members must be queried before the bootstrap, because their volumes may have the only
 * copy of the latest writes.
 */
export const startingMembersWithVolumes: Rule = (facts) => {
  const { group, size, replicas, claims } = facts;
  if (group || replicas === 0) return undefined;
  return claims.some(({ ordinal }) => ordinal >= replicas && ordinal < size) ? growing(facts) : undefined;
};

const growing = ({ size, replicas }: Facts): Conclusion => ({
  state: 'ScalingUp',
  message: `Adding ${countWithNoun(size - replicas, 'member')} to the existing ${replicas}.`,
  transitional: true,
  membership: { replicas: size },
});
