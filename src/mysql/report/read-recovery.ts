/** Reads the fields of a member report that describe how a member that is not ONLINE gets what it lacks. */
import { canCatchUp, readCatchUpChannel } from '../group/catch-up-state.ts';
import { hasRejoinedByItself } from '../group/detect-auto-rejoin.ts';
import type { MemberState, SuccessfulReport } from '../members-interface.ts';
import type { MemberSession } from '../sql/member-session.ts';

/** The channel of a catch-up that is just beginning or ending. */
const NO_CHANNEL = { donor: '', received: '', isReceiving: false, isApplying: false };

export async function readRecovery(
  session: MemberSession,
  state: MemberState | undefined,
  isCatchingUp: boolean,
): Promise<Pick<SuccessfulReport, 'catchUp' | 'hasRejoinedByItself'>> {
  if (state === 'ONLINE' || !canCatchUp(session.version)) return {};
  if (state === 'RECOVERING')
    return (await hasRejoinedByItself(session)) ? { hasRejoinedByItself: true } : {};
  return isCatchingUp ? { catchUp: (await readCatchUpChannel(session)) ?? NO_CHANNEL } : {};
}
