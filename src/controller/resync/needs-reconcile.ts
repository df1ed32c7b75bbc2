/**
 * Decides whether the resync triggers a reconcile of a Mysql, by comparing `status.resync` with the clock and
 * the live objects. A wrong result does little harm: a needless reconcile writes nothing, and every Mysql is
 * reconciled once an hour anyway (hourly-reconcile-slots.ts).
 */
import type { Mysql } from '../../api/mysql.ts';
import type { ResyncStatus } from '../../api/resync-status-types.ts';
import { millisOf } from '../../api/timestamp.ts';
import { type Workload, workloadOf } from './comparable-workload-values.ts';
import { legacyReasonToReconcile } from './legacy/needs-reconcile-fallback.ts';
import { unreconciledEdit } from './unreconciled-edits.ts';
import type { WorkloadSummary } from './workload-summary.ts';

/** Returns why the Mysql needs a reconcile, or undefined if it needs none. */
export function reasonToReconcile(
  mysql: Mysql,
  summary: WorkloadSummary | undefined,
  now: Date,
  agentBuild?: string,
): string | undefined {
  const { resync, agent } = mysql.status ?? {};
  if (!resync) return legacyReasonToReconcile(mysql, summary, now, agentBuild);
  const edit = unreconciledEdit(mysql);
  if (edit) return edit;
  if (resync.next && now.getTime() >= millisOf(resync.next.time)) return resync.next.reason;
  if (agentBuild && agent?.build !== agentBuild) return 'the operator was upgraded';
  if (!summary || summary.owner !== mysql.metadata.uid) return 'it has no StatefulSet of its own';
  const key = changedKey(resync, workloadOf(summary, now));
  return key && `${key} has changed`;
}

/**
 * Returns the first key of `status.resync` for which the live StatefulSet and pods have an unexpected value
 * or a newer change. An unknown key, as from a later release, counts as changed.
 */
function changedKey({ expected = {}, seenUntil = {} }: ResyncStatus, live: Workload): string | undefined {
  for (const [key, value] of Object.entries(expected)) {
    if (!live.properties.get(key)?.every((actual) => String(actual) === value)) return key;
  }
  for (const [key, time] of Object.entries(seenUntil)) {
    if ((live.changedAt.get(key) ?? Number.POSITIVE_INFINITY) > millisOf(time)) return key;
  }
  return undefined;
}
