/**
 * Decides whether a Mysql needs a reconcile when its status has no `resync` field. New features add nothing
 * here: they declare their needs in report/resync-status.ts.
 *
 * Legacy (data of 7254da1): The statuses of that release lack `status.resync`, so the resync
 * derives from the other fields whether a Mysql needs a reconcile.
 */
import { type Mysql, type MysqlStatus, mayBeProtected } from '../../../api/mysql.ts';
import { podName } from '../../../api/object-names-labels-and-ports.ts';
import { poolerReplicas } from '../../../api/pooler-sizing.ts';
import { isAsleep } from '../../../api/sleep-state-annotation.ts';
import { millisOf } from '../../../api/timestamp.ts';
import { unreconciledEdit } from '../unreconciled-edits.ts';
import type { WorkloadSummary } from '../workload-summary.ts';

/** Returns why the Mysql may need a reconcile, or undefined if it is known to have converged. */
export function legacyReasonToReconcile(
  mysql: Mysql,
  summary: WorkloadSummary | undefined,
  now: Date,
  agentBuild?: string,
): string | undefined {
  const { metadata, spec, status = {} } = mysql;
  const { name, uid } = metadata;
  const edit = unreconciledEdit(mysql);
  if (edit) return edit;
  if (condition(status, 'Ready')?.status !== 'True') return 'it is not Ready';
  if (condition(status, 'Progressing')?.status === 'True') return 'something is under way';
  if (agentBuild && status.agent?.build !== agentBuild) return 'the operator was upgraded';
  if (status.sleep?.idle) return 'it is idle and awake';
  const size = isAsleep(mysql) ? 0 : spec.size;
  if (spec.sleep && spec.size > 0 && !summary?.hasDoorbell) return 'its doorbell is not ready';
  if ((summary?.poolers ?? 0) !== poolerReplicas(spec)) return 'a pod of its pooler is not as asked';
  if (spec.pooler && size > 0 && condition(status, 'PoolerReady')?.status !== 'True')
    return 'its pooler may not serve';
  if (spec.primary !== undefined && size > 0 && status.primary !== podName(name, spec.primary)) {
    return 'its primary is not the preferred one';
  }
  // The following checks compare the live objects with the status.
  if (summary?.owner === undefined || summary.owner !== uid) return 'it has no StatefulSet of its own';
  if (summary.convergedReplicas !== size) return 'its StatefulSet is at work';
  if (!summary.revisions.every((revision) => summary.upToDateRevisions.includes(revision)))
    return 'a pod is outdated';
  if (summary.agentImages.some((image) => image !== status.agent?.image)) return 'an agent is outdated';
  if (summary.pods !== size || summary.servingPods !== size)
    return 'a pod is missing, not ready or without a role';
  if (size > 0 && summary.primary !== status.primary) return 'the primary is not the labelled one';
  if ((status.nodes?.length ?? 0) !== size) return 'members are not ONLINE';
  // If a server restarted inside its pod and every event was lost, only the pod's readiness time reveals the
  // failover.
  if (summary.changedAt > lastChange(status) + SLACK_MS) return 'a pod was away since the status was written';
  if (now.getTime() - millisOf(status.storage?.expandingSince) < EXPANSION_MS)
    return 'a volume is being expanded';
  // The deletion of a pending Job may go unnoticed, because its event can be traced to the Mysql only by the
  // Job's name.
  if (status.pendingJobs) return 'a Job was pending';
  if (summary.runDueToEnd && now.getTime() - summary.runDueToEnd < STUCK_POD_MS)
    return 'the pod of a Job does not end';
  const deferredUntil = status.unloggedWrites?.series?.deferredUntil;
  if (deferredUntil && now >= new Date(deferredUntil)) return 'the signs of unlogged writes may have ended';
  const { backup } = status;
  if (summary.runEndedAt > millisOf(backup?.seenUntil)) return 'a backup Job has ended';
  // A backup or an upload to the archive that fails to happen causes no event, but the status must report it.
  if (!showsBackupTrouble(status)) {
    if (backup?.due && now > new Date(backup.due)) return 'its backup is late';
    if (backup?.behindSince) return 'its archive lacked something';
  }
  return undefined;
}

/** How much later than the member itself its readiness probe may report a change. */
const SLACK_MS = 60_000;

/**
 * How long a volume expansion is polled, because claims cause no events. A stuck expansion has been reported
 * by then, and must not trigger reconciles for ever.
 */
const EXPANSION_MS = 1_800_000;

/**
 * How long a Job's pod that fails to terminate keeps triggering reconciles. A pod on a lost node causes no
 * events and may stay for ever, but after this time its Job has been reported or deleted.
 */
const STUCK_POD_MS = 1_800_000;

const condition = (status: MysqlStatus, type: string) => status.conditions?.find((one) => one.type === type);

const showsBackupTrouble = (status: MysqlStatus): boolean =>
  condition(status, 'Protected') !== undefined && !mayBeProtected(status);

const lastChange = ({ conditions = [] }: MysqlStatus): number =>
  Math.max(0, ...conditions.map(({ lastTransitionTime }) => Date.parse(lastTransitionTime) || 0));
