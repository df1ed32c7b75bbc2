/**
 * The statements that start and stop Group Replication, and queries that detect them. Both statements wait up
 * to a minute for a group that is gone, and KILL does not interrupt them. When the agent sees one with the
 * command `Killed` in the process list, it restarts the server (docs/adr/0038).
 */
import { OPERATOR_USER } from '../../api/operator-account-names.ts';

export const START = 'START GROUP_REPLICATION';
export const STOP = 'STOP GROUP_REPLICATION';

/**
 * The operator's accounts, as an SQL list. Only their START or STOP GROUP_REPLICATION shows that a member is
 * joining or leaving: an unprivileged client can send these statements too, and they appear in the process
 * list until the server refuses them.
 */
const OWN_USERS = `('${OPERATOR_USER}', 'mysql')`;

/**
 * Selects the session that is joining or leaving the group. There is at most one, because the server refuses
 * a second. A bootstrap is left out, because it waits for no other member.
 */
export const JOIN_OR_LEAVE =
  `SELECT PROCESSLIST_ID AS id, IF(PROCESSLIST_INFO = '${STOP}', 'leave', 'join') AS doing FROM performance_schema.threads` +
  ` WHERE PROCESSLIST_USER IN ${OWN_USERS} AND PROCESSLIST_COMMAND = 'Query'` +
  ` AND (PROCESSLIST_INFO = '${STOP}' OR PROCESSLIST_INFO = '${START}' AND NOT @@global.group_replication_bootstrap_group)`;

/** An SQL condition that is true while one of the operator's accounts runs STOP GROUP_REPLICATION. */
export const IS_LEAVING = `EXISTS (SELECT 1 FROM performance_schema.threads
  WHERE PROCESSLIST_USER IN ${OWN_USERS} AND PROCESSLIST_COMMAND = 'Query' AND PROCESSLIST_INFO = '${STOP}')`;
