/**
 * Defines the state that the follower's task reads from its own server and the source, and its operations on
 * both.
 */

import type { Difference } from '../../../mysql/agent-protocol/follower-difference-type.ts';
import type { FollowSettings } from '../../../mysql/config/follow-settings-codec.ts';
import type { GtidSet } from '../../../mysql/gtid.ts';
import type { Accounts } from '../../../mysql/source/accounts-query.ts';
import type { GlobalVariables } from '../../../mysql/source/compare-settings.ts';
import type { EventId, SourceEvents } from '../../../mysql/source/events-to-enable-at-promotion.ts';
import type { TableName } from '../../../mysql/sql/catalog.ts';

export type Address = Pick<FollowSettings, 'host' | 'port' | 'verifies'>;

export interface Login {
  readonly user: string;
  readonly password: string;
}

export interface Connection extends Address, Login {}

export interface FollowerStatus {
  /**
   * The member's role. `elected` is a new primary that has not applied its backlog yet, and would fetch those
   * transactions twice if it started replicating.
   */
  readonly role: 'primary' | 'elected' | 'other';
  readonly serverId: number;
  /** True if super_read_only is on, and the group is configured to keep it on for any future primary. */
  readonly isFenced: boolean;
  readonly executed: GtidSet;
  readonly channel: ChannelStatus | undefined;
}

/**
 * The state of the replication channel. Errors carry only numbers and GTIDs, because their messages may
 * contain row values and password hashes.
 */
export interface ChannelStatus {
  readonly address: Address;
  /**
   * True if the replication filter that ignores the `mysql` schema is set. A server restart clears the
   * filter.
   */
  readonly isFiltered: boolean;
  readonly receiver: 'running' | 'connecting' | 'stopped';
  readonly receiverError: { readonly number: number; readonly isPurged: boolean } | undefined;
  /** The server_uuid of the source to which the receiver last connected. */
  readonly sourceUuid: string;
  readonly received: GtidSet;
  readonly relayLogBytes: number;
  readonly isApplying: boolean;
  /** The applier's last error. `gtid` is empty if the error does not belong to a transaction. */
  readonly applierError: { readonly number: number; readonly gtid: string } | undefined;
  readonly secondsBehind: number | undefined;
}

/** The state of the channel's applier workers, and the size of the group in which they commit. */
export interface ApplierStatus {
  readonly workers: number;
  /**
   * True if a worker has been applying one transaction for over ten seconds. Stopping the applier would wait
   * for that transaction, which can take hours for an ALTER TABLE.
   */
  readonly isInLongTransaction: boolean;
  readonly members: number;
  readonly online: number;
}

export interface SourceStatus {
  readonly uuid: string;
  readonly serverId: number;
  /** The source's group_replication_group_name, or an empty string without Group Replication. */
  readonly groupName: string;
  readonly isReadOnly: boolean;
  /** True if the source is itself replicating from a third server, with a running receiver or applier. */
  readonly isReplica: boolean;
  /**
   * True if one of the source's own replication channels, even a stopped one, has received transactions that
   * it has not applied.
   */
  readonly hasUnapplied?: boolean;
  /**
   * True if the source is a read-only primary without a backlog, whose group stays read-only after any
   * election or restart.
   */
  readonly isGroupFenced: boolean;
  readonly executed: GtidSet;
  /** The transactions that are no longer in the source's binary log. */
  readonly purged: GtidSet;
}

/** A server's accounts and global settings, which affect applications even when the data is identical. */
export interface Setup {
  readonly accounts: Accounts;
  readonly settings: GlobalVariables;
}

export interface SourceSetup extends Setup {
  readonly events: SourceEvents;
  readonly isReadOnly: boolean;
  /** The state of the source's own replication from a third server. */
  readonly channel: 'running' | 'stopped' | 'none';
}

export interface LogPosition {
  readonly file: string;
  readonly offset: number;
}

export interface LogSince {
  /** The current end of this member's binary log. */
  readonly position: LogPosition;
  /**
   * False only if the binary log is known to have gained nothing but empty transactions since the given
   * position.
   */
  readonly hasWrites: boolean;
}

/** A failure to query the source. `number` is the error number that the mysql client would print. */
export class SourceError extends Error {
  override readonly name = 'SourceError';
  readonly number: number;

  constructor(number: number, options?: ErrorOptions) {
    super(`the source fails with error ${number}`, options);
    this.number = number;
  }
}

/** Queries the source. Each method has a timeout, and rejects with SourceError. */
export interface SourcePort {
  status(connection: Connection): Promise<SourceStatus>;
  setup(connection: Connection): Promise<SourceSetup>;
}

