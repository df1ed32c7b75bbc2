/** What the server knows of a pass, whatever that looks at and does. */
import type { Failure } from '../../errors.ts';

export interface ReconcileResult {
  /** One word for what the pass has found, for the log. */
  readonly state: string;
  readonly message: string;
  /** Uid of the Mysql that was looked at; undefined when Gone. */
  readonly uid: string | undefined;
  /** Writes that reached their destination, failed ones not counted. */
  readonly writes: number;
  /** True when something is under way or was just changed: look again soon. */
  readonly again: boolean;
  /** Clients wait for what is under way: look again at once. */
  readonly isUrgent?: true;
  /**
   * Asks the members alone whether another pass would find anything new. Present when this pass changed nothing and waits for members that
   * all have an address: then most looks need not read the API.
   */
  readonly hasNews?: (signal: AbortSignal) => Promise<boolean>;
  /** The first failure; the rest of the work was tried all the same. */
  readonly failure: Failure | undefined;
}
