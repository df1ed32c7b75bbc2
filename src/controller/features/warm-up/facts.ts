/** Determines whether a restarted member is still loading its buffer pool. */
import type { MemberStatus } from '../../../api/mysql.ts';
import { readValue } from '../../../mysql/agent-protocol/agent-published-values.ts';
import type { SuccessfulReport } from '../../../mysql/members-interface.ts';
import { hasPublished, type MemberAgent } from '../agent/facts.ts';

/**
 * Returns the percentage of its buffer pool that the member has loaded, or undefined if it is warm. The last
 * value holds while the agent reconnects, but not while it is failing, because only the agent ends the wait.
 */
export function warmingOf(
  report: SuccessfulReport | undefined,
  agent: MemberAgent | undefined,
  before: MemberStatus | undefined,
): number | undefined {
  if (hasPublished(report)) return readValue(report?.agent, 'warming');
  return agent && !agent.failure && before?.state === 'ONLINE' ? before.warmUpPercent : undefined;
}

export const isWarming = ({ warming }: { readonly warming: number | undefined }): boolean =>
  warming !== undefined;
