/** Reads how full a member's volume is, from the values that its agent publishes. */

import { readValue } from '../agent-protocol/agent-published-values.ts';
import type { BinlogHoldReason, VolumeUsage } from '../agent-protocol/volume-settings-and-usage-codecs.ts';
import type { MemberReport } from '../members-interface.ts';

/**
 * The usage in percent from which a volume counts as nearly full. It is below the 85 at which the agent frees
 * space from the binary logs, so that a warning and a volume expansion come first.
 */
export const NEARLY_FULL_PERCENT = 80;

export interface Usage extends VolumeUsage {
  readonly held: BinlogHoldReason | undefined;
}

/**
 * Returns the usage of the member's volume, or undefined if it is unknown, as while the agent reconnects.
 *
 * Legacy (pods of 78f6dde): Members of that release do not publish their volume usage, so it counts as
 * unknown.
 */
export function usageIn(report: MemberReport | undefined): Usage | undefined {
  const agent = report?.answered ? report.agent : undefined;
  const usage = readValue(agent, 'storage');
  return usage && { ...usage, held: readValue(agent, 'binlog_held') };
}
