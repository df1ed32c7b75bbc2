/**
 * Defines the gate: the stored procedure that a pooler calls to learn whether it may send statements to this
 * server (docs/adr/0044).
 */
import { OPERATOR_USER } from '../../api/operator-account-names.ts';
import { IS_TAKING_OVER } from '../group/detect-unfinished-election.ts';
import { IS_GROUP_PRIMARY } from '../group/keep-primary-read-only.ts';
import { IS_STANDALONE_IN_ROUTINE } from '../group/standalone.ts';
import { IS_LEAVING } from '../group/start-stop-sql.ts';
import { secretLockName } from '../sql/named-lock.ts';
import { GATE } from './procedure-names.ts';

/** An SQL expression for the name of the lock that announces a planned change of the primary. */
export const CHANGE_LOCK: string = secretLockName("'mysql_operator.planned_change'");

/**
 * An SQL condition that is true if this member reaches a majority of its group, or has no group. It is needed
 * because a partitioned primary stays writable for a while, but its commits hang.
 */
const HAS_MAJORITY =
  "(SELECT IFNULL(2 * SUM(MEMBER_STATE = 'UNREACHABLE') < COUNT(*), TRUE) FROM performance_schema.replication_group_members)";

/**
 * Creates the procedure that tells a pooler whether this server is a primary that can serve statements. The
 * caller must send NEVER_WAIT_FOR_GROUP first, or the server could block the CALL itself.
 * - A writable server is a primary whose election is complete, so it only needs to reach a majority.
 * - A read-only server may be leaving its group. That is checked first, because its role cannot be read then.
 * - The COMMIT ends the transaction that reading the lock's name starts under autocommit = OFF.
 *
 * The procedure names no Group Replication variable, because seed and restore Jobs and external replicas
 * create it on servers without that plugin.
 */
export const CREATE_GATE = `CREATE DEFINER = '${OPERATOR_USER}'@'%' PROCEDURE ${GATE}() SQL SECURITY DEFINER
BEGIN
  DECLARE is_open BOOL DEFAULT IS_FREE_LOCK(${CHANGE_LOCK});
  IF is_open AND NOT @@global.read_only THEN
    SET is_open = ${HAS_MAJORITY};
  ELSEIF is_open THEN
    IF ${IS_LEAVING} THEN
      SET is_open = FALSE;
    ELSEIF ${IS_GROUP_PRIMARY} THEN
      SET is_open = NOT (${IS_TAKING_OVER});
    ELSE
      SET is_open = ${IS_STANDALONE_IN_ROUTINE};
    END IF;
  END IF;
  COMMIT AND NO CHAIN NO RELEASE;
  SELECT is_open, @@server_uuid AS server_uuid LIMIT 1;
END`;
