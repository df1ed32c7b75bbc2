/** Compares a range of the copy with the snapshot, and finds the columns in which they differ. */

import type { Range } from '../../mysql/checksum/ranges.ts';
import { sameSum, sumOf } from '../../mysql/checksum/sum.ts';
import type { Column, Table } from '../../mysql/sql/catalog.ts';
import type { Queryable } from '../../mysql/sql/queryable.ts';

export type CopyVerdict =
  /** Equal but for these columns, which hold what SQL cannot carry. */
  | { readonly kind: 'proven'; readonly inexact: readonly string[] }
  /** Without columns, the number of rows differs. */
  | { readonly kind: 'different'; readonly columns: readonly string[] };

export type Prove = (
  servers: { readonly source: Queryable; readonly target: Queryable },
  table: Table,
  range: Range,
  /** Columns that another range has found inexact, so that nothing is left to learn about them. */
  named?: ReadonlySet<string>,
) => Promise<CopyVerdict>;

/** MySQL shows a member with a character beyond U+FFFF as `?`, wherever it is asked. The checksum of such a column is that of its numbers. */
const membersAsText = ({ columns }: Table): Column[] =>
  columns
    .filter(({ type, definition }) => (type === 'enum' || type === 'set') && definition.includes('?'))
    .map((column) => ({ ...column, type: 'varchar' }));

/** JSON travels as text, which has no decimals, dates or binary strings. A stored column is computed again, and may come out differently. */
const mayBeInexact = ({ type, generated }: Column): boolean => type === 'json' || generated === 'stored';

export const prove: Prove = async ({ source, target }, table, range, named) => {
  const differs = async (columns: readonly Column[]): Promise<boolean> => {
    const part = { ...table, columns };
    return !sameSum(...(await Promise.all([sumOf(source, part, range), sumOf(target, part, range)])));
  };
  const differing = async (columns: readonly Column[], beside: readonly Column[]): Promise<string[]> => {
    const names: string[] = [];
    for (const column of columns) if (await differs([...beside, column])) names.push(column.name);
    return names;
  };
  const exact = table.columns.filter((column) => !mayBeInexact(column));
  const doubtful = [...table.columns.filter(mayBeInexact), ...membersAsText(table)].filter(
    ({ name }) => !named?.has(name),
  );
  if (!(await differs([...exact, ...doubtful]))) return { kind: 'proven', inexact: [] };
  if (!(await differs(exact))) return { kind: 'proven', inexact: await differing(doubtful, exact) };
  return { kind: 'different', columns: (await differs([])) ? [] : await differing(exact, []) };
};
