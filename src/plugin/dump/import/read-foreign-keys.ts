/** Reads the server's foreign keys, and the columns and indexes of a table that they may refer to. */

import type { SqlSession } from '../../client/sql-session.ts';
import type { ForeignKey, TableShape } from './match-foreign-key.ts';

type Session = Pick<SqlSession, 'rows'>;

/** `tables` lists the server's tables, each as `database.name`. */
export async function readForeignKeys(session: Session, tables: readonly string[]): Promise<ForeignKey[]> {
  const parts = await session.rows(`SELECT k.TABLE_SCHEMA, k.TABLE_NAME, k.CONSTRAINT_NAME,
      k.REFERENCED_TABLE_SCHEMA, k.REFERENCED_TABLE_NAME, k.REFERENCED_COLUMN_NAME, c.COLUMN_TYPE, c.COLLATION_NAME
    FROM information_schema.KEY_COLUMN_USAGE k JOIN information_schema.COLUMNS c USING (TABLE_SCHEMA, TABLE_NAME, COLUMN_NAME)
    WHERE k.REFERENCED_TABLE_NAME IS NOT NULL ORDER BY k.ORDINAL_POSITION`);
  const existing = new Set(tables);
  return [...Map.groupBy(parts, (row) => row.slice(0, 3).join('\0')).values()].map((rows) => {
    const [database = '', table = '', name = '', parentDatabase = '', parent = ''] = rows[0] ?? [];
    return {
      name,
      child: { database, table },
      parent: { database: parentDatabase, table: parent },
      hasParent: existing.has(`${parentDatabase}.${parent}`),
      columns: rows.map(([, , , , , referenced = '', type = '', collation = '']) => ({
        referenced,
        type,
        collation,
      })),
    };
  });
}

/**
 * Reads the shape of a table, which may be temporary. Both queries are sent at once, so that no other
 * statement of the session comes between them. Resolves with undefined if they return nothing.
 */
export async function readShape(session: Session, table: string): Promise<TableShape | undefined> {
  const [columns, parts] = await Promise.all([
    session.rows(`SHOW FULL COLUMNS FROM ${table}`),
    session.rows(`SHOW INDEX FROM ${table}`),
  ]);
  if (columns.length === 0) return undefined;
  return {
    columns: columns.map(([name = '', type = '', collation = '', , , , extra = '']) => ({
      name,
      type,
      collation,
      isVirtual: extra.includes('VIRTUAL'),
    })),
    indexes: [...Map.groupBy(parts, ([, , name = '']) => name).values()].map((rows) => ({
      isKey: rows.every(
        ([, nonUnique, name, , , , , prefix, , nullable]) =>
          name === 'PRIMARY' || (nonUnique === '0' && prefix === 'NULL' && nullable === ''),
      ),
      parts: rows.map(([, , , , column = '', , , prefix]) =>
        prefix === 'NULL' && column !== 'NULL' ? column : '',
      ),
    })),
  };
}
