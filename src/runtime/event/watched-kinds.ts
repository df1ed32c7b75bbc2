/** Lists the watched kinds of owned objects whose Mysql can be derived from the object's name. */

/**
 * A kind from the table in watched-resources.ts whose objects are named after their Mysql. Pods and Jobs
 * have more complex names, and are handled separately.
 */
interface Watched {
  readonly apiVersion: string;
  readonly kind: string;
  readonly plural: string;
  /** Matches the part of an object's name that follows the name of its Mysql. */
  readonly suffix?: RegExp;
  /**
   * True if objects of this kind also exist without a suffix, which makes names ambiguous. The Service
   * `a-read` may belong to the Mysql `a` or to the Mysql `a-read`.
   */
  readonly isSuffixOptional?: true;
}

export const WATCHED: readonly Watched[] = [
  {
    apiVersion: 'v1',
    kind: 'Service',
    plural: 'services',
    suffix: /-(read|nodes|awake|pooler)$/,
    isSuffixOptional: true,
  },
  { apiVersion: 'apps/v1', kind: 'StatefulSet', plural: 'statefulsets' },
  {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    plural: 'networkpolicies',
    suffix: /\.[a-z]+$/,
  },
  {
    apiVersion: 'policy/v1',
    kind: 'PodDisruptionBudget',
    plural: 'poddisruptionbudgets',
    suffix: /-pooler$/,
    isSuffixOptional: true,
  },
];
