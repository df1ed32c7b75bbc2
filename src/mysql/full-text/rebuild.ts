/**
 * How the full-text indexes of a table are built anew. Each is added under a spare name, and then takes the place of the old one. OPTIMIZE TABLE
 * would also compute stored columns again, and replace the table's stopwords by those of the session.
 */
import { quoteTable, type TableName } from '../sql/catalog.ts';
import { fullTextKeysOf } from '../sql/create-table.ts';
import { quoteName } from '../sql/quote.ts';

/** For each session that runs a part of a rebuild. The table may be one that a strict session could not have made. */
export const REBUILD_SESSION =
  "SET sql_mode = '', innodb_strict_mode = OFF, optimizer_switch = 'use_invisible_indexes=on'";

const SPARE = quoteName('mysql_operator_rebuild');

export interface Rebuild {
  /** To run first on each server that will build the indexes. It loads the table's stopwords, which a new index would otherwise hold. */
  readonly search: string;
  /** Searches work between any two of them. */
  readonly changes: readonly string[];
}

/** `definition`: of SHOW CREATE TABLE. Undefined: the table has no full-text index of InnoDB. */
export function rebuildOf(name: TableName, definition: string): Rebuild | undefined {
  const table = quoteTable(name);
  const all = fullTextKeysOf(definition);
  const [first] = all;
  if (!first) return undefined;
  const changes = [
    // of a rebuild that was cut short
    ...(all.some((key) => key.name === SPARE) ? [`DROP INDEX ${SPARE}`] : []),
    ...all
      .filter((key) => key.name !== SPARE)
      .flatMap((key) => [
        `ADD FULLTEXT ${SPARE} ${key.columns}${key.options}`,
        `DROP INDEX ${key.name}, RENAME INDEX ${SPARE} TO ${key.name}`,
      ]),
  ];
  return {
    search: `DO (SELECT 1 FROM ${table} WHERE MATCH ${first.columns} AGAINST ('mysql_operator') LIMIT 1)`,
    changes: changes.map((change) => `ALTER TABLE ${table} ${change}, ALGORITHM = INPLACE`),
  };
}
