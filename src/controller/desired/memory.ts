import { quantity } from '../../kubernetes/quantity.ts';

/** The least memory limit with which members were seen to work, with the smallest settings of scripts/memory.sh (docs/reference/memory.md). */
export const LEAST_MEMORY = '1Gi';

export const isEnough = (limit: string | number): boolean =>
  (quantity(limit) ?? 0) >= (quantity(LEAST_MEMORY) ?? 0);
