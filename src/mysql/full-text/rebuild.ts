/**
 * How the full-text indexes of a table are built anew. Adding one beside the old one does not do: it would share the list of deleted rows, and hide
 * the new rows that get their ids.
 */
import { quoteTable, type TableName } from '../sql/catalog.ts';
import { engineOf, fullTextKeysOf } from '../sql/create-table.ts';
import { quoteBytes } from '../sql/quote.ts';
import type { Stopwords } from './stopwords.ts';

/** The table may be one that a strict session would refuse. */
export const REBUILD_SESSION = "SET sql_mode = '', innodb_strict_mode = OFF, foreign_key_checks = OFF";

/** `definition`: of SHOW CREATE TABLE. The indexes of other engines have no such faults. */
export const needsRebuild = (definition: string): boolean => engineOf(definition) === 'InnoDB';

/** A new index gets the stopwords of the session. */
export const takingStopwords = ({ isOn, list }: Stopwords): string =>
  `SET innodb_ft_enable_stopword = ${Number(isOn)}, innodb_ft_user_stopword_table = ${list ? `_utf8mb4 ${quoteBytes(list)}` : 'NULL'}`;

/** For a server with clients: searches go on, and a failure changes nothing. Stored columns are computed again. */
export const rebuildingTable = (table: TableName): string => `ALTER TABLE ${quoteTable(table)} FORCE`;

const inPlace = (table: TableName, change: string): string =>
  `ALTER TABLE ${quoteTable(table)} ${change}, ALGORITHM = INPLACE`;

const TRIAL_INDEX = 'mysql_operator_trial';

/**
 * For each full-text index, the statements that add a duplicate of it and drop that again. They show whether
 * the index can be built while the old one is still there, because MySQL cannot roll back a DROP INDEX.
 */
export const trialBuilds = (table: TableName, definition: string): { add: string; drop: string }[] =>
  fullTextKeysOf(definition).map((key) => ({
    add: inPlace(table, `ADD ${key.definition.replace(key.name, TRIAL_INDEX)}`),
    drop: inPlace(table, `DROP INDEX ${TRIAL_INDEX}`),
  }));

/** For a server without clients: no row is touched, but the indexes are missing until the last statement. */
export function rebuildingIndexes(table: TableName, definition: string): string[] {
  const keys = fullTextKeysOf(definition);
  const changes = [
    // one by one: MySQL leaves entries of dropped tablespaces behind otherwise
    ...keys.map(({ name }) => `DROP INDEX ${name}`),
    ...keys.map((key) => `ADD ${key.definition}`),
  ];
  return changes.map((change) => inPlace(table, change));
}
