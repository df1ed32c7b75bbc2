/**
 * Builds the statements that list the rows to send to the primary, and turn them into row images. They
 * compare two working tables: `live` has the rows as they are on the primary, and `merged` as the undo should
 * leave them.
 *
 * The temporary table `different` lists the rows in which the two differ. A row there is updated unless it
 * has `is_deleted` or `is_inserted`. With both, it is deleted and then inserted again.
 */
import type { RowKind } from '../../mysql/binlog/row-images.ts';
import { all, areSame, copiesOf, listOf, matches } from '../base/column-sql.ts';
import { sql } from '../base/sql.ts';
import {
  columnsNamed,
  type ForeignKey,
  type KeyPart,
  named,
  namesOf,
  plainColumns,
} from '../base/table-shape.ts';
import { ID, ROW } from '../base/workspace.ts';
import { INEXACT, tableNamed, type WorkingTables } from '../merge/working-tables.ts';
import { ORPHANS, orphanKey } from '../record/recording.ts';

export const CREATE_DIFFERENT = `CREATE TEMPORARY TABLE different (place BIGINT AUTO_INCREMENT PRIMARY KEY, ${ROW} BIGINT, is_deleted BOOL, is_inserted BOOL)`;
const INSERT = `INSERT INTO different (${ROW}, is_deleted, is_inserted)`;

/**
 * Lists the rows that the undo removes and to which no row refers. It looks for children only in the copies
 * of the tables that the undo changes. The constraint checks have copied all children from those tables, and
 * have ruled out children in any other.
 */
export function listChildless(
  { shape, live, merged }: WorkingTables,
  incoming: readonly ForeignKey[],
  tables: readonly WorkingTables[],
): string {
  const isChildless = incoming.flatMap(({ child, columns }) => {
    const children = tableNamed(tables, child)?.live;
    return children
      ? `NOT EXISTS (SELECT 1 FROM ${children} AS child WHERE ${matches('child', named(columns), 'live', shape.key)})`
      : [];
  });
  return sql`
    ${INSERT}
    SELECT live.${ROW}, TRUE, FALSE FROM ${live} AS live
    WHERE NOT EXISTS (SELECT 1 FROM ${merged} AS merged WHERE merged.${ROW} = live.${ROW}) AND ${all(isChildless)}`;
}

/** Removes the listed rows from `live`, once the primary has deleted them. */
export const forgetListed = ({ live }: WorkingTables): string =>
  `DELETE live FROM different STRAIGHT_JOIN ${live} AS live ON live.${ROW} = different.${ROW}`;

export const listChanged = ({ shape, live, merged }: WorkingTables): string => sql`
  ${INSERT}
  SELECT live.${ROW}, merged.${ROW} IS NULL, FALSE FROM ${live} AS live
    LEFT JOIN ${merged} AS merged ON merged.${ROW} = live.${ROW}
  WHERE merged.${ROW} IS NULL OR NOT ${areSame('live', 'merged', plainColumns(shape))}`;

export const listNew = ({ merged }: WorkingTables): string =>
  `${INSERT} SELECT ${ROW}, FALSE, TRUE FROM ${merged} WHERE ${ROW} < 0`;

/**
 * Returns the statements that mark an updated row to be deleted and inserted again, if the undo gives its
 * value of the unique key `key` to another updated row.
 */
export const markHolders = ({ live, merged }: WorkingTables, key: readonly KeyPart[]): string[] => [
  sql`
    CREATE TEMPORARY TABLE holders SELECT different.place FROM different
      STRAIGHT_JOIN ${live} AS live ON live.${ROW} = different.${ROW}
      STRAIGHT_JOIN ${merged} AS rival ON ${matches('rival', key, 'live')} AND rival.${ROW} > 0 AND rival.${ROW} <> live.${ROW}
    WHERE NOT different.is_deleted`,
  'UPDATE holders STRAIGHT_JOIN different USING (place) SET is_deleted = TRUE, is_inserted = TRUE',
  'DROP TEMPORARY TABLE holders',
];

export const findInexactInsert = ({ live }: WorkingTables): string => sql`
  SELECT 1 FROM different STRAIGHT_JOIN ${live} AS live ON live.${ROW} = different.${ROW}
  WHERE different.is_inserted AND live.${INEXACT} LIMIT 1`;

/**
 * Selects 1 if the undo inserts a row into this table, or changes a row's values in the columns `names` or in
 * a unique key. A parent row that a child needs may then not exist until this table's rows have been sent.
 */
export function findGainedValues({ shape, live, merged }: WorkingTables, names: readonly string[]): string {
  const fixed = columnsNamed(shape, [...names, ...shape.uniques.flatMap(namesOf)]);
  return sql`
    SELECT 1 FROM ${merged} AS merged LEFT JOIN ${live} AS live ON live.${ROW} = merged.${ROW}
    WHERE live.${ROW} IS NULL OR NOT ${areSame('live', 'merged', fixed)} LIMIT 1`;
}

/**
 * Selects 1 if a row of the table lacked its parent under this foreign key even before the mistake. The undo
 * may give it that reference back, which would fail a foreign key check.
 */
export const findOrphan = ({ number }: WorkingTables, key: Pick<ForeignKey, 'columns'>): string => sql`
  SELECT 1 FROM ${ORPHANS} STRAIGHT_JOIN changes ON changes.${ID} = ${ORPHANS}.${ID}
  WHERE ${ORPHANS}.columns = ${orphanKey(key)} AND changes.tbl = ${number} LIMIT 1`;

/** The rows of `different` that need one kind of event, and whose `place` is from `first` to `last`. */
export interface Batch {
  readonly kind: RowKind;
  readonly first: number;
  readonly last: number;
}

const EVENTS = {
  delete: { condition: 'different.is_deleted', sides: ['live'] },
  update: { condition: 'NOT (different.is_deleted OR different.is_inserted)', sides: ['live', 'merged'] },
  insert: { condition: 'different.is_inserted', sides: ['merged'] },
} as const;

const isInBatch = ({ kind, first, last }: Batch): string =>
  `${EVENTS[kind].condition} AND different.place BETWEEN ${first} AND ${last}`;

export const findListed = (batch: Batch): string =>
  `SELECT 1 FROM different WHERE ${isInBatch(batch)} LIMIT 1`;

/**
 * Returns the INSERTs that copy the batch's rows into the table `encoder`, so that the private server writes
 * their images to its binary log. Updates need two INSERTs, for the before and the after images.
 */
export function encodeListed(table: WorkingTables, batch: Batch): string[] {
  const columns = plainColumns(table.shape);
  return EVENTS[batch.kind].sides.map(
    (side) => sql`
      INSERT INTO ${table.encoder} (${listOf('', columns)})
      SELECT ${copiesOf(side, columns)} FROM different
        STRAIGHT_JOIN ${table[side]} AS ${side} ON ${side}.${ROW} = different.${ROW}
      WHERE ${isInBatch(batch)} ORDER BY different.place`,
  );
}
