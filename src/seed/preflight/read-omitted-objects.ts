/** Finds the accounts and objects that a user has created on the source and that a copy by SQL omits. */

import type { Provider } from '../../mysql/source/cloud-provider-accounts-and-schemas.ts';
import type { Queryable } from '../../mysql/sql/queryable.ts';
import { textRows } from './read-source-and-target-settings.ts';

/**
 * A query for the omitted accounts: anonymous ones, and those named `root` or `mysql`. It skips the root and
 * socket accounts that every member has anyway.
 */
const ACCOUNTS =
  "SELECT CONCAT(QUOTE(user), '@', QUOTE(host)) FROM mysql.user WHERE user = '' OR user = 'root' AND host NOT IN ('%', 'localhost')" +
  " OR user = 'mysql' AND (host, plugin) <> ('localhost', 'auth_socket') AND host NOT IN ('127.0.0.251', '::1')";

/**
 * A query for the tables in `mysql` and `sys`, and the views and routines that users added there. MySQL ships
 * no routines in `mysql`, and defines all of `sys` as mysql.sys.
 */
const OBJECTS =
  "SELECT CONCAT(TABLE_SCHEMA, '.', TABLE_NAME) FROM information_schema.TABLES WHERE TABLE_SCHEMA IN ('mysql', 'sys') AND TABLE_TYPE <> 'VIEW'" +
  " UNION ALL SELECT CONCAT(TABLE_SCHEMA, '.', TABLE_NAME) FROM information_schema.VIEWS WHERE TABLE_SCHEMA IN ('mysql', 'sys') AND DEFINER <> 'mysql.sys@localhost'" +
  " UNION ALL SELECT CONCAT(ROUTINE_SCHEMA, '.', ROUTINE_NAME) FROM information_schema.ROUTINES WHERE ROUTINE_SCHEMA IN ('mysql', 'sys') AND DEFINER <> 'mysql.sys@localhost'";

const SERVER_TABLE =
  /^(sys\.sys_config|mysql\.((columns|procs|proxies|tables)_priv|component|db|default_roles|(engine|server)_cost|func|(general|slow)_log|global_grants|gtid_executed|(help|innodb|replication|slave)_\w+|ndb_binlog_index|password_history|plugin|role_edges|servers|time_zone\w*|user))$/;

/**
 * Returns the names of the omitted accounts and objects. For a managed service it returns only accounts,
 * because the provider's objects in `mysql` and `sys` cannot be distinguished from the user's.
 */
export async function readOmittedObjects(db: Queryable, provider: Provider | undefined): Promise<string[]> {
  const names = async (sql: string): Promise<string[]> =>
    (await textRows(db, sql)).map(([name = '']) => name).sort();
  const accounts = await names(ACCOUNTS);
  return provider
    ? accounts
    : [...accounts, ...(await names(OBJECTS)).filter((name) => !SERVER_TABLE.test(name))];
}
