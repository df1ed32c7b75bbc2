/** The procedure that finds the session state of which MySQL's session trackers say nothing (docs/adr/0044). */
import { OPERATOR_USER } from '../../api/accounts.ts';
import { PROBE } from './routines.ts';

/** ER_TEMP_TABLE_PREVENTS_SWITCH_OUT_OF_RBR */
const HAS_TEMPORARY_TABLE = 3745;

/**
 * No table lists a session's temporary tables, and any FLUSH STATUS resets the counter of CREATE TABLE. But the
 * server refuses to set binlog_format while there is one, even to its present value.
 *
 * The probe's own lock on metadata_locks shows that the instrument is on for this thread. Without autocommit,
 * its first call in a session also leaves a lock on the procedure itself.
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
