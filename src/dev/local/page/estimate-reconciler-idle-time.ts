/**
 * Estimates for the status page when Knative would have scaled the reconciler to zero. Locally the reconciler
 * always runs in this process, so the estimate comes from the times of its requests.
 */

/**
 * The time without a request after which Knative removes the reconciler's pod (knative/base/function.yaml).
 */
export const IDLE_WINDOW_MS = 30_000;

export interface AwakePeriod {
  readonly from: number;
  /** When the reconciler would have scaled to zero, or undefined if it would still be running. */
  readonly to: number | undefined;
}

/**
 * Tracks the periods in which the reconciler would have a pod on Knative. All times are in milliseconds since
 * the epoch.
 */
export class ScaleToZeroEstimate {
  /**
   * The start and the last request activity of each period in which the reconciler was awake, oldest first.
   */
  readonly #spells: { from: number; last: number }[] = [];
  #underWay = 0;

  begun(now: number): void {
    const last = this.#spells.at(-1);
    if (!last || this.#isOver(last.last, now)) this.#spells.push({ from: now, last: now });
    else last.last = now;
    this.#underWay += 1;
  }

  answered(now: number): void {
    this.#underWay -= 1;
    const last = this.#spells.at(-1);
    if (last) last.last = now;
  }

  spells(now: number): readonly AwakePeriod[] {
    return this.#spells.map(({ from, last }, index) => {
      const isLast = index === this.#spells.length - 1;
      return { from, to: isLast && !this.#isOver(last, now) ? undefined : last + IDLE_WINDOW_MS };
    });
  }

  #isOver(last: number, now: number): boolean {
    return this.#underWay === 0 && now - last >= IDLE_WINDOW_MS;
  }
}
