/** Events about sessions that were ended for a planned change. */
import { conditionOf } from '../../api/mysql.ts';
import { asFailure, type Failure } from '../../errors.ts';
import type { Announcement, Cluster } from '../../kubernetes/cluster.ts';
import { describeEnded, type EndedSessions } from '../../mysql/activity/ending.ts';
import { endedByAgents } from '../decide/awaiting-sessions.ts';
import type { Facts } from '../facts/facts.ts';

const announcement = ({ observed }: Facts, note: string): Announcement => ({
  regarding: observed.mysql,
  type: 'Warning',
  reason: 'SessionsEnded',
  action: 'Kill',
  note,
});

/** Only this reconcile knows what it has ended, so the Event does not depend on a write of the status. */
export async function announceEnded(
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

/** An agent may post no Event. The message of Ready repeats what it has ended, and so tells what was announced. */
export function ofAgents(facts: Facts): readonly Announcement[] {
  const before = conditionOf(facts.observed.mysql.status, 'Ready')?.message ?? '';
  return endedByAgents(facts).flatMap((note) => (before.includes(note) ? [] : announcement(facts, note)));
}
