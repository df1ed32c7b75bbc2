/**
 * A model of MySQL servers in Group Replication, one server for each pod, in memory. It reaches every state that the operator decides
 * about, after times that were measured on real servers. Time moves only when `advance` is called, so a test does not wait for it.
 */

import { mayBeMadePrimary } from '../../../mysql/dialect.ts';
import { applierTrouble } from '../../../mysql/group/applier-error.ts';
import { newTimeline } from '../../../mysql/group/timeline.ts';
import { contains, formatGtidSet, parseGtidSet, subtract, union } from '../../../mysql/gtid.ts';
import type { PoolerSetup, SetUsers } from '../../../mysql/members.ts';
import { canOpen } from '../../../mysql/upgrade.ts';
import { VirtualTime } from '../time/virtual-time.ts';
import { purgeBefore, rotate } from './binary-logs.ts';
import { Channels } from './channels.ts';
import { Joining } from './joining.ts';
import { Registry } from './registry.ts';
import { newVolume, restoredVolume, type SavedVolume, Server, savedVolume, type Volume } from './server.ts';
import { Sessions } from './sessions.ts';
import { type Times, timesAt } from './times.ts';
import { type Content, Transactions } from './transactions.ts';
import { isDonor, Views } from './views.ts';

export interface ModelOptions {
  /** Milliseconds since the epoch at which the model begins. */
  readonly now?: number;
  /** 1: as quick as real servers; 10: ten times as quick. */
  readonly speed?: number;
  /** Transactions that a joiner may lack before it clones. */
  readonly cloneThreshold?: number;
  /** Makes the server_uuid of a new volume. */
  readonly uuid?: () => string;
  /** The data of an earlier model, from its `volumes`. */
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
  readonly times: Times;
  readonly #time: VirtualTime;
  readonly #views: Views;
  readonly #joining: Joining;
  readonly #transactions: Transactions;
  readonly #servers = new Registry();
  readonly #volumes: Map<string, Volume>;
  readonly #listeners = new Set<(server: Server) => void>();
  readonly #useListeners = new Set<(server: Server) => void>();
  readonly #purgeListeners = new Set<(server: Server) => void>();
  readonly #uuid: () => string;
  /** As `namespace/pod`. The next pod of that name runs on the same node, where its volume is. */
  readonly #partitioned = new Set<string>();
  /** By `namespace/cluster`: why Group Replication does not start. */
  readonly #unstartable = new Map<string, string>();
  /** Must stay empty: moments at which two servers of one cluster could both acknowledge writes. */
  readonly violations: string[] = [];
  readonly channels: Channels = new Channels({
    commit: (primary, gtid, row) => this.commitAs(primary, gtid, row),
    changed: (server) => this.#used(server),
  });

