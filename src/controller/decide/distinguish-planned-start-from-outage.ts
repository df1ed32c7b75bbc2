/**
 * Reports a planned start as Starting or Waking instead of FullOutage. Such a start takes the same steps as
 * the recovery from a full outage, with all their safeguards, but is reported as an outage only if it fails.
 */
import type { State } from '../../api/reasons.ts';
import { millisOf } from '../../api/timestamp.ts';
import { isPlannedStart } from '../facts/detect-planned-start.ts';
import type { Facts } from '../facts/facts.ts';
import type { MemberView } from '../facts/member-view.ts';
import { isWaking } from '../features/sleep/facts.ts';
import type { Conclusion } from './rule-types.ts';

/**
 * The time that a pod gets to be scheduled, and then again for its server to respond, before a planned start
 * counts as an outage.
 */
const START_TIMEOUT_MS = 300_000;

export function stateConsideringPlannedStart({ state, transitional }: Conclusion, facts: Facts): State {
  if (!transitional) return state;
  if (isWaking(facts.observed) && facts.size > 0) return 'Waking';
  return state === 'FullOutage' &&
    isPlannedStart(facts) &&
    facts.unresponsive.every((member) => isOnItsWay(member, facts.at))
    ? 'Starting'
    : state;
}

function isOnItsWay({ pod, stuck, deleting }: MemberView, now: Date): boolean {
  if (!pod || deleting) return !stuck;
  const placedAt = pod.status?.startTime;
  // A stuck pod counts as failed only once it has a node. For an unschedulable pod, an autoscaler may be
  // adding one.
  if (stuck && placedAt) return false;
  return now.getTime() - millisOf(placedAt ?? pod.metadata.creationTimestamp) < START_TIMEOUT_MS;
}
