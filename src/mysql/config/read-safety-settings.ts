/**
 * Reads the settings of a running server that can lose writes or reduce durability (unsafe-settings.ts),
 * whether they come from an option file, SET GLOBAL or SET PERSIST.
 */

import { withTimeout } from '../../util/with-timeout.ts';
import { compareVersions, logStatusOf } from '../dialect-for-version.ts';
import type { BinlogSettings, ServerSettings, SettingValues } from '../server-settings-types.ts';
import { serverError } from '../sql/classify-errors.ts';
import type { MemberSession } from '../sql/member-session.ts';
import type { Row } from '../sql/queryable.ts';
import { quoteBytes } from '../sql/quote.ts';
import { QUERY_LOGS } from './query-log-limits.ts';
import { DURABLE, oldName, UNSAFE_NAMES } from './unsafe-settings.ts';

/**
 * The options that must be read from the binary log status, because no variable shows their state. The
 * variable `log_bin` stays ON after binlog_error_action has closed the log.
 */
export const BINLOG_OPTIONS: readonly string[] = ['binlog_do_db', 'binlog_ignore_db', 'log_bin'];

/**
 * The global variables that `readSettings` reads. The agent notifies the reconciler when one of them changes.
 */
export const VARIABLES: readonly string[] = [
  'binlog_error_action',
  'binlog_format',
  'default_storage_engine',
  'gtid_mode',
  'init_connect',
  'init_replica',
  'innodb_force_recovery',
  'log_output',
  'log_replica_updates',
  'replica_exec_mode',
  'replica_skip_errors',
  'replica_type_conversions',
  ...Object.keys(DURABLE),
  ...QUERY_LOGS,
];

/** The maximum number of characters to read of one setting's value. */
const MAX_VALUE_CHARS = 16_000;
const text = (expression: string): string => `LEFT(CONVERT(${expression} USING utf8mb4), ${MAX_VALUE_CHARS})`;

const PERSISTED =
  `SELECT VARIABLE_NAME AS name, ${text('VARIABLE_VALUE')} AS value FROM performance_schema.persisted_variables` +
  ` WHERE VARIABLE_NAME IN ('${[...new Set([...UNSAFE_NAMES, ...UNSAFE_NAMES.map(oldName)])].join("', '")}')`;

/**
 * Lists the global replication filters and those of the `follow` channel, except for the filter that the
 * operator sets itself (src/agent/adapters/follow/channel.ts). Channels that a user has created are ignored.
 */
const FILTERS =
  `SELECT LOWER(FILTER_NAME) AS name, ${text('FILTER_RULE')} AS value FROM (` +
  'SELECT FILTER_NAME, FILTER_RULE FROM performance_schema.replication_applier_global_filters UNION' +
  " SELECT FILTER_NAME, FILTER_RULE FROM performance_schema.replication_applier_filters WHERE CHANNEL_NAME = 'follow'" +
  " AND (FILTER_NAME, FILTER_RULE) <> ('REPLICATE_WILD_IGNORE_TABLE', 'mysql.%')) filters WHERE FILTER_RULE <> ''";

const variablesOf = (version: string): readonly string[] =>
  compareVersions(version, '8.0.26') >= 0 ? VARIABLES : VARIABLES.map(oldName);

/**
 * Returns a query for one row of checksums, which change when a variable that `readSettings` reads changes,
 * or the rule of a replication filter. They do not cover the kind of a filter.
 */
export function settingsDigestQuery(version: string): string {
  const running = variablesOf(version).map((name) => `@@global.${name}`);
  const query = `SELECT CRC32(CONCAT_WS(',', ${running.join(', ')})) AS running`;
  if (compareVersions(version, '8.0.0') < 0) return query;
  return (
    `${query}, (SELECT SUM(CRC32(CONCAT(VARIABLE_NAME, VARIABLE_VALUE))) FROM performance_schema.persisted_variables) AS persisted,` +
    ' (SELECT SUM(CRC32(FILTER_RULE)) FROM performance_schema.replication_applier_global_filters) AS filters,' +
    " (SELECT SUM(CRC32(FILTER_RULE)) FROM performance_schema.replication_applier_filters WHERE FILTER_RULE <> 'mysql.%') AS channels"
  );
}

/** How long to wait for the binary log status, in milliseconds. */
const LOG_STATUS_TIMEOUT_MS = 250;

/**
 * Reads the server's settings. Returns undefined if the server rejects a query, so that the member is not
 * considered unreachable for that.
 *
 * This must be the last use of the session, which may be left blocked: reading the binary log status needs a
 * lock that a commit holds for as long as the volume is full or hangs.
 */
export async function readSettings(session: MemberSession): Promise<ServerSettings | undefined> {
  const { server, version } = session;
  const atLeast = (since: string): boolean => compareVersions(version, since) >= 0;
  const logStatus = logStatusOf(version);
  const columns = variablesOf(version).map((name) => `${text(`@@global.${name}`)} AS ${name}`);
  try {
    const [[{ waiting, ...variables } = {}], persisted, filters] = await Promise.all([
      server.rows(
        `SELECT ${columns.join(', ')}, (SELECT COUNT(*) FROM performance_schema.threads` +
          ` WHERE PROCESSLIST_COMMAND = 'Query' AND PROCESSLIST_INFO = '${logStatus}') AS waiting`,
      ),
      atLeast('8.0.0') ? server.rows(PERSISTED) : [],
      atLeast('8.0.0') ? server.rows(FILTERS) : [],
    ]);
    if (waiting === undefined) return undefined;
    return {
      running: { ...valuesOf(Object.entries(variables)), ...valuesOf(filters.map(pairOf)) },
      persisted: valuesOf(persisted.map(pairOf)),
      // Skip the binary log status if an earlier query for it is still blocked. Such a query outlives its
      // client, so more of them would use up the server's connections.
      binlog:
        Number(waiting) > 0
          ? undefined
          : await withTimeout(readBinlogSettings(session, logStatus), LOG_STATUS_TIMEOUT_MS, undefined),
    };
  } catch (error) {
    if (serverError(error) === undefined) throw error;
    return undefined;
  }
}

async function readBinlogSettings({ server }: MemberSession, logStatus: string): Promise<BinlogSettings> {
  const [status] = await server.rows(logStatus);
  if (!status) return { running: { log_bin: 'OFF' }, isComplete: false };
  const only = String(status.Binlog_Do_DB ?? '');
  const ignored = String(status.Binlog_Ignore_DB ?? '');
  const running = { ...(only && { binlog_do_db: only }), ...(ignored && { binlog_ignore_db: ignored }) };
  if (only || !ignored) return { running, isComplete: !only };
  const databases = await server.rows(
    "SELECT 1 FROM information_schema.SCHEMATA WHERE SCHEMA_NAME NOT IN ('information_schema', 'performance_schema')" +
      ` AND INSTR(${quoteBytes(`,${ignored},`.toLowerCase())}, CAST(LOWER(CONCAT(',', SCHEMA_NAME, ',')) AS BINARY)) LIMIT 1`,
  );
  return { running, isComplete: databases.length === 0 };
}

const pairOf = ({ name, value }: Row): [string, unknown] => [String(name), value];
const valuesOf = (pairs: readonly [string, unknown][]): SettingValues =>
  Object.fromEntries(pairs.map(([name, value]) => [name, String(value ?? '')]));
