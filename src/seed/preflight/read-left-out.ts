/** What a user has made on the source and a copy by SQL does not carry. */

import type { Provider } from '../../mysql/source/providers.ts';
import type { Queryable } from '../../mysql/sql/queryable.ts';
import { textRows } from './read-server.ts';

/** A member has its own root at these two hosts, and its own socket account. */
const ACCOUNTS =
  "SELECT CONCAT(QUOTE(user), '@', QUOTE(host)) FROM mysql.user WHERE user = '' OR user = 'root' AND host NOT IN ('%', 'localhost')" +
  " OR user = 'mysql' AND (host, plugin) <> ('localhost', 'auth_socket') AND host NOT IN ('127.0.0.251', '::1')";

/** MySQL has no routines in `mysql`, and defines all of `sys` as one account. */
const OBJECTS =
  "SELECT CONCAT(TABLE_SCHEMA, '.', TABLE_NAME) FROM information_schema.TABLES WHERE TABLE_SCHEMA IN ('mysql', 'sys') AND TABLE_TYPE <> 'VIEW'" +
  " UNION ALL SELECT CONCAT(TABLE_SCHEMA, '.', TABLE_NAME) FROM information_schema.VIEWS WHERE TABLE_SCHEMA IN ('mysql', 'sys') AND DEFINER <> 'mysql.sys@localhost'" +
  " UNION ALL SELECT CONCAT(ROUTINE_SCHEMA, '.', ROUTINE_NAME) FROM information_schema.ROUTINES WHERE ROUTINE_SCHEMA IN ('mysql', 'sys') AND DEFINER <> 'mysql.sys@localhost'";

const SERVER_TABLE =
  /^(sys\.sys_config|mysql\.((columns|procs|proxies|tables)_priv|component|db|default_roles|(engine|server)_cost|func|(general|slow)_log|global_grants|gtid_executed|(help|innodb|replication|slave)_\w+|ndb_binlog_index|password_history|plugin|role_edges|servers|time_zone\w*|user))$/;

/** A provider has objects of its own in those schemas, which cannot be told from a customer's. */
export async function readLeftOut(db: Queryable, provider: Provider | undefined): Promise<string[]> {
  const names = async (sql: string): Promise<string[]> =>
    (await textRows(db, sql)).map(([name = '']) => name).sort();
  const accounts = await names(ACCOUNTS);
  return provider
    ? accounts
    : [...accounts, ...(await names(OBJECTS)).filter((name) => !SERVER_TABLE.test(name))];
}
