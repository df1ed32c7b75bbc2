/** The types of `status.resync`, in which the reconciler records when a Mysql needs its next reconcile. */
import type { MysqlStatus } from './mysql.ts';

export type ResyncStatus = NonNullable<MysqlStatus['resync']>;

/** A reconcile that is needed even if no object changes. Without a time, it is due now. */
export type Deadline = NonNullable<ResyncStatus['next']>;

/** The keys of `expected`: properties of the StatefulSet and the pods that the resync can observe. */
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

/** The keys of `seenUntil`: the kinds of change for which pods carry a time. */
export type WorkloadChange = 'memberReadiness' | 'jobEnd';
