/** Defines the result that a reconcile or an archiver run returns to the server and its queue. */
import type { Failure } from '../../errors.ts';

export interface ReconcileResult {
  /** The state that the reconcile has found, as one word for the log. */
  readonly state: string;
  readonly message: string;
  /** The UID of the reconciled Mysql, or undefined if it is gone or could not be read. */
  readonly uid: string | undefined;
  /** The number of successful writes that the reconcile has made. */
  readonly writes: number;
  /** True to request a requeue soon, because a change is in progress or was just made. */
  readonly again: boolean;
  /** True to request an immediate requeue, because clients are waiting for the change in progress. */
  readonly isUrgent?: true;
  /**
   * Polls only the members, and returns true if another reconcile would find a change. It is present if this
   * reconcile changed nothing and waits for members that all have an address. Most requeues then need no
   * request to the Kubernetes API.
   */
  readonly pollForChanges?: (signal: AbortSignal) => Promise<boolean>;
  /** The first failure of the reconcile. The remaining work was still attempted. */
  readonly failure: Failure | undefined;
}
