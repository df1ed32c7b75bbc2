/**
 * Derives from a source's exclusions which columns of one table are hidden. All names are compared in lower
 * case on every server, because a column that leaks is worse than one that is missed.
 */
import type { ColumnMask, Exclusions } from '../../api/source-record.ts';
import { splitColumn } from './selection.ts';

export const OPEN_MASK: ColumnMask = { excluded: [] };
export const FULL_MASK: ColumnMask = { excluded: [], included: [] };

export function hides({ excluded, included }: ColumnMask, column: string): boolean {
  const name = column.toLowerCase();
  return excluded.includes(name) || (included !== undefined && !included.includes(name));
}

/** Returns the mask that hides what any of these hides. */
export function combined(...masks: readonly ColumnMask[]): ColumnMask {
  const [first, ...others] = masks.flatMap(({ included }) => (included ? [included] : []));
  return {
    excluded: [...new Set(masks.flatMap(({ excluded }) => excluded))],
    ...(first && { included: first.filter((name) => others.every((list) => list.includes(name))) }),
  };
}

/** Returns the part of `mask` that `other` does not hide too, or undefined if there is none. */
export function beyond(mask: ColumnMask, other: ColumnMask): ColumnMask | undefined {
  const excluded = mask.excluded.filter((name) => !hides(other, name));
  const { included } = mask;
  const allowsMore =
    included && !other.included?.every((name) => included.includes(name) || hides(other, name));
  if (allowsMore) return { excluded, included };
  return excluded.length > 0 ? { excluded } : undefined;
}

/** Returns the columns of the entries that apply to a table, or to any table if `table` is undefined. */
function columnsFor(entries: readonly string[], database: string, table: string | undefined): string[] {
  return entries.flatMap((entry) => {
    const [ownDatabase, ownTable, column] = splitColumn(entry.toLowerCase());
    const isForTable = table === undefined || ownTable === '*' || ownTable === table.toLowerCase();
    return ownDatabase === database.toLowerCase() && isForTable ? column : [];
  });
}

export const excludesTable = ({ excludeTables }: Exclusions, database: string, table: string): boolean =>
  excludeTables.some((entry) => entry.toLowerCase() === `${database}.${table}`.toLowerCase());

export function maskOfTable(exclusions: Exclusions, database: string, table: string): ColumnMask {
  if (excludesTable(exclusions, database, table)) return FULL_MASK;
  const included = columnsFor(exclusions.includeColumns, database, table);
  return {
    excluded: columnsFor(exclusions.excludeColumns, database, table),
    ...(included.length > 0 && { included }),
  };
}

/**
 * Returns the mask for rows that may come from any table of a database. A list of allowed columns does not
 * tell the names of the hidden ones, so it hides everything here.
 */
export const maskOfDatabase = (
  { includeColumns, excludeColumns }: Exclusions,
  database: string,
): ColumnMask =>
  columnsFor(includeColumns, database, undefined).length > 0
    ? FULL_MASK
    : { excluded: columnsFor(excludeColumns, database, undefined) };
