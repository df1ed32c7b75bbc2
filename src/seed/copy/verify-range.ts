/**
 * Verifies a copied key range against the source's snapshot by checksums, and finds the columns that differ.
 */

import {
  checksumOfRange,
  mayHaveUnprintableMember,
  sameChecksum,
} from '../../mysql/checksum/row-checksum.ts';
import type { Range } from '../../mysql/checksum/split-key-ranges.ts';
import type { Column, Table } from '../../mysql/sql/catalog.ts';
import type { Queryable } from '../../mysql/sql/queryable.ts';

export type CopyVerdict =
  /** The range is equal, except for the `inexact` columns, whose values SQL cannot transfer exactly. */
  | { readonly kind: 'proven'; readonly inexact: readonly string[] }
  /** The range differs in `columns`. An empty list means that the row counts differ. */
  | { readonly kind: 'different'; readonly columns: readonly string[] };

export type VerifyRange = (
  servers: { readonly source: Queryable; readonly target: Queryable },
  table: Table,
  range: Range,
  /** The columns that another range has already shown to be inexact, which need no further check. */
  named?: ReadonlySet<string>,
) => Promise<CopyVerdict>;

/**
 * Returns a column whose checksum covers only the numeric value of an ENUM or a SET. A copy must keep that
 * value, even where it cannot keep the member's text.
 */
const withoutMemberText = (column: Column): Column =>
  mayHaveUnprintableMember(column) ? { ...column, definition: column.type } : column;

/**
 * True if a column may differ even in a correct copy. JSON is sent as text, which has no decimals, dates or
 * binary strings, and a stored generated column is computed again.
 */
const mayBeInexact = ({ type, generated }: Column): boolean => type === 'json' || generated === 'stored';

export const verifyRange: VerifyRange = async ({ source, target }, table, range, named) => {
  const differs = async (columns: readonly Column[]): Promise<boolean> => {
    const part = { ...table, columns };
    return !sameChecksum(
      ...(await Promise.all([checksumOfRange(source, part, range), checksumOfRange(target, part, range)])),
    );
  };
  const differing = async (columns: readonly Column[], beside: readonly Column[]): Promise<string[]> => {
    const names: string[] = [];
    for (const column of columns) if (await differs([...beside, column])) names.push(column.name);
    return names;
  };
  const exact = table.columns.filter((column) => !mayBeInexact(column)).map(withoutMemberText);
  const doubtful = [
    ...table.columns.filter(mayBeInexact),
    ...table.columns.filter(mayHaveUnprintableMember),
  ].filter(({ name }) => !named?.has(name));
  if (!(await differs([...exact, ...doubtful]))) return { kind: 'proven', inexact: [] };
  if (!(await differs(exact))) return { kind: 'proven', inexact: await differing(doubtful, exact) };
  return { kind: 'different', columns: (await differs([])) ? [] : await differing(exact, []) };
};
