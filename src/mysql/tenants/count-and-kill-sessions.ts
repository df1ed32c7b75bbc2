/**
 * Counts tenants' sessions, and kills those that have lost their access. MySQL keeps a session open when its
 * account is locked or dropped, and the session keeps its privileges on the current database after a REVOKE.
 */

import { ownerKey, ownersByKey, readAccounts, readOwners } from '../accounts/tenant-owners-table.ts';
import { USER_SESSIONS } from '../sessions/filters.ts';
import { killMatchingSessions, killSession } from '../sessions/kill.ts';
import type { MemberSession } from '../sql/member-session.ts';
import { quoteText } from '../sql/quote.ts';
import type { ExtraSessionsToEnd } from './tenants-interface.ts';

/**
 * Selects the databases on which each user has grants, including any that the Mysql's owner has added by SQL.
 */
const GRANTS = 'SELECT User AS user, Db AS db FROM mysql.db UNION SELECT User, Db FROM mysql.tables_priv';

const IDLE_LAST = "ORDER BY PROCESSLIST_COMMAND = 'Sleep', PROCESSLIST_TIME";

/** The number of open sessions, by user name. */
export async function countSessions({ server }: MemberSession): Promise<ReadonlyMap<string, number>> {
  const rows = await server.rows(`SELECT user, COUNT(*) AS count FROM (${USER_SESSIONS}) s GROUP BY user`);
  return new Map(rows.map(({ user, count }) => [String(user), Number(count)]));
}

export async function endSessionsOf(session: MemberSession, ...users: readonly string[]): Promise<void> {
  await killMatchingSessions(
    session.server,
    `${USER_SESSIONS} AND PROCESSLIST_USER IN (${users.map(quoteText)})`,
  );
}

export async function endStaleSessions(
  session: MemberSession,
  { waiting = [], surplus }: ExtraSessionsToEnd = {},
): Promise<void> {
  const queryRows = (query: string) => session.server.rows(query);
  // Read the sessions first, so that none is newer than the accounts and grants by which it is judged.
  const sessions = await queryRows(`${USER_SESSIONS} ${IDLE_LAST}`);
  if (sessions.length === 0) return;
  const rows = await readOwners(session, undefined, false);
  const owners = ownersByKey(rows);
  const accounts = Map.groupBy(await readAccounts(session, rows, undefined, false), ({ name }) => name);
  const granted = new Set(
    (await queryRows(GRANTS)).map(({ user, db }) => `${user} ${db}`.replaceAll('\\', '')),
  );
  const isCutOff = (user: string, database: string): boolean =>
    waiting.some(
      (one) =>
        one.kind !== 'handOver' &&
        one.user === user &&
        (one.kind === 'lock' || one.databases.includes(database)),
    );
  const isStale = (user: string, database: string, position: number): boolean => {
    const account = accounts.get(user)?.find(({ namespace }) => namespace);
    if (!account) return !accounts.has(user) && owners.has(ownerKey('user', user));
    if (isCutOff(user, database) || (surplus && account.limit > 0 && position >= account.limit)) return true;
    const { namespace } = owners.get(ownerKey('database', database)) ?? account;
    return account.isLocked || (namespace !== account.namespace && !granted.has(`${user} ${database}`));
  };
  for (const [user, own] of Map.groupBy(sessions, (one) => String(one.user)))
    for (const [position, { id, db }] of own.entries())
      if (isStale(user, db ?? '', position)) await killSession(queryRows, Number(id));
}
