/**
 * Which segments of the log lead on from a backup. Each one tells what must be there before it, so a missing one shows here, before anything is
 * downloaded: a server that replays the log would not notice it, and would have wrong rows. Pure.
 */

import { microsOf } from '../../api/timestamp.ts';
import { contains, type GtidSet, parseGtidSet, sameGtids, subtract, union } from '../../mysql/gtid.ts';
import type { Segment } from '../repository/index-file.ts';
import type { Manifest } from '../repository/manifest.ts';
import { type Cutoff, isAmong, isCutIn, mayBeLate } from './cutoff.ts';

export interface Chain {
  /** In the order in which they are to be replayed. */
  readonly segments: readonly Segment[];
  /** The transactions of the backup and of all segments. */
  readonly have: GtidSet;
  /** Nothing is missing before this moment, in microseconds since 1970. Undefined: no log goes on where the backup ends. */
  readonly reached: number | undefined;
  readonly end: End;
}

export type End =
  /** The cut is in the last segment. */
  | { readonly is: 'cut' }
  /** There is no later log. */
  | { readonly is: 'last' }
  /** There is, and it does not join. `why`: for a person. `isKnown`: the archive itself has begun anew. */
  | { readonly is: 'gap'; readonly why: string; readonly isKnown: boolean }
  /** The backup has transactions that are not wanted. Its time says otherwise, so the clocks differ. */
  | { readonly is: 'late' };

interface Link {
  readonly segment: Segment;
  readonly before: GtidSet;
  readonly added: GtidSet;
}

export interface Found {
  /** In the order of their names. */
  readonly segments: readonly Segment[];
  /** Why nobody can tell what comes after them. */
  readonly broken?: string | undefined;
  /** Why some of them cannot be used, by their names. */
  readonly unusable?: ReadonlyMap<string, { readonly message: string }>;
}

export function chainFrom(
  { gtidExecuted, time }: Pick<Manifest, 'gtidExecuted' | 'time'>,
  { segments: found, broken, unusable }: Found,
  cutoff: Cutoff,
): Chain {
  const segments: Segment[] = [];
  const base = parseGtidSet(gtidExecuted);
  let have = base;
  let reached: number | undefined;
  let apart: readonly Link[] = [];
  const joining = () =>
    apart.find(({ segment, before }) => !unusable?.has(segment.name) && contains(have, before));
  for (const segment of chainFor(time, found)) {
    apart = [...apart, { segment, before: parseGtidSet(segment.before), added: parseGtidSet(segment.added) }];
    // Two functions at once make segments that overlap. So a segment may close a gap before one with an earlier name
    for (let next = joining(); next; next = joining()) {
      const { segment, added } = next;
      apart = apart.filter((link) => link.segment !== segment);
      if (contains(base, added)) {
        if (isCutIn(cutoff, added, micros(segment.last)) && mayBeLate(time, cutoff))
          return { segments, have, reached, end: { is: 'late' } };
        continue;
      }
      if (contains(have, added)) continue;
      const last = lastAfter(base, next);
      reached = Math.max(reached ?? 0, last) || undefined;
      segments.push(segment);
      have = union(have, added);
      if (isCutIn(cutoff, added, last)) return { segments, have, reached, end: { is: 'cut' } };
    }
  }
  // the last commit is there, and so is whatever was committed at its time: what comes after it does not matter
  if ('until' in cutoff && cutoff.until === reached) return { segments, have, reached, end: { is: 'cut' } };
  const lost = apart.find(({ before, added }) => !contains(have, union(before, added)))?.segment.name;
  const next = found.find(({ since }) => Date.parse(since) > Date.parse(time));
  const why = lost
    ? (unusable?.get(lost)?.message ?? `what comes before binlog segment ${lost} is missing`)
    : (broken ?? (next && `the binlog archive has a gap at ${next.since}`));
  const isKnown = next !== undefined;
  return { segments, have, reached, end: why === undefined ? { is: 'last' } : { is: 'gap', why, isKnown } };
}

/**
 * The time of the latest transaction that a segment adds to the backup, in microseconds since 1970, as far as its index tells: `last` may be that of one which
 * the backup has. 0: it does not tell.
 */
function lastAfter(base: GtidSet, { segment: { last, end }, added }: Link): number {
  if (sameGtids(subtract(added, base), added)) return micros(last);
  return end && !isAmong(end.gtid, base) ? micros(end.committedAt) : 0;
}

/** Indexes are checked when they are read. */
const micros = (moment: string): number => microsOf(moment) ?? Number.NaN;

/**
 * The segments that belong to a backup of this time. Those of a chain that began later may have the same GTIDs for other transactions, and so may those of an
 * earlier line. Two functions may begin a chain at the same time: only one of the two goes on.
 */
function chainFor(time: string, found: readonly Segment[]): readonly Segment[] {
  const early = found.filter(({ since }) => Date.parse(since) <= Date.parse(time));
  return early.filter(({ since }) => since === early.at(-1)?.since);
}
