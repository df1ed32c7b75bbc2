/** How full a member's volume is, as its agent publishes it (scripts/agent-storage.sh). */
import type { MemberReport } from './members.ts';

/** Percent. Below the 85 at which the agent takes room from the binary logs, so that a warning and an expansion come first. */
export const NEARLY_FULL = 80;

export interface Usage {
  /** The size that the percentages refer to. */
  readonly bytes: number;
  readonly usedPercent: number;
  readonly binlogPercent: number;
  /** Why binary logs stay that are due (`held` in scripts/agent-purge.sh); '' when none do. */
  readonly held: string;
}

/** Undefined while the agent reconnects, and in pods of releases that did not measure. */
export function usageIn(report: MemberReport | undefined): Usage | undefined {
  const agent = report?.answered ? report.agent : undefined;
  const [, bytes, used, binlog] = /^(\d+) (\d{1,3}) (\d{1,3})$/.exec(agent?.storage ?? '') ?? [];
  if (bytes === undefined) return undefined;
  return {
    bytes: Number(bytes),
    usedPercent: Number(used),
    binlogPercent: Number(binlog),
    held: agent?.binlog_held ?? '',
  };
}
