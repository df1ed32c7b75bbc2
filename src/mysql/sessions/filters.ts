/**
 * SQL that selects the kinds of sessions that the operator ends or protects. It reads performance_schema
 * where possible, because information_schema.PROCESSLIST needs free space on the volume.
 */
import {
  METRICS_USER,
  OPERATOR_USER,
  POOLER_USER,
  REPLICATION_USER,
} from '../../api/operator-account-names.ts';
import { IS_LOCAL_ACCOUNT } from '../sql/local-account.ts';

/**
 * Returns the condition that the thread with this alias serves a client or runs a scheduled event. All other
 * threads belong to the server and must not be killed.
 */
export const isClient = (thread: string): string =>
  `(${thread}.CONNECTION_TYPE IN ('TCP/IP', 'SSL/TLS', 'Socket') OR ${thread}.NAME = 'thread/sql/event_worker')`;

/**
 * The condition that the thread `t` belongs to one of the operator's programs. The agent shares the local
 * account with `kubectl mysql connect`, so the name of its driver identifies it.
 */
export const IS_OWN = `(t.PROCESSLIST_USER IN ('${OPERATOR_USER}', '${REPLICATION_USER}', '${METRICS_USER}', '${POOLER_USER}')
  OR ${IS_LOCAL_ACCOUNT} AND t.PROCESSLIST_ID IN
    (SELECT PROCESSLIST_ID FROM performance_schema.session_connect_attrs WHERE ATTR_NAME = '_client_name' AND ATTR_VALUE LIKE 'Node-MySQL%'))`;

/** FROM and WHERE clauses for all TCP sessions but those of the operator, replication and local accounts. */
export const FROM_APPLICATIONS =
  `FROM performance_schema.threads t WHERE NOT ${IS_LOCAL_ACCOUNT} AND` +
  ` CONNECTION_TYPE IN ('TCP/IP', 'SSL/TLS') AND PROCESSLIST_USER NOT IN ('${OPERATOR_USER}', '${REPLICATION_USER}')`;

/** Selects the `id`, `user` and `db` of every logged-in session. A caller may append conditions with AND. */
export const USER_SESSIONS =
  'SELECT PROCESSLIST_ID AS id, PROCESSLIST_USER AS user, PROCESSLIST_DB AS db FROM performance_schema.threads' +
  ' WHERE CONNECTION_TYPE IS NOT NULL AND PROCESSLIST_USER IS NOT NULL';

/** The condition that a thread streams the binary log to a client, such as a replica or the archiver. */
export const IS_BINLOG_READER = "(PROCESSLIST_COMMAND LIKE 'Binlog Dump%')";

/** Selects the `id` of every session that streams the binary log. */
export const BINLOG_READERS = `SELECT PROCESSLIST_ID AS id FROM performance_schema.threads WHERE ${IS_BINLOG_READER}`;

/** Selects the `id` of every session that was killed but has not ended yet. Only PROCESSLIST shows that. */
export const KILLED = "SELECT ID AS id FROM information_schema.PROCESSLIST WHERE COMMAND = 'Killed'";
