/**
 * Selects the binlog segments that continue a backup. Each index lists the transactions that must precede its
 * segment, so gaps are found before any download. A replaying server would not notice a gap, and would end
 * with wrong rows. This file does no I/O.
 */

import { microsOf } from '../../api/timestamp.ts';
import { contains, type GtidSet, parseGtidSet, sameGtids, subtract, union } from '../../mysql/gtid.ts';
import type { DamagedIndex } from '../repository/binlog-catalogue.ts';
import type { Segment } from '../repository/index-of-one-segment.ts';
import type { Manifest } from '../repository/manifest.ts';
import { type Cutoff, isGtidInSet, mayBackupExceedCutoff, reachesPastCutoff } from './cutoff.ts';

export interface Chain {
  /** The segments in replay order. */
  readonly segments: readonly Segment[];
  /** The transactions of the backup and of all segments. */
  readonly have: GtidSet;
  /**
   * The time up to which the chain has no gap, in microseconds since 1970. Undefined if no log continues the
   * backup.
   */
  readonly reached: number | undefined;
  readonly end: ChainEnd;
}

export type ChainEnd =
  /** The chain reaches the restore's cutoff, which is in the last segment. */
  | { readonly is: 'cut' }
  /** The chain ends because the archive has no later segment. */
  | { readonly is: 'last' }
  /**
   * The archive has later segments, but transactions before them are missing. `why` is the message for the
   * user. `isKnown` is true if the gap is already on record, as when the archiver noticed it and began anew.
   */
  | { readonly is: 'gap'; readonly why: string; readonly isKnown: boolean }
  /**
   * The backup contains transactions after the cutoff although its timestamp is earlier, which means that
   * clocks differ.
   */
  | { readonly is: 'late' };

interface Link {
  readonly segment: Segment;
  readonly before: GtidSet;
  readonly added: GtidSet;
}

export interface FoundSegments {
  /** The segments that were listed, sorted by name. */
  readonly segments: readonly Segment[];
  /** The last damaged index of the listing. The chain ends with a gap unless a later segment continues it. */
  readonly broken?: DamagedIndex | undefined;
  /** The reasons why segments cannot be used, by segment name. */
  readonly unusable?: ReadonlyMap<string, { readonly message: string }>;
}

export function chainFrom(
  { gtidExecuted, time }: Pick<Manifest, 'gtidExecuted' | 'time'>,
  { segments: found, broken, unusable }: FoundSegments,
  cutoff: Cutoff,
): Chain {
  const segments: Segment[] = [];
  const base = parseGtidSet(gtidExecuted);
  let have = base;
  let reached: number | undefined;
  let unconnected: readonly Link[] = [];
  const joining = () =>
    unconnected.find(({ segment, before }) => !unusable?.has(segment.name) && contains(have, before));
  for (const segment of chainFor(time, found)) {
    unconnected = [
      ...unconnected,
      { segment, before: parseGtidSet(segment.before), added: parseGtidSet(segment.added) },
    ];
    // Concurrent archiver instances write overlapping segments, so this segment may close the gap before one
    // with an earlier name.
    for (let next = joining(); next; next = joining()) {
      const { segment, added } = next;
      unconnected = unconnected.filter((link) => link.segment !== segment);
      if (contains(base, added)) {
        if (reachesPastCutoff(cutoff, added, micros(segment.last)) && mayBackupExceedCutoff(time, cutoff))
          return { segments, have, reached, end: { is: 'late' } };
        continue;
      }
      if (contains(have, added)) continue;
      const last = lastAfter(base, next);
      reached = Math.max(reached ?? 0, last) || undefined;
      segments.push(segment);
      have = union(have, added);
      if (reachesPastCutoff(cutoff, added, last)) return { segments, have, reached, end: { is: 'cut' } };
    }
  }
  // The cutoff is exactly the time of the chain's last commit, so a gap after that commit does not matter.
  if ('until' in cutoff && cutoff.until === reached) return { segments, have, reached, end: { is: 'cut' } };
  const lost = unconnected.find(({ before, added }) => !contains(have, union(before, added)))?.segment.name;
  const next = found.find(({ since }) => Date.parse(since) > Date.parse(time));
  const damage = damageBefore(lost, broken, chainFor(time, found), have);
  const why = lost
    ? (unusable?.get(lost)?.message ?? damage ?? `what comes before binlog segment ${lost} is missing`)
    : (damage ?? (next && `the binlog archive has a gap at ${next.since}`));
  const isKnown = next !== undefined;
  return { segments, have, reached, end: why === undefined ? { is: 'last' } : { is: 'gap', why, isKnown } };
}

/**
 * Returns the error of a damaged index if it ends the chain. It does not if the chain has already ended at
 * the earlier segment `lost`, or if a later segment shows that the chain has all transactions before it.
 */
function damageBefore(
  lost: string | undefined,
  broken: DamagedIndex | undefined,
  segments: readonly Segment[],
  have: GtidSet,
): string | undefined {
  if (!broken || (lost !== undefined && lost < broken.name)) return undefined;
  const isPassed = segments.some(
    ({ name, before }) => name > broken.name && contains(have, parseGtidSet(before)),
  );
  return isPassed ? undefined : broken.damage;
}

/**
 * Returns the commit time of the latest transaction that a segment adds to the backup, in microseconds since
 * 1970, or 0 if the index does not show it. The index's `last` may belong to a transaction that the backup
 * already has.
 */
function lastAfter(base: GtidSet, { segment: { last, end }, added }: Link): number {
  if (sameGtids(subtract(added, base), added)) return micros(last);
  return end && !isGtidInSet(end.gtid, base) ? micros(end.committedAt) : 0;
}

/**
 * Converts a timestamp of an index to microseconds since 1970. The timestamp was validated when the index was
 * read.
 */
const micros = (moment: string): number => microsOf(moment) ?? Number.NaN;

/**
 * Returns the segments of the chain (an unbroken sequence of segments, all with the same `since`) that was
 * current at a backup's time. Earlier and later chains may use the same GTIDs for other transactions. If two
 * archiver instances started a chain at once, the chain that was continued is chosen.
 */
function chainFor(time: string, found: readonly Segment[]): readonly Segment[] {
  const early = found.filter(({ since }) => Date.parse(since) <= Date.parse(time));
  return early.filter(({ since }) => since === early.at(-1)?.since);
}
