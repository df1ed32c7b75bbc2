/**
 * Implements the operator's `Members` interface for simulated servers. src/mysql/client/members-client.ts
 * implements it for real ones.
 */
import { Permanent, Retryable } from '../../../errors.ts';
import {
  type EndSessionsResult,
  killOverdueBlockers,
} from '../../../mysql/activity/kill-overdue-switchover-blockers.ts';
import { readValue, type Texts } from '../../../mysql/agent-protocol/agent-published-values.ts';
import { dialectFor } from '../../../mysql/dialect-for-version.ts';
import { contains, formatGtidSet, isEmpty } from '../../../mysql/gtid.ts';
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
  WantedUsers,
} from '../../../mysql/members-interface.ts';
import type { GroupModel } from './group-replication-model.ts';
import { modelledSessions } from './list-and-kill-sessions.ts';
import type { Server } from './server.ts';

export class SimulatedMembersClient implements Members {
  readonly #model: GroupModel;

  constructor(model: GroupModel) {
    this.#model = model;
  }

  async report(
    members: readonly Member[],
    _access?: Access,
    _signal?: AbortSignal,
    { withPoolerSetup }: ReportOptions = {},
  ): Promise<MemberReport[]> {
    return members.map((member) => {
      const report = this.#reportOf(member);
      const reportsPoolerSetup =
        report.answered && report.role === 'PRIMARY' && dialectFor(report.version).users;
      return withPoolerSetup && reportsPoolerSetup
        ? { ...report, poolerSetup: this.#model.poolerSetupOf(this.#connect(member)) }
        : report;
    });
  }

  /** Always reports the administrative port as reachable, because the simulation has no firewall. */
  async probeAdminPort(_member: Member, _access: Access, _peers: readonly Member[]): Promise<boolean> {
    return true;
  }

  async bootstrap(
    member: Member,
    _access: Access,
    { expected, history: timeline, standalone, readOnly }: BootstrapOptions,
  ): Promise<void> {
    const server = this.#connect(member);
    // If the server is already in a group, another bootstrap has succeeded since the reconciler decided on
    // this one. Return before the GTID check below, which the group's new transactions would fail.
    if (server.view) return;
    const executed = formatGtidSet(server.volume.executed);
    if (executed !== expected) {
      throw new Retryable(
        `gtid_executed of ${member.name} has changed from ${expected || 'empty'} to ${executed || 'empty'}: not starting the group`,
      );
    }
    if (timeline) this.#model.mark(server, timeline);
    if (dialectFor(server.version).hasMemberActions) this.#model.fence(server, readOnly ?? false);
    server.isAdminPortClosed = member.isAdminPortClosed ?? false;
    this.#model.bootstrap(server, standalone);
  }

  /** A simulated member applies transactions at once, so its catch-up is over before this command ends. */
  async join(member: Member, _access: Access, seeds: readonly Member[]): Promise<void> {
    const server = this.#connect(member);
    const { by, donors = [] } = member.recovery ?? {};
    const [donor] = donors.flatMap((name) => seeds.find((seed) => seed.name === name) ?? []);
    const source = by === 'clone' && donor ? this.#connect(donor) : undefined;
    if (source && contains(source.volume.executed, server.volume.executed))
      return this.#model.clone(server, source);
    if (!server.view) server.isAdminPortClosed = member.isAdminPortClosed ?? false;
    this.#model.join(
      server,
      seeds.map((seed) => seed.host),
    );
  }

  async rebuild(member: Member, _access: Access, donor: Member): Promise<void> {
    const server = this.#connect(member);
    const { clone, versions } = dialectFor(server.version);
    if (!clone) {
      throw new Permanent(
        `${member.name}: MySQL ${versions} has no clone: delete its volume claim and its pod instead`,
      );
    }
    this.#model.leave(server);
    this.#model.clone(server, this.#connect(donor));
  }

  async leave(member: Member): Promise<void> {
    this.#model.leave(this.#connect(member));
  }

  /** Does nothing, because a simulated statement never hangs and so needs no cancelling. */
  async cancel(): Promise<void> {}

