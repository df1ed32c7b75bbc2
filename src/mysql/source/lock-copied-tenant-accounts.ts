/**
 * Finds and locks the accounts of tenants on a copy of another Mysql. Later locks, revokes and password
 * rotations on the source do not reach the copy, so the accounts stay locked until it is writable. The
 * reconciler then sets them from the tenants' records.
 */
import { OWNERS_SCHEMA, OWNERS_TABLE } from '../../api/operator-account-names.ts';
import { TENANT_ATTRIBUTE } from '../accounts/tenant-owners-table.ts';
import type { Queryable } from '../sql/queryable.ts';
import { quoteText } from '../sql/quote.ts';

const TIMEOUT_MS = 30_000;

const FIND_OWNERS = `SELECT 1 FROM information_schema.TABLES WHERE TABLE_SCHEMA = '${OWNERS_SCHEMA}' AND TABLE_NAME = '${OWNERS_TABLE}'`;

/**
 * A query for the user names of tenants. It must select the same accounts as accounts/tenant-owners-table.ts
 * and scripts/job/adopt.sh.
 */
const TENANTS =
  `SELECT User FROM mysql.user JOIN ${OWNERS_SCHEMA}.${OWNERS_TABLE} ON kind = 'user' AND User = name AND Host = '%'` +
  " WHERE (account IS NOT NULL OR User_attributes->'$.metadata.mysqlDatabase' IS NOT NULL)";

/**
 * Returns the user names of the tenants' accounts, which all have the host `%`. `condition` may use the
 * columns of mysql.user and of the owners table.
 */
export async function readTenantAccountNames(db: Queryable, condition = 'TRUE'): Promise<string[]> {
  if ((await db.query(FIND_OWNERS, TIMEOUT_MS)).length === 0) return [];
  return (await db.query(`${TENANTS} AND ${condition}`, TIMEOUT_MS)).map(String);
}

/**
 * Returns the statement that locks the tenants' accounts, and sets the attribute that identifies each as a
 * tenant's. A user may have removed that attribute. It is the only identification left once the source drops
 * the account, because only the change of the owners table replicates.
 */
export const lockTenantAccountsSql = (users: readonly string[]): string =>
  `ALTER USER IF EXISTS ${users.map((user) => `${quoteText(user)}@'%'`)} ACCOUNT LOCK ${TENANT_ATTRIBUTE}`;
