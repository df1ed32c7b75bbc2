/**
 * Computes a checksum of all the server state that the comparison of accounts with the spec reads. The
 * primary's agent polls it to notice changes by SQL, and the reconciler repeats the comparison only if the
 * checksum has changed.
 */
import { hash } from 'node:crypto';
import { OPERATOR_USER } from '../../api/operator-account-names.ts';
import { jsonIn, type Sql } from '../sql/queryable.ts';
import {
  DATABASE_FLAGS,
  EXPIRES_AT,
  EXPIRY,
  HAS_NARROWER_HOST,
  isAmong,
  SERVER_FLAGS,
} from './grant-table-expressions.ts';
import { isTableLevel } from './privileges.ts';
import { MAY_BE_ROLE, ROLE_SETTINGS } from './read-active-roles.ts';
import { DEFAULT_PLUGIN, readMissingTables, readPlugins } from './read-live-accounts.ts';

/** Returns an SQL expression for a part of `AppliedAccounts`, the record in the operator's own account. */
const recorded = (path: string): string =>
  `(SELECT User_attributes->>'$.metadata.accounts.${path}' FROM mysql.user WHERE User = '${OPERATOR_USER}' AND Host = '%')`;

/**
 * A query for the names of the users that the operator manages: `marked` are those whose account has one of
 * its attributes, and `declared` are those in `AppliedAccounts`. Both are needed, because an account that was
 * dropped and created again by SQL has lost its attribute.
 */
const MANAGED_USERS = `SELECT CAST(JSON_ARRAYAGG(User) AS CHAR) AS marked, ${recorded('users[*].name')} AS declared FROM mysql.user
  WHERE JSON_CONTAINS_PATH(User_attributes, 'one', '$.metadata.given', '$.metadata.mysqlDatabase')`;

/** The columns that the checksum covers, by grant table. */
const COLUMNS: Readonly<Record<string, string>> = {
  user: `account_locked, max_user_connections, plugin, HEX(authentication_string), ssl_type, ${EXPIRES_AT}, ${EXPIRY}, ${SERVER_FLAGS}, User_attributes`,
  db: `Db, ${DATABASE_FLAGS}`,
  tables_priv: 'Db, Table_name, Table_priv',
  global_grants: 'PRIV',
};

/** Returns one SQL column for each grant table, with a checksum of the selected rows. */
const sumsOf = (isSelected: string): string[] =>
  Object.entries(COLUMNS).map(
    ([table, columns]) =>
      `(SELECT SUM(CRC32(CONCAT_WS(' ', User, Host, ${columns}))) FROM mysql.${table} WHERE ${isSelected}) AS sum_${table}`,
  );

/** Returns a query for checksums of all that decides which privileges the selected users have from roles. */
const rolesQuery = (isSelected: string): string => `SELECT ${ROLE_SETTINGS}, ${sumsOf(MAY_BE_ROLE)},
  (SELECT SUM(CRC32(CONCAT_WS(' ', FROM_USER, FROM_HOST, TO_USER, TO_HOST))) FROM mysql.role_edges) AS edges,
  (SELECT SUM(CRC32(CONCAT_WS(' ', USER, HOST, DEFAULT_ROLE_USER, DEFAULT_ROLE_HOST))) FROM mysql.default_roles WHERE ${isSelected}) AS defaults`;

/** Returns the checksum for the accounts of these users. */
export async function readAccountsChecksum(server: Sql, users: readonly string[]): Promise<string> {
  const isSelected = isAmong(users);
  const [{ hasRoles, hasOtherHosts, ...row } = {}] = await server.rows(
    `SELECT ${sumsOf(isSelected)}, ${recorded('users[*].pending[*].on')} AS pending, @@global.partial_revokes AS literal,
      EXISTS (SELECT 1 FROM mysql.user WHERE ${isSelected} AND plugin <> '${DEFAULT_PLUGIN}') AS unusual,
      EXISTS (SELECT 1 FROM mysql.user WHERE ${isSelected} AND ${HAS_NARROWER_HOST}) AS hasOtherHosts,
      @@global.mandatory_roles <> '' OR EXISTS (SELECT 1 FROM (SELECT TO_USER AS User FROM mysql.role_edges) e WHERE ${isSelected}) AS hasRoles`,
  );
  // These parts are left out where they do not apply, so that stored checksums stay valid after an upgrade.
  //
  // Legacy (data of 4e1b551): That release reports every account for another host as a loss of access, so the
  // checksum of such users differs from that release's, and they are compared again.
  const optional = [
    ...(Number(hasRoles) === 1 ? await server.rows(rolesQuery(isSelected)) : []),
    ...(Number(hasOtherHosts) === 1 ? ['other hosts'] : []),
  ];
  const plugins = Number(row.unusual) === 1 ? await readPlugins(server) : [];
  const missing = await readMissingTables(server, (jsonIn<string[]>(row.pending) ?? []).filter(isTableLevel));
  return hash('sha256', JSON.stringify([row, plugins, [...missing], ...optional])).slice(0, 16);
}

/** Returns the users whose account records privileges that were copied from grants with wildcards. */
export async function readUsersWithCopies(server: Sql): Promise<string[]> {
  const rows = await server.rows(
    "SELECT User AS user FROM mysql.user WHERE Host = '%' AND JSON_LENGTH(User_attributes, '$.metadata.given.copied') > 0",
  );
  return rows.map(({ user }) => String(user));
}

/**
 * Returns the checksum that the reconciler watches, or '' if there is no account to watch. It covers the
 * users of spec.users, and the former ones that still have copied privileges (see
 * end-copies-of-former-users.ts).
 */
export async function readDeclaredChecksum(server: Sql, declared: readonly string[]): Promise<string> {
  const users = new Set([...declared, ...(await readUsersWithCopies(server))]);
  return users.size > 0 ? readAccountsChecksum(server, [...users]) : '';
}

/** Returns the checksum for all accounts of spec.users and of MysqlDatabases, or '' if there are none. */
export async function readManagedChecksum(server: Sql): Promise<string> {
  const [row] = await server.rows(MANAGED_USERS);
  const users = new Set([row?.marked, row?.declared].flatMap((list) => jsonIn<string[]>(list) ?? []));
  return users.size > 0 ? readAccountsChecksum(server, [...users]) : '';
}

/**
 * Returns a value that is cheaper to read than the checksum, so that the agent can skip the checksum while
 * this value stays the same. It misses only a change of accounts that bypasses the binary log.
 */
export async function readAccountsStamp(server: Sql): Promise<string> {
  const expiring = `SELECT SUM(CRC32(CONCAT(User, ${EXPIRY}))) FROM mysql.user`;
  const [row] = await server.rows(
    `SELECT CRC32(@@global.gtid_executed) AS gtids, @@global.partial_revokes AS literal, @@global.default_password_lifetime AS days, ${ROLE_SETTINGS}, (${expiring}) AS expiring`,
  );
  return JSON.stringify(row);
}
