/**
 * The `Members` port: everything that the function asks of the MySQL servers of one cluster. Its adapter for real servers is client.ts; the
 * embedded cluster has a model of Group Replication instead (src/dev/fakes/mysql).
 *
 * Every order is idempotent and bounded. It returns when the server has carried it out, or when a long one (START GROUP_REPLICATION, CLONE)
 * is under way; then the next report shows the result. Commands throw `Retryable` or `Permanent` (src/errors.ts).
 */

import type { Activity } from './activity/activity.ts';
import type { Ending } from './activity/ending.ts';
import type { Change, Wait } from './activity/grace-period.ts';
import type { HeldLock } from './activity/lock-holders.ts';
import type { Blocker } from './protocol/blocker.ts';
import type { Signs } from './protocol/unlogged.ts';
import type { ServerSettings } from './server-settings.ts';

/** The pod of a member, and how to reach it. */
export interface Member {
  /** Pod name. */
  readonly name: string;
  readonly ordinal: number;
  /** The pod's IP, to which the function connects (IPv6 without brackets). */
  readonly address: string;
  /** The stable DNS name, by which the other members know it (`report_host`). */
  readonly host: string;
  /** It cannot show the certificate of the Secret (pods.ts), so it need not prove who it is. */
  readonly skipCertificateCheck?: true;
  /** For a start: other members may not reach its administrative interface. */
  readonly isAdminPortClosed?: true;
  /** For `setPrimary` and `leave`: the primary, whose poolers are told first (pooler/announce.ts). */
  readonly announceOn?: Member;
}

/** The accounts of one cluster, from its Secrets. Never logged. */
export interface Access {
  readonly operator: { readonly user: string; readonly password: string };
  readonly replication: { readonly user: string; readonly password: string };
  /** `group_replication_group_name`, a UUID. */
  readonly groupName: string;
  /** SHA-256 of the certificates that a member may show (fingerprint256 of X509Certificate). One that shows another gets no password. */
  readonly certificates: readonly string[];
}

/** MEMBER_STATE of performance_schema.replication_group_members. */
export type MemberState = 'ONLINE' | 'RECOVERING' | 'OFFLINE' | 'ERROR' | 'UNREACHABLE';
export type MemberRole = 'PRIMARY' | 'SECONDARY';

/** How one member sees one member of the group (a row of replication_group_members). */
export interface Peer {
  /** server_uuid. */
  readonly uuid: string;
  readonly host: string;
  readonly state: MemberState;
  /** Undefined when the server does not name one, in some versions and states. */
  readonly role: MemberRole | undefined;
}

export type StartKind = 'group' | 'standalone';

export interface Refusals {
  readonly times: number;
  /** Since the last start, whether that has failed or is still under way. */
  readonly secondsAgo: number;
  /** What the last command was to start, if it is known to have failed (failed-start.ts). */
  readonly failed?: StartKind;
}

export interface ApplierError {
  readonly errno: number;
  /** '' when the server names none. */
  readonly gtid: string;
}

