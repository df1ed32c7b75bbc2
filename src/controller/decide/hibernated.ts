import type { Rule } from './conclusion.ts';

/** `spec.size` is 0 and no pod is left. All data is kept. */
export const hibernated: Rule = ({ size, replicas, noted, memberViews }) =>
  size === 0 && replicas === 0 && memberViews.length === 0
    ? {
        state: 'Hibernated',
        message: `No pods${noted ? `; the data of ${noted} members is kept` : ''}. Set spec.size to resume the cluster.`,
        transitional: false,
      }
    : undefined;
