/**
 * Excludes the doorbell pod, which holds the connections of a sleeping Mysql, from label selectors that are
 * meant for members. The doorbell has the members' labels, so anti-affinity could otherwise keep a member off
 * the doorbell's node.
 */
import type { PodSpec } from 'kubernetes-types/core/v1.d.ts';
import type { LabelSelector } from 'kubernetes-types/meta/v1.d.ts';
import { LABEL } from '../../api/object-names-labels-and-ports.ts';

export const withoutDoorbell = (selector: LabelSelector): LabelSelector => ({
  ...selector,
  matchExpressions: [
    selector.matchExpressions ?? [],
    { key: LABEL.doorbell, operator: 'DoesNotExist' },
  ].flat(),
});

/**
 * Excludes the doorbell from every `labelSelector` at any depth. No structure is assumed, because the CRD
 * does not validate these fields.
 */
const inAllSelectors = <Part>(part: Part): Part =>
  JSON.parse(JSON.stringify(part), (key, value) =>
    key === 'labelSelector' && value ? withoutDoorbell(value) : value,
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