/** The answer of a member about itself. On its own it proves nothing: see src/mysql/group/group.ts. */
export interface MemberAnswer {
  readonly answered: true;
  readonly name: string;
  readonly uuid: string;
  /** `SELECT @@version`, for example 8.4.3. */
  readonly version: string;
  readonly state: MemberState;
  readonly role: MemberRole | undefined;
  /** VIEW_ID of replication_group_member_stats: the group, and a number that goes up with each of its views. Undefined when OFFLINE or in ERROR. */
  readonly viewId: string | undefined;
  /** The group as this member sees it, with itself; empty when OFFLINE. */
  readonly peers: readonly Peer[];
  /** It serves without Group Replication, and reports as the primary of a group of one. */
  readonly standalone?: true;
  /** gtid_executed, as MySQL prints it without line breaks. */
  readonly executed: string;
  /** gtid_purged: executed, and not in its binary log. Undefined: none. */
  readonly purged?: string;
  /** RECEIVED_TRANSACTION_SET of channel group_replication_applier: certified, but perhaps not applied yet. '' when none. */
  readonly received: string;
  readonly superReadOnly: boolean;
  /** super_read_only already reads ON while its SET waits for running writes. Those still commit, and the SET may time out. */
  readonly becomingReadOnly?: boolean;
  /** As the primary it stays read-only (fence.ts). Undefined: its server cannot. */
  readonly fenced?: boolean | undefined;
  /** Only of a fenced primary, where being read-only tells nothing: its election is not over. */
  readonly electing?: true;
  /** START GROUP_REPLICATION runs. It is OFFLINE until a group has admitted it. */
  readonly starting?: true;
  /** That start is no bootstrap, and no group has admitted it yet. */
  readonly joining?: true;
  /** True while a clone into this member runs. */
  readonly cloning: boolean;
  /** How much of the files that clone has copied. */
  readonly clonedPercent?: number;
  /** The last clone into it dropped its data and did not complete. Its data is worthless, whatever its GTID sets say. */
  readonly halfCloned: boolean;
  /** When a clone last replaced its data, in milliseconds since the epoch by its own clock. Undefined: never. */
  readonly clonedAt: number | undefined;
  /** The last clone into it, if that has failed and left its data alone. */
  readonly failedClone?: { readonly secondsAgo: number; readonly why: string };
  /** Only of a member that is not ONLINE. */
  readonly applierError?: ApplierError;
  /** Starts of replication that failed since it was last ONLINE, as its server counts them. Undefined: none. */
  readonly refused: Refusals | undefined;
  /** What the last `setUsers` has done, on this member or on another one of the group. Undefined: there was none, or the server is too old. */
  readonly users: SetUsers | undefined;
  /** Its data have had a MysqlDatabase. */
  readonly hasTenants?: true;
  /** What its agent publishes, by name (agent.ts). Nothing while the agent reconnects, and in pods of earlier releases. */
  readonly agent?: Readonly<Record<string, string>>;
  /** It is ONLINE, and clients could crowd out its replication or the operator (admin-port.ts). */
  readonly lacksAdminInterface?: true;
  /** Of a primary without a free connection: the user that has most. */
  readonly busiestUser?: string;
  /** What a pooler has to keep to. */
  readonly clientSettings?: { readonly maxConnections: number; readonly requireSecureTransport: boolean };
  /** Only of a primary, for `withPoolerSetup`. Undefined also if its server is too old, or that was not read in time. */
  readonly poolerSetup?: PoolerSetup;
  /** Undefined: unknown. */
  readonly settings?: ServerSettings | undefined;
  /** Signs of writes that have bypassed its binary log. `late`: they were not read in time. Undefined: it is neither ONLINE nor has an applier error, or does not tell. */
  readonly unlogged?: Signs | 'late' | undefined;
  /** `unlogged` and `activities` were left out for `mayBeBrief`. */
  readonly isBrief?: true;
  /** What a planned change would wait for. Undefined: it is not ONLINE, or that was not read in time. */
  readonly activities?: readonly Activity[];
  /** The locks that a change of databases or accounts would wait for. Undefined if they were not read. */
  readonly lastingLocks?: readonly HeldLock[];
  /** Those of `ReportOptions.expectedDatabases` that do not exist. Only a primary reports them. */
  readonly missingDatabases?: readonly string[];
  /** What SQL alone shows. Asked only of a primary whose agent does not publish `blocker`. */
  readonly blocker?: Blocker;
  /** Only of a primary: a digest of the settings that its binary log does not carry (replay-settings.ts). */
  readonly replaySettings?: string;
  /** For a person: the last reason why it could not join or was expelled, from the error log or the clone status. '' when none. */
  readonly trouble: string;
}

/** A member that gave no report: it did not answer in time, or did not let us in. */
export interface MemberSilence {
  readonly answered: false;
  readonly name: string;
  /** For a person: does not listen, timed out, access denied, no address yet, … */
  readonly why: string;
  /** The server runs but does not let us in. It may well serve others, so this says nothing about the group. */
  readonly lockedOut?: boolean;
  /** It has no free connection, not even the one that it keeps for administrators. */
  readonly crowded?: true;
  /** It has taken the login, and then not answered in time. */
  readonly slow?: true;
  /** It is reachable, and will answer again. `restarting`: nothing listens at its address. */
  readonly busy?: 'leaving' | 'restarting';
}

