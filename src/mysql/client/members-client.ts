/** Implements the `Members` interface for real MySQL servers, over short-lived TLS connections. */

import { setTimeout as sleep } from 'node:timers/promises';
import { adminPortOf, GROUP_PORT_57, SQL_PORT } from '../../api/object-names-labels-and-ports.ts';
import { Permanent, Retryable } from '../../errors.ts';
import { anySignal } from '../../util/any-signal.ts';
import { withTimeout } from '../../util/with-timeout.ts';
import { ACCOUNTS_REPLY_LIMIT_BYTES, setUsers } from '../accounts/apply-users-and-databases.ts';
import { acceptsPassword } from '../accounts/check-login.ts';
import { reviewAccounts } from '../accounts/review-accounts.ts';
import {
  type EndSessionsResult,
  killBlockersDuring,
  killOverdueBlockers,
  type ServerSessions,
} from '../activity/kill-overdue-switchover-blockers.ts';
import { readValue } from '../agent-protocol/agent-published-values.ts';
import { canChooseForeignKeys } from '../config/foreign-keys-marker.ts';
import { hasPreemptiveGc, setPreemptiveGc } from '../group/certification-gc.ts';
import { cloneFromAny } from '../group/clone-from-donor.ts';
import { setCloneThreshold } from '../group/clone-status-and-threshold.ts';
import { type CommunicationStack, currentStack, newestStack } from '../group/communication-stack.ts';
import { isFollowerGroup } from '../group/follower-group-uuids.ts';
import { fenceBeforeStart, fencePrimary } from '../group/keep-primary-read-only.ts';
import { pauseFollowerChannel } from '../group/pause-follower-channel.ts';
import { recordingFailure } from '../group/record-failed-start.ts';
import {
  adminEndpointOf,
  adminInterfaceOf,
  chooseGroupPort,
  endpoint,
} from '../group/replicate-on-admin-port.ts';
import { isStandalone, startStandalone, stopStandalone } from '../group/standalone.ts';
import { isResizingBufferPool, shrinkBufferPoolForGroup } from '../group/standalone-buffer-pool.ts';
import { JOIN_OR_LEAVE, START, STOP } from '../group/start-stop-sql.ts';
import { readLongHeldLocks } from '../locks/find-locks-blocking-account-changes.ts';
import type {
  Access,
  AccountsReview,
  BootstrapOptions,
  Member,
  MemberReport,
  Members,
  PoolerRequest,
  ReadOnly,
  ReportOptions,
  SessionsToEnd,
  StartKind,
  SuccessfulReport,
  WantedUsers,
} from '../members-interface.ts';
import { announceSwitchover, type SwitchoverLockSession } from '../pooler/announce-switchover.ts';
import { grantProbeIfProven } from '../pooler/grant-execute-on-probe.ts';
import { setUpPooler } from '../pooler/install-procedures-and-account.ts';
import { withPrimaryDetails } from '../report/pooler-setup-and-missing-databases.ts';
import { compactGtids, isStarting, ownState, readReport } from '../report/read-report.ts';
import { reserveDigestRows } from '../report/reserve-sql-log-bin-digests.ts';
import { OWN_LOG_OFF, readEvidence } from '../report/unlogged-writes.ts';
import { killMatchingSessions } from '../sessions/kill.ts';
import { readSwitchoverBlockers, serverSessions } from '../sessions/switchover-blockers.ts';
import { failedReportOf, serverError, toFailure } from '../sql/classify-errors.ts';
import { connectionDetailsOf, sessionOptionsOf, type Target } from '../sql/connect.ts';
import { loadDriver } from '../sql/driver.ts';
import { lockTimeoutFor } from '../sql/lock-timeouts.ts';
import { type MemberSession, withMemberSession } from '../sql/member-session.ts';
import { quoteText } from '../sql/quote.ts';
import { Session } from '../sql/session.ts';
import { adoptForeignKeys, type MemberKeys, readMemberKeys } from './adopt-foreign-keys.ts';
import { endCatchUp } from './catch-up-channel.ts';
import { reportsCutLink } from './detect-cut-link.ts';
import { loadAwareTimeout, MAX_TIMEOUT_FACTOR } from './load-aware-timeout.ts';
import { agentReachesPeer } from './probe-peer-through-agent.ts';
import { type Donor, readDonor, recoverOutsideGroup } from './recover-outside-group.ts';
import { takeRecoveryLock } from './recovery-lock.ts';

