/** Derives the affinity, labels and annotations of a Job's pod from those of the members. */
import type { Affinity, PodAffinityTerm } from 'kubernetes-types/core/v1.d.ts';
import type { Mysql } from '../../api/mysql.ts';
import { LABEL } from '../../api/object-names-labels-and-ports.ts';
import type { JobKind } from './job-step-types.ts';
import { memberAntiAffinity, withoutOperatorKeys } from './pod-template.ts';
import { NATIVE_SIDECARS } from './service-mesh-annotations.ts';

type Marks = Readonly<Record<string, string>>;
type Selecting = Pick<PodAffinityTerm, 'labelSelector'> | undefined;

const REQUIRED = 'requiredDuringSchedulingIgnoredDuringExecution';

export function jobAffinity({ metadata: { name }, spec }: Mysql, kind: JobKind): Affinity {
  const members = spec.podTemplate?.affinity as Affinity | undefined;
  if (kind !== 'restore' || !members) {
    // Prefer nodes without members. Copying the data occupies a core and a disk, and would halve the speed of
    // a member that shares them.
    return {
      ...memberAntiAffinity(name),
      ...(members?.nodeAffinity && { nodeAffinity: members.nodeAffinity }),
    };
  }
  // A restore uses the members' affinity, because the first pod of a volume determines where the volume is
  // placed. Drop required affinity to the members themselves: none runs yet, and the scheduler waives such a
  // term only for a pod that matches it.
  const terms = listOf(members.podAffinity?.[REQUIRED]);
  const possible = terms.filter((term) => !selectsMembers(term, name));
  return possible.length === terms.length
    ? members
    : { ...members, podAffinity: { ...members.podAffinity, [REQUIRED]: possible } };
}

/**
 * Returns the user's labels for a Job's pod. Labels in the operator's domain are dropped, because the
 * Services, the PodDisruptionBudget and the lists of members select by them.
 */
export const jobLabels = (mysql: Mysql, kind: JobKind): Marks =>
  withoutOperatorKeys({
    ...(kind === 'restore' ? mysql.spec.podTemplate?.labels : inheritedLabels(mysql)),
    ...mysql.spec.jobPodTemplate?.labels,
  });

/**
 * Returns the labels of spec.podTemplate, except those by which members are spread across nodes.
 * Anti-affinity is symmetric, so another pod with such a label would find no node, or would keep a member off
 * its node.
 */
export function inheritedLabels({ spec: { podTemplate = {} } }: Mysql): Marks {
  const spreadBy = [
    ...listOf((podTemplate.affinity as Affinity | undefined)?.podAntiAffinity?.[REQUIRED]),
    ...(podTemplate.topologySpreadConstraints ?? []),
  ].flatMap(keysOf);
  return without(podTemplate.labels, (key) => spreadBy.includes(key));
}

/**
 * Returns the annotations of spec.podTemplate that other pods can use. Those for the mysqld container are
 * dropped, because the API server rejects an AppArmor profile for a container that the pod lacks.
 */
export const inheritedAnnotations = ({ spec }: Mysql): Marks =>
  withoutOperatorKeys(without(spec.podTemplate?.annotations, (key) => key.endsWith('/mysqld')));

export const jobAnnotations = (mysql: Mysql): Marks => ({
  // Ask Karpenter not to evict the pod, because the Job would have to copy everything again.
  'karpenter.sh/do-not-disrupt': 'true',
  ...inheritedAnnotations(mysql),
  ...NATIVE_SIDECARS,
  ...withoutOperatorKeys(mysql.spec.jobPodTemplate?.annotations),
});

const without = (marks: Marks | undefined, isLeftOut: (key: string) => boolean): Marks =>
  Object.fromEntries(Object.entries(marks ?? {}).filter(([key]) => !isLeftOut(key)));

/**
 * Returns the non-empty items of a list, or none if the value is not a list. The CRD does not validate fields
 * such as affinity. A malformed value should be rejected by the API server, rather than crash the reconcile
 * here.
 */
export const listOf = <Item>(list: Item[] | undefined): Item[] =>
  Array.isArray(list) ? list.filter(Boolean) : [];

const keysOf = (term: Selecting): string[] => [
  ...Object.keys(term?.labelSelector?.matchLabels ?? {}),
  ...listOf(term?.labelSelector?.matchExpressions).map(({ key }) => key),
];

const selectsMembers = (term: Selecting, name: string): boolean =>
  term?.labelSelector?.matchLabels?.[LABEL.cluster] === name ||
  listOf(term?.labelSelector?.matchExpressions).some(
    ({ key, operator, values }) =>
      key === LABEL.cluster &&
      (operator === 'Exists' || (operator === 'In' && listOf(values).includes(name))),
  );
