/**
 * Locks the tenants' accounts on a follower. Each member does so for itself and without the binary log,
 * because a logged change would be a transaction that the source lacks.
 *
 * Legacy (data of ab5f151): The seed of that release left the tenants' accounts unlocked on a follower, so
 * the agent locks them until the promotion.
 */
import { Background } from '../background.ts';
import type { Context, Task } from '../task.ts';

/** `group` is the follower's. Once it is promoted, these methods find and change nothing. */
export interface TenantsPort {
  /** The group's name, if the Mysql was created with spec.follow. */
  followerGroup(): string | undefined;
  unlocked(group: string): Promise<readonly string[]>;
  /** Lifts super_read_only for one statement, and sets it again even if the agent ends. read_only stays on. */
  lock(group: string, users: readonly string[]): Promise<void>;
  /** Ends the sessions of locked tenants. */
  endSessions(group: string): Promise<void>;
}

/** In units of `repeat`: a minute. */
const CHECK_EVERY = 6;

export function lockingTenants({ log, repeat }: Context, port: TenantsPort): Task {
  const work = new Background();
  let [checkedConnection, dueAt] = [0, 0];

  async function check(group: string): Promise<void> {
    const users = await port.unlocked(group);
    if (users.length > 0) {
      await port.lock(group, users);
      log(`locked ${users.length} accounts of MysqlDatabases until the promotion`);
    }
    // also when all are locked: an earlier agent may have been killed after the lock
    await port.endSessions(group);
  }

  return ({ state, unreachable, connection, now }) => {
    const result = work.take();
    if (result?.ok === false) throw result.error;
    if (state !== 'ONLINE' || unreachable > 0 || work.isRunning) return;
    // after a restart, the data may be a clone of a member that has not locked them yet
    if (connection === checkedConnection && now < dueAt) return;
    [checkedConnection, dueAt] = [connection, now + CHECK_EVERY * repeat];
    const group = port.followerGroup();
    if (group) work.start(() => check(group));
  };
}
