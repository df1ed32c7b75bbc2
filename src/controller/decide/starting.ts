/** A planned start takes the steps of a recovery from a full outage, with all of their guards. It is called an outage only when it fails. */
import type { State } from '../../api/reasons.ts';
import { millisOf } from '../../api/timestamp.ts';
import type { Facts } from '../facts/facts.ts';
import type { MemberView } from '../facts/member-view.ts';
import { isPlannedStart } from '../facts/planned-start.ts';
import { isWaking } from '../features/sleep/facts.ts';
import type { Conclusion } from './conclusion.ts';

/** Milliseconds for a pod to get a node, and again for its server to answer. */
const START_TIMEOUT = 300_000;

export function stateOf({ state, transitional }: Conclusion, facts: Facts): State {
  if (!transitional) return state;
  if (isWaking(facts.observed) && facts.size > 0) return 'Waking';
  return state === 'FullOutage' &&
    isPlannedStart(facts) &&
    facts.silent.every((member) => isOnItsWay(member, facts.at))
    ? 'Starting'
    : state;
}

function isOnItsWay({ pod, stuck, deleting }: MemberView, now: Date): boolean {
  if (!pod || deleting) return !stuck;
  const placedAt = pod.status?.startTime;
  // an autoscaler may be adding a node for one that cannot be scheduled
  if (stuck && placedAt) return false;
  return now.getTime() - millisOf(placedAt ?? pod.metadata.creationTimestamp) < START_TIMEOUT;
}
