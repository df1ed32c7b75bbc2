/** Defines the operations that the applier task needs from the server. */

import type { ReplicationSettings } from '../../../mysql/agent-protocol/replica-lag-codecs.ts';
import type { LockWait } from '../../../mysql/sessions/lock-waits.ts';

/** The numbers of transactions that a member has applied and has yet to apply. */
export interface Backlog {
  readonly applied: number;
  /** The number of transactions that were received from the group and are not applied yet. */
  readonly pending: number;
}

export interface ApplierPort {
  settings(): ReplicationSettings;
  /** Returns true if the Mysql replicates from the source in spec.follow. */
  isFollower(): boolean;
  /**
   * Counts the applied and pending transactions. The certification queue is expensive to query, so it is read
   * only if `isFull` is true or the queue was not empty last time.
   */
  backlog(isFull: boolean): Promise<Backlog>;
  /** Returns the sessions whose locks block any applier of this server. */
  blockers(): Promise<readonly LockWait[]>;
  /**
   * Kills a session, and returns false if it is gone or must not be killed. This uses the connection that
   * found the session, because after a server restart the id would belong to another client.
   */
  kill(session: number): Promise<boolean>;
  /** Returns this member's election weight, group_replication_member_weight. */
  weight(): Promise<number>;
  setWeight(weight: number): Promise<void>;
}
