/**
 * Derives `status.crashes` and its Events from the mysqld crashes that the agents and the kubelets report.
 */
import type { MysqlStatus } from '../../api/mysql.ts';
import { millisOf, timestamp } from '../../api/timestamp.ts';
import type { EventToRecord } from '../../kubernetes/client-interface.ts';
import { readValue } from '../../mysql/agent-protocol/agent-published-values.ts';
import type { Crash } from '../../mysql/agent-protocol/crash-history-codec.ts';
import type { Facts } from '../facts/facts.ts';
import type { MemberView } from '../facts/member-view.ts';
import { isServer, outOfMemory } from '../facts/pod-trouble.ts';

const KILLED_EXIT_CODE = 137;
/**
 * The advice that the Event gives after an OOM kill in a group. Group Replication limits the size of each
 * transaction, but not the memory of several that commit at once. The safe sum is given in terms of memory,
 * because the user or an earlier release may have set a higher transaction limit.
 */
const LARGE_COMMITS =
  'Large transactions that commit at the same time can cause this:' +
  " keep their sum below 1/32 of a member's memory, and below 288 MiB";

/**
 * Returns the OOM kills of the member's server container. With cgroups v2 the kernel kills the whole
 * container, so only the kubelet knows the cause.
 */
function containerKills({ pod }: MemberView): Crash[] {
  const { lastState, state } = pod?.status?.containerStatuses?.find(isServer) ?? {};
  return [lastState?.terminated, state?.terminated].flatMap((end) => {
    if (end?.reason !== 'OOMKilled' || end.exitCode !== KILLED_EXIT_CODE) return [];
    const at = Math.floor(millisOf(end.finishedAt) / 1_000);
    return { runningAt: at, endedBy: at, reason: 'OOMKilled' };
  });
}

/**
 * Returns each member's crash count, which outlives its pod. The agent and the kubelet may report the same
 * crash, so a crash counts only if the server was running after the last counted one.
 */
export function crashesStatus({ observed, memberViews }: Facts): Pick<MysqlStatus, 'crashes'> {
  const entries = new Map(observed.mysql.status?.crashes?.map((entry) => [entry.name, entry]));
  for (const view of memberViews) {
    const { name } = view;
    const seen = [...containerKills(view), ...(readValue(view.report?.agent, 'crashes') ?? [])];
    for (const { runningAt, endedBy, reason } of seen.sort((a, b) => a.endedBy - b.endedBy)) {
      const before = entries.get(name);
      const countedUntil = millisOf(before?.lastTime) / 1_000;
      if (runningAt < countedUntil || endedBy <= countedUntil) continue;
      const lastTime = timestamp(new Date(endedBy * 1_000));
      entries.set(name, { name, count: (before?.count ?? 0) + 1, lastTime, lastReason: reason });
    }
  }
  return entries.size > 0 ? { crashes: [...entries.values()] } : {};
}

export function crashEvents(
  { observed: { mysql }, memberViews }: Facts,
  status: MysqlStatus,
): EventToRecord[] {
  // A standalone Mysql runs without Group Replication, so the advice on large commits does not apply to it.
  // Read that mode from the Mysql's status, because the crashed server may be unable to answer a query.
  const isStandalone = status.bootstrap?.standalone;
  return (status.crashes ?? []).flatMap(({ name, count, lastTime, lastReason }) => {
    if (mysql.status?.crashes?.some((before) => before.name === name && before.count === count)) return [];
    const pod = memberViews.find((view) => view.name === name)?.pod;
    const causes =
      lastReason === 'OOMKilled' && pod
        ? [outOfMemory(pod), ...(isStandalone ? [] : [LARGE_COMMITS])]
        : ['Its log may tell why'];
    const note = `mysqld of ${name} crashed at ${lastTime} (${count} in all). ${causes.join('. ')}.`;
    return { regarding: mysql, type: 'Warning', reason: 'MemberCrashed', action: 'Reconcile', note };
  });
}
