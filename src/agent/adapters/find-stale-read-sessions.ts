/**
 * Checks whether the read Service routes to this member, and finds the sessions that can be closed without
 * losing work.
 */

import { LABEL } from '../../api/object-names-labels-and-ports.ts';
import { OWNERS_SCHEMA } from '../../api/operator-account-names.ts';
import { CLIENT_ATTRIBUTE } from '../../mysql/pooler/procedure-names.ts';
import { FROM_APPLICATIONS } from '../../mysql/sessions/filters.ts';
import { killSession } from '../../mysql/sessions/kill.ts';
import type { Reader, StaleReadersPort } from '../tasks/applier/disconnect-stale-readers.ts';
import { applierPort } from './applier-backlog-and-blockers.ts';
import { sessionsPort } from './close-sessions.ts';
import { roleLabelsPort } from './role-label-requests.ts';
import type { PodContext } from './shared-dependencies.ts';

const SESSIONS = `SELECT PROCESSLIST_ID AS id, CASE WHEN PROCESSLIST_COMMAND <> 'Sleep' THEN 'running'
  WHEN PROCESSLIST_ID IN (SELECT trx_mysql_thread_id FROM information_schema.INNODB_TRX)
    OR THREAD_ID IN (SELECT IFNULL(OWNER_THREAD_ID, 0) FROM performance_schema.metadata_locks) THEN 'holding'
  ELSE 'idle' END AS state ${FROM_APPLICATIONS}`;

/**
 * Selects the application sessions that do not come from a pooler. A pooler connects only to the primary, so
 * its clients have not come through the read Service.
 */
const DIRECT_SESSIONS = `SELECT PROCESSLIST_ID, PROCESSLIST_USER ${FROM_APPLICATIONS} AND PROCESSLIST_ID NOT IN
  (SELECT PROCESSLIST_ID FROM performance_schema.session_connect_attrs WHERE ATTR_NAME = '${CLIENT_ATTRIBUTE}')`;

/**
 * Selects the accounts, as 'user'@'host', that may do more than read. An account with a role or with a grant
 * on a stored routine counts as a writer, unless that routine is in the operator's schema, like the one that
 * the pooler calls.
 */
const WRITERS = [
  ...['USER', 'SCHEMA', 'TABLE', 'COLUMN'].map(
    (level) => `SELECT DISTINCT GRANTEE AS account FROM information_schema.${level}_PRIVILEGES
      WHERE PRIVILEGE_TYPE NOT IN ('USAGE', 'SELECT', 'SHOW VIEW', 'SHOW DATABASES')`,
  ),
  `SELECT DISTINCT CONCAT('''', User, '''@') AS account FROM mysql.procs_priv WHERE Db <> '${OWNERS_SCHEMA}'
    /*!80000 UNION SELECT CONCAT('''', TO_USER, '''@') FROM mysql.role_edges
      UNION SELECT CONCAT('''', User, '''@') FROM mysql.user WHERE @@global.mandatory_roles <> '' */`,
].join('; ');

export function staleReadersPort(pod: PodContext): StaleReadersPort {
  const { server } = pod;
  const routing = roleLabelsPort(pod);
  const rows = (query: string) => server.rows(query);

  return {
    routeLag: sessionsPort(pod).routeLag,
    async isInReadService(signal) {
      if (!routing.isEnabled() || !routing.token()) return undefined;
      const own = await routing.withApi(signal, (api) => api.getPod(pod.pod)).catch(() => undefined);
      return own && own.labels[LABEL.reads] === 'true';
    },
    gracePeriodSeconds: () => applierPort(pod).settings().applierGracePeriodSeconds,
    newestSession: async () =>
      Number(await server.value('SELECT MAX(PROCESSLIST_ID) FROM performance_schema.threads')),
    readOnlySessions: (signal) =>
      server.inSession(signal, async (sql) => {
        const sessions = await sql.rows(DIRECT_SESSIONS);
        if (sessions.length === 0) return [];
        const writers = (await sql.results(WRITERS)).flat();
        return sessions
          .filter(
            ({ PROCESSLIST_USER: user }) => !writers.some(({ account }) => account?.startsWith(`'${user}'@`)),
          )
          .map(({ PROCESSLIST_ID: id }) => Number(id));
      }),
    sessions: async () =>
      (await rows(SESSIONS)).map(({ id, state }) => ({ id: Number(id), state: state as Reader['state'] })),
    kill: (session) => killSession(rows, session),
  };
}
