/**
 * Polls the members for changes. This puts no load on the API server, so a failover can be followed closely.
 */

import { memberOf } from '../../mysql/member-from-pod.ts';
import type { Member, MemberReport, Members } from '../../mysql/members-interface.ts';
import type { Observed } from './observed.ts';

/**
 * Returns a function that queries the members again, and resolves with true if their identities, group
 * membership or problems may have changed since they were observed. Ordinary transactions and times are
 * ignored, because they change constantly.
 *
 * The function lives until the Mysql's next reconcile, so it must not retain the observed objects.
 */
export function pollForChangesSince(
  { mysql, pods, access, reports }: Observed,
  members: Members,
): (signal: AbortSignal) => Promise<boolean> {
  const all = membersOf(mysql, pods);
  const before = fingerprintOf(reports);
  return async (signal) =>
    !access ||
    all.length === 0 ||
    fingerprintOf(await members.report(all, access, signal, { withoutEvidence: true })) !== before;
}

/**
 * Returns the members that have an address. This is a separate function so that the poll does not retain the
 * Mysql: in V8, all closures of a function share whatever any of them captures.
 */
const membersOf = (mysql: Observed['mysql'], pods: Observed['pods']): readonly Member[] =>
  pods.flatMap((pod) => memberOf(mysql, pod) ?? []);

const fingerprintOf = (reports: readonly MemberReport[]): string =>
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
        report.catchUp?.isReceiving,
        report.catchUp?.isApplying,
        report.agent?.ended_sessions,
        // While a new primary applies its backlog, its progress counts as a change.
        role === 'PRIMARY' && report.superReadOnly && (!report.fenced || report.electing) && report.executed,
      ];
      return [name, uuid, state, role, viewId, peers, cloning, halfCloned, refused?.times, trouble, writes];
    }),
  );
