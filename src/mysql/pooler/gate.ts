/** The procedure that tells a pooler whether to send statements to this server (docs/adr/0044). */
import { OPERATOR_USER } from '../../api/accounts.ts';
import { IS_TAKING_OVER } from '../group/election.ts';
import { IS_PRIMARY } from '../group/fence.ts';
import { JOIN_OR_LEAVE } from '../group/start-stop.ts';
import { secretLockName } from '../sql/named-lock.ts';
import { GATE } from './routines.ts';

/** An expression: the name of the lock that announces a planned change of the primary. */
export const CHANGE_LOCK: string = secretLockName("'mysql_operator.planned_change'");

/**
 * The caller sends NEVER_WAIT_FOR_GROUP first, as the server would hold back the CALL itself. The view cannot be
 * read while the member leaves its group. Under autocommit = OFF, reading the lock's name begins a transaction.
 */
export const CREATE_GATE = `CREATE DEFINER = '${OPERATOR_USER}'@'%' PROCEDURE ${GATE}() SQL SECURITY DEFINER
BEGIN
  DECLARE is_open BOOL DEFAULT FALSE;
  IF IS_FREE_LOCK(${CHANGE_LOCK}) AND NOT EXISTS (${JOIN_OR_LEAVE}) THEN
    SET is_open = ${IS_PRIMARY};
  END IF;
  IF is_open AND @@global.super_read_only THEN
    SET is_open = NOT (${IS_TAKING_OVER});
  END IF;
  COMMIT AND NO CHAIN NO RELEASE;
  SELECT is_open, @@server_uuid AS server_uuid LIMIT 1;
END`;
