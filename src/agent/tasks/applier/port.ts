import type { ReplicationSettings } from '../../../mysql/protocol/applier.ts';
import type { LockWait } from '../../../mysql/sessions/lock-waits.ts';

/** Counts of transactions. */
export interface Backlog {
  readonly applied: number;
  /** Received from the group, and not applied yet. */
  readonly pending: number;
}

export interface ApplierPort {
  settings(): ReplicationSettings;
  /** Whether the primary has a channel of spec.follow. */
  isFollower(): boolean;
  /** `isFull`: also with the checks that are too dear for each tick. */
  backlog(isFull: boolean): Promise<Backlog>;
  /** The sessions for which any applier of this server waits. */
  blockers(): Promise<readonly LockWait[]>;
  /** On the connection that has found it: after a restart, the id is a stranger's. False: gone, or spared. */
  kill(session: number): Promise<boolean>;
  /** group_replication_member_weight. */
  weight(): Promise<number>;
  setWeight(weight: number): Promise<void>;
}
