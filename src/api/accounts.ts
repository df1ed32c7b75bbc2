/** The accounts that scripts/accounts.sh makes in every member. Their passwords are in the cluster's Secret. */
export const OPERATOR_USER = 'mysql_operator';
export const REPLICATION_USER = 'mysql_replication';
export const METRICS_USER = 'mysql_metrics';
