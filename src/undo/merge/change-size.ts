/** Estimates how much of a transaction's size limit the revert of one changed row takes. */
import { isSameTable } from '../base/table-shape.ts';
import type { Journal } from './changes.ts';

/** The bytes for each unique key of a row image that the column `bytes` of the table `changes` includes. */
export const COUNTED_KEY_BYTES = 8;
/** The bytes that Group Replication adds to a transaction for each unique or foreign key of a row image. */
const WRITE_SET_BYTES = 14;

/**
 * The size of a row of `changes` without most of its write set.
 *
 * Legacy (data of 4e1b551): That release divided the rows by this size, so an undo that it has begun is
 * finished in those parts.
 */
export const LOGGED_SIZE = 'changes.bytes';

/** Returns the SQL expression for the size of a row of `changes`. An update has two row images. */
export function sizeOfChange({ tables, foreignKeys }: Pick<Journal, 'tables' | 'foreignKeys'>): string {
  const cases = tables.map(({ number, shape }) => {
    const parents = foreignKeys.filter(({ child }) => isSameTable(child, shape)).length;
    const more = parents * WRITE_SET_BYTES + shape.uniques.length * (WRITE_SET_BYTES - COUNTED_KEY_BYTES);
    return `WHEN ${number} THEN ${more}`;
  });
  return cases.length > 0
    ? `${LOGGED_SIZE} + IF(changes.kind = 'change', 2, 1) * CASE changes.tbl ${cases.join(' ')} END`
    : LOGGED_SIZE;
}
