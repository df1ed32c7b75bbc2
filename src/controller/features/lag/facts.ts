/**
 * Determines a secondary's replica lag. The member's agent measures the lag and compares it with the limit,
 * because only the agent observes the member continuously.
 */
import type { MemberStatus } from '../../../api/mysql.ts';
import { readValue } from '../../../mysql/agent-protocol/agent-published-values.ts';
import type { Lag } from '../../../mysql/agent-protocol/replica-lag-codecs.ts';
import { count, parseGtidSet, subtract } from '../../../mysql/gtid.ts';
import type { Peer, SuccessfulReport } from '../../../mysql/members-interface.ts';

/** Returns the number of transactions that a member has received but not yet applied. */
export const backlogOf = ({ received, executed }: SuccessfulReport): number =>
  count(subtract(parseGtidSet(received), parseGtidSet(executed)));

/**
 * Returns a member's replica lag as its agent publishes it. Without a published value, a member that was
 * lagging counts as lagging until its backlog is empty.
 */
export function lagOf(
  peer: Peer | undefined,
  report: SuccessfulReport | undefined,
  before: MemberStatus | undefined,
): Lag {
  if (peer?.state !== 'ONLINE' || peer.role === 'PRIMARY') return { seconds: 0 };
  const published = readValue(report?.agent, 'lag');
  if (published) return published;
  if (!before?.lagging || (report && backlogOf(report) === 0)) return { seconds: 0 };
  return { seconds: before.lagSeconds ?? 0, isLagging: true };
}
