/** The last rule, which reports the state Healthy or ReadOnly. */

import type { Rule } from './rule-types.ts';

/**
 * Matches any cluster with a group. No earlier rule has matched, so every member is ONLINE and up to date.
 */
export const healthy: Rule = ({ group, size, primary, readOnly }) => {
  const writes = readOnly ? 'refuses writes until spec.readOnly is removed' : 'accepts writes';
  return (
    group && {
      state: readOnly ? 'ReadOnly' : 'Healthy',
      message:
        size === 1
          ? `${primary?.name} is ONLINE and ${writes}.`
          : `${size} members are ONLINE; ${primary?.name} ${writes}.`,
      transitional: false,
    }
  );
};
