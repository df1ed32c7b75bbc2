/** Defines the SQL dialect of MySQL 5.7. */

import { GROUP_PORT_57 } from '../../api/object-names-labels-and-ports.ts';
import type { Dialect } from './dialect.ts';

/**
 * The dialect of MySQL 5.7, which cannot clone and has no statement to choose the primary. It reports the
 * primary in a status variable instead of a column.
 */
export const v57: Dialect = {
  versions: '5.7',
  recoveryAccount: (user, password) =>
    `CHANGE MASTER TO MASTER_USER = ${user}, MASTER_PASSWORD = ${password} FOR CHANNEL 'group_replication_recovery'`,
  peers:
    'SELECT m.MEMBER_ID AS id, m.MEMBER_HOST AS host, m.MEMBER_STATE AS state,' +
    // A member in the ERROR state reports the primary as UNDEFINED.
    " IF(s.VARIABLE_VALUE IN ('', 'UNDEFINED'), NULL, IF(m.MEMBER_ID = s.VARIABLE_VALUE, 'PRIMARY', 'SECONDARY')) AS role" +
    ' FROM performance_schema.replication_group_members m' +
    " LEFT JOIN performance_schema.global_status s ON s.VARIABLE_NAME = 'group_replication_primary_member'",
  ownRole:
    "(SELECT IF(VARIABLE_VALUE IN ('', 'UNDEFINED'), NULL, IF(VARIABLE_VALUE = @@server_uuid, 'PRIMARY', 'SECONDARY'))" +
    " FROM performance_schema.global_status WHERE VARIABLE_NAME = 'group_replication_primary_member')",
  halted: undefined,
  hasConsistentReads: false,
  countsErrors: false,
  view: 'SELECT VIEW_ID AS view FROM performance_schema.replication_group_member_stats WHERE MEMBER_ID = @@server_uuid',
  clone: undefined,
  forgetTransactions: undefined,
  // MySQL 5.7 has no error log table, so count the failed starts since mysqld started in the statement
  // digests. The reason is only in the container's log.
  refusal:
    "SELECT 'could not start replication: the log of its container tells why' AS message, SUM_ERRORS AS times," +
    ' UNIX_TIMESTAMP() - UNIX_TIMESTAMP(LAST_SEEN) AS ago FROM performance_schema.events_statements_summary_by_digest' +
    " WHERE DIGEST_TEXT = 'START GROUP_REPLICATION' AND SUM_ERRORS > 0 ORDER BY LAST_SEEN DESC LIMIT 1",
  startError: undefined,
  persisted: undefined,
  waitsForRoom: undefined,
  hasOwnRetention: '@@global.expire_logs_days > 0',
  hasDataDictionary: false,
  showGeneratedKeys: undefined,
  countsRefusedLogins: false,
  setPrimary: undefined,
  users: undefined,
  validatesOptions: false,
  hasMemberActions: false,
  followsInParallel: false,
  hasBackupLock: false,
  resumesScheduler: false,
  showPair: undefined,
  groupPort: GROUP_PORT_57,
};
