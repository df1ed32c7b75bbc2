/**
 * Detects tables that RENAME TABLE replaced during an export. A consistent snapshot does not protect against
 * this: the table that now has the name is read instead, without an error.
 */

import type { SqlSession } from '../../client/sql-session.ts';
import type { ExportedTable } from './lossy-columns.ts';

/** Maps the tablespace id of each table or partition to the table's name, as `database/table`. */
export type Tablespaces = ReadonlyMap<string, string>;

/**
 * The information_schema view that lists tablespace ids. INNODB_TABLES would also cover shared tablespaces,
 * but reading it waits for DDL in any database.
 */
const VIEW = 'INNODB_TABLESPACES_BRIEF';

export async function tablespacesOf(session: SqlSession): Promise<Tablespaces> {
  // MySQL 5.7 lacks this view.
  if ((await session.rows(`SHOW TABLES FROM information_schema LIKE '${VIEW}'`)).length === 0)
    return new Map();
  const rows = await session.rows(`SELECT SPACE, NAME FROM information_schema.${VIEW}`);
  return new Map(rows.map(([id = '', name = '']) => [id, name.replace(/#p#.*/is, '')]));
}

/**
 * Returns one of `tables` whose tablespace had another name in `before`, which means that another table was
 * renamed to it. A created, truncated or rebuilt table has a new tablespace id and needs no check, because
 * MySQL refuses to read it in an older snapshot.
 */
export function replacedTable(
  tables: readonly ExportedTable[],
  before: Tablespaces,
  now: Tablespaces,
): ExportedTable | undefined {
  const taken = new Set(
    [...now].filter(([id, name]) => (before.get(id) ?? name) !== name).map(([, name]) => name),
  );
  return tables.find(({ schema, name }) => taken.has(`${schema}/${name}`));
}
