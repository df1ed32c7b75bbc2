/**
 * Parses, combines and formats immutable GTID sets. MySQL prints them as `uuid:1-5:7,uuid:tag:1-3`, with tags
 * since 8.3 (MySQL manual, "GTID Sets").
 */

/** An inclusive range of transaction numbers, with 1 ≤ first ≤ last. */
export type Interval = readonly [first: number, last: number];

/**
 * Sorted, disjoint, non-adjacent intervals by source (`uuid` or `uuid:tag`, lower case). No source has an
 * empty list.
 */
export type GtidSet = ReadonlyMap<string, readonly Interval[]>;

const UUID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;
const TAG = /^[a-z_][a-z0-9_]{0,31}$/;
const INTERVAL = /^(\d+)(?:-(\d+))?$/;

export const EMPTY: GtidSet = new Map();

/** Parses a GTID set, ignoring white space and line breaks. Throws SyntaxError if the text is malformed. */
export function parseGtidSet(text: string): GtidSet {
  const found = new Map<string, Interval[]>();
  for (const part of text.toLowerCase().replace(/\s+/g, '').split(',')) {
    if (part === '') continue;
    const [uuid = '', ...rest] = part.split(':');
    if (!UUID.test(uuid)) throw new SyntaxError(`not a GTID set: "${part}" does not begin with a UUID`);
    if (!INTERVAL.test(rest.at(-1) ?? '')) {
      throw new SyntaxError(`not a GTID set: "${part}" does not end with an interval`);
    }
    let source = uuid;
    for (const segment of rest) {
      const interval = INTERVAL.exec(segment);
      if (interval) {
        const first = Number(interval[1]);
        const last = Number(interval[2] ?? interval[1]);
        if (first < 1 || last < first)
          throw new SyntaxError(`not a GTID set: interval "${segment}" of ${source}`);
        const list = found.get(source) ?? [];
        list.push([first, last]);
        found.set(source, list);
      } else if (TAG.test(segment)) {
        source = `${uuid}:${segment}`;
      } else {
        throw new SyntaxError(`not a GTID set: "${segment}" of ${source} is neither an interval nor a tag`);
      }
    }
  }
  return new Map([...found].map(([source, intervals]) => [source, merge(intervals)]));
}

export function isGtidSet(text: string): boolean {
  try {
    parseGtidSet(text);
    return true;
  } catch {
    return false;
  }
}

/** The shortest text for the set, with its sources sorted. */
export function formatGtidSet(set: GtidSet): string {
  return [...set]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([source, intervals]) =>
      [source, ...intervals.map(([a, b]) => (a === b ? `${a}` : `${a}-${b}`))].join(':'),
    )
    .join(',');
}

/** Whether this transaction is in the set. */
export const has = (set: GtidSet, source: string, number: number): boolean =>
  set.get(source)?.some(([first, last]) => first <= number && number <= last) ?? false;

/** The number of transactions in a set. */
export const count = (set: GtidSet): number =>
  [...set.values()].flat().reduce((sum, [first, last]) => sum + last - first + 1, 0);

export const isEmpty = (set: GtidSet): boolean => set.size === 0;

export function union(...sets: readonly GtidSet[]): GtidSet {
  const all = new Map<string, Interval[]>();
  for (const set of sets) {
    for (const [source, intervals] of set) all.set(source, [...(all.get(source) ?? []), ...intervals]);
  }
  return new Map([...all].map(([source, intervals]) => [source, merge(intervals)]));
}

/** The transactions that are in `a` and not in `b`. */
export function subtract(a: GtidSet, b: GtidSet): GtidSet {
  const left = new Map<string, readonly Interval[]>();
  for (const [source, intervals] of a) {
    const rest = without(intervals, b.get(source) ?? []);
    if (rest.length > 0) left.set(source, rest);
  }
  return left;
}

/** The transactions that are in both sets. */
export const intersection = (a: GtidSet, b: GtidSet): GtidSet => subtract(a, subtract(a, b));

/** Whether every transaction of `b` is in `a`. */
export const contains = (a: GtidSet, b: GtidSet): boolean => isEmpty(subtract(b, a));

export const sameGtids = (a: GtidSet, b: GtidSet): boolean => contains(a, b) && contains(b, a);

function merge(intervals: readonly Interval[]): Interval[] {
  const merged: [number, number][] = [];
  for (const [first, last] of [...intervals].sort((a, b) => a[0] - b[0])) {
    const previous = merged.at(-1);
    if (previous && first <= previous[1] + 1) previous[1] = Math.max(previous[1], last);
    else merged.push([first, last]);
  }
  return merged;
}

function without(from: readonly Interval[], cut: readonly Interval[]): Interval[] {
  const rest: Interval[] = [];
  // Walk both lists only once, because a server may report tens of thousands of intervals.
  let at = 0;
  for (const [first, last] of from) {
    let start = first;
    for (let next = cut[at]; next && next[0] <= last; next = cut[at]) {
      const [a, b] = next;
      if (a > start) rest.push([start, a - 1]);
      start = Math.max(start, b + 1);
      if (b > last) break;
      at += 1;
    }
    if (start <= last) rest.push([start, last]);
  }
  return rest;
}

/** True if the text names exactly one transaction, in lower case as MySQL prints it. */
export const isSingleGtid = (text: string): boolean =>
  /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}(:[a-z_][a-z0-9_]{0,31})?:[1-9]\d*$/.test(text);
