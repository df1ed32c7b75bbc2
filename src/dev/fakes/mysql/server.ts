/**
 * One modelled mysqld: its volume, which outlives the process, and the state in its memory, which does not.
 */

import type { Texts } from '../../../mysql/agent-protocol/agent-published-values.ts';
import type {
  IndicatorTokens,
  ServerEvidence,
} from '../../../mysql/agent-protocol/unlogged-writes-codecs.ts';
import { EMPTY, formatGtidSet, type GtidSet, parseGtidSet, union } from '../../../mysql/gtid.ts';
import type { ApplierError, MemberRole, MemberState, Peer } from '../../../mysql/members-interface.ts';
import type { VirtualTime } from '../time/virtual-time.ts';
import { Sessions } from './client-session-state.ts';

/**
 * The row that each transaction wrote, by GTID. After a data loss or a restore, the same GTID can have
 * different rows on different volumes.
 */
export type Rows = Readonly<Record<string, string>>;

/** The data directory. It outlives pods, and belongs to one volume claim. */
export interface Volume {
  readonly uuid: string;
  executed: GtidSet;
  /** Certified transactions in the relay log. The server may not have executed them yet. */
  received: GtidSet;
  /**
   * Executed transactions that are no longer in the binary log. A joiner that lacks one of them must clone.
   */
  purged: GtidSet;
  /** True if a clone has dropped the data and has not finished. */
  halfCloned: boolean;
  /** The MySQL version that last opened the volume, or '' if none has. */
  version: string;
  /** True if the data came from a restore. */
  readonly restored: boolean;
  /** True if the volume's server refuses writes even as the primary. */
  fenced?: boolean;
  /**
   * The rows of the executed and received transactions, by GTID. A row is a string that a test may attach to
   * a write in order to trace it.
   */
  rows?: Rows;
  /**
   * The tables that were written with the binary log off. Those writes reach another member only by a clone.
   */
  unloggedTables?: readonly string[];
  /** The error of a transaction that cannot be applied to this data. Only a clone clears it. */
  unappliable?: ApplierError;
  /**
   * The indicators of writes that bypassed the binary log, as the agent has saved them on the data volume.
   */
  marks?: IndicatorTokens;
  /** The binary log files that have been rotated and not purged, oldest first. */
  closedLogs?: readonly ClosedLog[];
  /** The number of the binary log file that is being written. The default is 1. */
  openLog?: number;
}

interface ClosedLog {
  readonly number: number;
  /** The file's size in bytes. */
  readonly size: number;
  /** The GTID set of this file and all earlier ones. */
  readonly upTo: string;
}

/**
 * A group's membership view. Members may hold different views for a while, of which the newest is
 * authoritative.
 */
export interface View {
  /** The group, and a number that goes up with each of its views: `group1:7`. */
  readonly id: string;
  readonly members: readonly Server[];
  primary: Server | undefined;
  /**
   * True if the group cannot reach consensus because a member died while joining. That member counts towards
   * the majority, although the view does not list it.
   */
  halted?: boolean;
  /** True if the view's only member runs without Group Replication. */
  standalone?: boolean;
}

export interface ServerOptions {
  readonly namespace: string;
  readonly cluster: string;
  readonly pod: string;
  readonly host: string;
  readonly address: string;
  readonly version: string;
  readonly volume: Volume;
}

