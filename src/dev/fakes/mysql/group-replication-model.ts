/**
 * An in-memory model of MySQL servers in Group Replication, with one server for each pod. It can reach every
 * state that the operator handles, with delays that were measured on real servers. Time moves only when
 * `advance` is called, so tests never wait.
 */

import { mayBeMadePrimary } from '../../../mysql/dialect-for-version.ts';
import { describeApplierError } from '../../../mysql/group/applier-error.ts';
import { newTimeline } from '../../../mysql/group/timeline-marker-gtids.ts';
import { contains, formatGtidSet, parseGtidSet, subtract, union } from '../../../mysql/gtid.ts';
import type { PoolerSetup, SetUsersResult } from '../../../mysql/members-interface.ts';
import { canOpenDataVersion } from '../../../mysql/upgrade-paths.ts';
import { VirtualTime } from '../time/virtual-time.ts';
import { purgeBefore, rotate } from './binary-logs.ts';
import { Sessions } from './client-session-state.ts';
import { DistributedRecovery } from './distributed-recovery.ts';
import { isDonor, Views } from './group-views.ts';
import { Channels } from './replication-channels.ts';
import { newVolume, restoredVolume, type SavedVolume, Server, savedVolume, type Volume } from './server.ts';
import { Registry } from './server-registry.ts';
import { delaysAtSpeed, type SimulatedDelays } from './simulated-delays.ts';
import { type TransactionContent, Transactions } from './transactions.ts';

export interface ModelOptions {
  /** Milliseconds since the epoch at which the model begins. */
  readonly now?: number;
  /** The factor by which the model runs faster than real servers. The default is 1. */
  readonly speed?: number;
  /** A joining server clones if it lacks more than this number of transactions. */
  readonly cloneThreshold?: number;
  /** Makes the server_uuid of a new volume. */
  readonly uuid?: () => string;
  /** The volumes to start with, as saved from another model's `volumes`. */
  readonly volumes?: Readonly<Record<string, SavedVolume>>;
}

export interface PodOfServer {
  readonly namespace: string;
  readonly cluster: string;
  readonly pod: string;
  readonly host: string;
  readonly address: string;
  readonly image: string;
  /** Uid of the volume claim. */
  readonly volume: string;
}

export class GroupModel {
  readonly times: SimulatedDelays;
  readonly #time: VirtualTime;
  readonly #views: Views;
  readonly #joining: DistributedRecovery;
  readonly #transactions: Transactions;
  readonly #servers = new Registry();
  readonly #volumes: Map<string, Volume>;
  readonly #listeners = new Set<(server: Server) => void>();
  readonly #useListeners = new Set<(server: Server) => void>();
  readonly #purgeListeners = new Set<(server: Server) => void>();
  readonly #uuid: () => string;
  /**
   * The pods behind a network partition, as `namespace/pod`. A replacement pod is partitioned too, because
   * its volume keeps it on the same node.
   */
  readonly #partitioned = new Set<string>();
  /** The injected error with which Group Replication fails to start, by `namespace/cluster`. */
  readonly #unstartable = new Map<string, string>();
  /**
   * Describes each split brain that has occurred, in which two servers of one cluster could both acknowledge
   * writes. Tests expect this list to stay empty.
   */
  readonly violations: string[] = [];
  readonly channels: Channels = new Channels({
    commit: (primary, gtid, row) => this.commitAs(primary, gtid, row),
    changed: (server) => this.#used(server),
  });

