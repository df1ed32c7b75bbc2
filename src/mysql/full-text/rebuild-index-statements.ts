/**
 * Builds the statements that rebuild a table's full-text indexes. Adding a new index before dropping the old
 * one does not work: the new index would share the old list of deleted document ids, and hide new rows that
 * reuse those ids.
 */
import { quoteTable, type TableName } from '../sql/catalog.ts';
import { engineOf, fullTextKeysOf } from '../sql/parse-show-create-table.ts';
import { quoteBytes } from '../sql/quote.ts';
import type { Stopwords } from './stopwords.ts';

/**
 * Relaxes the checks of a session that rebuilds indexes, because strict settings may reject an existing
 * table.
 */
export const REBUILD_SESSION = "SET sql_mode = '', innodb_strict_mode = OFF, foreign_key_checks = OFF";

/**
 * True if `definition`, the output of SHOW CREATE TABLE, is that of an InnoDB table. Only InnoDB's full-text
 * indexes have the faults that a rebuild repairs.
 */
export const needsRebuild = (definition: string): boolean => engineOf(definition) === 'InnoDB';

/** Returns the statement that sets the session's stopwords, which a new full-text index will use. */
export const setStopwordsSql = ({ isOn, list }: Stopwords): string =>
  `SET innodb_ft_enable_stopword = ${Number(isOn)}, innodb_ft_user_stopword_table = ${list ? `_utf8mb4 ${quoteBytes(list)}` : 'NULL'}`;

/**
 * Returns the statement that rebuilds a whole table, for a server with clients. Searches keep working, and a
 * failure changes nothing. Stored generated columns are recomputed.
 */
export const rebuildTableSql = (table: TableName): string => `ALTER TABLE ${quoteTable(table)} FORCE`;

const inPlace = (table: TableName, change: string): string =>
  `ALTER TABLE ${quoteTable(table)} ${change}, ALGORITHM = INPLACE`;

const TRIAL_INDEX = 'mysql_operator_trial';

/**
 * For each full-text index, the statements that add a duplicate of it and drop that again. They show whether
 * the index can be built while the old one is still there, because MySQL cannot roll back a DROP INDEX.
 */
export const trialIndexBuildSql = (table: TableName, definition: string): { add: string; drop: string }[] =>
  fullTextKeysOf(definition).map((key) => ({
    add: inPlace(table, `ADD ${key.definition.replace(key.name, TRIAL_INDEX)}`),
    drop: inPlace(table, `DROP INDEX ${TRIAL_INDEX}`),
  }));

/**
 * Returns the statements that drop and re-add a table's full-text indexes, for a server without clients. They
 * rewrite no rows, but indexes are missing until the last statement ends.
 */
export function rebuildIndexesSql(table: TableName, definition: string): string[] {
  const keys = fullTextKeysOf(definition);
  const changes = [
    // Drop one index per statement. Otherwise MySQL leaves entries of the dropped tablespaces behind.
    ...keys.map(({ name }) => `DROP INDEX ${name}`),
    ...keys.map((key) => `ADD ${key.definition}`),
  ];
  return changes.map((change) => inPlace(table, change));
}