export type MemberReport = MemberAnswer | MemberSilence;

/** With what a group begins. */
export interface BeginningData {
  /** The gtid_executed on which the decision rests. When the server has another one by now, it starts no group, and the command throws Retryable. */
  readonly expected: string;
  /** The timeline that begins with the group: the member commits its marker first (timeline.ts). Undefined: the one that the data have goes on. */
  readonly history?: string | undefined;
  /** The member becomes writable without Group Replication. */
  readonly standalone?: true;
  /** The member stays read-only, and so does each primary after it. */
  readonly readOnly?: boolean;
  /** For the new group (group/certification.ts). Undefined: as the server has it. */
  readonly preemptiveGc?: boolean;
  /** These log in first: until then, caching_sha2_password refuses clients that have no TLS, and those are waiting already. */
  readonly logins?: readonly Pick<WantedUser, 'name' | 'password'>[];
}

/** Privileges in MySQL's words, and where they hold: `*.*`, `app.*` or `app.orders`. */
export interface Grant {
  readonly privileges: readonly string[];
  readonly on: string;
}

export interface WantedUser {
  readonly name: string;
  /** Undefined: the user is to be dropped. */
  readonly password: string | undefined;
  readonly grants: readonly Grant[];
  readonly maxConnections?: number;
  /** Of all of it, keyed: a user of the server learns nothing about a password from it. */
  readonly digest: string;
}

export interface WantedDatabase {
  readonly name: string;
  readonly characterSet?: string | undefined;
  readonly collation?: string | undefined;
  /** It is to be dropped with everything in it. */
  readonly absent: boolean;
  /** The id of the database that is to be dropped, from a refusal. */
  readonly confirmDrop?: string | undefined;
}

/** The databases and users of spec.databases and spec.users. */
export interface WantedUsers {
  readonly databases: readonly WantedDatabase[];
  readonly users: readonly WantedUser[];
  /** The ids of the requests to drop, by field. Without one, only a `confirmDrop` drops. */
  readonly drops?: Readonly<Record<string, string>>;
  /** The fields that the status lists as requests from before the data or the object, even if just removed. */
  readonly oldDrops?: readonly string[];
  /** The uid of the Mysql, on which the ids for `confirmDrop` depend. */
  readonly mysql?: string;
  /** Of the databases and users and, after a space, of any drops. Keyed. */
  readonly digest: string;
  /** Tells this Mysql's credentials from those of its source. */
  readonly keyId?: string;
  /** The users with a passwordSecret of a restore or standby. The password in the copied data may have been rotated away. */
  readonly givenOnCopy?: readonly string[];
  /** The names that admitted MysqlDatabases ask for, by `ownerKey`. */
  readonly inUse?: readonly string[];
  /** The databases that must not be altered now, because some member has a lasting lock in them. */
  readonly locked?: readonly string[];
}

/** By field, for example `spec.users[app]`: why the server did not take it. */
export type Refused = Readonly<Record<string, string>>;

/** A `setUsers` that has ended. */
export interface SetUsers {
  /** Of its WantedUsers. */
  readonly digest: string;
  readonly refused: Refused;
  /** The requests to drop that were carried out or refused. */
  readonly drops?: WantedUsers['drops'];
  /** The entries that a lock kept from being applied, and when, in milliseconds since the epoch. */
  readonly postponed?: { readonly fields: readonly string[]; readonly at: number };
}

export interface AccountName {
  readonly user: string;
  readonly host: string;
}

/** What a primary has of what a pooler needs. */
export interface PoolerSetup {
  /** `unproven`: on this version of the server. */
  readonly probe: 'missing' | 'unproven' | 'proven';
  readonly hasGate: boolean;
  /** Of the PoolerRequest that has made the pooler's account. Undefined: there is none, or it has changed since. */
  readonly accountDigest?: string | undefined;
  /** The first of the accounts that can log in and may not call the probe. */
  readonly ungranted: readonly AccountName[];
  /** Some account may call it. */
  readonly hasGrants: boolean;
  /** Of the last request, if the server has not taken all of it. */
  readonly refusal?: { readonly requestId: string; readonly why: string } | undefined;
}

