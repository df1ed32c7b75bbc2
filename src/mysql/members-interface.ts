/**
 * The `Members` interface: the reports that the reconciler reads from a Mysql's servers, and the commands
 * that it runs on them. client/members-client.ts implements it for real servers; the embedded cluster has a
 * model of Group Replication instead (src/dev/fakes/mysql).
 *
 * Every command is idempotent and has a timeout. It returns when the server has carried it out, or when a
 * long statement (START GROUP_REPLICATION, CLONE) is in progress; a later report then shows the result.
 * Commands throw `Retryable` or `Permanent` (src/errors.ts).
 */

import type { HeldLock } from './activity/describe-lock-holders.ts';
import type { Activity } from './activity/describe-work-delaying-switchover.ts';
import type { EndSessionsResult } from './activity/kill-overdue-switchover-blockers.ts';
import type { GraceWait, PlannedChange } from './activity/session-grace-period.ts';
import type { ServerEvidence } from './agent-protocol/unlogged-writes-codecs.ts';
import type { Blocker } from './agent-protocol/write-blocker-reasons.ts';
import type { ServerSettings } from './server-settings-types.ts';

/** The pod of a member, and how to reach it. */
export interface Member {
  /** The name of the member's pod. */
  readonly name: string;
  readonly ordinal: number;
  /** The pod's IP address, to which the operator connects (IPv6 without brackets). */
  readonly address: string;
  /** The member's stable DNS name, which the other members use (`report_host`). */
  readonly host: string;
  /**
   * True if the server cannot present the certificate of the TLS Secret (see `canPresentCertificate`), so any
   * certificate is accepted.
   */
  readonly skipCertificateCheck?: true;
  /**
   * True if other members may be unable to reach this member's administrative port. A bootstrap or join then
   * does not use that port.
   */
  readonly isAdminPortClosed?: true;
  /**
   * The current primary, if poolers must be warned before `setPrimary` or `leave` runs on this member. The
   * warning is a named lock on that primary, which makes the poolers pause their clients
   * (pooler/announce-switchover.ts).
   */
  readonly announceOn?: Member;
  /**
   * True if this standalone member leaves in order to start a group. `leave` then first shrinks its buffer
   * pool, and lets it serve until that has finished, so the command may have to be repeated.
   */
  readonly isGrowingIntoGroup?: true;
  /**
   * True if the reconciler joins this member although its agent reports a cut link. Without it, `join` does
   * not enter the group while the agent reports one.
   */
  readonly hasCutLink?: true;
  /** How `join` gets this member what it lacks before it enters the group. Without it, it enters at once. */
  readonly recovery?: Recovery;
}

export interface Recovery {
  /**
   * `clone` replaces the member's data, after which it restarts and needs another `join`. `catchUp`
   * replicates from the donor, and `join` must be repeated until the member is near enough to enter the
   * group.
   */
  readonly by: 'clone' | 'catchUp';
  /** The names of the seeds to use, with the preferred one first. */
  readonly donors: readonly string[];
}

/** The replication channel of a member that catches up outside its group. */
export interface CatchUpChannel {
  /** The donor's server_uuid, or '' until the channel has connected. */
  readonly donor: string;
  /** The transactions that the channel has received. */
  readonly received: string;
  readonly isReceiving: boolean;
  readonly isApplying: boolean;
}

/** The credentials for connecting to one Mysql's members, from its Secrets. They must never be logged. */
export interface Access {
  readonly operator: { readonly user: string; readonly password: string };
  readonly replication: { readonly user: string; readonly password: string };
  /** `group_replication_group_name`, a UUID. */
  readonly groupName: string;
  /**
   * The SHA-256 fingerprints of the trusted server certificates (fingerprint256 of X509Certificate). No
   * password is sent to a server that presents another certificate.
   */
  readonly certificates: readonly string[];
}

/** MEMBER_STATE of performance_schema.replication_group_members. */
export type MemberState = 'ONLINE' | 'RECOVERING' | 'OFFLINE' | 'ERROR' | 'UNREACHABLE';
export type MemberRole = 'PRIMARY' | 'SECONDARY';

