import type { Rule } from './conclusion.ts';

/** Nothing is left to do: every member is ONLINE and up to date. */
export const healthy: Rule = ({ group, size, primary }) =>
  group && {
    state: 'Healthy',
    message:
      size === 1
        ? `${primary?.name} is ONLINE and accepts writes.`
        : `${size} members are ONLINE; ${primary?.name} accepts writes.`,
    transitional: false,
  };
