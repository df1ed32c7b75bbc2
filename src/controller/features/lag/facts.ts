/** How far a secondary is behind. Its agent measures and judges that, as only it sees the time pass. */
import type { MemberStatus } from '../../../api/mysql.ts';
import { count, parseGtidSet, subtract } from '../../../mysql/gtid.ts';
import type { MemberAnswer, Peer } from '../../../mysql/members.ts';
import type { Lag } from '../../../mysql/protocol/applier.ts';
import { readValue } from '../../../mysql/protocol/values.ts';

/** The transactions that it has received and not applied. */
export const backlogOf = ({ received, executed }: MemberAnswer): number =>
  count(subtract(parseGtidSet(received), parseGtidSet(executed)));

/** Without word from the agent, the last verdict stands until the server shows that it has caught up. */
export function lagOf(
  peer: Peer | undefined,
  answer: MemberAnswer | undefined,
  before: MemberStatus | undefined,
): Lag {
  if (peer?.state !== 'ONLINE' || peer.role === 'PRIMARY') return { seconds: 0 };
  const published = readValue(answer?.agent, 'lag');
  if (published) return published;
  if (!before?.lagging || (answer && backlogOf(answer) === 0)) return { seconds: 0 };
  return { seconds: before.lagSeconds ?? 0, isLagging: true };
}
