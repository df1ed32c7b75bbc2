/**
 * How soon a member that the group refused is told to try again. The first tries follow at once, because a starting member or a changing view may
 * be the cause. After that, each pause is twice as long. The member's own log tells how often it was refused, so nothing is remembered here.
 */
import { isOfResources } from '../../mysql/group/applier-error.ts';
import type { MemberAnswer } from '../../mysql/members.ts';

const AT_ONCE = 3;
/** The longest pause is below the five minutes after which the agent in the pod wakes the function again (LONGEST_BACKOFF in src/agent/tasks/task.ts). */
const MIN_PAUSE_SECONDS = 10;
const MAX_PAUSE_SECONDS = 240;

/** Refused so often that the cause will not pass by itself within seconds. */
export const isRefusedAgainAndAgain = (answer: MemberAnswer | undefined): boolean =>
  (answer?.refused?.times ?? 0) > AT_ONCE;

/** It was refused again and again, and the pause since its last try is not over. */
export function mustWait(answer: MemberAnswer | undefined): boolean {
  const { times, secondsAgo } = answer?.refused ?? { times: 0, secondsAgo: 0 };
  return (
    times > AT_ONCE &&
    secondsAgo < Math.min(MIN_PAUSE_SECONDS * 2 ** (times - AT_ONCE - 1), MAX_PAUSE_SECONDS)
  );
}

/** Its applier has failed, and an attempt to join has not got past that. */
export const keepsFailingToApply = (answer: MemberAnswer | undefined): boolean =>
  answer?.applierError !== undefined && answer.refused !== undefined;

const STUCK_PAUSE_SECONDS = 3_600;

/** The group admits such a member before it fails, and each time the primary's writes pause for a second or two. */
export function isStuckApplying(answer: MemberAnswer | undefined): boolean {
  const { applierError, refused } = answer ?? {};
  return (
    !!applierError && !!refused && !isOfResources(applierError) && refused.secondsAgo < STUCK_PAUSE_SECONDS
  );
}
