/** Simulates the source of a follower: a MySQL server outside the cluster, without Group Replication. */
import { count, EMPTY, type GtidSet, parseGtidSet, union } from '../../../mysql/gtid.ts';
import type { Rows } from './server.ts';

interface Condition {
  isReadOnly: boolean;
  /** If true, the server is unreachable: new connections fail and existing ones break. */
  isAway: boolean;
}

export class ExternalSource {
  readonly uuid = '5e11fa47-71ca-11e1-9e33-c80aa9429562';
  readonly serverId = 1;
  /** The server's gtid_executed. The initial transaction represents the creation of its tables. */
  executed: GtidSet = parseGtidSet(`${this.uuid}:1`);
  purged: GtidSet = EMPTY;
  rows: Rows = {};
  readonly condition: Readonly<Condition> = { isReadOnly: false, isAway: false };
  readonly #changed: () => void;

  constructor(changed: () => void) {
    this.#changed = changed;
  }

  /**
   * Writes a row as an ordinary client and returns its GTID, or undefined if the server is read-only or
   * unreachable.
   */
  write(row: string): string | undefined {
    if (this.condition.isReadOnly || this.condition.isAway) return undefined;
    return this.commit(row);
  }

  /**
   * Commits a transaction even under read_only, as an administrator can, and returns its GTID. Without a row,
   * it represents a cloud provider's heartbeat, which the follower's replication filter turns into an empty
   * transaction.
   */
  commit(row?: string): string {
    const gtid = `${this.uuid}:${count(this.executed) + 1}`;
    this.executed = union(this.executed, parseGtidSet(gtid));
    if (row !== undefined) this.rows = { ...this.rows, [gtid]: row };
    this.#changed();
    return gtid;
  }

  /** Purges all of the server's binary logs. */
  purge(): void {
    this.purged = this.executed;
  }

  set(condition: Partial<Condition>): void {
    Object.assign(this.condition, condition);
    this.#changed();
  }
}