/** What it lacks. Each part is done even if another one is refused. */
export interface PoolerRequest {
  /** A refused request is not made again. */
  readonly id: string;
  /** The digest is keyed. */
  readonly account?: { readonly password: string; readonly digest: string } | undefined;
  readonly grantTo: readonly AccountName[];
}

/** `true` lasts across failovers and restarts, and lets a follower of this Mysql be promoted. `untilRestart` does neither. */
export type ReadOnly = boolean | 'untilRestart';

export interface ReportOptions {
  /** Leaves out `activities`, and `unlogged`, which takes tenths of a second on a server with many digests or connections. No planned change may rest on such reports. */
  readonly withoutSigns?: boolean;
  /** The same, but only for members whose agent publishes the signs. */
  readonly mayBeBrief?: boolean;
  /** Does not wait for the end of a bootstrap whose member is ONLINE already. No join may rest on such reports. */
  readonly duringBootstrap?: boolean;
  readonly withPoolerSetup?: boolean;
  /** The databases on which users have privileges, and that the operator does not create. */
  readonly expectedDatabases?: readonly string[];
}

/** The members that a command is about to change, a successor first. */
export interface SessionsToEnd {
  readonly on: readonly { readonly member: Member; readonly change: Change }[];
  readonly wait: Wait;
}

export interface Members {
  /** Asks all members in parallel, for 1 s each, or longer while this process is busy. Returns one report per member, in the given order. Never throws. */
  report(
    members: readonly Member[],
    access: Access,
    signal: AbortSignal,
    options?: ReportOptions,
  ): Promise<MemberReport[]>;

  /** Whether the agents of all `peers` get in at its administrative port; without peers, we try. Never throws. */
  probeAdminPort(
    member: Member,
    access: Access,
    peers: readonly Member[],
    signal: AbortSignal,
  ): Promise<boolean>;

  /** Starts the group on this member alone. Does nothing when the member is already in a group. */
  bootstrap(member: Member, access: Access, data: BeginningData, signal: AbortSignal): Promise<void>;

  /** Starts replication on this member, so that it joins the others. The server chooses between recovery by binary log and a clone. */
  join(member: Member, access: Access, seeds: readonly Member[], signal: AbortSignal): Promise<void>;

  /** Replaces all data of `member` by a clone of `donor`. The member restarts and is OFFLINE afterwards. */
  rebuild(member: Member, access: Access, donor: Member, signal: AbortSignal): Promise<void>;

  /** Stops replication on this member, or its standalone service. Its server keeps running, super_read_only. */
  leave(member: Member, access: Access, signal: AbortSignal): Promise<void>;

  /** Cancels a join or a leave that is under way. If the statement does not end, the member's agent restarts the server. */
  cancel(member: Member, access: Access, signal: AbortSignal): Promise<void>;

  /** Ends the sessions whose grace period is over, unless others are still to be waited for. */
  endSessions(which: SessionsToEnd, access: Access, signal: AbortSignal): Promise<Ending>;

  /** Asks the group to make `target` (a server_uuid) its primary. The order goes to `via`, an ONLINE member. */
  setPrimary(via: Member, access: Access, target: string, signal: AbortSignal): Promise<void>;

  /** Makes the primary read-only, or writable again. */
  setReadOnly(primary: Member, access: Access, readOnly: ReadOnly, signal: AbortSignal): Promise<void>;

  /**
   * Makes and drops databases and users on the primary; the group does the same. What the server refuses stops nothing else: the next report
   * tells of it.
   */
  setUsers(primary: Member, access: Access, wanted: WantedUsers, signal: AbortSignal): Promise<void>;

  /** Installs a pooler's routines, account and grants on the primary. The next report tells what the server has refused. */
  setUpPooler(primary: Member, access: Access, request: PoolerRequest, signal: AbortSignal): Promise<void>;
}
