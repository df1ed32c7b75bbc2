/** What the server knows of a reconcile, whatever that looks at and does. */
import type { Failure } from '../../errors.ts';

export interface ReconcileResult {
  /** One word for what the reconcile has found, for the log. */
  readonly state: string;
  readonly message: string;
  /** Uid of the Mysql that was looked at; undefined when Gone. */
  readonly uid: string | undefined;
  /** Writes that reached their destination, failed ones not counted. */
  readonly writes: number;
  /** True when something is under way or was just changed: requeue soon. */
  readonly again: boolean;
  /** Clients wait for what is under way: requeue at once. */
  readonly isUrgent?: true;
  /**
   * Asks the members alone whether another reconcile would find anything new. Present when this reconcile changed nothing and waits for members that
   * all have an address: then most requeues need not read the API.
   */
  readonly hasNews?: (signal: AbortSignal) => Promise<boolean>;
  /** The first failure; the rest of the work was tried all the same. */
  readonly failure: Failure | undefined;
}