  constructor({ now = 0, speed = 1, cloneThreshold = 100_000, uuid, volumes = {} }: ModelOptions = {}) {
    this.times = timesAt(speed);
    this.#time = new VirtualTime(now);
    const changed = (server: Server) => this.#changed(server);
    const common = { time: this.#time, times: this.times, changed };
    this.#views = new Views(common);
    this.#joining = new Joining({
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

  // --- time ------------------------------------------------------------------------------------------------------------------------

  get now(): number {
    return this.#time.now;
  }

  /** When the next change is due; undefined: none is. */
  get nextDue(): number | undefined {
    return this.#time.next;
  }

  /** Runs `run` after so many milliseconds. The returned function calls it off. */
  after(delay: number, run: () => void): () => void {
    return this.#time.after(delay, run);
  }

  /** Lets everything happen that is due up to `now`, in order. */
  advance(now: number): void {
    this.#time.advance(now);
  }

  // --- pods ------------------------------------------------------------------------------------------------------------------------

  /** Starts the server of a pod. The same volume always has the same data and the same server_uuid. */
  start(pod: PodOfServer): Server {
    const volume = this.#volumes.get(pod.volume) ?? newVolume(this.#uuid());
    this.#volumes.set(pod.volume, volume);
    const version = versionOf(pod.image);
    const server = new Server({ ...pod, version, volume });
    server.partitioned = this.#partitioned.has(`${pod.namespace}/${pod.pod}`);
    this.#servers.add(server);
    if (volume.version && !canOpen(volume.version, version)) {
      server.process = 'stopped';
      server.failure = `its volume holds data of MySQL ${volume.version}, which MySQL ${version} cannot open`;
      return server;
    }
    volume.version = version;
    this.#boot(server);
    return server;
  }

  /** SIGTERM: the server leaves the group, which elects another primary at once, and ends. */
  stop(server: Server): void {
    this.#views.depart(server);
    this.#end(server);
  }

  /** The server is gone at once, as when its node dies. The group has to notice it. */
  vanish(server: Server): void {
    const { view } = server;
    this.#end(server);
    if (view) this.#views.fellSilent(server, view);
  }

  /** The data of every volume. Another model can begin with it. */
  get volumes(): Record<string, SavedVolume> {
    return Object.fromEntries([...this.#volumes].map(([uid, volume]) => [uid, savedVolume(volume)]));
  }

  /**
   * Puts the data of a backup on the volume of a member that is to start the cluster. A volume that an earlier restore has filled stays as it is.
   * False: it holds other data.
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

  /** `listener` is called when a server has executed a client's statement or login, which changes nothing that Kubernetes sees. */
  onUse(listener: (server: Server) => void): void {
    this.#useListeners.add(listener);
  }

  onPurge(listener: (server: Server) => void): void {
    this.#purgeListeners.add(listener);
  }

  // --- faults ----------------------------------------------------------------------------------------------------------------------

  /** SIGKILL of mysqld. The script in the pod starts it again in place. */
  kill(server: Server): void {
    const { view } = server;
    server.forget();
    // the other members keep it in their view until they expel it
    if (view) this.#views.fellSilent(server, view);
    this.#boot(server);
  }

  /** SIGKILL in the moment in which the server joins. A group of one is halted by that. */
  killWhileJoining(server: Server): void {
    const [alone, ...more] = server.view?.members.filter((member) => member !== server) ?? [];
    this.#views.depart(server);
    this.kill(server);
    if (!alone?.view || more.length > 0) return;
    alone.view.halted = true;
    this.#changed(alone);
  }

  /** SIGSTOP: the server is silent and keeps its memory. */
  pause(server: Server): void {
    if (server.process !== 'running') return;
    server.process = 'paused';
    if (server.view) this.#views.fellSilent(server, server.view);
    this.#changed(server);
  }

  /** SIGCONT: for a while, the server still believes its old view. */
  resume(server: Server): void {
    if (server.process !== 'paused') return;
    server.process = 'running';
    this.#views.spokeAgain(server, this.times.delusion);
  }

  /** Cuts the network between the server and all other members. */
  cut(server: Server): void {
    server.cut = true;
    if (server.view) this.#views.fellSilent(server, server.view);
    this.#changed(server);
  }

  heal(server: Server): void {
    server.cut = false;
    this.#views.spokeAgain(server, 0);
  }

  /**
   * Cuts these servers off from everything but each other: from the other members, the operator and the clients. The side with the majority of a
   * group keeps that group.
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

  /** Ends the partition of a cluster. A group that has formed on either side goes on. */
  healPartition(namespace: string, cluster: string): void {
    for (const key of this.#partitioned)
      if (key.replace(/-\d+$/, '') === `${namespace}/${cluster}`) this.#partitioned.delete(key);
    const servers = this.clusterOf(namespace, cluster);
    const outvoted = servers.filter((server) => server.outvoted);
    for (const server of servers) Object.assign(server, { partitioned: false, outvoted: false });
    for (const server of outvoted) this.#views.spokeAgain(server, 0);
    for (const server of servers) this.#changed(server);
  }

  /** START GROUP_REPLICATION fails on every server of the cluster, as with a setting that it does not accept. Undefined: it works again. */
  failGroupStart(namespace: string, cluster: string, why: string | undefined): void {
    if (why === undefined) this.#unstartable.delete(`${namespace}/${cluster}`);
    else this.#unstartable.set(`${namespace}/${cluster}`, why);
  }

  /** The server takes connections and does not answer. */
  hang(server: Server, hangs = true): void {
    server.hangs = hangs;
    this.#changed(server);
  }

  /** The server receives transactions and does not execute them. With `lags` false, it executes all that it has received. */
  lag(server: Server, lags = true): void {
    server.lags = lags;
    if (!lags) server.catchUp();
    this.#changed(server);
  }

  // --- commands, as a client of the server gives them --------------------------------------------------------------------------------

  /** An empty transaction with the GTID of a timeline marker (src/mysql/group/timeline.ts). */
  mark(server: Server, timeline: string): void {
    this.#transactions.mark(server, `${timeline}:1`, this.now);
  }

  /** START GROUP_REPLICATION with bootstrap_group = ON. A standalone server is modelled as a group that nobody can join. */
  bootstrap(server: Server, standalone = false): void {
    if (server.view) return;
    const { unappliable } = server.volume;
    const why = unappliable
      ? applierTrouble(unappliable)
      : this.#unstartable.get(`${server.namespace}/${server.cluster}`);
    if (standalone || why === undefined) return this.#views.found(server, standalone);
    server.startedAt = this.now;
    this.#refuse(server, why);
  }

  /** START GROUP_REPLICATION with seeds (host names). */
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

  /** CLONE INSTANCE, on a server outside every group. It replaces all data, also errant transactions. */
  clone(server: Server, donor: Server): void {
    if (server.view || server.cloning) return;
    this.#joining.clone(server, donor);
  }

  /** STOP GROUP_REPLICATION. */
  leave(server: Server): void {
    this.#views.depart(server);
    server.forget();
    this.#changed(server);
  }

  /** group_replication_set_as_primary(uuid). False: the target is not an ONLINE member, or the group has a member of a lower version. */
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

  // --- transactions ----------------------------------------------------------------------------------------------------------------

  /** A client of the server writes a transaction. True: it was acknowledged, because a majority has it. `row` shows in `Server.rows`. */
  write(server: Server, groupName: string, row?: string): boolean {
    return this.#commit(server, groupName, { row });
  }

  /** A write that these secondaries receive and cannot apply. They leave the group. */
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

  /** A session turns the binary log off and writes to these tables. Returns what ends it. */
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

  /** A transaction with a given GTID, which no fence refuses: one of a follower's source, or its promotion. True: a majority has it. */
  commitAs(server: Server, gtid: string, row?: string): boolean {
    const isAcknowledged = this.#transactions.commitAs(server, gtid, this.now, row);
    this.#used(server);
    return isAcknowledged;
  }

  /** A client logs in. The returned function ends its session. */
  login(server: Server, user: string): () => void {
    const { sessions } = server;
    const session = sessions.login(user);
    this.#used(server);
    return () => {
      sessions.open.delete(session);
      this.#used(server);
    };
  }

  /** DDL after which these tables lack a primary key. Without them, it begins and does not end. */
  alterTables(server: Server, keylessTables?: readonly string[]): void {
    server.ddlCount += 1;
    server.isDdlRunning = keylessTables === undefined;
    server.keylessTables = keylessTables ?? server.keylessTables;
    this.#used(server);
  }

  /** The last transactions were so large: each ONLINE member of the server's group closes a binary log of that many bytes. */
  fillLog(server: Server, bytes: number): void {
    for (const member of (server.view?.members ?? []).filter(isDonor)) {
      rotate(member.volume, bytes);
      this.#used(member);
    }
  }

  /** Disables or enables the member action that makes a primary writable, in the server's whole view. */
  fence(server: Server, isFenced: boolean): void {
    for (const { volume } of server.view?.members ?? [server])
      if (isFenced !== (volume.fenced ?? false)) volume.fenced = isFenced;
  }

  /** Sets the databases and users that this digest stands for. True: it was acknowledged. */
  setUsers(server: Server, groupName: string, digest: string): boolean {
    return this.#commit(server, groupName, { users: digest });
  }

  /** Those that the server has executed last. */
  usersOf(server: Server): SetUsers | undefined {
    const digest = this.#transactions.digestOf('users', server);
    return digest === undefined ? undefined : { digest, refused: {} };
  }

  /** True: it was acknowledged. */
  setUpPooler(server: Server, groupName: string, accountDigest: string): boolean {
    return this.#commit(server, groupName, { pooler: accountDigest });
  }

  /** The model keeps no accounts, so none lacks a grant. */
  poolerSetupOf(server: Server): PoolerSetup {
    const accountDigest = this.#transactions.digestOf('pooler', server);
    const isSetUp = accountDigest !== undefined;
    const probe = isSetUp ? 'proven' : 'missing';
    return { probe, hasGate: isSetUp, accountDigest, ungranted: [], hasGrants: isSetUp };
  }

  /** When a transaction was committed, in milliseconds since 1970. Undefined for one of an earlier model. */
  committedAt(gtid: string): number | undefined {
    return this.#transactions.committedAt(gtid);
  }

  /** A transaction that the other members received; the primary dies before it commits and acknowledges it. */
  writeUnfinished(server: Server, groupName: string): void {
    this.#transactions.broadcast(server, groupName, this.now);
  }

  /** An errant transaction: a user with too many rights writes outside the group. */
  writeErrant(server: Server): void {
    this.#transactions.outsideTheGroup(server);
  }

  /** PURGE BINARY LOGS TO the file with this number. */
  purgeBefore(server: Server, log: number): void {
    purgeBefore(server.volume, log);
    for (const listener of this.#purgeListeners) listener(server);
  }

  /** Removes the binary logs: a joiner that lacks a transaction in them has to clone. */
  purge(server: Server): void {
    server.volume.purged = server.volume.executed;
  }

  /** GTID set of the acknowledged transactions that the primary does not have; '': there are none, or there is no primary. */
  lostWrites(namespace: string, cluster: string): string {
    const primary = this.#writable(namespace, cluster)[0];
    return primary ? this.#transactions.missingOn(primary) : '';
  }

  // -----------------------------------------------------------------------------------------------------------------------------------

  #commit(server: Server, groupName: string, content: Content): boolean {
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
    // the operator counts refusals in the error log, which begins anew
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
    server.forget();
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

  /** The servers whose writes are acknowledged: never more than one. No client reaches those behind a partition. */
  #writable(namespace: string, cluster: string): Server[] {
    return this.clusterOf(namespace, cluster).filter(
      (one) => one.believesWritable && one.hasMajority && !one.partitioned,
    );
  }
}

/** `mysql:8.4` → 8.4.0. A tag without a version means the newest. */
export function versionOf(image: string): string {
  const [, major, minor = '0', patch = '0'] =
    /:(\d+)(?:\.(\d+))?(?:\.(\d+))?[^/:@]*(?:@.*)?$/.exec(image) ?? [];
  return major && Number(major) >= 5 ? `${major}.${minor}.${patch}` : '9.0.0';
}
