/**
 * Tracks why and since when a member has not responded during an outage. The duration of the outage itself
 * says nothing about a member that the operator has just restarted.
 */
import { conditionOf, type MemberStatus } from '../../api/mysql.ts';
import { timestamp } from '../../api/timestamp.ts';
import type { FailedReport } from '../../mysql/members-interface.ts';
import type { Observed } from '../observe/observed.ts';
import { countsAsUnavailable } from './outage-duration.ts';

export interface Unresponsiveness {
  /** The temporary reason why the member does not respond: it is restarting or leaving its group. */
  readonly busy?: FailedReport['busy'];
  /** When the member stopped responding, if that was during the current outage. */
  readonly silentSince?: string | undefined;
}

const SILENT: readonly string[] = ['Missing', 'NotReady', 'Unanswering'];
/**
 * The longest time for which a member that is leaving its group counts as busy. MySQL's own timeouts have
 * expired by then, so something else blocks it, such as a failing volume.
 */
const MAX_LEAVE_MS = 180_000;

export function unresponsivenessInOutage(
  busy: Unresponsiveness['busy'],
  before: MemberStatus | undefined,
  { mysql, at }: Observed,
): Unresponsiveness {
  if (!before || !countsAsUnavailable(conditionOf(mysql.status, 'Available'))) return { busy };
  const isNew = !SILENT.includes(before.state) || (busy === 'leaving' && !before.silentSince);
  const silentSince = isNew ? timestamp(at) : before.silentSince;
  const isOverdue = busy === 'leaving' && at.getTime() - Date.parse(silentSince ?? '') > MAX_LEAVE_MS;
  return { busy: isOverdue ? undefined : busy, silentSince };
}
