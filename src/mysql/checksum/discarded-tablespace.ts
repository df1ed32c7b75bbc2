/** Detects tables whose tablespace was discarded. Such a table has no rows, and reading it fails. */
import { quoteTable, type TableName } from '../sql/catalog.ts';
import { serverError } from '../sql/classify-errors.ts';
import { QUERY_TIMEOUT_MS, type Queryable } from '../sql/queryable.ts';
import { quoteName, quoteText } from '../sql/quote.ts';

export const TABLESPACE_DISCARDED = 1814;

/** True if a read has failed with `error` only because no server has the table's tablespace. */
export async function isDiscardedOnAll(
  error: unknown,
  servers: readonly Queryable[],
  table: TableName,
): Promise<boolean> {
  if (serverError(error) !== TABLESPACE_DISCARDED) return false;
  for (const db of servers) if (!(await isDiscarded(db, table))) return false;
  return true;
}

/**
 * True if the tablespaces of all the table's partitions are discarded. A failed read of the table does not
 * prove that, because one discarded partition makes it fail while the others still have rows.
 */
async function isDiscarded(db: Queryable, table: TableName): Promise<boolean> {
  const parts = await db.query(
    `SELECT COALESCE(SUBPARTITION_NAME, PARTITION_NAME, '') FROM information_schema.PARTITIONS
      WHERE TABLE_SCHEMA = ${quoteText(table.schema)} AND TABLE_NAME = ${quoteText(table.name)}`,
    QUERY_TIMEOUT_MS,
  );
  for (const [part] of parts) {
    try {
      const partition = part ? `PARTITION (${quoteName(part)})` : '';
      await db.query(`SELECT 1 FROM ${quoteTable(table)} ${partition} LIMIT 1`, QUERY_TIMEOUT_MS);
      return false;
    } catch (error) {
      if (serverError(error) !== TABLESPACE_DISCARDED) throw error;
    }
  }
  return parts.length > 0;
}
