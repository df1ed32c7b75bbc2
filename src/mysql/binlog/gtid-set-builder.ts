/**
 * Builds a GTID set one transaction at a time. A binary log holds GTIDs nearly in order, so the search for
 * the right interval starts at the end.
 */
import type { GtidSet } from '../gtid.ts';

export class GtidSetBuilder {
  readonly #sources = new Map<string, [first: number, last: number][]>();
  #intervals = 0;

  get intervals(): number {
    return this.#intervals;
  }

  get set(): GtidSet {
    return this.#sources;
  }

  add(source: string, number: number): void {
    const intervals = this.#sources.get(source) ?? [];
    if (intervals.length === 0) this.#sources.set(source, intervals);
    let place = intervals.length;
    while (number < (intervals[place - 1]?.[0] ?? 0)) place -= 1;
    const before = intervals[place - 1];
    const after = intervals[place];
    if (before && number <= before[1]) return;
    const follows = before?.[1] === number - 1;
    const leads = after?.[0] === number + 1;
    this.#intervals += 1 - Number(follows) - Number(leads);
    if (before && after && follows && leads) {
      before[1] = after[1];
      intervals.splice(place, 1);
    } else if (before && follows) before[1] = number;
    else if (after && leads) after[0] = number;
    else intervals.splice(place, 0, [number, number]);
  }
}
