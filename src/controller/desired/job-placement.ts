/** What the pod of a Job takes from the members' affinity, labels and annotations. */
import type { Affinity, PodAffinityTerm } from 'kubernetes-types/core/v1.d.ts';
import type { Mysql } from '../../api/mysql.ts';
import { LABEL } from '../../api/names.ts';
import type { JobKind } from './job-step.ts';
import { NATIVE_SIDECARS } from './native-sidecars.ts';
import { apartFromMembers, withoutOwn } from './pod-template.ts';

type Marks = Readonly<Record<string, string>>;
type Selecting = Pick<PodAffinityTerm, 'labelSelector'> | undefined;

const REQUIRED = 'requiredDuringSchedulingIgnoredDuringExecution';

export function jobAffinity({ metadata: { name }, spec }: Mysql, kind: JobKind): Affinity {
  const members = spec.podTemplate?.affinity as Affinity | undefined;
  if (kind !== 'restore' || !members) {
    // a copy takes a core and a disk for itself, and a member that shares them would lose half of its speed
    return {
      ...apartFromMembers(name),
      ...(members?.nodeAffinity && { nodeAffinity: members.nodeAffinity }),
    };
  }
  // The first pod of a volume decides where it lies. Only a pod that matches its own term may be the first of those that must be together
  const terms = listOf(members.podAffinity?.[REQUIRED]);
  const possible = terms.filter((term) => !selectsMembers(term, name));
  return possible.length === terms.length
    ? members
    : { ...members, podAffinity: { ...members.podAffinity, [REQUIRED]: possible } };
}

/** Never one of the operator's domain: Services, the PodDisruptionBudget and the lists of members select by those. */
export const jobLabels = (mysql: Mysql, kind: JobKind): Marks =>
  withoutOwn({
    ...(kind === 'restore' ? mysql.spec.podTemplate?.labels : inheritedLabels(mysql)),
    ...mysql.spec.jobPodTemplate?.labels,
  });

/** Anti-affinity works both ways: with a label by which members keep apart, a pod would find no node, or keep a member from its own. */
export function inheritedLabels({ spec: { podTemplate = {} } }: Mysql): Marks {
  const spreadBy = [
    ...listOf((podTemplate.affinity as Affinity | undefined)?.podAntiAffinity?.[REQUIRED]),
    ...(podTemplate.topologySpreadConstraints ?? []),
  ].flatMap(keysOf);
  return without(podTemplate.labels, (key) => spreadBy.includes(key));
}

/** The API server refuses an AppArmor profile for a container that the pod does not have. */
export const inheritedAnnotations = ({ spec }: Mysql): Marks =>
  withoutOwn(without(spec.podTemplate?.annotations, (key) => key.endsWith('/mysqld')));

export const jobAnnotations = (mysql: Mysql): Marks => ({
  // an evicted Job copies everything again
  'karpenter.sh/do-not-disrupt': 'true',
  ...inheritedAnnotations(mysql),
  ...NATIVE_SIDECARS,
  ...withoutOwn(mysql.spec.jobPodTemplate?.annotations),
});

const without = (marks: Marks | undefined, isLeftOut: (key: string) => boolean): Marks =>
  Object.fromEntries(Object.entries(marks ?? {}).filter(([key]) => !isLeftOut(key)));

/** The CRD leaves affinity open. What is malformed is for the API server to refuse, and must not end a reconcile here. */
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
