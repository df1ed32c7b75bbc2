/**
 * Reports the outcomes that a merge has left in the table `changes` (see changes.ts). The counts go to the
 * Job's log. The conflicting rows hold data, so they go to a file that only authorized users can fetch.
 */
import { open, rename } from 'node:fs/promises';
import type { ConflictKind, ConflictRow, TableCounts } from '../../api/undo.ts';
import { type Column, shownTable } from '../../mysql/sql/catalog.ts';
import type { Rows } from '../../mysql/sql/queryable.ts';
import { shownName } from '../../mysql/sql/quote.ts';
import { isScalar, of, textOfValue } from '../base/column-sql.ts';
import { sql } from '../base/sql.ts';
import { columnsNamed, type ForeignKey, namesOf } from '../base/table-shape.ts';
import { ID, ROW } from '../base/workspace.ts';
import { isInParts, type Journal, type PartRange } from './changes.ts';
import type { WorkingTables } from './working-tables.ts';

/**
 * Selects, for each table, how many rows the undo removes (`gained` is -1), updates (0) and puts back (1),
 * and how many of those also have a conflict.
 *
 * It counts rows and not changes, because a row that one mistake has inserted and a later one has deleted
 * needs no work. It groups by `part` too, because each part that is merged by itself numbers ROW anew.
 */
export const countRevertedRows = (parts: PartRange): string => sql`
  SELECT tbl, gained, COUNT(*), SUM(has_conflict) FROM (
    SELECT tbl, ${ROW}, SUM(kind = 'putBack') - SUM(kind = 'remove') AS gained, COUNT(conflict) > 0 AS has_conflict
    FROM changes WHERE ${isInParts(parts)} AND state = 'reverted' GROUP BY tbl, part, ${ROW}
  ) AS reverted
  WHERE gained <> 0 OR ${ROW} > 0 GROUP BY tbl, gained`;

export const countConflicts = (parts: PartRange): string => sql`
  SELECT tbl, conflict, foreign_key, COUNT(DISTINCT part, IFNULL(${ROW}, 0), IF(${ROW} IS NULL, ${ID}, 0))
  FROM changes WHERE ${isInParts(parts)} AND conflict IS NOT NULL GROUP BY tbl, conflict, foreign_key`;

export interface Outcomes {
  readonly tables: TableCounts[];
  /** What the counts do not show, in whole sentences. */
  readonly notes: string[];
}

export async function countOutcomes(
  { workspace: { db }, tables, foreignKeys }: Journal,
  parts: PartRange,
): Promise<Outcomes> {
  const due = await db.run(`SELECT DISTINCT tbl FROM changes WHERE ${isInParts(parts)} ORDER BY tbl`);
  const [reverted, conflicting] = [
    await db.run(countRevertedRows(parts)),
    await db.run(countConflicts(parts)),
  ];
  const outcomes: Outcomes = { tables: [], notes: [] };
  for (const { number, shape } of due.flatMap(([table]) => tables[Number(table)] ?? [])) {
    const own = reverted.filter(([table]) => Number(table) === number);
    const [remove = 0, change = 0, putBack = 0] = ['-1', '0', '1'].map((gained) =>
      Number(own.find((row) => row[1] === gained)?.[2] ?? 0),
    );
    const conflicts: Partial<Record<string, number>> = {};
    for (const [, kind, key, rows] of conflicting.filter(([table]) => Number(table) === number)) {
      conflicts[String(kind)] = (conflicts[String(kind)] ?? 0) + Number(rows);
      const foreignKey = key ? foreignKeys[Number(key)] : undefined;
      if (foreignKey) outcomes.notes.push(noteOnForeignKey(foreignKey, kind === 'noParent', Number(rows)));
    }
    const partly = own.reduce((sum, row) => sum + Number(row[3]), 0);
    if (partly > 0)
      outcomes.notes.push(
        `In ${shownTable(shape)}, the conflicts include ${rowCount(partly)} whose other columns are reverted. Such a row is counted twice.`,
      );
    outcomes.tables.push({ database: shape.schema, table: shape.name, putBack, remove, change, conflicts });
  }
  return outcomes;
}

export const rowCount = (rows: number): string => `${rows} ${rows === 1 ? 'row' : 'rows'}`;

