/** A snapshot does not cover RENAME: a table that takes the name of another is read in its place, without an error. */

import type { SqlSession } from '../../client/sql-session.ts';
import type { Table } from './columns.ts';

/** `database/table` by the id of its tablespace, or of one of its partitions. */
export type Tablespaces = ReadonlyMap<string, string>;

/** INNODB_TABLES would cover shared tablespaces too, but waits behind DDL in any database. */
const VIEW = 'INNODB_TABLESPACES_BRIEF';

export async function tablespacesOf(session: SqlSession): Promise<Tablespaces> {
  // 5.7 lacks it
  if ((await session.rows(`SHOW TABLES FROM information_schema LIKE '${VIEW}'`)).length === 0)
    return new Map();
  const rows = await session.rows(`SELECT SPACE, NAME FROM information_schema.${VIEW}`);
  return new Map(rows.map(([id = '', name = '']) => [id, name.replace(/#p#.*/is, '')]));
}

/** One of `tables` that now has the rows of another. A table that is new, truncated or rebuilt has a new id, and MySQL refuses to read it in an older snapshot. */
export function replacedTable(
  tables: readonly Table[],
  before: Tablespaces,
  now: Tablespaces,
): Table | undefined {
  const taken = new Set(
    [...now].filter(([id, name]) => (before.get(id) ?? name) !== name).map(([, name]) => name),
  );
  return tables.find(({ schema, name }) => taken.has(`${schema}/${name}`));
}
