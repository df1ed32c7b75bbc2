/** Lowers a member's weight with its lag, so that the group elects the one with the least to apply. */
import type { Context } from '../task.ts';
import type { ApplierPort } from './port.ts';

const HALF_WEIGHT_SECONDS = 5;

interface Lowered {
  readonly original: number;
  /** The weights that are the agent's doing: it may have ended before or after its SET. */
  readonly ours: readonly number[];
}

/** Any other weight than the agent's is the user's, or that of a restarted server, and counts as the original. */
export function weighing({ remembered }: Context, port: ApplierPort): (lagSeconds: number) => Promise<void> {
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
