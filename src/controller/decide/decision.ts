/**
 * Defines the result of the decide stage: the state, a message for the user, the actions to execute, and
 * whether to requeue.
 */

import type { Requests } from '../../api/consent-annotations.ts';
import type { BootstrapRecord, ShutdownRecord } from '../../api/mysql.ts';
import type { State } from '../../api/reasons.ts';
import type { Action } from '../actions/action.ts';
import type { Rebuild } from '../facts/rebuild-eligibility.ts';
import type { SlowDiskSwitchover } from '../features/disk/facts-slow-volume.ts';

export interface Requeue {
  /**
   * When to requeue. `afterStatusWrite` means only if this reconcile changes the status. An executed action
   * causes a requeue in any case.
   */
  readonly when: 'always' | 'afterStatusWrite' | 'never';
  /** True if the decision waits for a timeout, whose expiry sends no event. */
  readonly hasTimeout: boolean;
  /**
   * True if only new member reports can change the decision, so that most requeues need not read the
   * Kubernetes API.
   */
  readonly awaitsOnlyMembers: boolean;
  /** True if a client is waiting for a sleeping Mysql to wake. */
  readonly isClientWaiting: boolean;
}

export interface Decision {
  readonly state: State;
  /**
   * The status message. It says what the operator waits for, which pods or members are affected, and what the
   * user can do.
   */
  readonly message: string;
  /**
   * The actions to execute. The API writes run first, in this order, and then all member commands run
   * concurrently.
   */
  readonly actions: readonly Action[];
  /** True while something is under way that may change within seconds. */
  readonly transitional: boolean;
  readonly requeue: Requeue;
  /**
   * True if querying the members again may give another result. Either their reports contradict each other
   * because they were read at different moments, or all queries timed out although pods are Ready.
   */
  readonly unsure: boolean;
  /**
   * A status message about agent containers that are being replaced or are starting, which can happen in any
   * state. The reconciler requeues while this is set.
   */
  readonly agentProgress?: string | undefined;
  /**
   * The choice of the bootstrap member. It must be recorded in the status by compare-and-swap before a later
   * reconcile may act on it.
   */
  readonly bootstrap?: BootstrapRecord;
  /** The value for status.shutdown, which records how the members stopped for hibernation or sleep. */
  readonly shutdown?: ShutdownRecord;
  /** True if the members stop only after a run of the archiver, which the reconciler has to request. */
  readonly callsArchiver?: true;
  /** When a planned change, such as a switchover, first had to wait for client sessions to finish. */
  readonly awaitingSessionsSince?: string;
  /** A switchover for a slow volume, which the status must record before a later reconcile carries it out. */
  readonly slowDiskSwitchover?: SlowDiskSwitchover | undefined;
  /** The member that the message advises to rebuild. */
  readonly rebuildCandidate?: string;
  readonly rebuilds?: Rebuild[];
  readonly requests?: Requests;
}