export class Server {
  readonly namespace: string;
  readonly cluster: string;
  readonly pod: string;
  readonly host: string;
  readonly address: string;
  readonly version: string;
  readonly volume: Volume;
  /**
   * The state of the mysqld process. Only a `running` server responds. A `paused` one (SIGSTOP) keeps its
   * in-memory state.
   */
  process: 'starting' | 'running' | 'paused' | 'stopped' = 'starting';
  state: MemberState = 'OFFLINE';
  view: View | undefined;
  /**
   * True if the operator last started Group Replication on this server without using the administrative port,
   * because other members might be unable to reach that port.
   */
  isAdminPortClosed = false;
  /**
   * The view in which the server timed out waiting for a majority. While in ERROR, the server still lists the
   * members of that view as UNREACHABLE.
   */
  declaredLost: View | undefined;
  cloning = false;
  clonedAt: number | undefined;
  trouble = '';
  /** The last error of the Group Replication applier. It stays set until the server restarts. */
  applierError: ApplierError | undefined;
  /** The reason why mysqld exits at every start, or undefined if it can start. */
  failure: string | undefined;
  /**
   * The number of failed starts of Group Replication since the server was last ONLINE. `startedAt` is the
   * time of the last attempt.
   */
  refusals = 0;
  startedAt = 0;
  /** True if no other member can reach this server, although the operator still can. */
  cut = false;
  /**
   * True if the server is behind a network partition. Other partitioned servers can reach it, but the
   * operator and clients cannot.
   */
  partitioned = false;
  /** True if a network partition has left the server on a side without a majority of its group. */
  outvoted = false;
  /** True if the server accepts connections but never responds. Its group does not notice. */
  hangs = false;
  /** True if the server receives transactions without applying them. */
  lags = false;
  /** The server's priority in primary elections, group_replication_member_weight. */
  weight = 50;
  /** The tables without a primary key, each as `database.table`. */
  keylessTables: readonly string[] = [];
  /** The number of DDL statements that have started on this server. */
  ddlCount = 0;
  isDdlRunning = false;
  sessions = new Sessions();
  /**
   * How many times a session has turned the binary log off since mysqld started. `isLogOff` is true while
   * such a session is open.
   */
  logSwitches = 0;
  isLogOff = false;
  /** The values that the member's agent publishes as user variables of its session. */
  published: Texts = {};
  /** The number of times that mysqld has started. A change means that all earlier sessions have ended. */
  starts = 0;
  /** The time since which the other members have not heard from this server, or undefined while they do. */
  silentSince: number | undefined;
  /**
   * A generation counter that increases when mysqld exits or leaves its group. Work that was scheduled under
   * an earlier value is discarded.
   */
  life = 0;
  /**
   * The value of the generation counter `life` when the server was made temporarily read-only. The server is
   * read-only while the two are equal, that is, until it restarts or leaves its group.
   */
  readOnlyInLife: number | undefined;

  constructor({ namespace, cluster, pod, host, address, version, volume }: ServerOptions) {
    this.namespace = namespace;
    this.cluster = cluster;
    this.pod = pod;
    this.host = host;
    this.address = address;
    this.version = version;
    this.volume = volume;
  }

  get isResponsive(): boolean {
    return this.process === 'running' && !this.hangs && !this.partitioned;
  }

  get unloggedEvidence(): ServerEvidence {
    return {
      marks: this.logSwitches > 0 ? { set: `${this.starts}/${this.logSwitches}` } : {},
      ...(this.isLogOff && { open: 'client' }),
    };
  }

  /** True if the server refuses writes even as the primary. */
  get isReadOnly(): boolean {
    return this.volume.fenced === true || this.readOnlyInLife === this.life;
  }

  /** True if the other members can reach this server. */
  get isReachableByPeers(): boolean {
    return this.process === 'running' && !this.cut && !this.outvoted;
  }

  /** True if the server is in a group and the other members can reach it. */
  get isReachableInGroup(): boolean {
    return this.isReachableByPeers && this.view !== undefined;
  }

  get role(): MemberRole | undefined {
    if (!this.view) return undefined;
    return this.view.primary === this ? 'PRIMARY' : 'SECONDARY';
  }

  /**
   * True if the server considers itself the primary. Its writes are acknowledged only if it also has a
   * majority.
   */
  get believesWritable(): boolean {
    return this.process === 'running' && this.state === 'ONLINE' && this.role === 'PRIMARY';
  }

  /** All transactions that the server has, whether executed or only received. */
  get transactions(): GtidSet {
    return union(this.volume.executed, this.volume.received);
  }

  /** The rows that a client can read. */
  get rows(): string[] {
    const { rows = {}, executed } = this.volume;
    return Object.entries(rows).flatMap(([gtid, row]) => (isIn(executed, gtid) ? [row] : []));
  }

