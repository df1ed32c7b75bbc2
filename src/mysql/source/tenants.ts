/**
 * The accounts of MysqlDatabases on a copy. No later lock, revoke or rotation of the source reaches them, so
 * they are locked until the copy is writable. The reconciler then sets them from their records.
 */
import { OWNERS_SCHEMA, OWNERS_TABLE } from '../../api/accounts.ts';
import { MARK } from '../accounts/owners.ts';
import type { Queryable } from '../sql/queryable.ts';
import { quoteText } from '../sql/quote.ts';

const TIMEOUT_MS = 30_000;

const FIND_OWNERS = `SELECT 1 FROM information_schema.TABLES WHERE TABLE_SCHEMA = '${OWNERS_SCHEMA}' AND TABLE_NAME = '${OWNERS_TABLE}'`;

/** The same accounts as in accounts/owners.ts and scripts/job/adopt.sh. */
const TENANTS =
  `SELECT User FROM mysql.user JOIN ${OWNERS_SCHEMA}.${OWNERS_TABLE} ON kind = 'user' AND User = name AND Host = '%'` +
  " WHERE (account IS NOT NULL OR User_attributes->'$.metadata.mysqlDatabase' IS NOT NULL)";

/** The user names of tenants' accounts, all at `%`. `condition` may use the columns of both tables. */
export async function readTenants(db: Queryable, condition = 'TRUE'): Promise<string[]> {
  if ((await db.query(FIND_OWNERS, TIMEOUT_MS)).length === 0) return [];
  return (await db.query(`${TENANTS} AND ${condition}`, TIMEOUT_MS)).map(String);
}

/** Renews the mark too: a user can remove its own, and the record goes when the source drops the account. */
export const lockTenants = (users: readonly string[]): string =>
  `ALTER USER IF EXISTS ${users.map((user) => `${quoteText(user)}@'%'`)} ACCOUNT LOCK ${MARK}`;
