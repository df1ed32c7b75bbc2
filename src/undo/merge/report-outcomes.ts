/** Reports the outcomes of a merge: counts for everyone, and the conflicting rows for who may read them. */
import { open, rename } from 'node:fs/promises';
import type { ConflictKind, ConflictRow, TableCounts } from '../../api/undo.ts';
import type { Column } from '../../mysql/sql/catalog.ts';
import type { Rows } from '../../mysql/sql/queryable.ts';
import { isScalar, of, textOfValue } from '../base/column-sql.ts';
import { columnsNamed, namesOf } from '../base/table-shape.ts';
import { ID } from '../base/workspace.ts';
import type { Journal } from './journal.ts';
import { isInRange, type PartRange } from './revert-rows.ts';
import type { WorkingTables } from './working-tables.ts';

export async function countOutcomes(
  { workspace, tables }: Journal,
  parts: PartRange,
): Promise<TableCounts[]> {
  const rows = await workspace.db.run(
    `SELECT tbl, IF(state = 'reverted', kind, ''), conflict, COUNT(*) FROM changes AS c WHERE ${isInRange('c', parts)} GROUP BY 1, 2, 3`,
  );
  return tables.flatMap(({ number, shape }) => {
    const own = rows.filter(([table]) => Number(table) === number);
    const sum = (at: number, value: string): number =>
      own.reduce((total, row) => total + (row[at] === value ? Number(row[3]) : 0), 0);
    const kinds = new Set(own.flatMap(([, , conflict]) => conflict ?? []));
    const counts = { putBack: sum(1, 'putBack'), remove: sum(1, 'remove'), change: sum(1, 'change') };
    const conflicts = Object.fromEntries([...kinds].map((kind) => [kind, sum(2, kind)]));
    return own.length > 0 ? [{ database: shape.schema, table: shape.name, ...counts, conflicts }] : [];
  });
}

export const hasConflicts = (tables: readonly TableCounts[]): boolean =>
  tables.some(({ conflicts }) => Object.keys(conflicts).length > 0);

/** Writes a line of JSON for each conflict. The file is replaced at once, because it can be read any time. */
export async function writeConflicts(
  { workspace, tables }: Journal,
  parts: PartRange,
  path: string,
): Promise<void> {
  {
    await using file = await open(`${path}.new`, 'w', 0o600);
    for (const table of tables)
      for (let last = '0', count = 1; count > 0; ) {
        const rows = await workspace.db.run(
          `${conflictsOf(table)} AND ${isInRange('c', parts)} AND c.${ID} > ${last} ORDER BY c.${ID} LIMIT ${table.batchRows}`,
        );
        await file.appendFile(rows.map((row) => `${JSON.stringify(conflictIn(table, row))}\n`).join(''));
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

/** The key is the one under which the row is found now, unless the row has been deleted. */
function conflictsOf({ number, shape, before, after }: WorkingTables): string {
  const key = columnsNamed(shape, namesOf(shape.key)).map(
    (column) => `IF(a.${ID} IS NULL, ${readable('b', column)}, ${readable('a', column)})`,
  );
  return `SELECT c.${ID}, c.conflict, c.columns, b.${ID}, ${key}, ${shape.columns.map((column) => readable('b', column))}
    FROM changes AS c FORCE INDEX (PRIMARY) LEFT JOIN ${before} AS b ON b.${ID} = c.${ID} LEFT JOIN ${after} AS a ON a.${ID} = c.${ID}
    WHERE c.tbl = ${number} AND c.conflict IS NOT NULL`;
}

function conflictIn(
  { shape }: WorkingTables,
  [, conflict, places, oldId, ...values]: Rows[number],
): ConflictRow {
  const byName = (names: readonly string[], from: number) =>
    Object.fromEntries(names.map((name, at) => [name, values[from + at] ?? null]));
  const columns = places?.split(',').flatMap((place) => shape.columns[Number(place)]?.name ?? []) ?? [];
  return {
    database: shape.schema,
    table: shape.name,
    conflict: conflict as ConflictKind,
    key: byName(namesOf(shape.key), 0),
    ...(conflict === 'changed' && { columns }),
    before: oldId ? byName(namesOf(shape.columns), shape.key.length) : null,
  };
}
