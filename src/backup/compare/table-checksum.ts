/** The checksum of one table, taken in the same way on a member and on the restored copy. */

import { hash } from 'node:crypto';
import { Retryable } from '../../errors.ts';
import { TABLESPACE_DISCARDED } from '../../mysql/checksum/discarded-tablespace.ts';
import { checksumOfTable, Unreadable } from '../../mysql/checksum/row-checksum.ts';
import { describeTable, layoutOf, shownTable, type TableName } from '../../mysql/sql/catalog.ts';
import { serverError } from '../../mysql/sql/classify-errors.ts';
import type { Queryable } from '../../mysql/sql/queryable.ts';
import type { TableSum } from '../job/live-table-checksums-file.ts';

export async function computeTableChecksum(
  db: Queryable,
  { schema, name }: TableName,
  afterChunk?: () => Promise<void>,
): Promise<TableSum> {
  const table = await describeTable(db, { schema, name });
  if (!table) throw new Retryable(`${shownTable({ schema, name })} was dropped or renamed`);
  // Skip other engines: only InnoDB has snapshots, and a backup contains only InnoDB rows.
  if (table.engine !== 'InnoDB') return { schema, name, checksum: undefined };
  try {
    const { rows, checksum } = await checksumOfTable(db, table, afterChunk);
    return { schema, name, checksum: hash('sha256', `${layoutOf(table)} ${rows} ${checksum}`, 'base64url') };
  } catch (error) {
    if (serverError(error) === TABLESPACE_DISCARDED) return { schema, name, checksum: undefined };
    if (!(error instanceof Unreadable)) throw error;
    return { schema, name, checksum: undefined, unreadable: error.message };
  }
}
