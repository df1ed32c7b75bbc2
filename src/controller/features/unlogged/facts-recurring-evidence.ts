/**
 * Detects recurring indicators of unlogged writes, as from a connection pool that sets sql_log_bin in every
 * connection. Statement digests hide the value, so each occurrence may mean a write and would require another
 * comparison and backup. After a few occurrences, both are deferred until the series ends.
 */
import { millisOf, timestamp } from '../../../api/timestamp.ts';
import type { UnloggedStatus } from './facts-new-evidence.ts';

export type RecurringEvidence = NonNullable<UnloggedStatus['series']>;

const MINUTE_MS = 60_000;
/**
 * Indicators of unlogged writes within this interval count as one, such as those from the threads of a
 * parallel import.
 */
const MIN_GAP_MS = MINUTE_MS;
/**
 * The longest time between two indicators of unlogged writes, such as uses of sql_log_bin, for them to count
 * as recurring. After a longer gap the count restarts, unless a comparison of the members is still pending or
 * deferred.
 */
const MAX_GAP_MS = 120 * MINUTE_MS;
const DEFER_AT_COUNT = 5;
/**
 * The minimum time without new evidence of unlogged writes after which a recurring series counts as ended.
 * Between this minimum and the maximum, that time is twice the gap between the last two indicators.
 */
const MIN_QUIET_MS = 10 * MINUTE_MS;
const MAX_QUIET_MS = 24 * 60 * MINUTE_MS;

const gapAt = (series: RecurringEvidence | undefined, at: Date): number =>
  at.getTime() - millisOf(series?.lastAt);

/**
 * True if indicators of unlogged writes keep recurring, and the last one was counted less than a minute ago.
 * A new one is then left for a later reconcile, because otherwise every reconcile would write the status.
 */
export const isTooSoonToCountEvidence = (series: RecurringEvidence | undefined, at: Date): boolean =>
  series?.deferredUntil !== undefined && gapAt(series, at) < MIN_GAP_MS;

export function nextRecurringEvidence(
  before: UnloggedStatus,
  hasNewIndicator: boolean,
  at: Date,
): RecurringEvidence | undefined {
  const { series, request, differences } = before;
  const gap = gapAt(series, at);
  if (series && (!hasNewIndicator || gap < MIN_GAP_MS)) {
    const { deferredUntil, ...ended } = series;
    return at.getTime() < millisOf(deferredUntil) ? series : ended;
  }
  if (!hasNewIndicator) return undefined;
  const voidsComparison = request !== undefined && !differences;
  const goesOn = series && (gap < MAX_GAP_MS || voidsComparison || series.deferredUntil !== undefined);
  const next = { count: goesOn ? series.count + 1 : 1, lastAt: timestamp(at) };
  if (next.count < DEFER_AT_COUNT) return next;
  const quiet = Math.min(Math.max(2 * gap, MIN_QUIET_MS), MAX_QUIET_MS);
  const until = Math.max(at.getTime() + quiet, millisOf(series?.deferredUntil));
  return { ...next, deferredUntil: timestamp(new Date(until)) };
}

/**
 * Returns the text for the Ready and Protected conditions that explains why the comparison and backup are
 * deferred.
 */
export const deferralMessage = (until: string): string =>
  'Indicators of unlogged writes keep coming, and MySQL does not show whether sql_log_bin was set to 0 or to 1. ' +
  `Stop the client that sets it, or have it write ON. If there is no further indicator, the writes count as ended at ${until}.`;
