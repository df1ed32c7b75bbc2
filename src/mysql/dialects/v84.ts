/** Defines the SQL dialect of MySQL 8.1 to 8.4, from which those of 8.0 and 9.x are derived. */

import { OPERATOR_USER, OWNERS_SCHEMA, OWNERS_TABLE } from '../../api/operator-account-names.ts';
import { SHORT_WORK_SECONDS } from '../activity/session-grace-period.ts';
import type { Dialect } from './dialect.ts';

const LOG = 'performance_schema.error_log';
/**
 * The error log code of "Group Replication requires replica-preserve-commit-order". A start that fails for
 * this reason logs only this warning, so the entry counts both as a start and as its error.
 */
const COMMIT_ORDER_WARNING = "'MY-011682'";
/**
 * Group Replication logs these error codes when it refuses a client's transaction, so they say nothing about
 * the member's health. In order, they mean a table that is not InnoDB, a missing primary key, a cascading
 * foreign key, an oversized transaction, an interrupted certification, and a failed commit hook.
 */
const REFUSED_WRITES = "'MY-011541', 'MY-011542', 'MY-011543', 'MY-011608', 'MY-011615', 'MY-010207'";
const ERROR =
  `(PRIO = 'Error' AND SUBSYSTEM = 'Repl' AND ERROR_CODE NOT IN (${REFUSED_WRITES})` +
  ` OR ERROR_CODE = ${COMMIT_ORDER_WARNING})`;
/** Matches the error log entries that mark a start, chiefly "Plugin 'group_replication' is starting". */
const START = `ERROR_CODE IN ('MY-013587', ${COMMIT_ORDER_WARNING})`;
/** Matches the error log entry "This server was declared online within the replication group". */
const ONLINE = "ERROR_CODE = 'MY-011490'";
/**
 * Matches the error log entry "The server was automatically set into read only mode after an error was
 * detected". A member logs it when an error makes it leave its group, just after the error itself.
 */
const LEFT_GROUP = "ERROR_CODE = 'MY-011712'";
/**
 * Group Replication logs these error codes when it cannot connect to another member. It repeats them for as
 * long as that member is down, so they would hide the error that made this member leave the group.
 */
const NO_CONNECTION = "'MY-013780', 'MY-013781', 'MY-011735'";
/**
 * This condition of FAILED_STARTS selects the errors that may explain why a member is not ONLINE. If the
 * member became ONLINE after it started Group Replication, the errors count only from five seconds before it
 * left the group, because it survived the earlier ones. Otherwise they count from that start.
 */
const EXPLAINS =
  'IF(online > refused, quit > online AND e.LOGGED >= quit - INTERVAL 5 SECOND' +
  ` AND ERROR_CODE NOT IN (${NO_CONNECTION}), e.LOGGED >= refused)`;
/**
 * The query for failed starts of Group Replication. It counts only the starts up to the last error, because a
 * later one may still be in progress.
 */
const FAILED_STARTS =
  'SELECT e.DATA AS message, starts.times, UNIX_TIMESTAMP() - UNIX_TIMESTAMP(starts.latest) AS ago' +
  ` FROM ${LOG} e JOIN (SELECT MAX(LOGGED) AS latest, MAX(IF(LOGGED <= failed, LOGGED, NULL)) AS refused,` +
  ' MAX(online) AS online, MAX(quit) AS quit,' +
  ` SUM(LOGGED <= failed AND (online IS NULL OR LOGGED > online)) AS times FROM ${LOG}` +
  ` JOIN (SELECT MAX(IF(${ERROR}, LOGGED, NULL)) AS failed, MAX(IF(${ONLINE}, LOGGED, NULL)) AS online,` +
  ` MAX(IF(${LEFT_GROUP}, LOGGED, NULL)) AS quit FROM ${LOG}) ends` +
  ` WHERE ${START}) starts WHERE ${ERROR} AND ${EXPLAINS} ORDER BY e.LOGGED LIMIT 1`;

