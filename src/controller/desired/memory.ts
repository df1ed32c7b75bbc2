/** Defines the minimum memory limit of a member. */

import { quantity } from '../../kubernetes/quantity.ts';

/**
 * The lowest memory limit with which members of a group were seen to work, using the smallest settings of
 * scripts/lib/memory.sh (docs/reference/memory.md).
 */
export const LEAST_MEMORY = '1Gi';
export const LEAST_STANDALONE_MEMORY = '512Mi';

export const isEnough = (limit: string | number, least: string = LEAST_MEMORY): boolean =>
  (quantity(limit) ?? 0) >= (quantity(least) ?? 0);
