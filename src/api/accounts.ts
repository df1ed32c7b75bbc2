/** The accounts that scripts/lib/accounts.sh makes in every member. Their passwords are in the cluster's Secret. */
export const OPERATOR_USER = 'mysql_operator';
export const REPLICATION_USER = 'mysql_replication';
export const METRICS_USER = 'mysql_metrics';
/** Unlike those, it is made through the binary log, and only for spec.pooler. */
export const POOLER_USER = 'mysql_pooler';

/** The agent checks root's password from this source address, by which it knows that the connection is no client's. */
export const ROOT_CHECK_ADDRESS = '127.0.0.250';

/** The table that records which namespace owns what. Only a server that has had a MysqlDatabase has it. */
export const OWNERS_SCHEMA = 'mysql_operator';
export const OWNERS_TABLE = 'owners';
