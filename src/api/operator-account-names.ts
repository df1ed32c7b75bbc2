/** The names of the MySQL accounts and the table that the operator keeps for its own use. */

/**
 * The reconciler's MySQL account. scripts/lib/accounts.sh creates this account and the next two in every
 * member. Their passwords are in the Secret `<name>-credentials`.
 */
export const OPERATOR_USER = 'mysql_operator';
export const REPLICATION_USER = 'mysql_replication';
export const METRICS_USER = 'mysql_metrics';
/**
 * The pooler's MySQL account, which exists only for spec.pooler. Unlike the operator's other accounts, it is
 * created on the primary and replicates through the binary log.
 */
export const POOLER_USER = 'mysql_pooler';

/**
 * The loopback address from which the agent connects when it tests root's password. Idle detection ignores
 * logins from this address, so that the test does not count as client activity.
 */
export const ROOT_CHECK_ADDRESS = '127.0.0.250';

/**
 * The schema of the table that records which namespace owns each tenant database and account. The table
 * exists only on servers that have had a MysqlDatabase.
 */
export const OWNERS_SCHEMA = 'mysql_operator';
export const OWNERS_TABLE = 'owners';
