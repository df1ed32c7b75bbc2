/**
 * How the full-text indexes of a table are built anew: with the whole table, in one statement. An index that is added beside the old one would
 * share its list of deleted rows, and hide the new rows that get their ids.
 */
import { quoteTable, type TableName } from '../sql/catalog.ts';
import { engineOf, storesLocalTimes } from '../sql/create-table.ts';
import { quoteBytes } from '../sql/quote.ts';
import type { Stopwords } from './stopwords.ts';

/** The table may have rows that a strict session would refuse. */
export const REBUILD_SESSION = "SET sql_mode = '', innodb_strict_mode = OFF, foreign_key_checks = OFF";

/** `definition`: of SHOW CREATE TABLE. The indexes of other engines have no such faults. */
export const needsRebuild = (definition: string): boolean => engineOf(definition) === 'InnoDB';

/** Why a rebuild might change more than the indexes. It follows the table's name in a sentence. */
export function obstacleTo(definition: string, stopwords: Stopwords | undefined): string | undefined {
  if (storesLocalTimes(definition))
    return 'has a stored column that may depend on the time zone: run OPTIMIZE TABLE in the zone of its writers';
  return stopwords
    ? undefined
    : 'has stopwords that cannot be read: run OPTIMIZE TABLE, which takes those of its session';
}

/** The new indexes get the stopwords of the session. */
export const rebuildStatements = (table: TableName, { isOn, list }: Stopwords): string[] => [
  `SET innodb_ft_enable_stopword = ${Number(isOn)}, innodb_ft_user_stopword_table = NULL`,
  ...(list ? [`SET innodb_ft_user_stopword_table = _utf8mb4 ${quoteBytes(list)}`] : []),
  `ALTER TABLE ${quoteTable(table)} FORCE`,
];
