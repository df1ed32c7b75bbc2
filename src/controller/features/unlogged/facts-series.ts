/**
 * Signs that keep coming, as from a pool that sets sql_log_bin in each connection. The digests hide the value, so each may be a write, and each
 * would void the comparison and the backup that the one before has caused. After a few, the next of those wait until the signs have ended.
 */
import { millisOf, timestamp } from '../../../api/timestamp.ts';
import type { UnloggedStatus } from './facts-signs.ts';

export type Series = NonNullable<UnloggedStatus['series']>;

const MINUTE = 60_000;
/** Signs within this time count once, as those of the threads of one load. */
const SPACING = MINUTE;
/** A sign after a longer gap begins a new series, unless it voids a comparison. */
const LONGEST_GAP = 120 * MINUTE;
const DEFERS_AT = 5;
/** The time without a sign after which they have ended is twice their last gap, within these bounds. */
const [SHORTEST_QUIET, LONGEST_QUIET] = [10 * MINUTE, 24 * 60 * MINUTE];

const gapAt = (series: Series | undefined, at: Date): number => at.getTime() - millisOf(series?.lastAt);

/** While they are deferred, such a sign is recorded later, or each reconcile would write the status. */
export const isTooSoon = (series: Series | undefined, at: Date): boolean =>
  series?.deferredUntil !== undefined && gapAt(series, at) < SPACING;

export function seriesAfter(before: UnloggedStatus, hasNewSign: boolean, at: Date): Series | undefined {
  const { series, request, differences } = before;
  const gap = gapAt(series, at);
  if (series && (!hasNewSign || gap < SPACING)) {
    const { deferredUntil, ...ended } = series;
    return at.getTime() < millisOf(deferredUntil) ? series : ended;
  }
  if (!hasNewSign) return undefined;
  const voidsComparison = request !== undefined && !differences;
  const goesOn = series && (gap < LONGEST_GAP || voidsComparison || series.deferredUntil !== undefined);
  const next = { count: goesOn ? series.count + 1 : 1, lastAt: timestamp(at) };
  if (next.count < DEFERS_AT) return next;
  const quiet = Math.min(Math.max(2 * gap, SHORTEST_QUIET), LONGEST_QUIET);
  const until = Math.max(at.getTime() + quiet, millisOf(series?.deferredUntil));
  return { ...next, deferredUntil: timestamp(new Date(until)) };
}

/** For Ready and Protected. */
export const deferralInWords = (until: string): string =>
  'Such signs keep coming, and MySQL does not tell whether sql_log_bin was set to 0 or to 1. ' +
  `Stop the client that sets it, or have it write ON. If no further sign comes, they count as ended at ${until}.`;