/** How one member sees one member of the group (a row of replication_group_members). */
export interface Peer {
  /** The peer's server_uuid. */
  readonly uuid: string;
  readonly host: string;
  readonly state: MemberState;
  /** The peer's role. In some versions and states, the server reports none. */
  readonly role: MemberRole | undefined;
}

export type StartKind = 'group' | 'standalone';

export interface StartFailures {
  readonly times: number;
  /** The seconds since the last attempt to start, whether it has failed or is still in progress. */
  readonly secondsAgo: number;
  /**
   * Whether the last attempt was to start the member in a group or standalone. Set only if that attempt is
   * known to have failed.
   */
  readonly failed?: StartKind;
}

export interface ApplierError {
  readonly errno: number;
  /** The GTID of the transaction that failed, or '' if the server reports none. */
  readonly gtid: string;
  /** The table whose row event failed, as `database.table`. Other errors name no table. */
  readonly table?: string;
}

/**
 * The state that a member reports about itself. A single report does not prove the member's role, which takes
 * a majority: see `quorateGroup`.
 */
export interface SuccessfulReport {
  readonly answered: true;
  readonly name: string;
  readonly uuid: string;
  /** `SELECT @@version`, for example 8.4.3. */
  readonly version: string;
  readonly state: MemberState;
  readonly role: MemberRole | undefined;
  /**
   * VIEW_ID of replication_group_member_stats: a prefix for the group, and a number that increases with each
   * view. Undefined when the member is OFFLINE or in ERROR.
   */
  readonly viewId: string | undefined;
  /** The group's members as this member sees them, including itself. Empty when it is OFFLINE. */
  readonly peers: readonly Peer[];
  /** True if the member serves without Group Replication. It is reported as the primary of a group of one. */
  readonly standalone?: true;
  /** gtid_executed, as MySQL prints it without line breaks. */
  readonly executed: string;
  /** gtid_purged: the executed transactions that the binary log lacks. Undefined if there are none. */
  readonly purged?: string;
  /**
   * RECEIVED_TRANSACTION_SET of channel group_replication_applier: certified, but perhaps not applied yet. ''
   * when none.
   */
  readonly received: string;
  readonly superReadOnly: boolean;
  /**
   * True while SET GLOBAL super_read_only waits for running writes. The variable already reads ON, but those
   * writes still commit, and the SET may time out.
   */
  readonly becomingReadOnly?: boolean;
  /**
   * True if the member stays read-only as the primary (group/keep-primary-read-only.ts). Undefined if its
   * version cannot do that.
   */
  readonly fenced?: boolean | undefined;
  /**
   * True if the member was elected primary and is still applying its backlog. Set only for a primary that is
   * to stay read-only (`fenced`); on any other, `superReadOnly` turning false shows the end of the election.
   */
  readonly electing?: true;
  /** True while START GROUP_REPLICATION runs. The member is OFFLINE until a group has admitted it. */
  readonly starting?: true;
  /** True while the member tries to join a group that has not admitted it yet. A bootstrap does not count. */
  readonly joining?: true;
  /** True while a clone into this member runs. */
  readonly cloning: boolean;
  /** The percentage of the data that the running clone has copied. */
  readonly clonedPercent?: number;
  /** The time that the rest of the running clone takes at its speed so far. */
  readonly cloneSecondsLeft?: number;
  /** The host or address from which the running clone copies. */
  readonly cloneDonor?: string;
  /** Set while the member catches up outside the group. */
  readonly catchUp?: CatchUpChannel;
  /** True if the member is RECOVERING after MySQL's auto-rejoin, rather than after a command to join. */
  readonly hasRejoinedByItself?: true;
  /**
   * True if the last clone dropped the member's data and did not complete. The data is then unusable,
   * whatever the GTID sets say.
   */
  readonly halfCloned: boolean;
  /**
   * When a clone last replaced the member's data, in milliseconds since the epoch by the member's clock.
   * Undefined if it has no completed clone.
   */
  readonly clonedAt: number | undefined;
  /** When and why the last clone into the member failed, if it left the member's data intact. */
  readonly failedClone?: { readonly secondsAgo: number; readonly why: string };
  /** The error that stopped the member's applier or recovery. It is read only if the member is not ONLINE. */
  readonly applierError?: ApplierError;
  /** The failed starts of replication since the member was last ONLINE, or undefined if there are none. */
  readonly refused: StartFailures | undefined;
  /**
   * The result of the last `setUsers` on any member of the group. Undefined if there was none, or the MySQL
   * version is too old.
   */
  readonly users: SetUsersResult | undefined;
  /**
   * A checksum of the accounts of `ReportOptions.declaredUsers`, and of former users that still have copied
   * privileges. Only the primary reports it, and only if there is such a user.
   */
  readonly accountsChecksum?: string;
  /** True if the member's data has ever included a tenant. */
  readonly hasTenants?: true;
  /**
   * The values that the member's agent publishes, by name. There are none while the agent reconnects.
   *
   * Legacy (pods of 78f6dde): Members of that release publish no values, so all published values are optional
   * in a member report.
   */
  readonly agent?: Readonly<Record<string, string>>;
  /**
   * True if the member is ONLINE and does not use the administrative interface. Clients that take all
   * connections could then lock out replication or the operator (group/replicate-on-admin-port.ts).
   */
  readonly lacksAdminInterface?: true;
  /** The user with the most connections. It is set only for a primary that has no free connection. */
  readonly busiestUser?: string;
  /** The server settings that a pooler must respect. */
  readonly clientSettings?: { readonly maxConnections: number; readonly requireSecureTransport: boolean };
  /**
   * The state of the pooler's routines, account and grants. Only a primary reports it, and only with
   * `withPoolerSetup`. It is also undefined if the MySQL version is too old or the read timed out.
   */
  readonly poolerSetup?: PoolerSetup;
  /** The server's running and persisted settings, or undefined if they could not be read. */
  readonly settings?: ServerSettings | undefined;
  /**
   * The evidence of writes that bypassed the member's binary log, or `late` if it was not read in time. It is
   * read only if the member is ONLINE or has an applier error, and is undefined if the server refuses the
   * query.
   */
  readonly unlogged?: ServerEvidence | 'late' | undefined;
  /**
   * True if the slow queries for `unlogged` and `activities` were skipped, as `ReportOptions.allowPartial`
   * permits.
   */
  readonly isPartial?: true;
  /**
   * The sessions that a switchover or a fence would wait for. Undefined if the member is not ONLINE, or they
   * were not read in time.
   */
  readonly activities?: readonly Activity[];
  /** The locks that a change of databases or accounts would wait for. Undefined if they were not read. */
  readonly lastingLocks?: readonly HeldLock[];
  /** Those of `ReportOptions.expectedDatabases` that do not exist. Only a primary reports them. */
  readonly missingDatabases?: readonly string[];
  /**
   * Why writes cannot commit, as far as SQL queries show. It is read only from a primary whose agent does not
   * publish `blocker`.
   */
  readonly blocker?: Blocker;
  /**
   * A digest of the settings that affect a replay of the binary log but are not stored in it
   * (config/read-binlog-replay-settings.ts). Only a primary reports it.
   */
  readonly replaySettings?: string;
  /**
   * A message on why the member last failed to join or was expelled, from the error log or the clone status.
   * It is '' if there is none.
   */
  readonly trouble: string;
}

