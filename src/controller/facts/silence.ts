/** Whether a member's silence in an outage may pass. The outage's own time tells nothing about a member that we are restarting. */
import { conditionOf, type MemberStatus } from '../../api/mysql.ts';
import { timestamp } from '../../api/timestamp.ts';
import type { MemberSilence } from '../../mysql/members.ts';
import type { Observed } from '../observe/observed.ts';
import { countsAsUnavailable } from './outage.ts';

export interface Silence {
  /** Why it is silent, if that will pass. */
  readonly busy?: MemberSilence['busy'];
  /** When it stopped answering, if that was during the present outage. */
  readonly silentSince?: string | undefined;
}

const SILENT: readonly string[] = ['Missing', 'NotReady', 'Unanswering'];
/** Milliseconds. MySQL's own waits are over by then, so something else holds the leave, as a failing volume does. */
const LONGEST_LEAVE = 180_000;

export function silenceInOutage(
  busy: Silence['busy'],
  before: MemberStatus | undefined,
  { mysql, at }: Observed,
): Silence {
  if (!before || !countsAsUnavailable(conditionOf(mysql.status, 'Available'))) return { busy };
  const isNew = !SILENT.includes(before.state) || (busy === 'leaving' && !before.silentSince);
  const silentSince = isNew ? timestamp(at) : before.silentSince;
  const isOverdue = busy === 'leaving' && at.getTime() - Date.parse(silentSince ?? '') > LONGEST_LEAVE;
  return { busy: isOverdue ? undefined : busy, silentSince };
}