const noteOnForeignKey = ({ name, child, parent }: ForeignKey, isChild: boolean, rows: number): string =>
  isChild
    ? `The foreign key ${shownName(name)} finds no parent in ${shownTable(parent)} for ${rowCount(rows)} of ${shownTable(child)}.`
    : `The foreign key ${shownName(name)} of ${shownTable(child)} refers to ${rowCount(rows)} of ${shownTable(parent)} that the undo would remove or change.`;

export const findsConflict = async ({ workspace: { db } }: Journal, parts: PartRange): Promise<boolean> =>
  (await db.number(`SELECT 1 FROM changes WHERE ${isInParts(parts)} AND conflict IS NOT NULL LIMIT 1`)) > 0;

/**
 * Writes a line of JSON for each of `others`, and for each conflict of the merge. The file is replaced at
 * once, because it can be read any time.
 */
export async function writeConflicts(
  { workspace, tables, foreignKeys }: Journal,
  parts: PartRange,
  path: string,
  others: readonly ConflictRow[],
): Promise<void> {
  {
    await using file = await open(`${path}.new`, 'w', 0o600);
    for (const one of others) await file.appendFile(`${JSON.stringify(one)}\n`);
    const due = await workspace.db.run(
      `SELECT DISTINCT tbl FROM changes WHERE ${isInParts(parts)} AND conflict IS NOT NULL ORDER BY tbl`,
    );
    for (const table of due.flatMap(([number]) => tables[Number(number)] ?? []))
      for (let last = '0', count = 1; count > 0;) {
        const rows = await workspace.db.run(listConflicts(table, parts, last));
        await file.appendFile(
          rows.map((row) => `${JSON.stringify(conflictIn(table, row, foreignKeys))}\n`).join(''),
        );
        count = rows.length;
        last = String(rows.at(-1)?.[0]);
      }
  }
  await rename(`${path}.new`, path);
}

function readable(alias: string, column: Column): string {
  if (isScalar(column)) return textOfValue(alias, column);
  const value = of(alias, column);
  return column.charset || column.type === 'json'
    ? `CONVERT(${value} USING utf8mb4)`
    : `CONCAT('0x', HEX(${value}))`;
}

/**
 * Selects the next batch of conflicts after the ID `last`, each with the row's key and its old values. The
 * key is the one that the mistake gave the row, or the old one if the mistake deleted the row.
 */
export function listConflicts(table: WorkingTables, parts: PartRange, last: string): string {
  const { number, shape, before, after, batchRows } = table;
  const key = columnsNamed(shape, namesOf(shape.key)).map(
    (column) => `IF(mistaken.${ID} IS NULL, ${readable('old', column)}, ${readable('mistaken', column)})`,
  );
  return sql`
    SELECT changes.${ID}, changes.conflict, changes.foreign_key, changes.columns, old.${ID},
      ${key.join(', ')},
      ${shape.columns.map((column) => readable('old', column)).join(', ')}
    FROM changes FORCE INDEX (PRIMARY)
      LEFT JOIN ${before} AS old ON old.${ID} = changes.${ID}
      LEFT JOIN ${after} AS mistaken ON mistaken.${ID} = changes.${ID}
    WHERE changes.tbl = ${number} AND ${isInParts(parts)} AND changes.conflict IS NOT NULL AND changes.${ID} > ${last}
    ORDER BY changes.${ID} LIMIT ${batchRows}`;
}

function conflictIn(
  { shape }: WorkingTables,
  [, conflict, keyNumber, places, oldId, ...values]: Rows[number],
  foreignKeys: readonly ForeignKey[],
): ConflictRow {
  const byName = (names: readonly string[], from: number) =>
    Object.fromEntries(names.map((name, at) => [name, values[from + at] ?? null]));
  const columns = places?.split(',').flatMap((place) => shape.columns[Number(place)]?.name ?? []) ?? [];
  const foreignKey = keyNumber ? foreignKeys[Number(keyNumber)] : undefined;
  const other = foreignKey?.[conflict === 'noParent' ? 'parent' : 'child'];
  return {
    database: shape.schema,
    table: shape.name,
    conflict: conflict as ConflictKind,
    key: byName(namesOf(shape.key), 0),
    ...(conflict === 'changed' && { columns }),
    ...(foreignKey &&
      other && { foreignKey: { name: foreignKey.name, database: other.schema, table: other.name } }),
    before: oldId ? byName(namesOf(shape.columns), shape.key.length) : null,
  };
}
