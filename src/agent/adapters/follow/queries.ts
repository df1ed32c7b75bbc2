/** SQL that the follower's agent sends both to its own server and to the source. */
import type { Accounts } from '../../tasks/follow/port.ts';
import type { Sql } from '../sql.ts';

export const IS_PRIMARY =
  'EXISTS (SELECT 1 FROM performance_schema.replication_group_members' +
  " WHERE MEMBER_ID = @@server_uuid AND MEMBER_ROLE = 'PRIMARY' AND MEMBER_STATE = 'ONLINE')";

export const HAS_BACKLOG =
  "EXISTS (SELECT 1 FROM performance_schema.replication_connection_status WHERE CHANNEL_NAME = 'group_replication_applier'" +
  ' AND NOT GTID_SUBSET(RECEIVED_TRANSACTION_SET, @@global.gtid_executed))';

/** An expression on information_schema.EVENTS. */
export const EVENT_ID = "CONCAT(HEX(EVENT_SCHEMA), '.', HEX(EVENT_NAME))";

/** Not ours, and not those with which a provider runs its service. The seed copies these (scripts/job/source.sh). */
export const USER_ACCOUNTS =
  "user NOT IN ('', 'root', 'mysql', 'mysql_operator', 'mysql_replication', 'mysql_metrics')" +
  " AND NOT REGEXP_LIKE(CONVERT(user USING utf8mb4), '^(mysql[.]|rds.*admin|cloudsql(?!superuser)|azure_superuser)')";
export const PASSWORD_PLUGINS = "'caching_sha2_password', 'sha256_password', 'mysql_native_password'";

export async function readAccounts(sql: Sql): Promise<Accounts> {
  const rows = await sql.rows(
    "SELECT CONCAT(user, '@', host) AS name, CRC32(authentication_string) AS checksum FROM mysql.user" +
      ` WHERE ${USER_ACCOUNTS} AND plugin IN (${PASSWORD_PLUGINS}) AND authentication_string <> '' ORDER BY 1`,
  );
  return new Map(rows.map(({ name, checksum }) => [name ?? '', checksum ?? '']));
}
