/**
 * Lowers a member's election weight as its lag grows, so that the group elects the member with the smallest
 * backlog.
 */
import type { Context } from '../task-types.ts';
import type { ApplierPort } from './io-interface.ts';

const HALF_WEIGHT_SECONDS = 5;

interface Lowered {
  readonly original: number;
  /**
   * The election weights that count as set by the agent and not by the user: the values before and after its
   * last SET. Both are stored because the agent may exit just before or just after that statement.
   */
  readonly ours: readonly number[];
}

/**
 * Returns a function that sets the election weight for a given lag. A weight that the agent did not set comes
 * from the user or a server restart, and becomes the new baseline.
 */
export function adjustingWeight(
  { remembered }: Context,
  port: ApplierPort,
): (lagSeconds: number) => Promise<void> {
  const memory = remembered<Lowered>('weight');

  return async (lagSeconds) => {
    const before = memory.get();
    if (lagSeconds === 0 && !before) return;
    const live = await port.weight();
    const original = before?.ours.includes(live) ? before.original : live;
    const wanted = Math.floor((original * HALF_WEIGHT_SECONDS) / (HALF_WEIGHT_SECONDS + lagSeconds));
    if (wanted !== live) {
      memory.set({ original, ours: [live, wanted] });
      await port.setWeight(wanted);
    }
    if (lagSeconds === 0) memory.set(undefined);
  };
}