/** The result for a member whose state could not be read, for example after a timeout or a refused login. */
export interface FailedReport {
  readonly answered: false;
  readonly name: string;
  /** The reason as a phrase for messages, such as "does not listen yet". */
  readonly why: string;
  /**
   * True if the server runs but the operator cannot log in. It may still serve clients, so this says nothing
   * about the group's health.
   */
  readonly lockedOut?: boolean;
  /** True if the server has no free connection, not even the one that it reserves for administrators. */
  readonly crowded?: true;
  /** True if the server accepted the login, but a query then timed out. */
  readonly slow?: true;
  /**
   * True if the other end closed the connection. A service mesh's proxy does that while mysqld does not
   * listen.
   */
  readonly closed?: true;
  /**
   * Set if the member is reachable and expected to respond again: it is `leaving` its group, or is
   * `restarting`, which means that it is shutting down or does not listen yet.
   */
  readonly busy?: 'leaving' | 'restarting';
}

export type MemberReport = SuccessfulReport | FailedReport;

/** The parameters of a bootstrap. */
export interface BootstrapOptions {
  /**
   * The gtid_executed on which the decision was based. If the server's has changed since, the bootstrap
   * throws Retryable and starts no group.
   */
  readonly expected: string;
  /**
   * The UUID of a new timeline (history of transactions). The member commits an empty transaction with that
   * UUID before it starts the group (group/timeline-marker-gtids.ts). If undefined, the current timeline
   * continues.
   */
  readonly history?: string | undefined;
  /** True to let the member serve without Group Replication. */
  readonly standalone?: true;
  /** True to keep the member read-only, and also every later primary. */
  readonly readOnly?: boolean;
  /**
   * Whether the new group uses preemptive garbage collection (group/certification-gc.ts). If undefined, the
   * server keeps its setting.
   */
  readonly preemptiveGc?: boolean;
  /**
   * The users to log in as before the start, to fill the cache of caching_sha2_password. Until then it
   * refuses clients without TLS, and such clients may already be waiting.
   */
  readonly logins?: readonly Pick<WantedUser, 'name' | 'password'>[];
}

