/**
 * Smooths the published volume usage, because each change wakes the reconciler and binary logs come and go
 * constantly. The value rises at once, in steps, and falls only after usage has stayed lower for a while.
 */
import type { Usage } from '../../../mysql/report/volume-usage.ts';

/** The published percentages are rounded down to multiples of this step. */
const STEP_PERCENT = 5;
/**
 * The relative change in the volume's size that is ignored. Some file systems, such as ZFS, constantly change
 * their reported size a little.
 */
const SIZE_TOLERANCE = 0.05;

type Percentage = 'usedPercent' | 'binlogPercent';

export class SmoothedUsage {
  #usage: Usage | undefined;
  readonly #settleMs: number;
  /**
   * For each field of the reported usage, the time of the last measurement that supported its value. A field
   * is lowered or cleared only `settleMs` after that time.
   */
  readonly #confirmedAt: Record<Percentage | 'held', number>;

  /**
   * `settleMs` is how long usage must stay lower before the decrease is reported. `earlier` is the usage that
   * was reported before an agent restart, and is treated as if it were measured at `now`.
   */
  constructor(earlier: Usage | undefined, settleMs: number, now: number) {
    this.#usage = earlier;
    this.#settleMs = settleMs;
    this.#confirmedAt = { usedPercent: now, binlogPercent: now, held: now };
  }

  get current(): Usage | undefined {
    return this.#usage;
  }

  add(measured: Usage, now: number): void {
    const last = this.#usage;
    const before: Usage =
      last && Math.abs(measured.bytes - last.bytes) <= last.bytes * SIZE_TOLERANCE
        ? last
        : { bytes: measured.bytes, usedPercent: 0, binlogPercent: 0, held: undefined };
    const takesHeld = !before.held || before.held === measured.held || this.#hasSettled('held', now);
    if (takesHeld) this.#confirmedAt.held = now;
    this.#usage = {
      bytes: before.bytes,
      usedPercent: this.#follow('usedPercent', before, measured, now),
      binlogPercent: this.#follow('binlogPercent', before, measured, now),
      held: takesHeld ? measured.held : before.held,
    };
  }

  #follow(part: Percentage, before: Usage, measured: Usage, now: number): number {
    const step = Math.min(100, Math.floor(measured[part] / STEP_PERCENT) * STEP_PERCENT);
    const isLower = measured[part] + STEP_PERCENT <= before[part];
    if (isLower && !this.#hasSettled(part, now)) return before[part];
    this.#confirmedAt[part] = now;
    return isLower ? step : Math.max(step, before[part]);
  }

  #hasSettled(part: Percentage | 'held', now: number): boolean {
    return now - this.#confirmedAt[part] > this.#settleMs;
  }
}
