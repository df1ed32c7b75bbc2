/** Creates the Events about client sessions that were killed for a planned change. */
import { conditionOf } from '../../api/mysql.ts';
import { asFailure, type Failure } from '../../errors.ts';
import type { Cluster, EventToRecord } from '../../kubernetes/client-interface.ts';
import { describeEnded, type EndedSessions } from '../../mysql/activity/kill-overdue-switchover-blockers.ts';
import { sessionsEndedByAgents } from '../decide/delay-changes-for-sessions.ts';
import type { Facts } from '../facts/facts.ts';

const announcement = ({ observed }: Facts, note: string): EventToRecord => ({
  regarding: observed.mysql,
  type: 'Warning',
  reason: 'SessionsEnded',
  action: 'Kill',
  note,
});

/**
 * Posts Events for the sessions that this reconcile has killed. No later reconcile knows about them, so the
 * Events are posted whether or not the status write succeeds.
 */
export async function postKilledSessionEvents(
  facts: Facts,
  ended: readonly EndedSessions[],
  cluster: Cluster,
  signal: AbortSignal,
): Promise<readonly Failure[]> {
  try {
    for (const one of ended) await cluster.announce(announcement(facts, describeEnded(one)), signal);
    return [];
  } catch (error) {
    return [asFailure(error)];
  }
}

/**
 * Returns Events for the sessions that agents have killed, since agents have no permission to post Events.
 * The previous message of Ready lists the kills that already have an Event.
 */
export function agentKillEvents(facts: Facts): readonly EventToRecord[] {
  const before = conditionOf(facts.observed.mysql.status, 'Ready')?.message ?? '';
  return sessionsEndedByAgents(facts).flatMap((note) =>
    before.includes(note) ? [] : announcement(facts, note),
  );
}
