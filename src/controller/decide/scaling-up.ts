import type { Facts } from '../facts/facts.ts';
import type { Conclusion, Rule } from './conclusion.ts';
import { newSpec } from './rolling-out.ts';

/** More members are wanted beside a group: the StatefulSet gets them, and they join. An outage is judged by the members that were there. */
export const scalingUp: Rule = (facts) =>
  facts.group && !facts.standalone && facts.size > facts.replicas && !awaitsImage(facts)
    ? growing(facts)
    : undefined;

/**
 * A new image is rolled out first: new members would get it, and cannot clone from donors of another version. A tag does not tell the version, so
 * any new image counts. The image alone does not tell that one is to come, as admission webhooks rewrite it.
 */
function awaitsImage(facts: Facts): boolean {
  const others = facts.staying.filter(({ pod }) => pod?.spec?.containers[0]?.image !== facts.spec.image);
  const isUnknown = () => facts.awaitsController || newSpec(facts) !== undefined;
  return others.some(({ outdated }) => outdated) || (others.length > 0 && isUnknown());
}

/** More members are wanted before there ever was a group. This is always safe: every member must answer before one starts the group. */
export const growingUnstarted: Rule = (facts) =>
  !facts.group && !facts.bootstrapRecord && facts.replicas > 0 && facts.size > facts.replicas
    ? growing(facts)
    : undefined;

/**
 * There are fewer replicas than wanted members, without a group. Somebody lowered them by hand, or raised
 * spec.size during the outage. Members whose volumes are there must be asked too before a group is started: the last writes may be on these
 * volumes alone.
 */
export const askingVolumes: Rule = (facts) => {
  const { group, size, replicas, claims } = facts;
  if (group || replicas === 0) return undefined;
  return claims.some(({ ordinal }) => ordinal >= replicas && ordinal < size) ? growing(facts) : undefined;
};

const growing = ({ size, replicas }: Facts): Conclusion => ({
  state: 'ScalingUp',
  message: `Adding ${size - replicas} members to ${replicas}.`,
  transitional: true,
  membership: { replicas: size },
});
