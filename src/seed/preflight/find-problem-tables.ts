/** Finds the source's tables and views that the preflight reports. */

import { quoteTable, type TableName } from '../../mysql/sql/catalog.ts';
import type { Queryable } from '../../mysql/sql/queryable.ts';
import { quoteText } from '../../mysql/sql/quote.ts';
import { textRows } from './read-source-and-target-settings.ts';

const IS_TABLE = "TABLE_TYPE = 'BASE TABLE'";
const ER_VIEW_INVALID = '1356';

const outside = (schemas: readonly string[]): string => `TABLE_SCHEMA NOT IN (${schemas.map(quoteText)})`;

async function tablesWhere(db: Queryable, condition: string): Promise<TableName[]> {
  const rows = await textRows(
    db,
    `SELECT TABLE_SCHEMA, TABLE_NAME FROM information_schema.TABLES WHERE ${condition} ORDER BY 1, 2`,
  );
  return rows.map(([schema = '', name = '']) => ({ schema, name }));
}

export const readOtherEngines = (db: Queryable, excluded: readonly string[]): Promise<TableName[]> =>
  tablesWhere(db, `${IS_TABLE} AND ${outside(excluded)} AND ENGINE <> 'InnoDB'`);

/**
 * Returns the tables that have neither a primary key nor a NOT NULL unique key, which Group Replication
 * accepts instead.
 */
export const readKeyless = (db: Queryable, excluded: readonly string[]): Promise<TableName[]> =>
  tablesWhere(
    db,
    `${IS_TABLE} AND ${outside(excluded)} AND (TABLE_SCHEMA, TABLE_NAME) NOT IN (SELECT TABLE_SCHEMA, TABLE_NAME FROM information_schema.STATISTICS
      WHERE NON_UNIQUE = 0 GROUP BY TABLE_SCHEMA, TABLE_NAME, INDEX_NAME HAVING MAX(NULLABLE) <> 'YES')`,
  );

/**
 * Finds heartbeat tables by name: `heartbeat` for pt-heartbeat and Cloud SQL, and similar names in the schema
 * `mysql` for RDS.
 */
export const readHeartbeats = (db: Queryable): Promise<TableName[]> =>
  tablesWhere(
    db,
    `${IS_TABLE} AND (TABLE_NAME = 'heartbeat' OR TABLE_SCHEMA = 'mysql' AND TABLE_NAME LIKE '%heartbeat%')`,
  );

export const readTablesIn = async (db: Queryable, schemas: readonly string[]): Promise<TableName[]> =>
  schemas.length === 0 ? [] : tablesWhere(db, `${IS_TABLE} AND NOT ${outside(schemas)}`);

export async function readStaleViews(db: Queryable, excluded: readonly string[]): Promise<TableName[]> {
  // TABLE_COMMENT also marks a view as invalid if its definer is missing or lacks privileges. Such a view can
  // be created, so the warning of SHOW CREATE VIEW decides.
  const marked = await tablesWhere(
    db,
    `TABLE_TYPE = 'VIEW' AND ${outside(excluded)} AND TABLE_COMMENT <> 'VIEW'`,
  );
  const stale: TableName[] = [];
  for (const view of marked) {
    await textRows(db, `SHOW CREATE VIEW ${quoteTable(view)}`);
    const warnings = await textRows(db, 'SHOW WARNINGS');
    if (warnings.some(([, code]) => code === ER_VIEW_INVALID)) stale.push(view);
  }
  return stale;
}

export async function readDataBytes(db: Queryable, excluded: readonly string[]): Promise<number> {
  const [[bytes] = []] = await textRows(
    db,
    `SELECT SUM(DATA_LENGTH) FROM information_schema.TABLES WHERE ${IS_TABLE} AND ${outside(excluded)}`,
  );
  return Number(bytes ?? 0);
}
