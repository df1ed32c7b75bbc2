/** The transactions that clients write: which members have them, and which ones were acknowledged. */
import {
  contains,
  count,
  EMPTY,
  formatGtidSet,
  type GtidSet,
  parseGtidSet,
  subtract,
  union,
} from '../../../mysql/gtid.ts';
import type { Server } from './server.ts';

export interface Content {
  /** The digest of the databases and users that the transaction sets. */
  readonly users?: string;
  /** The digest of the pooler's account, which it sets up with the routines. */
  readonly pooler?: string;
  readonly row?: string | undefined;
}

export class Transactions {
  readonly #acknowledged = new Map<string, GtidSet>();
  /**
   * One counter for all groups, so that a GTID identifies a write. A write that names its row needs no such help: it gets the next number of its
   * primary, as in MySQL, and two groups may give one GTID to different rows.
   */
  #last = 0;
  /** By GTID: when it was committed, in milliseconds since 1970. */
  readonly #times = new Map<string, number>();

  /** By GTID, in the order of the commits: the digests that the transactions set. */
  readonly #digests = { users: new Map<string, string>(), pooler: new Map<string, string>() };

  /** `executed`: what the servers have at the beginning. */
  constructor(executed: Iterable<GtidSet>) {
    for (const set of executed) this.#countOn(set);
  }

  /** True: a majority has the transaction, so the client gets its acknowledgement. */
  commit(primary: Server, groupName: string, now: number, { users, pooler, row }: Content = {}): boolean {
    const transaction = this.broadcast(primary, groupName, now, row);
    if (!transaction) return false;
    if (users !== undefined) this.#digests.users.set(formatGtidSet(transaction), users);
    if (pooler !== undefined) this.#digests.pooler.set(formatGtidSet(transaction), pooler);
    this.#acknowledge(primary, transaction, row);
    return true;
  }

  /** Sends a transaction to all other members. Undefined: there is no majority, and nobody gets it. */
  broadcast(primary: Server, groupName: string, now: number, row?: string): GtidSet | undefined {
    if (!primary.believesWritable || primary.isReadOnly || !primary.hasMajority) return undefined;
    const source = primary.view?.standalone ? primary.volume.uuid : groupName;
    const number =
      1 + (row === undefined ? this.#last : (primary.transactions.get(source)?.at(-1)?.[1] ?? 0));
    this.#last = Math.max(this.#last, number);
    const transaction = parseGtidSet(`${source}:${number}`);
    this.#send(primary, transaction, now, row);
    return transaction;
  }

  /** As `commit`, with a given GTID, and past the fence: a transaction of a follower's source, or its promotion. */
  commitAs(primary: Server, gtid: string, now: number, row?: string): boolean {
    if (!primary.believesWritable || !primary.hasMajority) return false;
    const transaction = parseGtidSet(gtid);
    this.#send(primary, transaction, now, row);
    this.#acknowledge(primary, transaction, row);
    return true;
  }

  #acknowledge(primary: Server, transaction: GtidSet, row: string | undefined): void {
    if (row !== undefined) primary.receiveRows({ [formatGtidSet(transaction)]: row });
    primary.volume.executed = union(primary.volume.executed, transaction);
    this.#acknowledged.set(nameOf(primary), union(this.#acknowledgedOf(primary), transaction));
  }

  #send(primary: Server, transaction: GtidSet, now: number, row: string | undefined): void {
    this.#times.set(formatGtidSet(transaction), now);
    for (const member of primary.view?.members ?? []) {
      if (member === primary || !member.talks || member.view !== primary.view) continue;
      if (row !== undefined) member.receiveRows({ [formatGtidSet(transaction)]: row });
      member.volume.received = union(member.volume.received, transaction);
      if (member.state === 'ONLINE' && !member.lags) member.catchUp();
    }
  }

  /** An empty transaction with a GTID of its own. */
  mark(server: Server, gtid: string, now: number): void {
    server.volume.executed = union(server.volume.executed, parseGtidSet(gtid));
    this.#times.set(gtid, now);
  }

  /** Undefined when it has executed none of the transactions that set it. */
  digestOf(what: 'users' | 'pooler', { volume: { executed } }: Server): string | undefined {
    return [...this.#digests[what]].findLast(([gtid]) => contains(executed, parseGtidSet(gtid)))?.[1];
  }

  /** Undefined for one that was in the data from the beginning. */
  committedAt(gtid: string): number | undefined {
    return this.#times.get(gtid);
  }

  outsideTheGroup(server: Server): void {
    const own = new Map([...server.volume.executed].filter(([source]) => source === server.volume.uuid));
    server.volume.executed = union(
      server.volume.executed,
      parseGtidSet(`${server.volume.uuid}:${count(own) + 1}`),
    );
  }

  /** The cluster begins with the data of a backup: what it acknowledged after that is not there, and nobody expects it. */
  beginWith(namespace: string, cluster: string, executed: GtidSet): void {
    this.#acknowledged.set(nameOf({ namespace, cluster }), executed);
    this.#countOn(executed);
  }

  /** No number is given to two transactions. */
  #countOn(executed: GtidSet): void {
    for (const [, last] of [...executed.values()].flat()) this.#last = Math.max(this.#last, last);
  }

  missingOn(server: Server): string {
    return formatGtidSet(subtract(this.#acknowledgedOf(server), server.transactions));
  }

  #acknowledgedOf(server: Server): GtidSet {
    return this.#acknowledged.get(nameOf(server)) ?? EMPTY;
  }
}

const nameOf = ({ namespace, cluster }: Pick<Server, 'namespace' | 'cluster'>): string =>
  `${namespace}/${cluster}`;
