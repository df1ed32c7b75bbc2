/**
 * Defines the probe: the stored procedure with which the pooler detects session state that MySQL's session
 * trackers do not report (docs/adr/0044).
 */
import { OPERATOR_USER } from '../../api/operator-account-names.ts';
import { PROBE } from './procedure-names.ts';

/**
 * MySQL's ER_TEMP_TABLE_PREVENTS_SWITCH_OUT_OF_RBR, raised if a session with a temporary table sets
 * binlog_format.
 */
const HAS_TEMPORARY_TABLE = 3745;

/**
 * Creates the procedure that returns why the calling session's connection cannot be given to another client,
 * or an empty string if it can.
 *
 * It detects temporary tables by setting binlog_format to its current value, which the server refuses while
 * one exists. No table lists a session's temporary tables, and any FLUSH STATUS resets the CREATE TABLE
 * counter.
 *
 * The query itself holds a lock on metadata_locks, so finding no lock means that locks are not instrumented.
 * Without autocommit, the first call in a session also leaves a lock on the procedure itself, which is
 * ignored.
 */
export const CREATE_PROBE = `CREATE DEFINER = '${OPERATOR_USER}'@'%' PROCEDURE ${PROBE}() SQL SECURITY DEFINER
BEGIN
  DECLARE own BIGINT UNSIGNED DEFAULT PS_CURRENT_THREAD_ID();
  DECLARE has_temporary_table BOOL DEFAULT FALSE;
  DECLARE CONTINUE HANDLER FOR ${HAS_TEMPORARY_TABLE} SET has_temporary_table = TRUE;
  SET SESSION binlog_format = @@session.binlog_format;
  SELECT CAST(CASE
    WHEN has_temporary_table THEN 'temporary-table'
    WHEN COUNT(*) = 0 OR @@performance_schema_max_metadata_locks <> -1 THEN 'no-probe'
    WHEN EXISTS (SELECT 1 FROM performance_schema.user_variables_by_thread WHERE THREAD_ID = own) THEN 'user-variable'
    WHEN EXISTS (SELECT 1 FROM performance_schema.prepared_statements_instances
      WHERE OWNER_THREAD_ID = own AND STATEMENT_NAME IS NOT NULL) THEN 'prepared-statement'
    WHEN MIN((OBJECT_SCHEMA <=> 'performance_schema' OR CONCAT(OBJECT_SCHEMA, '.', OBJECT_NAME) <=> '${PROBE}')
      AND LOCK_DURATION <> 'EXPLICIT') = 0 THEN 'lock'
    ELSE '' END AS BINARY) AS pin
  FROM performance_schema.metadata_locks WHERE OWNER_THREAD_ID = own LIMIT 1;
END`;