/** A list of MySQL privileges and the object that they apply to: `*.*`, `app.*` or `app.orders`. */
export interface Grant {
  readonly privileges: readonly string[];
  readonly on: string;
}

export interface WantedUser {
  readonly name: string;
  /** The user's password, or undefined if the user is to be dropped. */
  readonly password: string | undefined;
  readonly grants: readonly Grant[];
  readonly maxConnections?: number;
  /**
   * A digest of the other fields. It is keyed, so it reveals nothing about the password to the server's
   * users.
   */
  readonly digest: string;
}

export interface WantedDatabase {
  readonly name: string;
  readonly characterSet?: string | undefined;
  readonly collation?: string | undefined;
  /** True if the database is to be dropped with all its data. */
  readonly absent: boolean;
  /**
   * The id that confirms the drop of this database. The user copies it from the message of a refused drop.
   */
  readonly confirmDrop?: string | undefined;
}

/** The databases and users of spec.databases and spec.users. */
export interface WantedUsers {
  readonly databases: readonly WantedDatabase[];
  readonly users: readonly WantedUser[];
  /**
   * The id of each drop request, by spec field. An entry without an id is dropped only with `confirmDrop`.
   */
  readonly drops?: Readonly<Record<string, string>>;
  /**
   * The field paths of `ensure: absent` entries that must not count as new drop requests, because the status
   * shows that they predate the data or the Mysql object. This includes entries that were just removed from
   * the spec.
   */
  readonly oldDrops?: readonly string[];
  /** The drop requests that have left spec.databases. They drop nothing if they come back. */
  readonly withdrawnDrops?: readonly { readonly database: string; readonly confirmDrop?: string }[];
  /** The uid of the Mysql, on which the ids for `confirmDrop` depend. */
  readonly mysql?: string;
  /**
   * A keyed digest of the databases and users. If there are drop requests, a space and their digest follow.
   */
  readonly digest: string;
  /**
   * An id derived from this Mysql's credentials. It distinguishes the passwords that this Mysql has set from
   * those copied from its source.
   */
  readonly keyId?: string;
  /**
   * The users that have a passwordSecret, if this Mysql is a restore or a standby. The password that such a
   * user has in the copied data is not kept as a secondary password, because it may have been rotated out
   * since.
   */
  readonly givenOnCopy?: readonly string[];
  /** A keyed digest of each present user's password, by which the server's record recognizes a rotation. */
  readonly passwordDigests?: Readonly<Record<string, string>>;
  /** The password in each connection Secret, by user name. */
  readonly published?: Readonly<Record<string, string>>;
  /**
   * The users whose account an administrator has dropped or given another password, and whose password has
   * not been rotated since.
   *
   * Legacy (data of b9a49cb): That release records no password digests, so the first `setUsers` needs this.
   */
  readonly withheld?: readonly string[];
  /** The database and user names that admitted MysqlDatabases request, each as an `ownerKey`. */
  readonly inUse?: readonly string[];
  /**
   * The databases that must not be altered now, because a session on some member holds a long lock in them.
   */
  readonly locked?: readonly string[];
}

