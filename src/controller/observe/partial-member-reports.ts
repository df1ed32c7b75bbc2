/**
 * Handles partial member reports, which omit the sessions' settings and the statement digests. Reading those
 * costs a busy server many times as much as the rest of its report. The agents watch both, so a reconcile
 * that finds nothing to do can skip them.
 */
import { conditionOf, type Mysql } from '../../api/mysql.ts';
import { traitsOf } from '../../api/state-traits.ts';
import { memberOf } from '../../mysql/member-from-pod.ts';
import type { MemberReport, Members } from '../../mysql/members-interface.ts';
import { reportOptionsFor } from './member-report-options.ts';
import type { Observed } from './observed.ts';

export const wasSteady = ({ metadata, status }: Mysql): boolean =>
  status?.observedGeneration === metadata.generation &&
  traitsOf(conditionOf(status, 'Ready')?.reason ?? '')?.isSteady === true;

const isPartial = (report: MemberReport): boolean => report.answered && report.isPartial === true;

export const hasPartialReports = ({ reports }: Observed): boolean => reports.some(isPartial);

/**
 * Queries the responding members again, for full reports. The others are skipped, because their timeout would
 * delay a failover.
 */
export async function withFullReports(
  observed: Observed,
  members: Members,
  signal: AbortSignal,
): Promise<Observed> {
  const { mysql, pods, access, reports } = observed;
  const responding = pods
    .flatMap((pod) => memberOf(mysql, pod) ?? [])
    .filter(({ name }) => reports.some((report) => report.name === name && report.answered));
  const options = reportOptionsFor(mysql);
  const full = access ? await members.report(responding, access, signal, options) : [];
  return {
    ...observed,
    reports: reports.map((report) => full.find(({ name }) => name === report.name) ?? report),
  };
}
