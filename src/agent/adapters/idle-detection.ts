/** Counts the logins and open sessions of clients, to detect that the server is idle. */

import { ROOT_CHECK_ADDRESS } from '../../api/operator-account-names.ts';
import { fromHex } from '../../mysql/agent-protocol/hex.ts';
import type { Dialect } from '../../mysql/dialects/dialect.ts';
import { IS_LOCAL_ACCOUNT } from '../../mysql/sql/local-account.ts';
import type { IdlePort } from '../tasks/idle-detection.ts';
import { readLine } from './pod-local-file-io.ts';
import type { PodContext } from './shared-dependencies.ts';

/**
 * A subquery that counts the refused logins (ER_ACCESS_DENIED_ERROR) of the user `u`. A few statements raise
 * that error too, so a short session with one such error is mistaken for a refused login.
 */
const REFUSED =
  '(SELECT IFNULL(SUM(SUM_ERROR_RAISED), 0) FROM performance_schema.events_errors_summary_by_account_by_error e' +
  ` WHERE e.USER = u.USER AND e.HOST NOT IN ('localhost', '${ROOT_CHECK_ADDRESS}') AND e.ERROR_NUMBER = 1045)`;
/**
 * Returns a query that counts each user's logins from outside the pod. It excludes TCP probes, which have no
 * user, and the agent's logins and scheduled events, which come from localhost.
 */
const logins = ({ countsRefusedLogins }: Dialect): string =>
  "SELECT 'logins' AS kind, HEX(u.USER) AS user, u.TOTAL_CONNECTIONS - IFNULL(a.TOTAL_CONNECTIONS, 0) - IFNULL(r.TOTAL_CONNECTIONS, 0)" +
  ` - ${countsRefusedLogins ? REFUSED : 0} AS value` +
  ` FROM performance_schema.users u LEFT JOIN performance_schema.accounts r ON r.USER = u.USER AND r.HOST = '${ROOT_CHECK_ADDRESS}'` +
  " LEFT JOIN performance_schema.accounts a ON a.USER = u.USER AND a.HOST = 'localhost' WHERE u.USER NOT IN ('', 'mysql')";
/**
 * Counts the logins that performance_schema had no room to track by user. The query returns no row if
 * performance_schema is off.
 */
const LOST =
  "SELECT 'lost', '', VARIABLE_VALUE + 0 FROM performance_schema.global_status" +
  " WHERE VARIABLE_NAME = 'Performance_schema_users_lost' AND @@performance_schema";
const IS_LOCAL = `CONNECTION_TYPE IS NULL OR PROCESSLIST_HOST = 'localhost' OR ${IS_LOCAL_ACCOUNT}`;
const SESSIONS =
  `SELECT IF(${IS_LOCAL}, 'local', 'connected'), HEX(PROCESSLIST_USER), IF(${IS_LOCAL}, THREAD_ID, 0) FROM performance_schema.threads t` +
  " WHERE PROCESSLIST_ID <> CONNECTION_ID() AND PROCESSLIST_USER <> '' AND (CONNECTION_TYPE IS NOT NULL OR NAME = 'thread/sql/event_worker')";

export const idlePort = ({ server, folders }: PodContext): IdlePort => ({
  settings: () => readLine(folders.config, 'sleep'),
  async connections() {
    const rows = await server.rows(`${logins(server.dialect)} UNION ${LOST} UNION ${SESSIONS}`);
    const of = (wanted: string) =>
      rows
        .filter(({ kind }) => kind === wanted)
        .map(({ user, value }) => ({ user: fromHex(user ?? ''), value: Number(value) }));
    const [lost] = of('lost');
    return (
      lost && {
        logins: new Map(of('logins').map(({ user, value }) => [user, value])),
        lostLogins: lost.value,
        connected: of('connected').map(({ user }) => user),
        local: of('local').map(({ user, value }) => ({ user, id: String(value) })),
      }
    );
  },
});