  constructor({ now = 0, speed = 1, cloneThreshold = Infinity, uuid, volumes = {} }: ModelOptions = {}) {
    this.times = delaysAtSpeed(speed);
    this.#time = new VirtualTime(now);
    const changed = (server: Server) => this.#changed(server);
    const common = { time: this.#time, times: this.times, changed };
    this.#views = new Views(common);
    this.#joining = new DistributedRecovery({
      ...common,
      cloneThreshold,
      views: this.#views,
      restart: (server) => this.#boot(server),
    });
    let made = 0;
    this.#uuid = uuid ?? (() => `00000000-0000-4000-8000-${`${++made}`.padStart(12, '0')}`);
    this.#volumes = new Map(Object.entries(volumes).map(([uid, saved]) => [uid, restoredVolume(saved)]));
    this.#transactions = new Transactions([...this.#volumes.values()].map(({ executed }) => executed));
  }

  // The following methods read and advance the virtual clock.

  get now(): number {
    return this.#time.now;
  }

  /** The virtual time of the next scheduled change, or undefined if there is none. */
  get nextDue(): number | undefined {
    return this.#time.next;
  }

  /** Schedules `run` after `delay` milliseconds of virtual time. Returns a function that cancels it. */
  after(delay: number, run: () => void): () => void {
    return this.#time.after(delay, run);
  }

  /** Advances the virtual clock to `now`, and runs the changes that become due in their order. */
  advance(now: number): void {
    this.#time.advance(now);
  }

  // The following methods manage the servers and volumes of pods.

  /** Starts the server of a pod. The same volume always has the same data and the same server_uuid. */
  start(pod: PodOfServer): Server {
    const volume = this.#volumes.get(pod.volume) ?? newVolume(this.#uuid());
    this.#volumes.set(pod.volume, volume);
    const version = versionOf(pod.image);
    const server = new Server({ ...pod, version, volume });
    server.partitioned = this.#partitioned.has(`${pod.namespace}/${pod.pod}`);
    this.#servers.add(server);
    if (volume.version && !canOpenDataVersion(volume.version, version)) {
      server.process = 'stopped';
      server.failure = `its volume holds data of MySQL ${volume.version}, which MySQL ${version} cannot open`;
      return server;
    }
    volume.version = version;
    this.#boot(server);
    return server;
  }

  /** Shuts the server down as SIGTERM does. It leaves the group first, so a primary is replaced at once. */
  stop(server: Server): void {
    this.#views.depart(server);
    this.#end(server);
  }

  /**
   * Removes the server without warning, as when its node dies. The other members notice only after a timeout.
   */
  vanish(server: Server): void {
    const { view } = server;
    this.#end(server);
    if (view) this.#views.fellSilent(server, view);
  }

  /**
   * The data of every volume in serialisable form, by the UID of its claim. A new model can start from it.
   */
  get volumes(): Record<string, SavedVolume> {
    return Object.fromEntries([...this.#volumes].map(([uid, volume]) => [uid, savedVolume(volume)]));
  }

  /**
   * Restores a backup to the volume of the member that will bootstrap the group, and adds the GTID that marks
   * a new transaction history (timeline). Returns true on success, or if an earlier restore has filled the
   * volume. Returns false if the volume holds other data.
   */
  restore(
    uid: string,
    { namespace, name }: { readonly namespace: string; readonly name: string },
    { executed, version, rows }: Pick<SavedVolume, 'executed' | 'version' | 'rows'>,
  ): boolean {
    const there = this.#volumes.get(uid);
    if (there) return there.restored;
    const before = parseGtidSet(executed);
    const data = union(before, parseGtidSet(`${newTimeline(new Date(this.now), before, uid)}:1`));
    const volume = { ...newVolume(this.#uuid()), executed: data, purged: data, version, restored: true };
    this.#volumes.set(uid, rows ? { ...volume, rows } : volume);
    this.#transactions.beginWith(namespace, name, data);
    return true;
  }

  removeVolume(uid: string): void {
    this.#volumes.delete(uid);
  }

  server(namespace: string, pod: string): Server | undefined {
    return this.#servers.ofPod(namespace, pod);
  }

  serverAt(address: string): Server | undefined {
    return this.#servers.at(address);
  }

  clusterOf(namespace: string, cluster: string): Server[] {
    return this.#servers.ofCluster(namespace, cluster);
  }

  /** `listener` is called after every change of a server, until the returned function is called. */
  onChange(listener: (server: Server) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /**
   * Registers a listener for client activity on a server, such as a statement or a login. Unlike the changes
   * of `onChange`, such activity is invisible to Kubernetes.
   */
  onUse(listener: (server: Server) => void): void {
    this.#useListeners.add(listener);
  }

  onPurge(listener: (server: Server) => void): void {
    this.#purgeListeners.add(listener);
  }

  // The following methods inject faults.

  /** Kills mysqld as SIGKILL does, and restarts it within the same pod, as the pod's script would. */
  kill(server: Server): void {
    const { view } = server;
    server.resetGroupState();
    // The other members keep the killed server in their view until they expel it.
    if (view) this.#views.fellSilent(server, view);
    this.#boot(server);
  }

  /**
   * Kills the server while it is joining. If the group has only one other member, the group loses its
   * majority and halts.
   */
  killWhileJoining(server: Server): void {
    const [alone, ...more] = server.view?.members.filter((member) => member !== server) ?? [];
    this.#views.depart(server);
    this.kill(server);
    if (!alone?.view || more.length > 0) return;
    alone.view.halted = true;
    this.#changed(alone);
  }

  /** Freezes the server as SIGSTOP does. It stops responding but keeps its in-memory state. */
  pause(server: Server): void {
    if (server.process !== 'running') return;
    server.process = 'paused';
    if (server.view) this.#views.fellSilent(server, server.view);
    this.#changed(server);
  }

  /**
   * Resumes a paused server as SIGCONT does. If it was expelled meanwhile, it still reports its old group
   * view for a while.
   */
  resume(server: Server): void {
    if (server.process !== 'paused') return;
    server.process = 'running';
    this.#views.reconnected(server, this.times.staleView);
  }

  /** Cuts the network between the server and all other members. */
  cut(server: Server): void {
    server.cut = true;
    if (server.view) this.#views.fellSilent(server, server.view);
    this.#changed(server);
  }

  heal(server: Server): void {
    server.cut = false;
    this.#views.reconnected(server, 0);
  }

  /**
   * Cuts these servers off from everything but each other: from the other members, the operator and the
   * clients. The side with the majority of a group keeps that group.
   */
  partition(servers: readonly Server[]): void {
    for (const server of servers) {
      server.partitioned = true;
      this.#partitioned.add(`${server.namespace}/${server.pod}`);
    }
    for (const view of new Set(servers.flatMap((server) => server.view ?? []))) {
      for (const member of view.members.filter((one) => one.view === view)) {
        const side = view.members.filter((one) => one.partitioned === member.partitioned);
        if (side.length * 2 > view.members.length) continue;
        member.outvoted = true;
        this.#views.fellSilent(member, view);
      }
    }
    for (const server of servers) this.#changed(server);
  }

  /** Ends the network partition of a cluster. A group that has formed on either side keeps running. */
  healPartition(namespace: string, cluster: string): void {
    for (const key of this.#partitioned)
      if (key.replace(/-\d+$/, '') === `${namespace}/${cluster}`) this.#partitioned.delete(key);
    const servers = this.clusterOf(namespace, cluster);
    const outvoted = servers.filter((server) => server.outvoted);
    for (const server of servers) Object.assign(server, { partitioned: false, outvoted: false });
    for (const server of outvoted) this.#views.reconnected(server, 0);
    for (const server of servers) this.#changed(server);
  }

  /**
   * Makes START GROUP_REPLICATION fail with `why` on every server of the cluster, as an invalid setting
   * would. Pass undefined to remove the fault.
   */
  failGroupStart(namespace: string, cluster: string, why: string | undefined): void {
    if (why === undefined) this.#unstartable.delete(`${namespace}/${cluster}`);
    else this.#unstartable.set(`${namespace}/${cluster}`, why);
  }

  /** Makes the server accept connections but never respond. Pass false to remove the fault. */
  hang(server: Server, hangs = true): void {
    server.hangs = hangs;
    this.#changed(server);
  }

  /** Makes the server receive transactions without applying them. Pass false to let it apply its backlog. */
  lag(server: Server, lags = true): void {
    server.lags = lags;
    if (!lags) server.catchUp();
    this.#changed(server);
  }

  // The following methods simulate administrative SQL statements.

  /**
   * Commits an empty transaction whose GTID marks the start of a new transaction history, or timeline
   * (src/mysql/group/timeline-marker-gtids.ts).
   */
  mark(server: Server, timeline: string): void {
    this.#transactions.mark(server, `${timeline}:1`, this.now);
  }

  /**
   * Simulates START GROUP_REPLICATION with bootstrap_group = ON. A standalone server is modelled as a group
   * that no other server can join.
   */
  bootstrap(server: Server, standalone = false): void {
    if (server.view) return;
    const { unappliable } = server.volume;
    const why = unappliable
      ? describeApplierError(unappliable)
      : this.#unstartable.get(`${server.namespace}/${server.cluster}`);
    if (standalone || why === undefined) return this.#views.bootstrap(server, standalone);
    server.startedAt = this.now;
    this.#refuse(server, why);
  }

  /** Simulates START GROUP_REPLICATION, which joins the group through one of the host names in `seeds`. */
  join(server: Server, seeds: readonly string[]): void {
    if (server.view || server.cloning) return;
    server.startedAt = this.now;
    const why = this.#unstartable.get(`${server.namespace}/${server.cluster}`);
    if (why !== undefined) return this.#refuse(server, why);
    const seed = this.clusterOf(server.namespace, server.cluster).find(
      (one) =>
        seeds.includes(one.host) &&
        one !== server &&
        one.partitioned === server.partitioned &&
        isDonor(one) &&
        one.hasMajority,
    );
    if (!seed?.view || seed.view.standalone || server.cut)
      return this.#refuse(server, 'cannot reach a member of the group (3092)');
    if (seed.view.members.some((member) => member.volume === server.volume)) {
      return this.#refuse(server, 'an earlier incarnation is still in the group (3092)');
    }
    if (server.volume.halfCloned) return this.#refuse(server, 'holds half a clone');
    this.fence(server, seed.volume.fenced ?? false);
    if (!contains(seed.transactions, server.transactions)) {
      return this.#refuse(server, 'holds transactions that the group does not have (3092)');
    }
    this.#views.admit(seed.view, server);
    this.#joining.recover(server, seed);
  }

  /**
   * Simulates CLONE INSTANCE on a server that is in no group. The clone replaces all data, including errant
   * transactions.
   */
  clone(server: Server, donor: Server): void {
    if (server.view || server.cloning) return;
    this.#joining.clone(server, donor);
  }

  /** Simulates STOP GROUP_REPLICATION. */
  leave(server: Server): void {
    this.#views.depart(server);
    server.resetGroupState();
    this.#changed(server);
  }

  /**
   * Simulates group_replication_set_as_primary(uuid). Returns false if the target is not an ONLINE member, or
   * if the group lacks a majority or has a member of a lower version.
   */
  setPrimary(via: Server, uuid: string): boolean {
    const target = via.view?.members.find((member) => member.volume.uuid === uuid);
    if (!via.view || !target || !isDonor(target) || !via.hasMajority) return false;
    const versions = via.view.members.map(({ version }) => version);
    if (!mayBeMadePrimary(target.version, versions)) return false;
    target.catchUp();
    via.view.primary = target;
    for (const member of via.view.members) this.#changed(member);
    return true;
  }

  // The following methods simulate transactions and other client activity.

  /**
   * Commits a client's transaction. Returns true if a majority has it, so that it was acknowledged. The
   * optional `row` then appears in `Server.rows`.
   */
  write(server: Server, groupName: string, row?: string): boolean {
    return this.#commit(server, groupName, { row });
  }

  /**
   * Commits a transaction that these secondaries receive but fail to apply with `errno`, which makes them
   * leave the group.
   */
  writeUnappliable(primary: Server, groupName: string, errno: number, secondaries: readonly Server[]): void {
    const before = primary.volume.executed;
    const failing = secondaries.filter((one) => one !== primary && one.view === primary.view && isDonor(one));
    for (const server of failing) server.lags = true;
    const isWritten = this.write(primary, groupName);
    const gtid = formatGtidSet(subtract(primary.volume.executed, before));
    for (const server of failing) {
      server.lags = false;
      if (isWritten) this.#views.failApplier(server, { errno, gtid });
    }
  }

  /**
   * Simulates a session that turns the binary log off and writes to these tables. Returns a function that
   * ends the session.
   */
  writeUnlogged(server: Server, ...tables: readonly string[]): () => void {
    server.logSwitches += 1;
    server.isLogOff = true;
    server.volume.unloggedTables = [...(server.volume.unloggedTables ?? []), ...tables];
    this.#changed(server);
    return () => {
      server.isLogOff = false;
      this.#changed(server);
    };
  }

  /**
   * Commits a transaction with a given GTID, even on a read-only primary. A Mysql that replicates from an
   * external source uses this for the source's transactions and to record its own promotion. Returns true if
   * a majority has the transaction.
   */
  commitAs(server: Server, gtid: string, row?: string): boolean {
    const isAcknowledged = this.#transactions.commitAs(server, gtid, this.now, row);
    this.#used(server);
    return isAcknowledged;
  }

  /** Opens a client session. Returns a function that closes it. */
  login(server: Server, user: string): () => void {
    const { sessions } = server;
    const session = sessions.login(user);
    this.#used(server);
    return () => {
      sessions.open.delete(session);
      this.#used(server);
    };
  }

  /**
   * Simulates a DDL statement. With `keylessTables`, the statement finishes and leaves exactly those tables
   * without a primary key. Without that argument, it starts and keeps running.
   */
  alterTables(server: Server, keylessTables?: readonly string[]): void {
    server.ddlCount += 1;
    server.isDdlRunning = keylessTables === undefined;
    server.keylessTables = keylessTables ?? server.keylessTables;
    this.#used(server);
  }

  /**
   * Simulates large transactions: each ONLINE member of the server's group closes a binary log file of this
   * size.
   */
  fillLog(server: Server, bytes: number): void {
    for (const member of (server.view?.members ?? []).filter(isDonor)) {
      rotate(member.volume, bytes);
      this.#used(member);
    }
  }

  /**
   * Sets whether the server's group refuses all writes (is fenced). This simulates disabling, on every
   * member, the Group Replication member action that makes a primary writable.
   */
  fence(server: Server, isFenced: boolean): void {
    for (const { volume } of server.view?.members ?? [server])
      if (isFenced !== (volume.fenced ?? false)) volume.fenced = isFenced;
  }

  /**
   * Commits a transaction that sets the databases and users, represented by their digest. Returns true if it
   * was acknowledged.
   */
  setUsers(server: Server, groupName: string, digest: string): boolean {
    return this.#commit(server, groupName, { users: digest });
  }

  /**
   * Returns the digest of the databases and users that the server applied last, or undefined if it has
   * applied none.
   */
  usersOf(server: Server): SetUsersResult | undefined {
    const digest = this.#transactions.digestOf('users', server);
    return digest === undefined ? undefined : { digest, refused: {} };
  }

  /**
   * Commits a transaction that sets up the pooler's account and routines. Returns true if it was
   * acknowledged.
   */
  setUpPooler(server: Server, groupName: string, accountDigest: string): boolean {
    return this.#commit(server, groupName, { pooler: accountDigest });
  }

  /**
   * Reports whether the pooler's account and routines exist on the server. The model has no user accounts, so
   * none is listed as lacking a grant.
   */
  poolerSetupOf(server: Server): PoolerSetup {
    const accountDigest = this.#transactions.digestOf('pooler', server);
    const isSetUp = accountDigest !== undefined;
    const probe = isSetUp ? 'proven' : 'missing';
    return { probe, hasGate: isSetUp, accountDigest, ungranted: [], hasGrants: isSetUp };
  }

  /**
   * Returns a transaction's commit time in milliseconds since 1970, or undefined if the transaction was
   * loaded with saved data.
   */
  committedAt(gtid: string): number | undefined {
    return this.#transactions.committedAt(gtid);
  }

  /**
   * Sends a transaction to the other members without committing or acknowledging it on the primary, as if the
   * primary died at that moment.
   */
  writeUnfinished(server: Server, groupName: string): void {
    this.#transactions.broadcast(server, groupName, this.now);
  }

  /** Commits an errant transaction, as when a privileged user writes to one server outside the group. */
  writeErrant(server: Server): void {
    this.#transactions.outsideTheGroup(server);
  }

  /** Simulates PURGE BINARY LOGS TO, which removes the files before the one with this number. */
  purgeBefore(server: Server, log: number): void {
    purgeBefore(server.volume, log);
    for (const listener of this.#purgeListeners) listener(server);
  }

  /** Purges all binary logs, so that a joining server that lacks any of their transactions has to clone. */
  purge(server: Server): void {
    server.volume.purged = server.volume.executed;
  }

  /**
   * Returns the GTID set of the acknowledged transactions that the primary lacks. Returns '' if none are lost
   * or there is no primary.
   */
  lostWrites(namespace: string, cluster: string): string {
    const primary = this.#writable(namespace, cluster)[0];
    return primary ? this.#transactions.missingOn(primary) : '';
  }

  #commit(server: Server, groupName: string, content: TransactionContent): boolean {
    const isAcknowledged = this.#transactions.commit(server, groupName, this.now, content);
    this.#used(server);
    return isAcknowledged;
  }

  #used(server: Server): void {
    for (const listener of this.#useListeners) listener(server);
  }

  #boot(server: Server): void {
    server.process = 'starting';
    server.starts += 1;
    server.published = {};
    server.sessions = new Sessions();
    server.logSwitches = 0;
    server.isLogOff = false;
    // Reset the count of failed Group Replication starts. On a real server, the operator reads that count
    // from the error log, which is empty after a restart.
    server.refusals = 0;
    server.applierError = undefined;
    server.hangs = false;
    server.whileItLives(this.#time, this.times.start, () => {
      server.process = 'running';
      this.#changed(server);
    });
    this.#changed(server);
  }

  #end(server: Server): void {
    server.process = 'stopped';
    server.resetGroupState();
    this.#servers.remove(server);
    this.#changed(server);
  }

  #refuse(server: Server, why: string): void {
    server.trouble = why;
    server.refusals += 1;
    this.#changed(server);
  }

  #changed(server: Server): void {
    this.channels.replicate();
    const writable = this.#writable(server.namespace, server.cluster).map((one) => one.pod);
    const violation = `${server.namespace}/${server.cluster}: ${writable.join(' and ')} are both writable`;
    if (writable.length > 1 && !this.violations.includes(violation)) this.violations.push(violation);
    for (const listener of this.#listeners) listener(server);
  }

  /**
   * Returns the servers that can acknowledge writes. More than one is a split brain. Servers behind a
   * partition are excluded, because no client reaches them.
   */
  #writable(namespace: string, cluster: string): Server[] {
    return this.clusterOf(namespace, cluster).filter(
      (one) => one.believesWritable && one.hasMajority && !one.partitioned,
    );
  }
}

/**
 * Returns the MySQL version of an image, such as 8.4.0 for `mysql:8.4`. A tag without a version counts as
 * 9.0.0.
 */
export function versionOf(image: string): string {
  const [, major, minor = '0', patch = '0'] =
    /:(\d+)(?:\.(\d+))?(?:\.(\d+))?[^/:@]*(?:@.*)?$/.exec(image) ?? [];
  return major && Number(major) >= 5 ? `${major}.${minor}.${patch}` : '9.0.0';
}
