/** The procedure that tells a pooler whether to send statements to this server (docs/adr/0044). */
import { OPERATOR_USER } from '../../api/accounts.ts';
import { IS_TAKING_OVER } from '../group/election.ts';
import { IS_GROUP_PRIMARY } from '../group/fence.ts';
import { IS_STANDALONE_IN_ROUTINE } from '../group/standalone.ts';
import { IS_LEAVING } from '../group/start-stop.ts';
import { secretLockName } from '../sql/named-lock.ts';
import { GATE } from './routines.ts';

/** An expression: the name of the lock that announces a planned change of the primary. */
export const CHANGE_LOCK: string = secretLockName("'mysql_operator.planned_change'");

/** Also true without a group. A primary that is cut off stays writable for a while, and its commits hang. */
const HAS_MAJORITY =
  "(SELECT IFNULL(2 * SUM(MEMBER_STATE = 'UNREACHABLE') < COUNT(*), TRUE) FROM performance_schema.replication_group_members)";

/**
 * The caller sends NEVER_WAIT_FOR_GROUP first, as the server would hold back the CALL itself. Only a primary that
 * has taken over is without read_only. The view cannot be read while the member leaves, which is read-only.
 * Under autocommit = OFF, reading the lock's name begins a transaction.
 *
 * It names no variable of Group Replication: a seed, a restore and an outside replica create it without the plugin.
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
