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
}

interface Calls {
  readonly primary: Server;
  /** What it had executed when the archive last succeeded. */
  done: string;
  nextAt: number;
}

/** Milliseconds between two calls for one cluster. A real primary waits longer. */
const EVERY = 10_000;

/** The returned function checks all primaries once; call it at regular times with the time in milliseconds. */
export function callingForArchive({ model, archived, call }: CallOptions): (now: number) => void {
  const all = new Map<string, Calls>();

  const check = async (mysql: MysqlRef, now: number): Promise<void> => {
    const primary = model.clusterOf(mysql.namespace, mysql.name).find((one) => one.believesWritable);
    if (!primary) return;
    const known = all.get(refKey(mysql));
    const calls = known?.primary === primary ? known : { primary, done: '', nextAt: 0 };
    all.set(refKey(mysql), calls);
    const executed = formatGtidSet(primary.volume.executed);
    if (now < calls.nextAt || calls.done === executed) return;
    calls.nextAt = now + EVERY;
    if (await call(mysql)) calls.done = executed;
  };

  return (now) => {
    for (const mysql of archived()) void check(mysql, now);
  };
}
