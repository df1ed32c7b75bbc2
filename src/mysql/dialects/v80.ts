import { GROUP_PORT_57 } from '../../api/names.ts';
import type { Dialect } from './dialect.ts';
import { v57 } from './v57.ts';
import { v84 } from './v84.ts';

/**
 * 8.0 became 8.4 by patch releases: the order for a switchover came with .13, clone with .17, attributes of accounts with .21, the error log as a table with .22, SOURCE
 * instead of MASTER with .23, member actions with .26, the communication stack MYSQL with .27.
 */
export const v80 = (patch: number): Dialect => ({
  ...v84,
  versions: `8.0.${patch}`,
  forgetTransactions: 'RESET MASTER',
  halted: undefined,
  hasConsistentReads: patch >= 14,
  ...(patch < 17 ? { clone: undefined, forgetTransactions: undefined } : {}),
  ...(patch < 21 ? { users: undefined } : {}),
  ...(patch < 22 ? { refusal: v57.refusal, startError: undefined, waitsForRoom: undefined } : {}),
  ...(patch < 23 ? { recoveryAccount: v57.recoveryAccount } : {}),
  validatesOptions: patch >= 16,
  hasMemberActions: patch >= 26,
  resumesScheduler: patch >= 26,
  ...(patch < 16 ? { showPair: undefined } : {}),
  ...(patch < 27 ? { groupPort: GROUP_PORT_57 } : {}),
  ...(patch < 30 ? { showGeneratedKeys: undefined } : {}),
  // without the timeout of .29: while it runs, 8.0.33 does not let us end a session that holds up the election
  setPrimary: patch < 13 ? undefined : (uuid) => `SELECT group_replication_set_as_primary(${uuid})`,
});