  endSessions({ on, wait }: SessionsToEnd): Promise<EndSessionsResult> {
    const servers = on.map(({ member, change }) => ({
      name: member.name,
      change,
      sessions: modelledSessions(this.#model, () => this.#connect(member)),
    }));
    return killOverdueBlockers(servers, wait, async () => undefined);
  }

  async setPrimary(via: Member, _access: Access, target: string): Promise<void> {
    const server = this.#connect(via);
    const { setPrimary, versions } = dialectFor(server.version);
    if (!setPrimary) {
      throw new Permanent(
        `MySQL ${versions} cannot switch its primary on request: restart the primary instead`,
      );
    }
    if (!this.#model.setPrimary(server, target)) {
      throw new Retryable(`${via.name}: the requested uuid is not an ONLINE member of the group`);
    }
  }

  async setReadOnly(primary: Member, _access: Access, readOnly: ReadOnly): Promise<void> {
    const server = this.#connect(primary);
    if (readOnly === true && !dialectFor(server.version).hasMemberActions)
      throw new Permanent(
        `spec.readOnly needs MySQL 8.0.26 or later, and this is ${server.version}: remove it`,
      );
    if (!server.believesWritable) throw new Retryable(`${primary.name} is not the primary`);
    server.readOnlyInLife = readOnly === 'untilRestart' ? server.life : undefined;
    if (readOnly !== 'untilRestart') this.#model.fence(server, readOnly);
  }

  /**
   * Commits the digest of the wanted databases and users, which is all that the simulation stores of them.
   * The digest replicates like any transaction.
   */
  async setUsers(primary: Member, { groupName }: Access, { digest }: WantedUsers): Promise<void> {
    const server = this.#connect(primary);
    if (!dialectFor(server.version).users) {
      throw new Permanent(
        `spec.users and spec.databases need MySQL 8.0.21 or later, and this is ${server.version}: create them by SQL`,
      );
    }
    if (!this.#model.setUsers(server, groupName, digest)) {
      throw new Retryable(`${primary.name} takes no writes`);
    }
  }

  /** Finds no difference, because simulated servers have no accounts that SQL could change. */
  async reviewAccounts(primary: Member): Promise<AccountsReview> {
    this.#connect(primary);
    return { findings: [], isRepairDue: false, isComplete: true };
  }

  async setUpPooler(primary: Member, { groupName }: Access, { account }: PoolerRequest): Promise<void> {
    if (account && !this.#model.setUpPooler(this.#connect(primary), groupName, account.digest))
      throw new Retryable(`${primary.name} takes no writes`);
  }

  #reportOf(member: Member): MemberReport {
    const server = this.#model.serverAt(member.address);
    if (!server?.isResponsive) {
      const why = server
        ? server.hangs || server.process === 'paused'
          ? 'does not answer in time'
          : 'does not listen yet'
        : 'is not there';
      const isRestarting = server?.process === 'starting' && !server.partitioned;
      return { answered: false, name: member.name, why, ...(isRestarting && { busy: 'restarting' }) };
    }
    return {
      answered: true,
      name: member.name,
      uuid: server.volume.uuid,
      version: server.version,
      state: server.state,
      role: server.role,
      viewId: server.view?.id,
      peers: server.peersAt(this.#model.now, this.#model.times.unreachable),
      ...(server.view?.standalone ? { standalone: true } : {}),
      executed: formatGtidSet(server.volume.executed),
      ...(!isEmpty(server.volume.purged) && { purged: formatGtidSet(server.volume.purged) }),
      received: formatGtidSet(server.volume.received),
      superReadOnly: !server.believesWritable || server.isReadOnly,
      fenced: dialectFor(server.version).hasMemberActions ? server.volume.fenced === true : undefined,
      clientSettings: { maxConnections: 151, requireSecureTransport: false },
      cloning: server.cloning,
      halfCloned: server.volume.halfCloned && !server.cloning,
      clonedAt: server.clonedAt,
      refused:
        server.refusals > 0
          ? {
              times: server.refusals,
              secondsAgo: (this.#model.now - server.startedAt) / 1_000,
              ...(server.state === 'OFFLINE' && server.trouble ? { failed: 'group' } : {}),
            }
          : undefined,
      users: this.#model.usersOf(server),
      agent: publishedBy(server),
      ...(server.state === 'ONLINE' && {
        unlogged: server.unloggedEvidence,
        ...(server.isAdminPortClosed && { lacksAdminInterface: true }),
        activities: server.sessions.activitiesAt(this.#model.now),
      }),
      ...(server.applierError &&
        (server.cloning || !server.volume.halfCloned) && {
          applierError: server.applierError,
          unlogged: server.unloggedEvidence,
        }),
      trouble: server.trouble,
    };
  }

  #connect(member: Member): Server {
    const server = this.#model.serverAt(member.address);
    if (!server?.isResponsive) throw new Retryable(`${member.name} does not answer`);
    return server;
  }
}

/**
 * Returns the values that a server's agent has published. As in src/mysql/report/agent-values.ts, a list of
 * incompatible tables is ignored if it predates the last DDL statement.
 */
function publishedBy({ published, ddlCount }: Server): Texts {
  const isStale = (readValue(published, 'ddl_count') ?? ddlCount) !== ddlCount;
  return isStale ? { ...published, incompatible_tables: '' } : published;
}
