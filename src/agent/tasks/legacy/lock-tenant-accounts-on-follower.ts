/**
 * Locks the tenants' accounts on a follower. Each member does so for itself and without the binary log,
 * because a logged change would be a transaction that the source lacks.
 *
 * Legacy (data of ab5f151): The seed of that release left the tenants' accounts unlocked on a follower, so
 * the agent locks them until the promotion.
 */

import { countWithNoun } from '../../../util/count-with-noun.ts';
import { Background } from '../background-runner.ts';
import type { Context, Task } from '../task-types.ts';

/**
 * The operations on the tenants' accounts. `group` is the follower's group name. After the promotion, these
 * methods find and change nothing.
 */
export interface TenantsPort {
  /** Returns the group's name if the Mysql was created with spec.follow. */
  followerGroup(): string | undefined;
  unlocked(group: string): Promise<readonly string[]>;
  /**
   * Locks the accounts. This lifts super_read_only for one statement, and restores it even if the agent
   * exits. read_only stays on.
   */
  lock(group: string, users: readonly string[]): Promise<void>;
  /** Ends the sessions of locked tenants. */
  endSessions(group: string): Promise<void>;
}

/** The interval between checks, as a multiple of `Context.repeat`. By default it is one minute. */
const CHECK_EVERY = 6;

export function lockingTenants({ log, repeat }: Context, port: TenantsPort): Task {
  const work = new Background();
  let checkedConnection = 0;
  let dueAt = 0;

  async function check(group: string): Promise<void> {
    const users = await port.unlocked(group);
    if (users.length > 0) {
      await port.lock(group, users);
      log(`locked ${countWithNoun(users.length, 'account')} of MysqlDatabases until the promotion`, 'warn');
    }
    // End the sessions even if all accounts were already locked, because an earlier agent may have been
    // killed right after locking them.
    await port.endSessions(group);
  }

  return ({ state, unreachable, connection, now }) => {
    const result = work.take();
    if (result?.ok === false) throw result.error;
    if (state !== 'ONLINE' || unreachable > 0 || work.isRunning) return;
    // Check at once after a server restart, because the data may now be a clone of a member whose accounts
    // are still unlocked.
    if (connection === checkedConnection && now < dueAt) return;
    checkedConnection = connection;
    dueAt = now + CHECK_EVERY * repeat;
    const group = port.followerGroup();
    if (group) work.start(() => check(group));
  };
}
