/** The types of `status.resync`, in which the reconciler records when a Mysql needs its next reconcile. */
import type { MysqlStatus } from './mysql.ts';

export type ResyncStatus = NonNullable<MysqlStatus['resync']>;

/** A reconcile that is needed even if no object changes. Without a time, it is due now. */
export type Deadline = NonNullable<ResyncStatus['next']>;

/**
 * The keys of status.resync.expected: properties of the StatefulSet and the pods, which the periodic resync
 * compares with their live values to detect a missed change.
 */
export type WorkloadProperty =
  | 'readyReplicas'
  | 'memberPods'
  | 'servingPods'
  | 'outdatedRevisions'
  | 'primaryPod'
  | 'agentImage'
  | 'doorbellReady'
  | 'readyPoolers'
  | 'stuckJobPod';

/**
 * The keys of status.resync.seenUntil: the kinds of pod change that have a timestamp in the pod's status. A
 * change after the recorded time triggers a reconcile.
 */
export type WorkloadChange = 'memberReadiness' | 'jobEnd';
