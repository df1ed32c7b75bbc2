/**
 * Computes a checksum of everything that the comparison of accounts depends on. The primary's agent polls it
 * to notice drift, and the reconciler compares the accounts only if it has changed.
 */
import { hash } from 'node:crypto';
import { OPERATOR_USER } from '../../api/operator-account-names.ts';
import { jsonIn, type Sql } from '../sql/queryable.ts';
import { quoteText } from '../sql/quote.ts';
import { isTableLevel } from './privileges.ts';
import { DATABASE_FLAGS, EXPIRES_AT, EXPIRY, readMissingTables, SERVER_FLAGS } from './read-live-accounts.ts';

/** Selects the users whose account the operator has set up, for spec.users or for a MysqlDatabase. */
const MANAGED_USERS = `SELECT User FROM mysql.user WHERE JSON_CONTAINS_PATH(User_attributes, 'one', '$.metadata.given', '$.metadata.mysqlDatabase')`;

const COLUMNS: Readonly<Record<string, string>> = {
  user: `account_locked, max_user_connections, plugin, HEX(authentication_string), ssl_type, ${EXPIRES_AT}, ${EXPIRY}, ${SERVER_FLAGS}, User_attributes`,
  db: `Db, ${DATABASE_FLAGS}`,
  tables_priv: 'Db, Table_name, Table_priv',
  global_grants: 'PRIV',
};

/** Selects the levels of the grants that are not made yet, from the record in `applied-users-record.ts`. */
const PENDING_LEVELS = `SELECT User_attributes->>'$.metadata.accounts.users[*].pending[*].on' FROM mysql.user WHERE User = '${OPERATOR_USER}' AND Host = '%'`;

/**
 * Returns the checksum for these users, or by default for all whose account the operator has set up. By
 * default the result is '' if there is no such account.
 */
export async function readAccountsChecksum(server: Sql, users?: readonly string[]): Promise<string> {
  // The empty name selects anonymous accounts, which shadow every user.
  const isSelected = users
    ? `User IN (${['', ...users].map(quoteText)})`
    : `(User = '' OR User IN (SELECT User FROM managed))`;
  const sums = Object.entries(COLUMNS).map(
    ([table, columns]) =>
      `(SELECT SUM(CRC32(CONCAT_WS(' ', User, Host, ${columns}))) FROM mysql.${table} WHERE ${isSelected}) AS sum_${table}`,
  );
  const [row] = await server.rows(
    `${users ? '' : `WITH managed AS (${MANAGED_USERS} GROUP BY User)`} SELECT ${sums}, (${PENDING_LEVELS}) AS pending,
      @@global.partial_revokes AS literal, (SELECT COUNT(*) FROM information_schema.PLUGINS WHERE PLUGIN_TYPE = 'AUTHENTICATION' AND PLUGIN_STATUS = 'ACTIVE') AS plugins`,
  );
  if (!users && !row?.sum_user) return '';
  const missing = await readMissingTables(
    server,
    (jsonIn<string[]>(row?.pending) ?? []).filter(isTableLevel),
  );
  return hash('sha256', JSON.stringify([row, [...missing]])).slice(0, 16);
}
