/**
 * Computes a checksum of everything that the comparison of accounts depends on. The primary's agent polls it
 * to notice drift, and the reconciler compares the accounts only if it has changed.
 */
import { hash } from 'node:crypto';
import { OPERATOR_USER } from '../../api/operator-account-names.ts';
import { jsonIn, type Sql } from '../sql/queryable.ts';
import { isTableLevel } from './privileges.ts';
import {
  DATABASE_FLAGS,
  DEFAULT_PLUGIN,
  EXPIRES_AT,
  EXPIRY,
  isAmong,
  readMissingTables,
  readPlugins,
  SERVER_FLAGS,
} from './read-live-accounts.ts';

/** Returns an SQL expression for a part of `AppliedAccounts`, the record in the operator's own account. */
const recorded = (path: string): string =>
  `(SELECT User_attributes->>'$.metadata.accounts.${path}' FROM mysql.user WHERE User = '${OPERATOR_USER}' AND Host = '%')`;

/**
 * Selects the users whose account has the operator's attribute, and those in its record. An account that was
 * dropped and created again by SQL is only among the latter.
 */
const MANAGED_USERS = `SELECT CAST(JSON_ARRAYAGG(User) AS CHAR) AS marked, ${recorded('users[*].name')} AS declared FROM mysql.user
  WHERE JSON_CONTAINS_PATH(User_attributes, 'one', '$.metadata.given', '$.metadata.mysqlDatabase')`;

const COLUMNS: Readonly<Record<string, string>> = {
  user: `account_locked, max_user_connections, plugin, HEX(authentication_string), ssl_type, ${EXPIRES_AT}, ${EXPIRY}, ${SERVER_FLAGS}, User_attributes`,
  db: `Db, ${DATABASE_FLAGS}`,
  tables_priv: 'Db, Table_name, Table_priv',
  global_grants: 'PRIV',
};

/** Returns the checksum for the accounts of these users. */
export async function readAccountsChecksum(server: Sql, users: readonly string[]): Promise<string> {
  const isSelected = isAmong(users);
  const sums = Object.entries(COLUMNS).map(
    ([table, columns]) =>
      `(SELECT SUM(CRC32(CONCAT_WS(' ', User, Host, ${columns}))) FROM mysql.${table} WHERE ${isSelected}) AS sum_${table}`,
  );
  const [row] = await server.rows(
    `SELECT ${sums}, ${recorded('users[*].pending[*].on')} AS pending, @@global.partial_revokes AS literal,
      EXISTS (SELECT 1 FROM mysql.user WHERE ${isSelected} AND plugin <> '${DEFAULT_PLUGIN}') AS unusual`,
  );
  const plugins = Number(row?.unusual) === 1 ? await readPlugins(server) : [];
  const missing = await readMissingTables(
    server,
    (jsonIn<string[]>(row?.pending) ?? []).filter(isTableLevel),
  );
  return hash('sha256', JSON.stringify([row, plugins, [...missing]])).slice(0, 16);
}

/** Returns the checksum for all accounts of spec.users and of MysqlDatabases, or '' if there are none. */
export async function readManagedChecksum(server: Sql): Promise<string> {
  const [row] = await server.rows(MANAGED_USERS);
  const users = new Set([row?.marked, row?.declared].flatMap((list) => jsonIn<string[]>(list) ?? []));
  return users.size > 0 ? readAccountsChecksum(server, [...users]) : '';
}

/**
 * Returns a value that is cheaper to read than the checksum, and changes at least whenever that does, except
 * after a change without the binary log.
 */
export async function readAccountsStamp(server: Sql): Promise<string> {
  const expiring = `SELECT SUM(CRC32(CONCAT(User, ${EXPIRY}))) FROM mysql.user`;
  const [row] = await server.rows(
    `SELECT CRC32(@@global.gtid_executed) AS gtids, @@global.partial_revokes AS literal, @@global.default_password_lifetime AS days, (${expiring}) AS expiring`,
  );
  return JSON.stringify(row);
}
