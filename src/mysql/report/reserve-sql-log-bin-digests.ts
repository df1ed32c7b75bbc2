/**
 * Reserves rows for `SET sql_log_bin` in performance_schema's statement digest table. Once that table is full
 * it adds no rows, but still counts in existing ones. A SET with an invalid value creates the row, and is not
 * evidence of unlogged writes because it fails.
 */
import { SYSTEM_SCHEMAS } from '../sql/catalog.ts';
import { serverError } from '../sql/classify-errors.ts';
import { quoteName, quoteText } from '../sql/quote.ts';
import type { EvidenceReading, readEvidence, StatementDigest } from './unlogged-writes.ts';

/** How sql_log_bin appears in the performance_schema digest of the SET statement that myloader sends. */
const MYLOADER = '`SQL_LOG_BIN`';
/** How sql_log_bin appears in the performance_schema digest of the SET statement in mysqldump's output. */
const MYSQLDUMP = '@@SESSION . `SQL_LOG_BIN`';
/**
 * The common spellings of the variable in `SET sql_log_bin`. Each has its own row in the statement digest
 * table, which is created in advance in case the table fills up. The rows are created in this order, so if
 * the last one exists, all do.
 */
const SPELLINGS = [MYSQLDUMP, 'SESSION `SQL_LOG_BIN`', '`sql_log_bin`', 'SESSION `sql_log_bin`', MYLOADER];

/**
 * The maximum number of databases for which a statement digest row for `SET sql_log_bin` is created in
 * advance. performance_schema keeps a separate row for each default database, and a dump is often loaded with
 * one selected.
 */
const MAX_DATABASES = 20;
const DATABASES = `SELECT SCHEMA_NAME AS name FROM information_schema.SCHEMATA
  WHERE SCHEMA_NAME NOT IN (${SYSTEM_SCHEMAS.map(quoteText)}) ORDER BY 1 LIMIT ${MAX_DATABASES}`;

type QueryRows = Parameters<typeof readEvidence>[0];

const rowFor = (
  { digests }: EvidenceReading,
  spelling: string,
  database?: string,
): StatementDigest | undefined =>
  digests.find((digest) => digest.text === `SET ${spelling} = ?` && digest.database === database);

/**
 * Returns when the rows for `SET sql_log_bin` were created in the statement digest table, in seconds since
 * the epoch. Returns undefined if they are missing, as when the table had no room.
 */
export const digestRowsReservedAt = (reading: EvidenceReading): string | undefined =>
  rowFor(reading, MYLOADER)?.since;

/**
 * Creates the missing rows for `SET sql_log_bin` in the statement digest table, so that the statement is
 * still counted once the table is full. Returns true if one of SPELLINGS had no row. This changes the
 * session's default database.
 */
export async function reserveDigestRows(queryRows: QueryRows, reading: EvidenceReading): Promise<boolean> {
  if (reading.evidence.isIncomplete) return false;
  const ignoringError = (statement: string) =>
    queryRows(statement).catch((error: unknown) => {
      if (serverError(error) === undefined) throw error;
    });
  const set = (spelling: string) => ignoringError(`SET ${spelling.replace(' . ', '.')} = 2`);
  const missing = SPELLINGS.filter((spelling) => !rowFor(reading, spelling));
  for (const spelling of missing) await set(spelling);
  for (const { name } of await queryRows(DATABASES)) {
    if (rowFor(reading, MYSQLDUMP, String(name))) continue;
    await ignoringError(`USE ${quoteName(String(name))}`);
    await set(MYSQLDUMP);
  }
  return missing.length > 0;
}
