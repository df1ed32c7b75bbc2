/** Reads the settings of a running server on which promises rest (unsafe.ts), wherever they come from: an option file, SET GLOBAL or SET PERSIST. */

import { withTimeout } from '../../util/with-timeout.ts';
import { compareVersions, logStatusOf } from '../dialect.ts';
import type { BinlogSettings, ServerSettings, Values } from '../server-settings.ts';
import { serverError } from '../sql/failure.ts';
import type { MemberSession } from '../sql/member.ts';
import type { Row } from '../sql/queryable.ts';
import { quoteBytes } from '../sql/quote.ts';
import { QUERY_LOGS } from './query-logs.ts';
import { DURABLE, oldName, UNSAFE_NAMES } from './unsafe.ts';

/** No variable shows these. `log_bin` stays ON when binlog_error_action has closed the log. */
export const BINLOG_OPTIONS: readonly string[] = ['binlog_do_db', 'binlog_ignore_db', 'log_bin'];

/** The member agent notifies the operator when one of the dynamic ones changes. */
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

/** Characters of a value. */
const MOST_VALUE_CHARS = 16_000;
const text = (expression: string): string =>
  `LEFT(CONVERT(${expression} USING utf8mb4), ${MOST_VALUE_CHARS})`;

const PERSISTED =
  `SELECT VARIABLE_NAME AS name, ${text('VARIABLE_VALUE')} AS value FROM performance_schema.persisted_variables` +
  ` WHERE VARIABLE_NAME IN ('${[...new Set([...UNSAFE_NAMES, ...UNSAFE_NAMES.map(oldName)])].join("', '")}')`;

/** A follower has one filter of the operator's (src/agent/adapters/follow/channel.ts). Channels that a user has made are not ours to judge. */
const FILTERS =
  `SELECT LOWER(FILTER_NAME) AS name, ${text('FILTER_RULE')} AS value FROM (` +
  'SELECT FILTER_NAME, FILTER_RULE FROM performance_schema.replication_applier_global_filters UNION' +
  " SELECT FILTER_NAME, FILTER_RULE FROM performance_schema.replication_applier_filters WHERE CHANNEL_NAME = 'follow'" +
  " AND (FILTER_NAME, FILTER_RULE) <> ('REPLICATE_WILD_IGNORE_TABLE', 'mysql.%')) filters WHERE FILTER_RULE <> ''";

const variablesOf = (version: string): readonly string[] =>
  compareVersions(version, '8.0.26') >= 0 ? VARIABLES : VARIABLES.map(oldName);

/** One row of checksums, which change with what `readSettings` reads of variables and filters. */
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

/** Milliseconds. */
const LOG_STATUS_TIMEOUT = 250;

/**
 * Must be the last use of the session: the status of the binary log waits for a lock that a commit holds for as long as the volume is full or hangs.
 * Undefined when the server refuses a query, as a member must not count as silent for that.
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
      // the server keeps a waiting statement after we have left, and more of them would use up its connections
      binlog:
        Number(waiting) > 0
          ? undefined
          : await withTimeout(readBinlogSettings(session, logStatus), LOG_STATUS_TIMEOUT, undefined),
    };
  } catch (error) {
    if (serverError(error) === undefined) throw error;
    return undefined;
  }
}

async function readBinlogSettings({ server }: MemberSession, logStatus: string): Promise<BinlogSettings> {
  const [status] = await server.rows(logStatus);
  if (!status) return { running: { log_bin: 'OFF' }, isComplete: false };
  const [only, ignored] = [String(status.Binlog_Do_DB ?? ''), String(status.Binlog_Ignore_DB ?? '')];
  const running = { ...(only && { binlog_do_db: only }), ...(ignored && { binlog_ignore_db: ignored }) };
  if (only || !ignored) return { running, isComplete: !only };
  const databases = await server.rows(
    "SELECT 1 FROM information_schema.SCHEMATA WHERE SCHEMA_NAME NOT IN ('information_schema', 'performance_schema')" +
      ` AND INSTR(${quoteBytes(`,${ignored},`.toLowerCase())}, CAST(LOWER(CONCAT(',', SCHEMA_NAME, ',')) AS BINARY)) LIMIT 1`,
  );
  return { running, isComplete: databases.length === 0 };
}

const pairOf = ({ name, value }: Row): [string, unknown] => [String(name), value];
const valuesOf = (pairs: readonly [string, unknown][]): Values =>
  Object.fromEntries(pairs.map(([name, value]) => [name, String(value ?? '')]));
