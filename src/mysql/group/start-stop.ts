/**
 * The statements that start and stop Group Replication. Both wait up to a minute for a group that is gone, and KILL only marks them. The agent
 * takes that mark as the request to restart the server (docs/adr/0038).
 */
import { OPERATOR_USER } from '../../api/accounts.ts';

export const START = 'START GROUP_REPLICATION';
export const STOP = 'STOP GROUP_REPLICATION';

/** Any client can send these statements, and shows with them until the server refuses. */
const OWN_USERS = `('${OPERATOR_USER}', 'mysql')`;

/** At most one row, as the server refuses a second such statement. A bootstrap has none: it waits for no other member. */
export const JOIN_OR_LEAVE =
  `SELECT PROCESSLIST_ID AS id, IF(PROCESSLIST_INFO = '${STOP}', 'leave', 'join') AS doing FROM performance_schema.threads` +
  ` WHERE PROCESSLIST_USER IN ${OWN_USERS} AND PROCESSLIST_COMMAND = 'Query'` +
  ` AND (PROCESSLIST_INFO = '${STOP}' OR PROCESSLIST_INFO = '${START}' AND NOT @@global.group_replication_bootstrap_group)`;

/** An expression. */
export const IS_LEAVING = `EXISTS (SELECT 1 FROM performance_schema.threads
  WHERE PROCESSLIST_USER IN ${OWN_USERS} AND PROCESSLIST_COMMAND = 'Query' AND PROCESSLIST_INFO = '${STOP}')`;
