/**
 * Reads the roles that are active when a user logs in, and their privileges (MySQL manual, "Using Roles"). A
 * role that the user would first have to activate with SET ROLE does not count, since applications rarely do.
 */
import { jsonIn, type Row, type Sql } from '../sql/queryable.ts';
import type { Grantee } from './effective-privileges.ts';
import { isAmong, SERVER_FLAGS } from './grant-table-expressions.ts';
import { grantQueriesFor, privilegesIn } from './read-live-accounts.ts';

/** The columns for the settings that activate roles. MySQL 9.5 added activate_mandatory_roles. */
export const ROLE_SETTINGS =
  '@@global.mandatory_roles AS mandatory, @@global.activate_all_roles_on_login AS activatesAll /*!90500 , @@global.activate_mandatory_roles AS activatesMandatory */';

/** An SQL condition for the rows of all roles. It may also select other accounts with a similar name. */
export const MAY_BE_ROLE =
  '(User IN (SELECT FROM_USER FROM mysql.role_edges) OR LOCATE(CAST(User AS BINARY), CAST(@@global.mandatory_roles AS BINARY)))';

/** Returns the key of an account or role in a map. Only the host is compared without regard to case. */
const keyOf = (user: unknown, host: unknown): string => `${user}@${String(host).toLowerCase()}`;

const NAME = /`[^`]*`|'[^']*'|"[^"]*"|[^\s,@]+/.source;
const ROLE = new RegExp(`(${NAME})(?:@(${NAME}))?`, 'g');
const unquoted = (name: string): string => name.replace(/^([`'"])(.*)\1$/s, '$2');

/** Returns the keys of the roles in a value of mandatory_roles, such as "reader, `auditor`@`%`". */
const parseRoles = (list: string): string[] =>
  Array.from(list.matchAll(ROLE), ([, user = '', host = '%']) => keyOf(unquoted(user), unquoted(host)));

/** Returns the active roles of each account `user@%`, by user name. They include the roles of those roles. */
export async function readActiveRoles(
  server: Sql,
  users: readonly string[],
): Promise<ReadonlyMap<string, readonly Grantee[]>> {
  const [[settings] = [], edges = [], defaults = []] = await Promise.all(
    [
      `SELECT ${ROLE_SETTINGS}`,
      'SELECT TO_USER AS user, TO_HOST AS host, FROM_USER AS role, FROM_HOST AS roleHost FROM mysql.role_edges',
      `SELECT USER AS user, HOST AS host, DEFAULT_ROLE_USER AS role, DEFAULT_ROLE_HOST AS roleHost FROM mysql.default_roles WHERE ${isAmong(users)}`,
    ].map((query) => server.rows(query)),
  );
  const mandatory = parseRoles(settings?.mandatory ?? '');
  if (edges.length + mandatory.length === 0) return new Map();
  const [grantedTo, defaultsOf] = [rolesByAccount(edges), rolesByAccount(defaults)];
  const isActivated = (account: string, role: string): boolean =>
    settings?.activatesAll === '1' ||
    defaultsOf(account).includes(role) ||
    (settings?.activatesMandatory === '1' && mandatory.includes(role));
  const activeRolesOf = (account: string): string[] => {
    const roles = new Set([...grantedTo(account), ...mandatory].filter((role) => isActivated(account, role)));
    // The loop also visits the roles that it adds, so it finds nested roles at any depth.
    for (const role of roles) for (const nested of grantedTo(role)) roles.add(nested);
    return [...roles];
  };
  const grantees = await readRoles(server);
  return new Map(
    users.map((user) => [user, activeRolesOf(keyOf(user, '%')).flatMap((role) => grantees.get(role) ?? [])]),
  );
}

const byAccount = (rows: readonly Row[]): Map<string, Row[]> =>
  Map.groupBy(rows, ({ user, host }) => keyOf(user, host));

/** Returns a function that gives the keys of the roles that the rows list for an account. */
function rolesByAccount(rows: readonly Row[]): (account: string) => string[] {
  const grouped = byAccount(rows);
  return (account) => grouped.get(account)?.map(({ role, roleHost }) => keyOf(role, roleHost)) ?? [];
}

/** Reads the privileges of all roles, by their keys. */
async function readRoles(server: Sql): Promise<Map<string, Grantee>> {
  const queries = [
    `SELECT User AS user, Host AS host, '*.*' AS level, ${SERVER_FLAGS} AS flags, User_attributes->'$.Restrictions' AS restrictions FROM mysql.user WHERE ${MAY_BE_ROLE}`,
    ...grantQueriesFor(MAY_BE_ROLE),
  ];
  const rows = await Promise.all(queries.map((query) => server.rows(query)));
  return new Map(
    Array.from(byAccount(rows.flat()), ([role, own]) => [
      role,
      {
        privileges: privilegesIn(own),
        restrictions: jsonIn<Grantee['restrictions']>(own[0]?.restrictions) ?? [],
      },
    ]),
  );
}
