/** A modelled server outside the cluster, without Group Replication: the source of a follower. */
import { count, EMPTY, type GtidSet, parseGtidSet, union } from '../../../mysql/gtid.ts';
import type { Rows } from './server.ts';

interface Condition {
  isReadOnly: boolean;
  /** Connections fail, and those that it had are broken. */
  isAway: boolean;
}

export class OutsideServer {
  readonly uuid = '5e11fa47-71ca-11e1-9e33-c80aa9429562';
  readonly serverId = 1;
  /** It begins with the transaction that made its tables. */
  executed: GtidSet = parseGtidSet(`${this.uuid}:1`);
  purged: GtidSet = EMPTY;
  rows: Rows = {};
  readonly condition: Readonly<Condition> = { isReadOnly: false, isAway: false };
  readonly #changed: () => void;

  constructor(changed: () => void) {
    this.#changed = changed;
  }

  /** The GTID of the write, if it was acknowledged. */
  write(row: string): string | undefined {
    if (this.condition.isReadOnly || this.condition.isAway) return undefined;
    return this.commit(row);
  }

  /** As an administrator can, also under read_only. Without a row it is a provider's heartbeat, which a follower's filter empties. */
  commit(row?: string): string {
    const gtid = `${this.uuid}:${count(this.executed) + 1}`;
    this.executed = union(this.executed, parseGtidSet(gtid));
    if (row !== undefined) this.rows = { ...this.rows, [gtid]: row };
    this.#changed();
    return gtid;
  }

  /** Removes all of its binary log. */
  purge(): void {
    this.purged = this.executed;
  }

  set(condition: Partial<Condition>): void {
    Object.assign(this.condition, condition);
    this.#changed();
  }
}
