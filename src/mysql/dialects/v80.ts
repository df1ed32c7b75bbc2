/** Defines the SQL dialects of the MySQL 8.0 patch releases. */

import { GROUP_PORT_57 } from '../../api/object-names-labels-and-ports.ts';
import type { Dialect } from './dialect.ts';
import { v57 } from './v57.ts';
import { v84 } from './v84.ts';

/**
 * Returns the dialect of a MySQL 8.0 patch release, which is that of 8.4 without the features that came
 * later. Switchover came in 8.0.13, clone in .17, account attributes in .21, the error log table in .22,
 * SOURCE instead of MASTER in .23, member actions in .26, and the MYSQL communication stack in .27.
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
  // Omit the timeout argument that 8.0.29 added. While that timeout runs, 8.0.33 does not let the operator
  // kill a session that blocks the election.
  setPrimary: patch < 13 ? undefined : (uuid) => `SELECT group_replication_set_as_primary(${uuid})`,
});
