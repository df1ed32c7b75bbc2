/**
 * Determines when a member that failed to join the group tries again. The first retries are immediate,
 * because a starting member or a view change may be the cause. After that, the delay doubles each time. The
 * number of failures comes from the member's own log, so the reconciler keeps no state.
 */
import { isResourceError } from '../../mysql/group/applier-error.ts';
import type { SuccessfulReport } from '../../mysql/members-interface.ts';

const IMMEDIATE_RETRIES = 3;
/**
 * The bounds of the delay between attempts. The maximum is below the five minutes after which the member's
 * agent triggers another reconcile (see the backoff in src/agent/tasks/task-types.ts).
 */
const MIN_PAUSE_SECONDS = 10;
const MAX_PAUSE_SECONDS = 240;

/** True if the member has failed to join so often that the cause is unlikely to pass within seconds. */
export const isRepeatedlyRefused = (report: SuccessfulReport | undefined): boolean =>
  (report?.refused?.times ?? 0) > IMMEDIATE_RETRIES;

/** True if the member has repeatedly failed to join, and the delay after its last attempt has not elapsed. */
export function isInJoinBackoff(report: SuccessfulReport | undefined): boolean {
  const { times, secondsAgo } = report?.refused ?? { times: 0, secondsAgo: 0 };
  return (
    times > IMMEDIATE_RETRIES &&
    secondsAgo < Math.min(MIN_PAUSE_SECONDS * 2 ** (times - IMMEDIATE_RETRIES - 1), MAX_PAUSE_SECONDS)
  );
}

/** True if the member's applier has failed, and an attempt to rejoin has failed too. */
export const keepsFailingToApply = (report: SuccessfulReport | undefined): boolean =>
  report?.applierError !== undefined && report.refused !== undefined;

const STUCK_PAUSE_SECONDS = 3_600;

/**
 * True if the member failed to rejoin within the last hour, with an applier error other than a lack of
 * resources. Retries are costly: the group admits the member before it fails, which pauses the primary's
 * writes for a second or two.
 */
export function isStuckApplying(report: SuccessfulReport | undefined): boolean {
  const { applierError, refused } = report ?? {};
  return (
    !!applierError && !!refused && !isResourceError(applierError) && refused.secondsAgo < STUCK_PAUSE_SECONDS
  );
}
