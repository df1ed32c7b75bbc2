/**
 * Finds the long columns that an undo need not read from the primary. They stay blank in its copies of the
 * primary's rows, which saves copying large values.
 */
import {
  columnsNamed,
  type ForeignKey,
  isSameTable,
  namesOf,
  type ShapedColumn,
} from '../base/table-shape.ts';
import { mayChange, type TableStep } from './changes.ts';
import type { WorkingTables } from './working-tables.ts';

const isLong = ({ type }: ShapedColumn): boolean => /char$|text$|binary$|blob$|^json$/.test(type);

/**
 * Returns the text, binary and JSON columns whose values cannot affect the undo. `steps` describe everything
 * that the mistakes have done to the table (see changes.ts). If the mistakes have only updated rows, the undo
 * sends only the columns that they have changed, and compares only those and the keys.
 */
export function findBlankColumns(
  { shape }: Pick<WorkingTables, 'shape'>,
  steps: readonly TableStep[],
  foreignKeys: readonly ForeignKey[],
): ShapedColumn[] {
  const unique = shape.uniques.flatMap(namesOf);
  // The undo needs all columns of a row that it inserts or removes. It may also have to delete a row whose
  // unique value changes, and insert it again from its copy.
  const needsWholeRows = steps.some(
    (step) => step.kinds.has('putBack') || step.kinds.has('remove') || mayChange(step, unique),
  );
  // An expression may read any column.
  const hasExpressions = shape.checks.length > 0 || shape.columns.some(({ generated }) => generated);
  if (needsWholeRows || hasExpressions) return [];
  const keys = foreignKeys.flatMap(({ child, parent, columns, parentColumns }) => [
    ...(isSameTable(child, shape) ? columns : []),
    ...(isSameTable(parent, shape) ? parentColumns : []),
  ]);
  const needed = [...columnsNamed(shape, [...unique, ...keys]), ...steps.flatMap(({ changed }) => changed)];
  return shape.columns.filter((column) => isLong(column) && !needed.includes(column));
}
