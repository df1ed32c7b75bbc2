/**
 * Reads the DDL counters and scans the table definitions. The server aggregates the definitions, so the agent
 * receives only a summary.
 */

import { toHex } from '../../../mysql/agent-protocol/hex.ts';
import { definitions, incompatible } from '../../../mysql/agent-protocol/table-check-codecs.ts';
import { ddlCountIn, showDdlCounters } from '../../../mysql/report/ddl-counters.ts';
import { SYSTEM_SCHEMAS } from '../../../mysql/sql/catalog.ts';
import type { Row } from '../../../mysql/sql/queryable.ts';
import { quoteText } from '../../../mysql/sql/quote.ts';
import type { TableScan, TablesPort } from '../../tasks/tables/rescan-after-ddl.ts';
import type { PodContext } from '../shared-dependencies.ts';

/** The timeout of a scan of the table definitions. A million tables take minutes. */
export const SCAN_TIMEOUT_MS = 3_600_000;

const EXECUTED = 'SELECT @@global.gtid_executed AS executed';
const LOG_WRITTEN = 'Error_log_latest_write';
const ROLLBACKS = 'Handler_rollback';
const OPTIMIZATIONS = 'Com_optimize';
const COUNTERS = `${EXECUTED}; ${showDdlCounters(LOG_WRITTEN, ROLLBACKS, OPTIMIZATIONS)}`;
const DDL_RUNS =
  "SELECT 1 FROM performance_schema.metadata_locks WHERE OBJECT_TYPE = 'SCHEMA' OR OBJECT_TYPE <> 'USER LEVEL LOCK' AND LOCK_STATUS = 'PENDING' LIMIT 1";

const USER_TABLES = `CAST(TABLE_SCHEMA AS BINARY) NOT IN (${SYSTEM_SCHEMAS.map(quoteText)})`;
/**
 * An SQL expression that hashes a column's definition, using only attributes that all MySQL versions show
 * identically. Digests from pods of different releases are compared, so a changed formula must be published
 * under a name other than `table_digest`.
 */
const COLUMN_HASH = `CAST(CONV(LEFT(SHA2(CONCAT_WS(' ', HEX(TABLE_SCHEMA), HEX(TABLE_NAME), HEX(COLUMN_NAME), HEX(IS_NULLABLE), COLUMN_KEY = 'PRI',
  COLUMN_TYPE LIKE '% unsigned%', ORDINAL_POSITION,
  HEX(IF(DATA_TYPE IN ('char', 'varchar', 'binary', 'varbinary', 'decimal'), COLUMN_TYPE, DATA_TYPE))), 256), 15), 16, 10) AS UNSIGNED)`;
/**
 * Selects each table's hash and the reason, if any, why Group Replication rejects writes to it. PRI also
 * marks a unique key that serves as the primary key. The query uses a UNION because a join of the two views
 * can take quadratic time.
 */
const BY_TABLE = `SELECT HEX(db) AS db, HEX(name) AS name, MAX(hash) AS hash, IF(MAX(innodb), IF(MAX(keyed), NULL, 'key'), 'engine') AS fault FROM (
    SELECT CAST(TABLE_SCHEMA AS BINARY) AS db, CAST(TABLE_NAME AS BINARY) AS name, BIT_XOR(${COLUMN_HASH}) AS hash, MAX(COLUMN_KEY = 'PRI') AS keyed,
      NULL AS innodb FROM information_schema.COLUMNS WHERE ${USER_TABLES} GROUP BY 1, 2
    UNION ALL SELECT CAST(TABLE_SCHEMA AS BINARY), CAST(TABLE_NAME AS BINARY), NULL, NULL, ENGINE = 'InnoDB'
      FROM information_schema.TABLES WHERE ${USER_TABLES} AND TABLE_TYPE = 'BASE TABLE'
  ) AS parts GROUP BY parts.db, parts.name HAVING MAX(innodb) IS NOT NULL`;
/**
 * A query that returns one row for all user tables: the hashes of their definitions, the count and first five
 * of those that Group Replication cannot write to, and the full list of those.
 * src/mysql/agent-protocol/table-check-codecs.ts parses the first two columns.
 */
const SUMMARY = `SELECT
    CONCAT_WS(' ', IFNULL(SUM(total), 0), IF(COUNT(*) BETWEEN 1 AND 50, GROUP_CONCAT(db, ':', total, ':', HEX(hash) ORDER BY db), '-'), HEX(BIT_XOR(hash))) AS definitions,
    CONCAT_WS(' ', IFNULL(SUM(faults), 0), SUBSTRING_INDEX(GROUP_CONCAT(faulty ORDER BY db), ',', 5)) AS incompatible,
    GROUP_CONCAT(faulty ORDER BY db) AS all_faulty
  FROM (SELECT db, COUNT(*) AS total, BIT_XOR(hash) AS hash, COUNT(fault) AS faults, GROUP_CONCAT(fault, ':', db, '.', name ORDER BY name) AS faulty
    FROM (${BY_TABLE}) AS by_table GROUP BY db) AS by_database`;
const SCAN = `${EXECUTED}; ${SUMMARY};
  SELECT 1 FROM performance_schema.metadata_locks WHERE OBJECT_TYPE IN ('SCHEMA', 'TABLE') AND LOCK_TYPE = 'EXCLUSIVE' LIMIT 1; ${EXECUTED}`;

const executedIn = ([row]: readonly Row[] = []): string => row?.executed?.replaceAll('\n', '') ?? '';

function scanOf([before, summaries, locks = [], after]: readonly Row[][], duration: number): TableScan {
  const summary = summaries?.[0];
  const found = definitions.read(summary?.definitions ?? '');
  const faults = incompatible.read(summary?.incompatible ?? '');
  if (!found || !faults) throw new Error('the result of the table scan cannot be parsed');
  const allFaulty = `${summary?.all_faulty ?? ''},`;
  return {
    executedBefore: executedIn(before),
    executedAfter: executedIn(after),
    definitions: found,
    incompatible: faults,
    isIncompatible: (name) => allFaulty.includes(`.${toHex(name)},`),
    otherEngines: allFaulty.match(/engine:[^,]*/g)?.join(),
    isLocked: locks.length > 0,
    duration,
  };
}

export const tablesPort = ({ server }: PodContext): TablesPort => ({
  async counters(checksRunningDdl) {
    const statements = checksRunningDdl ? `${COUNTERS}; ${DDL_RUNS}` : COUNTERS;
    const [executed, status = [], running = []] = await server.results(statements);
    const shown = (name: string) => status.find((row) => row.Variable_name === name)?.Value ?? undefined;
    return {
      executed: executedIn(executed),
      ddlCount: ddlCountIn(status),
      isDdlRunning: running.length > 0,
      logWrittenAt: shown(LOG_WRITTEN),
      rollbacks: shown(ROLLBACKS),
      optimizations: shown(OPTIMIZATIONS),
    };
  },
  scan: (signal) =>
    server.inSession(signal, async (sql) => {
      const { showGeneratedKeys } = server.dialect;
      if (showGeneratedKeys) await sql.results(showGeneratedKeys);
      const began = performance.now();
      const results = await sql.results(SCAN, SCAN_TIMEOUT_MS);
      return scanOf(results, performance.now() - began);
    }),
});
