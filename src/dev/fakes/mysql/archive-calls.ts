/** Stands for the watch in the primary's pod, as far as it calls for the archive: when clients have written since the last success. */

import { type MysqlRef, refKey } from '../../../api/names.ts';
import { formatGtidSet } from '../../../mysql/gtid.ts';
import type { GroupModel } from './model.ts';
import type { Server } from './server.ts';

export interface CallOptions {
  readonly model: GroupModel;
  /** The Mysqls whose binary log is to be archived. */
  readonly archived: () => readonly MysqlRef[];
  /** Resolves with true when everything is in the bucket. Never rejects. */
  readonly call: (mysql: MysqlRef) => Promise<boolean>;
  /** Tells the operator that the calls have failed for long. */
  readonly notify: (namespace: string, cluster: string) => void;
}

interface Calls {
  readonly primary: Server;
  /** What it had executed when the archive last succeeded. */
  done: string;
  nextAt: number;
  /** When to tell the operator, unless a call succeeds before. */
  lateAt?: number | undefined;
}

/** Milliseconds between two calls for one cluster. A real primary waits longer. */
const EVERY = 10_000;
/** ARCHIVE_LATE in scripts/agent-archive.sh. */
const LATE = 600_000;

/** The returned function checks all primaries once; call it at regular times with the time in milliseconds. */
export function callingForArchive({ model, archived, call, notify }: CallOptions): (now: number) => void {
  const all = new Map<string, Calls>();

  const check = async (mysql: MysqlRef, now: number): Promise<void> => {
    const primary = model
      .clusterOf(mysql.namespace, mysql.name)
      .find((one) => one.believesWritable && !one.partitioned);
    if (!primary) return;
    const known = all.get(refKey(mysql));
    const calls: Calls = known?.primary === primary ? known : { primary, done: '', nextAt: 0 };
    all.set(refKey(mysql), calls);
    const executed = formatGtidSet(primary.volume.executed);
    if (now < calls.nextAt || calls.done === executed) return;
    calls.nextAt = now + EVERY;
    calls.lateAt ??= now + LATE;
    if (now >= calls.lateAt) {
      calls.lateAt = Number.POSITIVE_INFINITY;
      notify(mysql.namespace, mysql.name);
    }
    if (!(await call(mysql))) return;
    if (calls.lateAt === Number.POSITIVE_INFINITY) notify(mysql.namespace, mysql.name);
    calls.done = executed;
    calls.lateAt = undefined;
  };

  return (now) => {
    for (const mysql of archived()) void check(mysql, now);
  };
}
