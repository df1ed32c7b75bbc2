/** Describes a Mysql's live StatefulSet and pods with the keys that `status.resync` uses. */
import type { WorkloadChange, WorkloadProperty } from '../../api/resync-status-types.ts';
import type { WorkloadSummary } from './workload-summary.ts';

export interface Workload {
  /**
   * The live values of each key of `status.resync.expected`, such as `readyReplicas`. A key that describes
   * individual pods, such as `agentImage`, can have several values or none.
   */
  readonly properties: ReadonlyMap<string, readonly unknown[]>;
  /**
   * When a member's readiness last changed and when a Job last ended, in milliseconds since 1970, under the
   * keys of `status.resync.seenUntil`.
   */
  readonly changedAt: ReadonlyMap<string, number>;
}

/**
 * How long a Job's pod that fails to terminate keeps triggering reconciles. A pod on a lost node causes no
 * events and may stay for ever, but after this time its Job has been reported or deleted.
 */
const STUCK_POD_MS = 1_800_000;

export function workloadOf(summary: WorkloadSummary, now: Date): Workload {
  const { revisions, upToDateRevisions, runDueToEnd } = summary;
  const properties: Record<WorkloadProperty, readonly unknown[]> = {
    readyReplicas: [summary.convergedReplicas],
    memberPods: [summary.pods],
    servingPods: [summary.servingPods],
    outdatedRevisions: [revisions.filter((revision) => !upToDateRevisions.includes(revision)).length],
    primaryPod: [summary.primary],
    agentImage: summary.agentImages,
    doorbellReady: [summary.hasDoorbell ?? false],
    readyPoolers: [summary.poolers ?? 0],
    stuckJobPod: [runDueToEnd !== undefined && now.getTime() - runDueToEnd < STUCK_POD_MS],
  };
  const changedAt: Record<WorkloadChange, number> = {
    memberReadiness: summary.changedAt,
    jobEnd: summary.runEndedAt,
  };
  return { properties: new Map(Object.entries(properties)), changedAt: new Map(Object.entries(changedAt)) };
}
