/**
 * Notifies the reconciler when the accounts of spec.users or of MysqlDatabases have changed on the primary.
 * Neither an administrator's SQL nor an expiring password causes any other event.
 */
import { type Context, isPrimary, type Task } from '../task-types.ts';

export interface AccountDriftPort {
  /** Returns a checksum of the accounts that the operator has set up, or '' if there are none. */
  accountsChecksum(): Promise<string>;
}

export function watchingAccounts({ notify, repeat }: Context, port: AccountDriftPort): Task {
  // A new agent reports its first checksum as a change, because nobody may have watched before it started.
  let last = '';
  let dueAt = 0;

  return async (tick) => {
    if (!isPrimary(tick) || tick.now < dueAt) return;
    dueAt = tick.now + repeat;
    const checksum = await port.accountsChecksum();
    if (checksum !== last) notify();
    last = checksum;
  };
}