export interface MysqlMembersOptions {
  /** Returns a member's SQL port. Tests with several servers on one host give each its own. */
  readonly portOf?: (member: Member) => number;
  /** Returns a member's XCom port, for tests with several servers on one host. */
  readonly xcomPortOf?: (member: Member) => number;
  /** The timeout for connecting and for reading a member report, in milliseconds. */
  readonly deadline?: number;
  /**
   * How long a reconcile waits for a command, in milliseconds. After that the command continues in the
   * background, and a later report shows its result.
   */
  readonly timeout?: number;
}

const REPORT_TIMEOUT_MS = 1_000;
/**
 * How long to wait for an agent to notice a request to probe an administrative port, and to try the login.
 */
const PROBE_WAIT_MS = 3_000;
/** The time for a review of the accounts, beyond that of a report. A failover may be waiting for its end. */
const REVIEW_TIMEOUT_MS = 3_000;
const COMMAND_WAIT_MS = 1_500;
/** The timeout of a command that continues in the background. A join that fails blocks for about a minute. */
const COMMAND_TIMEOUT_MS = 180_000;

type Command = Exclude<
  keyof Members,
  'report' | 'probeAdminPort' | 'cancel' | 'endSessions' | 'reviewAccounts'
>;

/**
 * True if the query for the binary log's status is blocked. It may still occupy the report's session, so no
 * further query may be sent on that.
 */
const isLogBusy = ({ settings }: SuccessfulReport): boolean => settings !== undefined && !settings.binlog;

export class MysqlMembers implements Members {
  readonly #portOf: (member: Member) => number;
  readonly #xcomPortOf: (member: Member) => number;
  readonly #deadline: number;
  readonly #timeout: number;
  /**
   * The running command of each member, by address. A command may outlast its reconcile, and a member runs
   * only one at a time.
   */
  readonly #running = new Map<string, Command>();

  constructor({
    portOf = () => SQL_PORT,
    xcomPortOf = () => GROUP_PORT_57,
    deadline = REPORT_TIMEOUT_MS,
    timeout = COMMAND_WAIT_MS,
  }: MysqlMembersOptions = {}) {
    this.#portOf = portOf;
    this.#xcomPortOf = xcomPortOf;
    this.#deadline = deadline;
    this.#timeout = timeout;
  }