/** The dialect of the long-term release 8.4. It uses nothing that MySQL 9.x has removed. */
export const v84: Dialect = {
  versions: '8.1 to 8.4',
  recoveryAccount: (user, password) =>
    `CHANGE REPLICATION SOURCE TO SOURCE_USER = ${user}, SOURCE_PASSWORD = ${password} FOR CHANNEL 'group_replication_recovery'`,
  peers:
    'SELECT MEMBER_ID AS id, MEMBER_HOST AS host, MEMBER_STATE AS state, MEMBER_ROLE AS role' +
    ' FROM performance_schema.replication_group_members',
  ownRole: "MAX(IF(MEMBER_ID = @@server_uuid, NULLIF(MEMBER_ROLE, ''), NULL))",
  // Even an idle member sends a message that needs consensus in each flow control period, which is one second
  // by default.
  halted:
    "SELECT COUNT(*) FROM performance_schema.global_status WHERE VARIABLE_NAME = 'Gr_last_consensus_end_timestamp'" +
    ' AND TIMESTAMPDIFF(SECOND, VARIABLE_VALUE, UTC_TIMESTAMP()) > 3 * @@group_replication_flow_control_period',
  hasConsistentReads: true,
  countsErrors: true,
  view: 'SELECT VIEW_ID AS view FROM performance_schema.replication_group_member_stats WHERE MEMBER_ID = @@server_uuid',
  clone:
    "SELECT s.STATE AS state, s.PID AS pid, p.STATE AS dropping, @@global.gtid_executed = '' AS bare," +
    ' UNIX_TIMESTAMP(s.END_TIME) AS ended, UNIX_TIMESTAMP() AS now, s.ERROR_MESSAGE AS message FROM performance_schema.clone_status s' +
    " LEFT JOIN performance_schema.clone_progress p ON p.STAGE = 'DROP DATA'",
  forgetTransactions: 'RESET BINARY LOGS AND GTIDS',
  refusal: FAILED_STARTS,
  startError: (since) =>
    `SELECT DATA AS message FROM ${LOG} WHERE ${ERROR} AND UNIX_TIMESTAMP(LOGGED) >= ${since} ORDER BY LOGGED LIMIT 1`,
  persisted: 'SELECT VARIABLE_NAME AS name FROM performance_schema.persisted_variables ORDER BY 1',
  // A variable that was set at runtime counts only if it differs from its default. Removing an entry from
  // spec.config runs SET GLOBAL … = DEFAULT, after which VARIABLE_SOURCE still says DYNAMIC.
  hasOwnRetention:
    'EXISTS (SELECT 1 FROM performance_schema.variables_info JOIN performance_schema.global_variables USING (VARIABLE_NAME)' +
    " WHERE VARIABLE_SOURCE <> 'COMPILED' AND VARIABLE_NAME IN ('binlog_expire_logs_seconds', 'binlog_expire_logs_auto_purge', 'expire_logs_days')" +
    " AND (VARIABLE_SOURCE <> 'DYNAMIC' OR CONCAT(VARIABLE_NAME, '=', VARIABLE_VALUE)" +
    " NOT IN ('binlog_expire_logs_seconds=2592000', 'binlog_expire_logs_auto_purge=ON', 'expire_logs_days=0')))",
  hasDataDictionary: true,
  showGeneratedKeys: 'SET show_gipk_in_create_table_and_information_schema = ON',
  countsRefusedLogins: false,
  setPrimary: (uuid) => `SELECT group_replication_set_as_primary(${uuid}, ${SHORT_WORK_SECONDS})`,
  // Search the last 11 minutes, because the server repeats its disk-full message every ten minutes.
  waitsForRoom:
    "EXISTS (SELECT 1 FROM performance_schema.error_log WHERE ERROR_CODE = 'MY-000035' AND LOGGED > NOW() - INTERVAL 11 MINUTE)",
  users:
    "SELECT ATTRIBUTE->'$.users' AS users," +
    ` EXISTS (SELECT 1 FROM information_schema.TABLES WHERE TABLE_SCHEMA = '${OWNERS_SCHEMA}' AND TABLE_NAME = '${OWNERS_TABLE}')` +
    ' AS tenants FROM information_schema.USER_ATTRIBUTES' +
    ` WHERE USER = '${OPERATOR_USER}' AND HOST = '%'`,
  validatesOptions: true,
  hasMemberActions: true,
  followsInParallel: false,
  hasBackupLock: true,
  resumesScheduler: true,
  showPair: (folder) =>
    `SET GLOBAL ssl_ca = '${folder}/ca.crt', GLOBAL ssl_cert = '${folder}/tls.crt', GLOBAL ssl_key = '${folder}/tls.key'; ALTER INSTANCE RELOAD TLS;`,
  groupPort: 3306,
};
