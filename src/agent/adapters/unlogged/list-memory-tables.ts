/** Lists the server's MEMORY tables and checks which of them have rows. */

import { quoteTable, shownTable } from '../../../mysql/sql/catalog.ts';
import { serverError } from '../../../mysql/sql/classify-errors.ts';
import type { Sql } from '../../../mysql/sql/queryable.ts';
import type { MemoryTable } from '../../tasks/unlogged/detect-memory-table-conversion.ts';

const TABLES = `SELECT TABLE_SCHEMA AS db, TABLE_NAME AS name FROM information_schema.TABLES
  WHERE ENGINE = 'MEMORY' AND TABLE_TYPE = 'BASE TABLE' ORDER BY 1, 2`;
const LOCK_WAIT_MS = 500;

export async function readMemoryTables(sql: Sql): Promise<MemoryTable[]> {
  const tables: MemoryTable[] = [];
  for (const { db, name } of await sql.rows(TABLES)) {
    const table = { schema: db ?? '', name: name ?? '' };
    tables.push({ name: shownTable(table), hasRows: await mayHaveRows(sql, quoteTable(table)) });
  }
  return tables;
}

/**
 * Returns true if a MEMORY table has rows or cannot be read. The first read after a start would normally
 * write a TRUNCATE to the binary log, but scripts/lib/memory-tables.sh prevents that.
 */
async function mayHaveRows(sql: Sql, table: string): Promise<boolean> {
  try {
    const rows = await sql.rows(`SELECT /*+ MAX_EXECUTION_TIME(${LOCK_WAIT_MS}) */ 1 FROM ${table} LIMIT 1`);
    return rows.length > 0;
  } catch (error) {
    if (serverError(error) === undefined) throw error;
    return true;
  }
}
