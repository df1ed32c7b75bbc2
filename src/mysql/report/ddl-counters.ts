/**
 * Reads the server's DDL counters. They increase when a statement begins, including statements in routines
 * and in the applier. performance_schema does not have them.
 */

const COUNTERS = [
  'Com_create_table',
  'Com_alter_table',
  'Com_rename_table',
  'Com_drop_table',
  'Com_create_index',
  'Com_drop_index',
  'Com_drop_db',
  'Com_import',
];

/** Returns a SHOW STATUS statement for the DDL counters and the status variables in `others`. */
export const showDdlCounters = (...others: readonly string[]): string =>
  `SHOW GLOBAL STATUS WHERE Variable_name IN ('${[...COUNTERS, ...others].join("', '")}')`;

export const ddlCountIn = (rows: readonly Readonly<Record<string, unknown>>[]): number =>
  rows.reduce((sum, row) => sum + (COUNTERS.includes(String(row.Variable_name)) ? Number(row.Value) : 0), 0);
