/** How full a member's volume is, as its agent publishes it. */

import type { MemberReport } from '../members.ts';
import type { Held, VolumeUsage } from '../protocol/storage.ts';
import { readValue } from '../protocol/values.ts';

/** Percent. Below the 85 at which the agent takes room from the binary logs, so that a warning and an expansion come first. */
export const NEARLY_FULL = 80;

export interface Usage extends VolumeUsage {
  readonly held: Held | undefined;
}

/** Undefined while the agent reconnects, and in pods of releases that did not measure. */
export function usageIn(report: MemberReport | undefined): Usage | undefined {
  const agent = report?.answered ? report.agent : undefined;
  const usage = readValue(agent, 'storage');
  return usage && { ...usage, held: readValue(agent, 'binlog_held') };
}