/** The reason why each refused entry was not applied, by spec field, such as `spec.users[app]`. */
export type RefusedEntries = Readonly<Record<string, string>>;

/** The recorded result of a completed `setUsers` command. */
export interface SetUsersResult {
  /** The digest of the WantedUsers that were applied. */
  readonly digest: string;
  readonly refused: RefusedEntries;
  /** The ids of the drop requests that were carried out or refused, by spec field. */
  readonly drops?: WantedUsers['drops'];
  /** The entries that a lock kept from being applied, and when, in milliseconds since the epoch. */
  readonly postponed?: { readonly fields: readonly string[]; readonly at: number };
}

/** A way in which a user's account differs from its declaration, and that the operator leaves alone. */
export interface AccountFinding {
  readonly user: string;
  readonly cause:
    | 'Dropped'
    | 'Locked'
    | 'PasswordChanged'
    | 'PasswordExpired'
    | 'PasswordExpiring'
    | 'Authentication'
    | 'Shadowed'
    | 'OtherHost'
    | 'Revoked'
    | 'LimitChanged'
    | 'RepairWaits'
    | 'TableMissing';
  /** The cause and the way out, worded to follow the user's field and a colon. */
  readonly message: string;
}

/** The result of comparing the primary's accounts with spec.users. */
export interface AccountsReview {
  readonly findings: readonly AccountFinding[];
  /** True if `setUsers` has work to do although the spec is unchanged, such as a grant on a new table. */
  readonly isRepairDue: boolean;
  /** False if time ran out before all passwords were checked. */
  readonly isComplete: boolean;
  /** The password that expires first, with the times of its expiry and of the first warning, in RFC 3339. */
  readonly nextExpiry?: { readonly user: string; readonly time: string; readonly warningTime: string };
}

export interface AccountName {
  readonly user: string;
  readonly host: string;
}

/** The state of the routines, account and grants that a pooler needs on the primary. */
export interface PoolerSetup {
  /**
   * The state of the stored procedure with which the pooler detects session state, such as temporary tables.
   * `unproven` means installed, but not yet tested on this MySQL version.
   */
  readonly probe: 'missing' | 'unproven' | 'proven';
  readonly hasGate: boolean;
  /**
   * The digest of the password with which the pooler's account was created (`PoolerRequest.account.digest`).
   * Undefined if the account is missing or has changed since.
   */
  readonly accountDigest?: string | undefined;
  /**
   * The first batch of accounts that can log in, but lack EXECUTE on the procedure with which the pooler
   * detects session state.
   */
  readonly ungranted: readonly AccountName[];
  /**
   * True if at least one account has EXECUTE on the procedure with which the pooler detects session state.
   */
  readonly hasGrants: boolean;
  /** The id of the last PoolerRequest and the error, if the server refused a part of that request. */
  readonly refusal?: { readonly requestId: string; readonly why: string } | undefined;
}

/**
 * A request to install the missing parts of the pooler's setup. Each part is tried even if another is
 * refused.
 */
export interface PoolerRequest {
  /** Identifies the request, so that it is not repeated once it has been refused. */
  readonly id: string;
  /**
   * The password to set for the pooler's account, with a keyed digest by which later changes are detected.
   */
  readonly account?: { readonly password: string; readonly digest: string } | undefined;
  readonly grantTo: readonly AccountName[];
}

/**
 * Whether a primary is read-only. `true` lasts across failovers and restarts, and lets a follower of this
 * Mysql be promoted. `untilRestart` does neither.
 */
export type ReadOnly = boolean | 'untilRestart';

