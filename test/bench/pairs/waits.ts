/** How long a client could not write. */

/** Seconds. */
export interface Waits {
  /** From the end of the faults to the next acknowledged write. */
  readonly firstWrite: number;
  /** The longest time without one after that end. A deletion or a rollout may let a write pass, and only then stop the others. */
  readonly longestAfter: number;
  /** The longest time without one in the whole round. */
  readonly longest: number;
}

/** `times` of the acknowledged writes, in order, and the `end` of the faults: milliseconds. One write must be later than the end. */
export function waitsOf(times: readonly number[], end: number): Waits {
  const after = gapsOf([end, ...times.filter((time) => time > end)]);
  const [firstWrite] = after;
  if (firstWrite === undefined) throw new Error('no write was acknowledged after the faults');
  return { firstWrite, longestAfter: Math.max(...after), longest: Math.max(...gapsOf(times)) };
}

const gapsOf = (times: readonly number[]): number[] =>
  times.slice(1).map((time, index) => (time - (times[index] ?? time)) / 1_000);
