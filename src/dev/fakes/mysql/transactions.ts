/** Commits and replicates simulated transactions, and records which of them were acknowledged to clients. */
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

export interface TransactionContent {
  /** The digest of the databases and users that the transaction sets. */
  readonly users?: string;
  /**
   * The digest of the pooler's account, if the transaction sets up that account and the pooler's routines.
   */
  readonly pooler?: string;
  readonly row?: string | undefined;
}

export class Transactions {
  readonly #acknowledged = new Map<string, GtidSet>();
  /**
   * The highest GTID sequence number used by any group. A write normally takes the next one, so that tests
   * can identify the write by its GTID alone.
   *
   * A write that carries a `row` value can be identified by that value. It takes its own primary's next
   * number instead, as in MySQL, so two diverged groups may give the same GTID to different rows.
   */
  #last = 0;
  /** The commit time of each transaction, by GTID, in milliseconds since 1970. */
  readonly #times = new Map<string, number>();

  /**
   * The digests of users and of the pooler's account that transactions have set, by GTID and in commit order.
   */
  readonly #digests = { users: new Map<string, string>(), pooler: new Map<string, string>() };

  /** `executed` holds the GTID sets of the initial volumes. New transactions are numbered after them. */
  constructor(executed: Iterable<GtidSet>) {
    for (const set of executed) this.#advanceCounterPast(set);
  }

  /**
   * Commits a client's transaction on the primary. Returns true if a majority has it, so that the client gets
   * an acknowledgement.
   */
  commit(
    primary: Server,
    groupName: string,
    now: number,
    { users, pooler, row }: TransactionContent = {},
  ): boolean {
    const transaction = this.broadcast(primary, groupName, now, row);
    if (!transaction) return false;
    if (users !== undefined) this.#digests.users.set(formatGtidSet(transaction), users);
    if (pooler !== undefined) this.#digests.pooler.set(formatGtidSet(transaction), pooler);
    this.#acknowledge(primary, transaction, row);
    return true;
  }

  /**
   * Sends a new transaction to the other members and returns its GTID. Sends nothing and returns undefined if
   * the primary is not writable or has no majority.
   */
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

  /**
   * Commits a transaction with a given GTID, even on a read-only primary. A Mysql that replicates from an
   * external source uses this for the source's transactions and to record its own promotion. Returns false if
   * the server is not a primary with a majority.
   */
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
      if (member === primary || !member.isReachableInGroup || member.view !== primary.view) continue;
      if (row !== undefined) member.receiveRows({ [formatGtidSet(transaction)]: row });
      member.volume.received = union(member.volume.received, transaction);
      if (member.state === 'ONLINE' && !member.lags) member.catchUp();
    }
  }

  /** Commits an empty transaction with the given GTID on this server only. */
  mark(server: Server, gtid: string, now: number): void {
    server.volume.executed = union(server.volume.executed, parseGtidSet(gtid));
    this.#times.set(gtid, now);
  }

  /**
   * Returns the digest of the user definitions, or of the pooler's account, that the server has most recently
   * applied. Returns undefined if it has applied none.
   */
  digestOf(what: 'users' | 'pooler', { volume: { executed } }: Server): string | undefined {
    return [...this.#digests[what]].findLast(([gtid]) => contains(executed, parseGtidSet(gtid)))?.[1];
  }

  /** Returns a transaction's commit time, or undefined if the transaction was part of the initial data. */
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

  /**
   * Resets a cluster's acknowledged transactions to those of a restored backup, so that writes after that
   * backup do not count as lost.
   */
  beginWith(namespace: string, cluster: string, executed: GtidSet): void {
    this.#acknowledged.set(nameOf({ namespace, cluster }), executed);
    this.#advanceCounterPast(executed);
  }

  /** Advances the transaction counter past this GTID set, so that no number is used twice. */
  #advanceCounterPast(executed: GtidSet): void {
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
