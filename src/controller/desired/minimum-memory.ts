/** Defines the minimum memory limit of a member. */

import { quantity } from '../../kubernetes/quantity.ts';

/**
 * The lowest memory limit with which members of a group were seen to work, using the smallest settings of
 * scripts/lib/memory.sh (docs/reference/memory.md).
 */
export const MIN_MEMORY = '1Gi';
export const MIN_STANDALONE_MEMORY = '512Mi';

export const isEnoughMemory = (limit: string | number, minimum: string = MIN_MEMORY): boolean =>
  (quantity(limit) ?? 0) >= (quantity(minimum) ?? 0);
