/** Each change of the published usage wakes the function, and logs come and go all the time. So it rises at once, in steps, and falls only when it stays lower. */
import type { Usage } from '../../../mysql/report/usage.ts';

/** Percent. */
const STEP = 5;
/** Some file systems, such as ZFS, change their size a little all the time. */
const SIZE_TOLERANCE = 0.05;

type Percentage = 'usedPercent' | 'binlogPercent';

export class SmoothedUsage {
  #usage: Usage | undefined;
  readonly #settles: number;
  /** When a measurement last bore each part out. */
  readonly #confirmedAt: Record<Percentage | 'held', number>;

  /** `settles`: milliseconds for which a part must be lower. What an earlier agent has published counts as confirmed now. */
  constructor(earlier: Usage | undefined, settles: number, now: number) {
    this.#usage = earlier;
    this.#settles = settles;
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
    const step = Math.min(100, Math.floor(measured[part] / STEP) * STEP);
    const isLower = measured[part] + STEP <= before[part];
    if (isLower && !this.#hasSettled(part, now)) return before[part];
    this.#confirmedAt[part] = now;
    return isLower ? step : Math.max(step, before[part]);
  }

  #hasSettled(part: Percentage | 'held', now: number): boolean {
    return now - this.#confirmedAt[part] > this.#settles;
  }
}
