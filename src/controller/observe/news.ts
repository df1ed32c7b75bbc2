/** Whether the members say anything new. This costs the API server nothing, so a failover can be followed closely. */
import type { Member, MemberReport, Members } from '../../mysql/members.ts';
import { memberOf } from '../../mysql/pods.ts';
import type { Observed } from './observed.ts';

/**
 * The returned function asks the members again. It gives false only when their answers are the same as in `observed`: in all that names them, their
 * group and their trouble. Transactions and times are left out, as they change all the time.
 *
 * It lives until the next reconcile of its Mysql, so it must not hold on to the observed objects.
 */
export function newsSince(
  { mysql, pods, access, reports }: Observed,
  members: Members,
): (signal: AbortSignal) => Promise<boolean> {
  const all = membersOf(mysql, pods);
  const before = gistOf(reports);
  return async (signal) =>
    !access ||
    all.length === 0 ||
    gistOf(await members.report(all, access, signal, { withoutSigns: true })) !== before;
}

/** Apart, because all closures of a function share what any of them captures. */
const membersOf = (mysql: Observed['mysql'], pods: Observed['pods']): readonly Member[] =>
  pods.flatMap((pod) => memberOf(mysql, pod) ?? []);

const gistOf = (reports: readonly MemberReport[]): string =>
  JSON.stringify(
    reports.map((report) => {
      if (!report.answered) return [report.name, report.why];
      const { name, uuid, state, role, viewId, peers, cloning, halfCloned, refused, trouble } = report;
      const writes = [
        report.superReadOnly,
        report.fenced,
        report.applierError && report.starting,
        report.agent?.blocker,
        report.agent?.follow,
        report.blocker,
        report.agent?.ended_sessions,
        // the progress of a takeover
        role === 'PRIMARY' && report.superReadOnly && (!report.fenced || report.electing) && report.executed,
      ];
      return [name, uuid, state, role, viewId, peers, cloning, halfCloned, refused?.times, trouble, writes];
    }),
  );