export interface ReportOptions {
  /**
   * Leaves the long-running sessions (`activities`) and the evidence of unlogged writes (`unlogged`) out of
   * the reports. Reading them can take tenths of a second on a server with many statement digests or
   * connections. No planned change, such as a switchover, may be based on such reports.
   */
  readonly withoutEvidence?: boolean;
  /**
   * Skips the slow queries for long-running sessions (`activities`) and for evidence of unlogged writes
   * (`unlogged`), but only on members whose agent already reports that evidence.
   */
  readonly allowPartial?: boolean;
  /**
   * True to report a bootstrap member as soon as it is ONLINE, without waiting for its START to return. No
   * join may be based on such reports.
   */
  readonly duringBootstrap?: boolean;
  readonly withPoolerSetup?: boolean;
  /** The databases on which users have privileges, and that the operator does not create. */
  readonly expectedDatabases?: readonly string[];
  /** The users whose accounts the primary's `accountsChecksum` covers. */
  readonly declaredUsers?: readonly string[];
}

/** The members whose sessions hold up a planned change, with the next primary first, and the grace period. */
export interface SessionsToEnd {
  readonly on: readonly { readonly member: Member; readonly change: PlannedChange }[];
  readonly wait: GraceWait;
}

export interface Members {
  /**
   * Queries all members in parallel, with a timeout of 1 s that is extended while this process is busy.
   * Returns one report per member, in the given order. Never throws.
   */
  report(
    members: readonly Member[],
    access: Access,
    signal: AbortSignal,
    options?: ReportOptions,
  ): Promise<MemberReport[]>;

  /**
   * True if the agents of all `peers` can log in at the member's administrative port. Without peers, the
   * reconciler tries the login itself. Never throws.
   */
  probeAdminPort(
    member: Member,
    access: Access,
    peers: readonly Member[],
    signal: AbortSignal,
  ): Promise<boolean>;

  /** Starts the group on this member alone. Does nothing when the member is already in a group. */
  bootstrap(member: Member, access: Access, data: BootstrapOptions, signal: AbortSignal): Promise<void>;

  /**
   * Starts replication on this member, so that it joins the others. With `Member.recovery`, it first gets
   * what it lacks outside the group. Does nothing while another reconciler joins or rebuilds the member.
   */
  join(member: Member, access: Access, seeds: readonly Member[], signal: AbortSignal): Promise<void>;

  /**
   * Replaces all data of `member` by a clone of `donor`. The member restarts and is OFFLINE afterwards. Does
   * nothing while another reconciler joins or rebuilds the member.
   */
  rebuild(member: Member, access: Access, donor: Member, signal: AbortSignal): Promise<void>;

  /**
   * Stops Group Replication, a catch-up or standalone mode on this member. The server keeps running with
   * super_read_only on.
   */
  leave(member: Member, access: Access, signal: AbortSignal): Promise<void>;

  /**
   * Cancels a join or a leave that is under way. If the statement does not end, the member's agent restarts
   * the server.
   */
  cancel(member: Member, access: Access, signal: AbortSignal): Promise<void>;

  /**
   * Kills the sessions that still hold up a switchover or a fence after their grace period. While other
   * sessions may still finish their work, only the overdue sessions that block them are killed.
   */
  endSessions(which: SessionsToEnd, access: Access, signal: AbortSignal): Promise<EndSessionsResult>;

  /** Makes `target` (a server_uuid) the group's primary. The statement runs on `via`, an ONLINE member. */
  setPrimary(via: Member, access: Access, target: string, signal: AbortSignal): Promise<void>;

  /** Makes the primary read-only, or writable again. */
  setReadOnly(primary: Member, access: Access, readOnly: ReadOnly, signal: AbortSignal): Promise<void>;

  /**
   * Creates, updates and drops databases and users on the primary, from which they replicate. A refused entry
   * does not stop the others, and shows in the next report.
   */
  setUsers(primary: Member, access: Access, wanted: WantedUsers, signal: AbortSignal): Promise<void>;
  /**
   * Compares the primary's accounts with the wanted users, and changes nothing. The last `setUsers` must have
   * processed `wanted`.
   */
  reviewAccounts(
    primary: Member,
    access: Access,
    wanted: WantedUsers,
    signal: AbortSignal,
  ): Promise<AccountsReview>;

  /**
   * Installs a pooler's routines, account and grants on the primary. Any refusal shows in the next report.
   */
  setUpPooler(primary: Member, access: Access, request: PoolerRequest, signal: AbortSignal): Promise<void>;
}
