/** One modelled mysqld: its volume, which outlives the process, and the state in its memory, which does not. */

import { EMPTY, formatGtidSet, type GtidSet, parseGtidSet, union } from '../../../mysql/gtid.ts';
import type { ApplierError, MemberRole, MemberState, Peer } from '../../../mysql/members.ts';
import type { Marks, Signs } from '../../../mysql/protocol/unlogged.ts';
import type { Texts } from '../../../mysql/protocol/values.ts';
import type { VirtualTime } from '../time/virtual-time.ts';
import { Sessions } from './sessions.ts';

/** By GTID: the row that the transaction wrote. After a loss or a restore, one GTID stands for different rows on different volumes. */
export type Rows = Readonly<Record<string, string>>;

/** The data directory. It outlives pods, and belongs to one volume claim. */
export interface Volume {
  readonly uuid: string;
  executed: GtidSet;
  /** Certified transactions in the relay log. The server may not have executed them yet. */
  received: GtidSet;
  /** Executed transactions that are no longer in the binary log. A joiner that lacks one of them must clone. */
  purged: GtidSet;
  /** A clone has dropped the data and has not finished. */
  halfCloned: boolean;
  /** The server that opened it last; '' for none. */
  version: string;
  /** A restore has put the data there. */
  readonly restored: boolean;
  /** As the primary, its server refuses writes. */
  fenced?: boolean;
  /** Of executed and received transactions. Only those of clients that name their rows. */
  rows?: Rows;
  /** Tables that were written with the binary log off. Only a clone carries them. */
  unloggedTables?: readonly string[];
  /** The transaction that does not fit this data. Only a clone gets past it. */
  unappliable?: ApplierError;
  /** What the agent keeps beside the data. */
  marks?: Marks;
  /** Of the binary log, oldest first. */
  closedLogs?: readonly ClosedLog[];
  /** The number of the file that is being written. Default: 1. */
  openLog?: number;
}

interface ClosedLog {
  readonly number: number;
  /** Bytes. */
  readonly size: number;
  /** The GTIDs in it and before it. */
  readonly upTo: string;
}

/** The view of a group. Members may hold different views for a while; the newest one is right. */
export interface View {
  /** The group, and a number that goes up with each of its views: `group1:7`. */
  readonly id: string;
  readonly members: readonly Server[];
  primary: Server | undefined;
  /** A member that died while it joined counts for the majority, although the view does not show it: the group agrees on nothing. */
  halted?: boolean;
  /** Its one member runs without Group Replication. */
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
  /** Only a `running` server answers. A `paused` one (SIGSTOP) keeps its memory. */
  process: 'starting' | 'running' | 'paused' | 'stopped' = 'starting';
  state: MemberState = 'OFFLINE';
  view: View | undefined;
  /** As of its last bootstrap or join. */
  isAdminPortClosed = false;
  /** The view in which it waited for a majority until it gave up. In ERROR, it still lists the members of that view as UNREACHABLE. */
  declaredLost: View | undefined;
  cloning = false;
  clonedAt: number | undefined;
  trouble = '';
  /** Stays until the server starts again. */
  applierError: ApplierError | undefined;
  /** Why it ends each time it is started. */
  failure: string | undefined;
  /** How many starts of replication failed since it was last ONLINE, and when the last one was. */
  refusals = 0;
  startedAt = 0;
  /** No other member can reach it. The operator still can. */
  cut = false;
  /** It is behind a partition: only the servers that are there too reach it. The operator and the clients do not. */
  partitioned = false;
  /** A partition is between it and the majority of its view. */
  outvoted = false;
  /** It takes connections and never answers. Its group does not notice. */
  hangs = false;
  /** It receives transactions and does not execute them. */
  lags = false;
  /** group_replication_member_weight. */
  weight = 50;
  /** Tables without a primary key, as `shop.shelf`. */
  keylessTables: readonly string[] = [];
  /** DDL statements that have begun. */
  ddlCount = 0;
  isDdlRunning = false;
  sessions = new Sessions();
  /** How often a session has turned the binary log off since the start, and whether one still has. */
  logSwitches = 0;
  isLogOff = false;
  /** The variables of its agent's session. */
  published: Texts = {};
  /** How often the process has started. No session outlives it. */
  starts = 0;
  /** Since when the other members have not heard from it; undefined: they hear it. */
  silentSince: number | undefined;
  /** Goes up when the process ends or leaves its group. Work that was under way in an earlier life is void. */
  life = 0;
  /** The life in which it was made read-only without a fence. */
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

