/** The rule for the state Hibernated. */

import { countWithNoun } from '../../util/count-with-noun.ts';
import type { Rule } from './rule-types.ts';

/** Matches if `spec.size` is 0 and no pod is left. The volumes keep all data. */
export const hibernated: Rule = ({ size, replicas, sizeBeforeStop, memberViews }) =>
  size === 0 && replicas === 0 && memberViews.length === 0
    ? {
        state: 'Hibernated',
        message: `No pods${sizeBeforeStop ? `; the data of ${countWithNoun(sizeBeforeStop, 'member')} is kept` : ''}. Set spec.size to resume the cluster.`,
        transitional: false,
      }
    : undefined;
