/** Whether the members say anything new. This costs the API server nothing, so a failover can be followed closely. */
import type { MemberReport, Members } from '../../mysql/members.ts';
import { memberOf } from '../../mysql/pods.ts';
import type { Observed } from './observed.ts';

/**
 * Asks the members again. False only when their answers are the same as in `observed`: in all that names them, their group and their trouble.
 * Transactions and times are left out, as they change all the time.
 */
export async function membersHaveNews(
  { mysql, pods, access, reports }: Observed,
  members: Members,
  signal: AbortSignal,
): Promise<boolean> {
  const all = pods.flatMap((pod) => memberOf(mysql, pod) ?? []);
  if (!access || all.length === 0) return true;
  return gistOf(await members.report(all, access, signal)) !== gistOf(reports);
}

const gistOf = (reports: readonly MemberReport[]): string =>
  JSON.stringify(
    reports.map((report) => {
      if (!report.answered) return [report.name, report.why];
      const { name, uuid, state, role, viewId, peers, cloning, halfCloned, refused, trouble } = report;
      const writes = [
        report.superReadOnly,
        report.fenced,
        report.agent?.blocker,
        report.agent?.follow,
        report.blocker,
      ];
      return [name, uuid, state, role, viewId, peers, cloning, halfCloned, refused?.times, trouble, writes];
    }),
  );