/**
 * The result of starting replication. `held` means that nothing was done, because a switchover is running or
 * this member is not the primary. `error` is the server's error number.
 */
export type StartResult = 'started' | 'held' | { readonly error: number };

export interface ChannelPort {
  /** Drops any existing channel with its relay log, creates a new one, and starts both of its threads. */
  create(connection: Connection): Promise<StartResult>;
  /**
   * Starts the receiver thread. The credentials are passed each time, because the server does not store them.
   */
  startReceiver(login: Login): Promise<StartResult>;
  startApplier(): Promise<StartResult>;
  stopReceiver(): Promise<void>;
  /** Stops the applier. The workers finish their transactions first, so no gap is left. */
  stopApplier(): Promise<void>;
  applier(): Promise<ApplierStatus>;
  /**
   * Returns true if parallel workers can deadlock with a joining member in this MySQL version, and `stuckAt`
   * can detect it.
   */
  showsDeadlock(): boolean;
  /**
   * Returns gtid_executed if the workers appear deadlocked, with one waiting for a view change and another
   * for its turn to commit. Otherwise returns undefined.
   */
  stuckAt(): Promise<string | undefined>;
  /** Removes the channel and its relay log, if there is a channel. */
  drop(): Promise<void>;
  /**
   * Returns true if this MySQL version needs a single worker while a member joins, and spec.config does not
   * set the number of workers.
   */
  needsOneWorker(): boolean;
  /** Returns replica_parallel_workers, which an applier reads only when it starts. */
  workers(): Promise<number>;
  setWorkers(count: number): Promise<void>;
}

export interface MemberPort {
  status(): Promise<FollowerStatus>;
  setup(): Promise<Setup>;
  logSince(position: LogPosition | undefined): Promise<LogSince>;
  /** Waits up to a second for this member to execute the transactions, and returns whether it has. */
  awaitExecuted(transactions: GtidSet): Promise<boolean>;
  hasFullTextIndex(): Promise<boolean>;
  killServer(): Promise<void>;
  fence(): Promise<void>;
  /**
   * Commits the transaction that marks the follower as promoted, and then makes the server writable. The
   * transaction also lists the scheduled `events` to enable. Returns false if a switchover is running or this
   * member is not the primary. If the call is interrupted, super_read_only may be left off.
   */
  promote(group: string, events: readonly EventId[]): Promise<boolean>;
  /** Turns super_read_only back on after a failed promotion, unless read_only is already off. */
  restoreReadOnly(): Promise<void>;
  /**
   * Returns the source's scheduled events that the promotion must enable. The list is stored on the volume,
   * because the source may be gone by then.
   */
  sourceEvents(): Promise<readonly EventId[]>;
  /**
   * Stores the list of scheduled events to enable at the promotion, or deletes it if `events` is undefined.
   */
  saveSourceEvents(events: readonly EventId[] | undefined): Promise<void>;
}

export interface Finding extends Difference {
  /** True if the object could not be compared. */
  readonly isUnknown: boolean;
  readonly table?: TableName;
}

export interface RowsRequest {
  readonly connection: Connection;
  /**
   * The expected server_uuid of the source. The comparison fails if the connection reaches another server.
   */
  readonly uuid: string;
  /** The tables to compare. If undefined, all tables of either side are compared. */
  readonly only: readonly TableName[] | undefined;
  /** Receives the estimated fraction of the work that is done, which may exceed 1. */
  onProgress(share: number): void;
  readonly signal: AbortSignal;
}

export interface RowsPort {
  /**
   * Compares rows with the source, and returns the tables that differ or could not be compared. It limits the
   * load on the source, may take hours, and rejects if it cannot finish.
   */
  compare(request: RowsRequest): Promise<readonly Finding[]>;
  /** Returns a counter that changes with any DDL on this member. */
  ddlCount(): Promise<number>;
}

export interface FollowPort {
  /** Returns the group's name if the Mysql was created with spec.follow. */
  followerGroup(): string | undefined;
  /** Returns the mounted settings of spec.follow, or undefined if there is no source to follow. */
  settings(): FollowSettings | undefined;
  /** Returns the credentials for the source, or undefined while a required key of the Secrets is missing. */
  login(address: Address): Login | undefined;
  /** Returns the size of the volume claim, or 0 if it is unknown. */
  volumeBytes(): number;
  /** Returns the StatefulSet's number of replicas, or 0 if it is unknown. */
  replicas(): number;
  readonly member: MemberPort;
  readonly channel: ChannelPort;
  readonly source: SourcePort;
  readonly rows: RowsPort;
}