  report(
    members: readonly Member[],
    access: Access,
    signal: AbortSignal,
    options: ReportOptions = {},
  ): Promise<MemberReport[]> {
    return Promise.all(members.map((member) => this.#result(member, access, signal, options)));
  }

  /**
   * Reads one member's report. The evidence of unlogged writes and the sessions can be slow to read, so they
   * come last and are left out on a timeout. They must not make a member look unresponsive, or delay a
   * failover.
   */
  async #result(
    member: Member,
    access: Access,
    signal: AbortSignal,
    { withoutEvidence, allowPartial, duringBootstrap, ...details }: ReportOptions,
  ): Promise<MemberReport> {
    let report: SuccessfulReport | undefined;
    let login: { slow: true } | undefined;
    try {
      return await this.#inShortSession(member, access, signal, async (session) => {
        login = { slow: true };
        const result = await readReport(member.name, session, duringBootstrap);
        if (!result.answered) return result;
        report = result;
        if (withoutEvidence || (report.state !== 'ONLINE' && !report.applierError)) return report;
        if (report.peers.some(({ state }) => state === 'UNREACHABLE')) return { ...report, unlogged: 'late' };
        if (isLogBusy(report)) return this.#withEvidenceOfBusy(report, member, access, signal, allowPartial);
        report = await withPrimaryDetails(report, session, details);
        report = { ...report, lastingLocks: await readLongHeldLocks(session.server) };
        if (allowPartial && report.agent?.unlogged) return { ...report, isPartial: true };
        const queryRows = (query: string) => session.server.rows(query);
        report = { ...report, unlogged: (await readEvidence(queryRows)).evidence };
        if (report.applierError) return report;
        return { ...report, activities: await readSwitchoverBlockers(queryRows) };
      });
    } catch (error) {
      if (!report) return { ...failedReportOf(member.name, error), ...(error instanceof Retryable && login) };
      return serverError(error) === undefined ? { unlogged: 'late', ...report } : report;
    }
  }

  /**
   * Completes the report of a member whose commits hold the binary log. On a slow volume they nearly always
   * do, so a second session reads what a switchover needs. Otherwise the primary role could never leave it.
   */
  async #withEvidenceOfBusy(
    report: SuccessfulReport,
    member: Member,
    access: Access,
    signal: AbortSignal,
    allowPartial: boolean | undefined,
  ): Promise<SuccessfulReport> {
    if (!readValue(report.agent, 'sync_times')?.isSlow) return { ...report, unlogged: 'late' };
    if (allowPartial && report.agent?.unlogged) return { ...report, isPartial: true };
    return this.#inShortSession(member, access, signal, async ({ server }) => {
      const queryRows = (query: string) => server.rows(query);
      const { evidence } = await readEvidence(queryRows);
      return { ...report, unlogged: evidence, activities: await readSwitchoverBlockers(queryRows) };
    });
  }

  async probeAdminPort(
    member: Member,
    access: Access,
    peers: readonly Member[],
    signal: AbortSignal,
  ): Promise<boolean> {
    const target = this.#target(member, access);
    const admin = { ...target, port: adminPortOf(target.port) };
    const reaches = (peer: Member) =>
      withMemberSession(this.#target(peer, access), this.#deadline + PROBE_WAIT_MS, signal, (session) =>
        agentReachesPeer(session, admin),
      );
    try {
      const own = await this.#inShortSession(member, access, signal, (session) =>
        adminInterfaceOf(session, target),
      );
      if (!own) return false;
      if (peers.length > 0) return (await Promise.all(peers.map(reaches))).every(Boolean);
      return await withMemberSession(admin, this.#deadline, signal, async () => true);
    } catch {
      return false;
    }
  }

  bootstrap(
    member: Member,
    access: Access,
    {
      expected,
      history: timeline,
      standalone,
      readOnly = false,
      logins = [],
      preemptiveGc,
    }: BootstrapOptions,
    signal: AbortSignal,
  ): Promise<void> {
    const kind = standalone ? 'standalone' : 'group';
    return this.#start('bootstrap', kind, member, access, signal, async (session) => {
      const { server } = session;
      await clearError(session);
      await endCatchUp(session, { isUrgent: true });
      const executed = await executedOn(session);
      if (executed !== expected) {
        throw new Retryable(
          `gtid_executed of ${member.name} has changed from ${expected || 'empty'} to ${executed || 'empty'}: not starting the group`,
        );
      }
      // Log in as each user to fill the server's authentication cache. A failed login must not prevent the
      // start.
      await Promise.allSettled(
        logins.map(
          ({ name: user, password }) =>
            password && acceptsPassword({ ...this.#target(member, access), user, password }),
        ),
      );
      if (timeline) await commitTimelineMarker(session, timeline);
      await fenceBeforeStart(session, readOnly);
      if (standalone) return startStandalone(session, readOnly && session.dialect.hasMemberActions);
      const stack = newestStack(session.dialect);
      await prepare(session, access, this.#addresses([member], stack));
      await this.#useStack(stack, member, access, session);
      if (preemptiveGc !== undefined) await setPreemptiveGc(session, preemptiveGc);
      await server.query('SET GLOBAL group_replication_bootstrap_group = ON');
      try {
        await start(session);
      } finally {
        // If this stayed ON, the member's next start would bootstrap a second group.
        await server.query('SET GLOBAL group_replication_bootstrap_group = OFF');
      }
    });
  }

  join(member: Member, access: Access, seeds: readonly Member[], signal: AbortSignal): Promise<void> {
    return this.#start('join', 'group', member, access, signal, async (session) => {
      const { server, dialect } = session;
      const group = dialect.clone ? await this.#readGroup(seeds, access) : undefined;
      const stack = group && newestStack(dialect) !== 'XCOM' ? group.stack : 'XCOM';
      if (!(await this.#getReadyToJoin(session, member, access, seeds))) return;
      // Join through the existing members' administrative ports if they replicate on them, so that the join
      // fails if those ports are unreachable. Through an SQL port, the group would admit a member that cannot
      // communicate with the others, and could lose its majority.
      const adminSeeds = group?.adminEndpoints.join(',');
      await prepare(session, access, adminSeeds || this.#addresses(seeds, stack));
      await this.#useStack(stack, member, access, session);
      if (group) {
        await setPreemptiveGc(session, group.hasPreemptiveGc);
        await server.query(setCloneThreshold(await executedOn(session), group.executed, access.groupName));
      }
      await endCatchUp(session);
      await start(session);
    });
  }

  /** Does what must precede a join, and returns true if the member should enter the group now. */
  async #getReadyToJoin(
    session: MemberSession,
    member: Member,
    access: Access,
    seeds: readonly Member[],
  ): Promise<boolean> {
    if (!(await takeRecoveryLock(session))) return false;
    const hasStopped = await clearError(session);
    if (canChooseForeignKeys(session.version)) {
      const isRestarting = await adoptForeignKeys(session, await this.#readKeys(seeds, access));
      if (isRestarting) return false;
    }
    if (!(await this.#recover(session, member, access, seeds))) return false;
    // A cut link is left to the next reconcile if this one did not know of it, or if the member at its other
    // end may have joined during the STOP, which can take a minute.
    return (member.hasCutLink && !hasStopped) || !(await reportsCutLink(session));
  }

  /** Runs the joiner's recovery outside the group, if it has one. Returns true if it should enter now. */
  async #recover(
    session: MemberSession,
    { recovery }: Member,
    access: Access,
    seeds: readonly Member[],
  ): Promise<boolean> {
    if (!recovery) return true;
    const donors = await Promise.all(
      recovery.donors
        .flatMap((name) => seeds.find((seed) => seed.name === name) ?? [])
        .map((seed) => this.#readDonor(seed, access).catch(() => [])),
    );
    return recoverOutsideGroup(session, recovery.by, donors.flat(), access);
  }

  #readDonor(donor: Member, access: Access): Promise<Donor> {
    return this.#inShortSession(donor, access, undefined, (on) => readDonor(on, donor, this.#portOf(donor)));
  }

  rebuild(member: Member, access: Access, donor: Member, signal: AbortSignal): Promise<void> {
    return this.#command('rebuild', member, access, signal, async (session) => {
      const { server, dialect } = session;
      if (!dialect.clone || !dialect.forgetTransactions) {
        throw new Permanent(
          `${member.name}: MySQL ${dialect.versions} has no clone: delete its volume claim and its pod instead`,
        );
      }
      const source = await this.#readDonor(donor, access).catch((cause: unknown) => {
        throw new Retryable(`cannot clone ${donor.name}, because it could not be queried`, { cause });
      });
      if (!(await takeRecoveryLock(session))) return;
      await server.query(`SET ${lockTimeoutFor('stopMember')}`);
      await server.query(STOP);
      await endCatchUp(session, { isUrgent: true });
      await cloneFromAny(session, [source], access.replication);
    });
  }

  leave(member: Member, access: Access, signal: AbortSignal): Promise<void> {
    return this.#command('leave', member, access, signal, async (session) => {
      if (member.isGrowingIntoGroup) {
        await shrinkBufferPoolForGroup(session);
        if (await isResizingBufferPool(session)) return;
      }
      using _ = await this.#announce(member, access);
      if (await isStandalone(session)) await stopStandalone(session);
      else await session.server.query(`SET ${lockTimeoutFor('stopMember')}`);
      await session.server.query(STOP);
      await endCatchUp(session, { isUrgent: true });
    });
  }

  cancel(member: Member, access: Access, signal: AbortSignal): Promise<void> {
    return this.#inShortSession(member, access, signal, async ({ server }) => {
      await killMatchingSessions(server, JOIN_OR_LEAVE);
    }).catch((error: unknown) => {
      // Ignore connection errors, because the member's agent may already have restarted the server.
      if (serverError(error) !== undefined) throw toFailure(member.name, error);
    });
  }

  endSessions({ on, wait }: SessionsToEnd, access: Access, signal: AbortSignal): Promise<EndSessionsResult> {
    const servers = on.map(({ member, change }) => ({
      name: member.name,
      change,
      sessions: this.#sessionsOf(member, access, signal),
    }));
    return killOverdueBlockers(servers, wait, sleep).catch((error: unknown) => {
      throw toFailure(servers.map(({ name }) => name).join(' or '), error);
    });
  }

  setPrimary(via: Member, access: Access, target: string, signal: AbortSignal): Promise<void> {
    return this.#command('setPrimary', via, access, signal, async (session) => {
      const { server, dialect } = session;
      if (!dialect.setPrimary) {
        throw new Permanent(
          `MySQL ${dialect.versions} cannot switch its primary on request: restart the primary instead`,
        );
      }
      if (isFollowerGroup(access.groupName))
        await pauseFollowerChannel((statement) => server.query(statement));
      using _ = await this.#announce(via, access);
      // Kill the sessions that block the switchover only if this statement runs on the old primary. If it
      // runs on the next primary, the clients that read there must stay connected.
      const isOnPrimary = await serverSessions((work) => work((query) => server.rows(query))).isPrimary();
      const election = server.query(dialect.setPrimary(quoteText(target)));
      await (isOnPrimary
        ? killBlockersDuring(election, 'demotion', this.#sessionsOf(via, access))
        : election);
    });
  }

  setReadOnly(primary: Member, access: Access, readOnly: ReadOnly, signal: AbortSignal): Promise<void> {
    return this.#command('setReadOnly', primary, access, signal, (session) =>
      readOnly
        ? killBlockersDuring(fencePrimary(session, readOnly), 'readOnly', this.#sessionsOf(primary, access))
        : fencePrimary(session, readOnly),
    );
  }

  setUsers(primary: Member, access: Access, wanted: WantedUsers, signal: AbortSignal): Promise<void> {
    return this.#command('setUsers', primary, access, signal, async (session) => {
      await setUsers(session, wanted, (user, password) =>
        acceptsPassword({ ...this.#target(primary, access), user, password }),
      );
      await grantProbeIfProven(
        session.server,
        wanted.users.map(({ name }) => name),
      );
    });
  }

  reviewAccounts(
    primary: Member,
    access: Access,
    wanted: WantedUsers,
    signal: AbortSignal,
  ): Promise<AccountsReview> {
    const timeout = this.#deadline + REVIEW_TIMEOUT_MS;
    const target = { ...this.#target(primary, access), replyLimit: ACCOUNTS_REPLY_LIMIT_BYTES };
    return withMemberSession(target, timeout, signal, (session) => reviewAccounts(session, wanted)).catch(
      (error: unknown) => {
        throw toFailure(primary.name, error);
      },
    );
  }

  setUpPooler(primary: Member, access: Access, request: PoolerRequest, signal: AbortSignal): Promise<void> {
    return this.#command('setUpPooler', primary, access, signal, (session) => setUpPooler(session, request));
  }

  async #announce({ announceOn }: Member, access: Access): Promise<SwitchoverLockSession | undefined> {
    if (!announceOn) return undefined;
    const target = this.#target(announceOn, access);
    return announceSwitchover(() => Session.open({ ...sessionOptionsOf(target), timeout: this.#deadline }));
  }

  #sessionsOf(member: Member, access: Access, signal?: AbortSignal): ServerSessions {
    return serverSessions((work) =>
      withMemberSession(this.#target(member, access), this.#deadline + this.#timeout, signal, ({ server }) =>
        work((query) => server.rows(query)),
      ),
    );
  }

  /**
   * Returns the value of group_replication_group_seeds. It uses IP addresses, because DNS may learn of a new
   * pod some seconds after the reconciler does.
   */
  #addresses(seeds: readonly Member[], stack: CommunicationStack): string {
    return seeds
      .map((seed) => endpoint(seed.address, stack === 'MYSQL' ? this.#portOf(seed) : this.#xcomPortOf(seed)))
      .join(',');
  }

  /**
   * Reads the settings, GTID set and addresses that a joiner needs from the group. At least one seed must
   * respond.
   */
  async #readGroup(
    seeds: readonly Member[],
    access: Access,
  ): Promise<{
    stack: CommunicationStack;
    executed: string;
    hasPreemptiveGc: boolean;
    adminEndpoints: readonly string[];
  }> {
    const responses = seeds.map((seed) =>
      this.#inShortSession(seed, access, undefined, async (session) => ({
        stack: await currentStack(session),
        hasPreemptiveGc: await hasPreemptiveGc(session),
        executed: await executedOn(session),
        adminEndpoint: await adminEndpointOf(session),
      })),
    );
    const first = await Promise.any(responses).catch((cause: unknown) => {
      throw new Retryable('cannot join the group, because none of its members could be queried', { cause });
    });
    const all = await Promise.all(responses.map((report) => report.catch(() => undefined)));
    return { ...first, adminEndpoints: all.flatMap((report) => report?.adminEndpoint ?? []) };
  }

  /** Returns the kind of foreign keys of each seed that responds. */
  async #readKeys(seeds: readonly Member[], access: Access): Promise<MemberKeys[]> {
    const responses = await Promise.all(
      seeds.map((seed) => this.#inShortSession(seed, access, undefined, readMemberKeys).catch(() => [])),
    );
    return responses.flat();
  }

  async #useStack(
    stack: CommunicationStack,
    member: Member,
    access: Access,
    session: MemberSession,
  ): Promise<void> {
    if ((await currentStack(session)) !== stack) {
      const { server } = session;
      await server.query(`SET GLOBAL group_replication_communication_stack = ${quoteText(stack)}`);
      const address = quoteText(this.#addresses([member], stack));
      await server.query(`SET GLOBAL group_replication_local_address = ${address}`);
    }
    await chooseGroupPort(session, this.#target(member, access), !member.isAdminPortClosed);
  }

  /**
   * Runs `work` in a short session on the member. It times out after `deadline`, or later if this process is
   * busy.
   */
  async #inShortSession<T>(
    member: Member,
    access: Access,
    signal: AbortSignal | undefined,
    work: (session: MemberSession) => Promise<T>,
  ): Promise<T> {
    // Load the driver first, so that loading does not count towards the timeout.
    await loadDriver();
    using limit = loadAwareTimeout(this.#deadline);
    const longest = MAX_TIMEOUT_FACTOR * this.#deadline;
    const target = { ...this.#target(member, access), connectTimeout: longest };
    return await withMemberSession(
      target,
      longest,
      anySignal([limit.signal, ...(signal ? [signal] : [])]),
      work,
    );
  }

  #target(member: Member, access: Access): Target {
    const port = this.#portOf(member);
    return {
      ...connectionDetailsOf(member, access),
      port,
      ...access.operator,
      connectTimeout: this.#deadline,
    };
  }

  /**
   * Creates rows for `SET sql_log_bin` in performance_schema's statement digest table, so that the statement
   * is still counted once the table is full. This is done before replication starts, because the backlog or
   * clients could fill the table before the agent creates the rows.
   */
  async #reserveDigests(member: Member, access: Access): Promise<void> {
    const reserve = async ({ server }: MemberSession) => {
      const queryRows = (query: string) => server.rows(query);
      await reserveDigestRows(queryRows, await readEvidence(queryRows));
    };
    // Ignore errors, so that they do not delay the start. Without the digest rows, the operator may be unable
    // to rule out unlogged writes, and then compares the members' data by checksum.
    await this.#inShortSession(member, access, undefined, reserve).catch(() => undefined);
  }

  /**
   * Runs a bootstrap or a join, unless the member has started or is starting. A failure is recorded on the
   * member, so that later reports show it.
   */
  #start(
    command: Command,
    kind: StartKind,
    member: Member,
    access: Access,
    signal: AbortSignal,
    work: (session: MemberSession) => Promise<void>,
  ): Promise<void> {
    return this.#command(command, member, access, signal, async (session) => {
      await this.#reserveDigests(member, access);
      if (await hasStarted(session)) return;
      // A server can start with the standalone size although it belongs to a group, because the kubelet
      // updates the mounted ConfigMap with a delay.
      if (kind === 'group') await shrinkBufferPoolForGroup(session);
      await session.server.query(`SET ${lockTimeoutFor('startMember')}`);
      await recordingFailure(session, kind, hasStarted, () => work(session));
    });
  }

  /**
   * Runs a command whose statements may take long, and waits for it up to `timeout`. After that it continues
   * in the background; the server finishes the current statement even if this process exits. A member that is
   * still running one command gets no second one.
   */
  async #command(
    command: Command,
    member: Member,
    access: Access,
    signal: AbortSignal,
    work: (session: MemberSession) => Promise<void>,
  ): Promise<void> {
    signal.throwIfAborted();
    const target = {
      ...this.#target(member, access),
      ...(command === 'setUsers' && { replyLimit: ACCOUNTS_REPLY_LIMIT_BYTES }),
    };
    // A member runs one command at a time for each key. `setUpPooler` gets a separate key, because it
    // conflicts with no other command and must not block one.
    const key = `${target.host} ${target.port} ${command === 'setUpPooler'}`;
    const earlier = this.#running.get(key);
    if (earlier === command) return;
    if (earlier) throw new Retryable(`${member.name} is still running an earlier command (${earlier})`);
    this.#running.set(key, command);
    const done = withMemberSession(target, COMMAND_TIMEOUT_MS, undefined, work).finally(() =>
      this.#running.delete(key),
    );
    // An error that arrives after the wait can be ignored: a failed start shows in the next report, and any
    // other command is retried.
    done.catch(() => undefined);
    try {
      await withTimeout(done, this.#timeout, undefined);
    } catch (error) {
      throw toFailure(member.name, error);
    }
  }
}

