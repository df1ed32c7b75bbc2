/**
 * Notifies the reconciler when the accounts of spec.users or of MysqlDatabases have changed on the primary.
 * Neither an administrator's SQL nor an expiring password causes any other event.
 */
import { type Context, isPrimary, MAX_BACKOFF_MS, type Task } from '../task-types.ts';

export interface AccountDriftPort {
  /** Returns a cheap value that changes with each transaction, and when a password expires or nearly does. */
  accountsStamp(): Promise<string>;
  /** Returns a checksum of the accounts that the operator has set up, or '' if there are none. */
  accountsChecksum(): Promise<string>;
}

export function watchingAccounts({ notify, repeat }: Context, port: AccountDriftPort): Task {
  // A new agent reports its first checksum as a change, because nobody may have watched before it started.
  let last = '';
  let dueAt = 0;
  let checked = { stamp: '', at: Number.NEGATIVE_INFINITY };

  return async (tick) => {
    if (!isPrimary(tick) || tick.now < dueAt) return;
    dueAt = tick.now + repeat;
    // An idle server computes the checksum only now and then, to find changes that bypassed the binary log.
    const stamp = `${tick.connection} ${await port.accountsStamp()}`;
    if (stamp === checked.stamp && tick.now - checked.at < MAX_BACKOFF_MS) return;
    const checksum = await port.accountsChecksum();
    checked = { stamp, at: tick.now };
    if (checksum !== last) notify();
    last = checksum;
  };
}
