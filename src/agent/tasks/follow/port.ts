/** What the follower's task knows of its own server and of the source, and what it can do to them. */

import type { FollowSettings } from '../../../mysql/config/follow-settings.ts';
import type { GtidSet } from '../../../mysql/gtid.ts';
import type { Difference } from '../../../mysql/protocol/difference.ts';
import type { Accounts } from '../../../mysql/source/accounts-query.ts';
import type { EventId, SourceEvents } from '../../../mysql/source/events.ts';
import type { GlobalVariables } from '../../../mysql/source/settings.ts';
import type { TableName } from '../../../mysql/sql/catalog.ts';

export type Address = Pick<FollowSettings, 'host' | 'port' | 'verifies'>;

export interface Login {
  readonly user: string;
  readonly password: string;
}

export interface Connection extends Address, Login {}

export interface Member {
  /** `elected`: a primary that has not applied its backlog yet, and would fetch those transactions twice. */
  readonly role: 'primary' | 'elected' | 'other';
  readonly serverId: number;
  /** It has super_read_only, and the next primary will have it too. */
  readonly isFenced: boolean;
  readonly executed: GtidSet;
  readonly channel: ChannelStatus | undefined;
}

/** Only numbers and GTIDs: the text of an error may hold values of rows, and password hashes. */
export interface ChannelStatus {
  readonly address: Address;
  /** Whether the applier leaves out the schema `mysql`. A restart of the server forgets that. */
  readonly isFiltered: boolean;
  readonly receiver: 'running' | 'connecting' | 'stopped';
  readonly receiverError: { readonly number: number; readonly isPurged: boolean } | undefined;
  /** server_uuid of the server that the receiver has reached last. */
  readonly sourceUuid: string;
  readonly received: GtidSet;
  readonly relayLogBytes: number;
  readonly isApplying: boolean;
  /** `gtid` is empty when the error is not that of a transaction. */
  readonly applierError: { readonly number: number; readonly gtid: string } | undefined;
  readonly secondsBehind: number | undefined;
}

/** The workers of the channel, and the group in which they commit. */
export interface Applier {
  readonly workers: number;
  /** A stop would wait for its end, which for an ALTER TABLE may take hours. */
  readonly isInLongTransaction: boolean;
  readonly members: number;
  readonly online: number;
}

export interface Source {
  readonly uuid: string;
  readonly serverId: number;
  /** Empty without Group Replication. */
  readonly groupName: string;
  readonly isReadOnly: boolean;
  /** A thread of a channel from yet another server runs. */
  readonly isReplica: boolean;
  /** Such a channel, also a stopped one, has received transactions that are not executed. */
  readonly hasUnapplied?: boolean;
  /** It is a primary without a backlog, and no election or restart makes its group writable. */
  readonly isGroupFenced: boolean;
  readonly executed: GtidSet;
  /** No longer in its binary log. */
  readonly purged: GtidSet;
}

/** What decides results besides the data. */
export interface Setup {
  readonly accounts: Accounts;
  readonly settings: GlobalVariables;
}

export interface SourceSetup extends Setup {
  readonly events: SourceEvents;
  readonly isReadOnly: boolean;
  /** From yet another server. */
  readonly channel: 'running' | 'stopped' | 'none';
}

export interface LogPosition {
  readonly file: string;
  readonly offset: number;
}

export interface LogSince {
  /** The end of this member's binary log. */
  readonly position: LogPosition;
  /** False only if it is known to have got nothing but empty transactions. */
  readonly hasWrites: boolean;
}

/** With the number that the mysql client would print. */
export class SourceError extends Error {
  override readonly name = 'SourceError';
  readonly number: number;

  constructor(number: number, options?: ErrorOptions) {
    super(`the source fails with error ${number}`, options);
    this.number = number;
  }
}

/** Each method takes a bounded time, and rejects with SourceError. */
export interface SourcePort {
  status(connection: Connection): Promise<Source>;
  setup(connection: Connection): Promise<SourceSetup>;
}

/** `held`: nothing was done, as the primary is being handed over or this member is not it. Otherwise the server's error number. */
export type Start = 'started' | 'held' | { readonly error: number };

export interface ChannelPort {
  /** Deletes the relay log with any channel that there is, and starts both threads of a new one. */
  create(connection: Connection): Promise<Start>;
  /** The server does not store the login. */
  startReceiver(login: Login): Promise<Start>;
  startApplier(): Promise<Start>;
  stopReceiver(): Promise<void>;
  /** The workers finish their transactions, and leave no gap. */
  stopApplier(): Promise<void>;
  applier(): Promise<Applier>;
  /** Whether the server's version has the deadlock with a join, and `stuckAt` can see it. */
  showsDeadlock(): boolean;
  /** gtid_executed, while one worker waits for a view change and another for its turn to commit. */
  stuckAt(): Promise<string | undefined>;
  /** With its relay log. There may be none. */
  drop(): Promise<void>;
  /** Whether the server's version calls for one worker during a join, and spec.config leaves their number to us. */
  needsOneWorker(): boolean;
  /** replica_parallel_workers. An applier reads it when it starts. */
  workers(): Promise<number>;
  setWorkers(count: number): Promise<void>;
}

export interface MemberPort {
  status(): Promise<Member>;
  setup(): Promise<Setup>;
  logSince(position: LogPosition | undefined): Promise<LogSince>;
  /** Waits for a second at most. */
  awaitExecuted(transactions: GtidSet): Promise<boolean>;
  hasFullTextIndex(): Promise<boolean>;
  killServer(): Promise<void>;
  fence(): Promise<void>;
  /**
   * Commits the transaction that promotes, with these events in the record of enabled ones, and then lifts the fence. False: held, as for a start.
   * When it is cut short, super_read_only may be off.
   */
  promote(group: string, events: readonly EventId[]): Promise<boolean>;
  /** Sets super_read_only where read_only is set. */
  restoreReadOnly(): Promise<void>;
  /** They are on the volume, for a promotion after the source is gone. */
  sourceEvents(): Promise<readonly EventId[]>;
  /** Undefined deletes them. */
  saveSourceEvents(events: readonly EventId[] | undefined): Promise<void>;
}

export interface Finding extends Difference {
  /** It could not be compared. */
  readonly isUnknown: boolean;
  readonly table?: TableName;
}

export interface RowsRequest {
  readonly connection: Connection;
  /** server_uuid of the server that is meant. */
  readonly uuid: string;
  /** Undefined: all tables that either side has. */
  readonly only: readonly TableName[] | undefined;
  /** With an estimate of the share that is done, which may exceed 1. */
  onProgress(share: number): void;
  readonly signal: AbortSignal;
}

export interface RowsPort {
  /** The tables that are not known to be equal. It may take hours, with a bounded load on the source, and rejects unless it has come to its end. */
  compare(request: RowsRequest): Promise<readonly Finding[]>;
  /** Changes with any DDL on this member. */
  ddlCount(): Promise<number>;
}

export interface FollowPort {
  /** The group's name, if the Mysql was created with spec.follow. */
  followerGroup(): string | undefined;
  /** Undefined: there is nothing to follow. */
  settings(): FollowSettings | undefined;
  /** Undefined while a key of the Secrets is missing. */
  login(address: Address): Login | undefined;
  /** Zero when it is not known. */
  volumeBytes(): number;
  /** The pods of the StatefulSet. Zero when that is not known. */
  replicas(): number;
  readonly member: MemberPort;
  readonly channel: ChannelPort;
  readonly source: SourcePort;
  readonly rows: RowsPort;
}
