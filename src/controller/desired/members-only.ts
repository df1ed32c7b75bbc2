/** The doorbell has the members' labels. Selectors that count members must leave it out, or it would keep one from its node. */
import type { PodSpec } from 'kubernetes-types/core/v1.d.ts';
import type { LabelSelector } from 'kubernetes-types/meta/v1.d.ts';
import { LABEL } from '../../api/names.ts';

export const butDoorbell = (selector: LabelSelector): LabelSelector => ({
  ...selector,
  matchExpressions: [
    selector.matchExpressions ?? [],
    { key: LABEL.doorbell, operator: 'DoesNotExist' },
  ].flat(),
});

/** The CRD leaves these fields open, so no shape is taken for granted. */
const inAllSelectors = <Part>(part: Part): Part =>
  JSON.parse(JSON.stringify(part), (key, value) =>
    key === 'labelSelector' && value ? butDoorbell(value) : value,
  );

export function spreadAmongMembers(pod: PodSpec): PodSpec {
  const { affinity, topologySpreadConstraints: spread } = pod;
  return {
    ...pod,
    ...(affinity?.podAntiAffinity && {
      affinity: { ...affinity, podAntiAffinity: inAllSelectors(affinity.podAntiAffinity) },
    }),
    ...(spread && { topologySpreadConstraints: inAllSelectors(spread) }),
  };
}
