/** The owned kinds in knative/base/source.yaml whose names tell their Mysql. Pods and Jobs take more. */
interface Watched {
  readonly apiVersion: string;
  readonly kind: string;
  readonly plural: string;
  /** What follows the Mysql's name. */
  readonly suffix?: RegExp;
  /** The Service `a-read` may also be the primary Service of a Mysql `a-read`. */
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