  /**
   * Stores the rows of transactions that the server is about to receive. Like MySQL, the server skips a GTID
   * that it already has, even if the row differs.
   */
  receiveRows(rows: Rows | undefined): void {
    if (!rows) return;
    const { transactions } = this;
    const added = Object.entries(rows).filter(([gtid]) => !isIn(transactions, gtid));
    this.volume.rows = { ...this.volume.rows, ...Object.fromEntries(added) };
  }

  /**
   * True if more than half of the members in this server's view are reachable and hold the same view. Only
   * then are writes acknowledged and joins possible.
   */
  get hasMajority(): boolean {
    const { view } = this;
    if (!view || view.halted || !this.isReachableInGroup) return false;
    const hearing = view.members.filter((member) => member.isReachableInGroup && member.view === view);
    return hearing.length * 2 > view.members.length;
  }

  /**
   * Lists the group's members as this server sees them. A server in ERROR lists only itself and, if it timed
   * out waiting for a majority, its former peers as UNREACHABLE.
   */
  peersAt(now: number, unreachableAfter: number): Peer[] {
    const { view } = this;
    if (view) return view.members.map((one) => peer(one, this.#sees(one, now, unreachableAfter), view));
    if (this.state !== 'ERROR') return [];
    const { declaredLost } = this;
    const lost = declaredLost?.members.filter((one) => one !== this) ?? [];
    return [peer(this, 'ERROR'), ...lost.map((one) => peer(one, 'UNREACHABLE', declaredLost))];
  }

  /**
   * Returns the state that this server reports for `member`. A member that has been silent for
   * `unreachableAfter` milliseconds is UNREACHABLE, and so are all others if this server has been cut off for
   * that long. Until then, the last known state is reported.
   */
  #sees(member: Server, now: number, unreachableAfter: number): MemberState {
    if (member === this) return this.state;
    const since = this.cut || this.outvoted ? this.silentSince : member.silentSince;
    if (since !== undefined && now - since >= unreachableAfter) return 'UNREACHABLE';
    return member.state === 'RECOVERING' ? 'RECOVERING' : 'ONLINE';
  }

  /**
   * Runs `run` after `delay`, unless mysqld has exited or left its group by then. While the server is paused,
   * the call is postponed.
   */
  whileItLives(time: VirtualTime, delay: number, run: () => void): void {
    const { life } = this;
    time.after(delay, () => {
      if (this.life !== life) return;
      if (this.process === 'paused') this.whileItLives(time, delay, run);
      else run();
    });
  }

  /** Clears the in-memory state of Group Replication, when mysqld exits or leaves its group. */
  resetGroupState(): void {
    this.life += 1;
    this.state = 'OFFLINE';
    this.view = undefined;
    this.declaredLost = undefined;
    this.outvoted = false;
    this.cloning = false;
    this.trouble = '';
  }

  /** Applies all received transactions, unless the applier has failed on one. */
  catchUp(): void {
    if (!this.volume.unappliable) this.volume.executed = this.transactions;
  }
}

function isIn(set: GtidSet, gtid: string): boolean {
  const [source = '', text] = gtid.split(':');
  const number = Number(text);
  return set.get(source)?.some(([first, last]) => first <= number && number <= last) ?? false;
}

const peer = ({ volume, host }: Server, state: MemberState, view?: View): Peer => ({
  uuid: volume.uuid,
  host,
  state,
  role: view && (view.primary?.volume === volume ? 'PRIMARY' : 'SECONDARY'),
});

/** A data directory as JSON. */
export type SavedVolume = {
  readonly [field in keyof Volume]: Volume[field] extends GtidSet ? string : Volume[field];
};

export const newVolume = (uuid: string): Volume => ({
  uuid,
  executed: EMPTY,
  received: EMPTY,
  purged: EMPTY,
  halfCloned: false,
  version: '',
  restored: false,
});

export const savedVolume = ({ executed, received, purged, ...rest }: Volume): SavedVolume => ({
  ...rest,
  executed: formatGtidSet(executed),
  received: formatGtidSet(received),
  purged: formatGtidSet(purged),
});

export const restoredVolume = ({ executed, received, purged, ...rest }: SavedVolume): Volume => ({
  ...rest,
  executed: parseGtidSet(executed),
  received: parseGtidSet(received),
  purged: parseGtidSet(purged),
});
