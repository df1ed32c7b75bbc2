/** SQL that the follower's agent sends both to its own server and to the source. */
import { ACCOUNTS_QUERY, parseAccounts } from '../../../mysql/source/accounts-query.ts';
import { parseSettings, SETTINGS } from '../../../mysql/source/compare-settings.ts';
import { readTenantAccountNames } from '../../../mysql/source/lock-copied-tenant-accounts.ts';
import type { Queryable, Sql } from '../../../mysql/sql/queryable.ts';
import type { Setup } from '../../tasks/follow/io-interface.ts';

export const IS_PRIMARY =
  'EXISTS (SELECT 1 FROM performance_schema.replication_group_members' +
  " WHERE MEMBER_ID = @@server_uuid AND MEMBER_ROLE = 'PRIMARY' AND MEMBER_STATE = 'ONLINE')";

export const HAS_BACKLOG =
  "EXISTS (SELECT 1 FROM performance_schema.replication_connection_status WHERE CHANNEL_NAME = 'group_replication_applier'" +
  ' AND NOT GTID_SUBSET(RECEIVED_TRANSACTION_SET, @@global.gtid_executed))';

/** An SQL expression that identifies a row of information_schema.EVENTS by its schema and name, in hex. */
export const EVENT_ID = "CONCAT(HEX(EVENT_SCHEMA), '.', HEX(EVENT_NAME))";

/** Selects a server's accounts and global settings. The explicit LIMIT overrides sql_select_limit. */
const SETUP = `${ACCOUNTS_QUERY} UNION ALL SELECT ${SETTINGS} LIMIT 18446744073709551615`;
/**
 * The timeout for reading accounts and settings. Ten thousand accounts cost a server most of a second of CPU
 * time.
 */
const SETUP_TIMEOUT_MS = 30_000;

export async function readSetup(sql: Sql & Queryable): Promise<Setup> {
  const lines = (await sql.rows(SETUP, SETUP_TIMEOUT_MS)).map(({ line }) => line ?? '');
  const isSettings = (line: string) => line.startsWith('{');
  const tenants = new Set((await readTenantAccountNames(sql)).map((user) => `${user}@%`));
  return {
    accounts: { ...parseAccounts(lines.filter((line) => !isSettings(line))), tenants },
    settings: parseSettings(lines.find(isSettings) ?? ''),
  };
}