/**
 * True if the member is starting or has started. The order of the two queries ensures that a start that
 * completes between them is not missed.
 */
const hasStarted = async (session: MemberSession): Promise<boolean> =>
  (await isStarting(session)) || isInGroup(session);

async function isInGroup(session: MemberSession): Promise<boolean> {
  const state = await ownState(session);
  return (
    state === 'ONLINE' || state === 'RECOVERING' || (state === 'OFFLINE' && (await isStandalone(session)))
  );
}

/**
 * Stops Group Replication on a member in ERROR. Until then, such a member refuses to start, to commit a
 * timeline marker and to change its member actions. Returns true if the member was in ERROR.
 */
async function clearError(session: MemberSession): Promise<boolean> {
  const isInError = (await ownState(session)) === 'ERROR';
  if (isInError) await session.server.query(STOP);
  return isInError;
}

const executedOn = async ({ server }: MemberSession): Promise<string> =>
  compactGtids((await server.rows('SELECT @@global.gtid_executed AS executed'))[0]?.executed);

/**
 * Commits an empty transaction with the GTID `timeline:1`, which marks the start of a new history of
 * transactions. This is idempotent. The server stays read_only meanwhile, so no client can write before the
 * group starts.
 */
async function commitTimelineMarker({ server }: MemberSession, timeline: string): Promise<void> {
  await server.query('SET GLOBAL super_read_only = OFF');
  try {
    await server.query(`SET SESSION gtid_next = ${quoteText(`${timeline}:1`)}`);
    await server.query('BEGIN');
    await server.query('COMMIT');
    await server.query("SET SESSION gtid_next = 'AUTOMATIC'");
  } finally {
    await server.query('SET GLOBAL super_read_only = ON');
  }
}

/**
 * Sets the seeds and the recovery account before Group Replication starts, because the server does not keep
 * them up to date.
 */
async function prepare(session: MemberSession, { replication }: Access, seeds: string): Promise<void> {
  const { server, dialect } = session;
  // An earlier bootstrap may have been interrupted before it turned this variable off.
  await server.query('SET GLOBAL group_replication_bootstrap_group = OFF');
  await server.query(`SET GLOBAL group_replication_group_seeds = ${quoteText(seeds)}`);
  await server.query(OWN_LOG_OFF);
  await server.query(dialect.recoveryAccount(quoteText(replication.user), quoteText(replication.password)));
}

/** ER_GROUP_REPLICATION_RUNNING, which means that another reconcile has just started the member. */
const ALREADY_RUNNING = 3093;

async function start({ server }: MemberSession): Promise<void> {
  await server.query(START).catch((error: unknown) => {
    if (serverError(error) !== ALREADY_RUNNING) throw error;
  });
}
