/**
 * Finds the full-text indexes that predate a member's last crash recovery or clone, by their tablespace ids.
 * INNODB_INDEXES would identify them exactly, but it loads every table into memory.
 */
import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { incompleteFullTextTables } from '../../../mysql/agent-protocol/incomplete-full-text-indexes-codec.ts';
import {
  crashRecoveryCodec,
  LAST_SPACE,
  RECOVERY_FILE,
} from '../../../mysql/full-text/crash-recovery-file.ts';
import { FULL_TEXT_INDEXES } from '../../../mysql/full-text/list-tables-during-restore.ts';
import {
  SKIPPED_FILE,
  skipReasonsIn,
  tableKey,
} from '../../../mysql/full-text/restore-skipped-rebuilds-file.ts';
import { QUERY_TIMEOUT_MS } from '../../../mysql/sql/queryable.ts';
import { quoteText } from '../../../mysql/sql/quote.ts';
import type { FullTextPort } from '../../tasks/tables/report-crash-recovered-full-text.ts';
import type { PodContext } from '../shared-dependencies.ts';

/** The error log code of "Starting XA crash recovery". */
const CRASH_RECOVERY = "'MY-010229'";
const RECOVERED_AT = `SELECT GREATEST(
  (SELECT IFNULL(UNIX_TIMESTAMP(MAX(LOGGED)), 0) FROM performance_schema.error_log WHERE ERROR_CODE = ${CRASH_RECOVERY}),
  (SELECT IFNULL(UNIX_TIMESTAMP(MAX(END_TIME)), 0) FROM performance_schema.clone_status))`;

/** A LIKE pattern for the name of a full-text index's first tablespace, without the leading database name. */
const INDEX_SPACE = `/fts_${'_'.repeat(16)}_${'_'.repeat(16)}_index_1`;
const MAX_TABLES = 5;

/**
 * Returns a query for the tables with full-text indexes, in databases where such an index has a tablespace id
 * up to `lastSpace`. The tables in `first` are listed first. The result has the format of
 * src/mysql/agent-protocol/incomplete-full-text-indexes-codec.ts.
 */
const tablesUpTo = (lastSpace: number, first: readonly string[]): string =>
  `SELECT CONCAT(COUNT(*), ' ', SUBSTRING_INDEX(GROUP_CONCAT(db, '.', name
    ORDER BY FIND_IN_SET(CONCAT(db, '.', name), ${quoteText(first.join())}) = 0, db, name), ',', ${MAX_TABLES}))
  FROM (SELECT DISTINCT HEX(TABLE_SCHEMA) AS db, HEX(TABLE_NAME) AS name FROM ${FULL_TEXT_INDEXES}) AS indexed
  JOIN (SELECT DISTINCT HEX(LEFT(NAME, CHAR_LENGTH(NAME) - ${INDEX_SPACE.length})) AS db FROM information_schema.INNODB_TABLESPACES_BRIEF
    WHERE NAME LIKE '%${INDEX_SPACE}' AND SPACE + 0 <= ${lastSpace}) AS recovered USING (db)`;

export function fullTextPort({ server, folders }: PodContext): FullTextPort {
  const file = join(folders.data, RECOVERY_FILE);
  const skippedFile = join(folders.data, SKIPPED_FILE);
  const value = (query: string, signal: AbortSignal) =>
    server.inSession(signal, (sql) => sql.value(query), QUERY_TIMEOUT_MS);
  return {
    recoveredAt: async (signal) => Number(await value(RECOVERED_AT, signal)),
    lastSpace: async (signal) => Number((await value(LAST_SPACE, signal)) ?? 0),
    async tablesUpTo(lastSpace, signal) {
      const reasons = skipReasonsIn(await readFile(skippedFile, 'utf8').catch(() => ''));
      const found = incompleteFullTextTables.read(
        (await value(tablesUpTo(lastSpace, [...reasons.keys()]), signal)) ?? '',
      );
      if (!found) return undefined;
      const tables = found.tables.map((table) => ({ ...table, reason: reasons.get(tableKey(table)) }));
      return { ...found, tables };
    },
    loadRecovery: () => readFile(file, 'utf8').then(crashRecoveryCodec.read, () => undefined),
    async saveRecovery(record) {
      // Delete the file in which a restore recorded why it did not rebuild some full-text indexes. Those
      // reasons are obsolete once all indexes are rebuilt, or after another crash recovery or clone.
      await rm(skippedFile, { force: true });
      await writeFile(file, crashRecoveryCodec.write(record));
    },
  };
}