  get answers(): boolean {
    return this.process === 'running' && !this.hangs && !this.partitioned;
  }

  get signs(): Signs {
    return {
      marks: this.logSwitches > 0 ? { set: `${this.starts}/${this.logSwitches}` } : {},
      ...(this.isLogOff && { open: 'client' }),
    };
  }

  /** Whether it refuses writes even as the primary. */
  get isReadOnly(): boolean {
    return this.volume.fenced === true || this.readOnlyInLife === this.life;
  }

  /** Whether the other members can reach it. */
  get listens(): boolean {
    return this.process === 'running' && !this.cut && !this.outvoted;
  }

  /** Whether a group hears it. */
  get talks(): boolean {
    return this.listens && this.view !== undefined;
  }

  get role(): MemberRole | undefined {
    if (!this.view) return undefined;
    return this.view.primary === this ? 'PRIMARY' : 'SECONDARY';
  }

  /** Whether it believes that it is the primary. Only a majority can acknowledge its writes. */
  get believesWritable(): boolean {
    return this.process === 'running' && this.state === 'ONLINE' && this.role === 'PRIMARY';
  }

  /** All transactions that it would bring into a group. */
  get transactions(): GtidSet {
    return union(this.volume.executed, this.volume.received);
  }

  /** The rows that a client can read. */
  get rows(): string[] {
    const { rows = {}, executed } = this.volume;
    return Object.entries(rows).flatMap(([gtid, row]) => (isIn(executed, gtid) ? [row] : []));
  }

  /** Takes the rows of transactions that it is about to receive. As MySQL does, it skips a GTID that it has, whatever the row. */
  receiveRows(rows: Rows | undefined): void {
    if (!rows) return;
    const { transactions } = this;
    const news = Object.entries(rows).filter(([gtid]) => !isIn(transactions, gtid));
    this.volume.rows = { ...this.volume.rows, ...Object.fromEntries(news) };
  }

  /** Whether more than half of its view talks and holds the same view. Only then are its writes acknowledged, and can others join. */
  get hasMajority(): boolean {
    const { view } = this;
    if (!view || view.halted || !this.talks) return false;
    const hearing = view.members.filter((member) => member.talks && member.view === view);
    return hearing.length * 2 > view.members.length;
  }

  /** The group as this member sees it. A member in ERROR sees only itself, and the members that it lost when it gave up. */
  peersAt(now: number, unreachableAfter: number): Peer[] {
    const { view } = this;
    if (view) return view.members.map((one) => peer(one, this.#sees(one, now, unreachableAfter), view));
    if (this.state !== 'ERROR') return [];
    const { declaredLost } = this;
    const lost = declaredLost?.members.filter((one) => one !== this) ?? [];
    return [peer(this, 'ERROR'), ...lost.map((one) => peer(one, 'UNREACHABLE', declaredLost))];
  }

  /**
   * A silent member becomes UNREACHABLE after a while. A member that is cut off sees all others UNREACHABLE. Until then, the last known
   * state counts.
   */
  #sees(member: Server, now: number, unreachableAfter: number): MemberState {
    if (member === this) return this.state;
    const since = this.cut || this.outvoted ? this.silentSince : member.silentSince;
    if (since !== undefined && now - since >= unreachableAfter) return 'UNREACHABLE';
    return member.state === 'RECOVERING' ? 'RECOVERING' : 'ONLINE';
  }

  /** Runs `run` after `delay`, unless the process has ended or left its group by then. A paused process runs it after it goes on. */
  whileItLives(time: VirtualTime, delay: number, run: () => void): void {
    const { life } = this;
    time.after(delay, () => {
      if (this.life !== life) return;
      if (this.process === 'paused') this.whileItLives(time, delay, run);
      else run();
    });
  }

  /** The process ends or leaves its group: the state in its memory is gone. */
  forget(): void {
    this.life += 1;
    this.state = 'OFFLINE';
    this.view = undefined;
    this.declaredLost = undefined;
    this.outvoted = false;
    this.cloning = false;
    this.trouble = '';
  }

  /** Executes all transactions that it has received. */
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
