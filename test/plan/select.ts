/** Selects the rows of test/levels.md for changed files. */

import { withImporters } from './importers.ts';
import { isShortForm, ROWS, type Row } from './table.ts';

export const contains = (folder: string, path: string): boolean => `${path}/`.startsWith(`${folder}/`);

/**
 * Returns the rows that these changed files or folders select, those first that are most likely to fail: a
 * changed test, then the tests of the closest folders, and last the importers of a changed helper. Among
 * equals, the quicker one comes first. A changed test file is no change of the product.
 */
export function rowsSelectedBy(changed: readonly string[]): readonly Row[] {
  const sources = changed.filter((path) => !path.endsWith('.test.ts'));
  const importers = new Set(withImporters(sources.filter((path) => contains('test', path))));
  function closenessOf(row: Row): number {
    // A short form without folders of its own runs only in the core.
    if (isShortForm(row) && row.selectedBy.length === 0) return 0;
    if (changed.some((path) => contains(path, row.test))) return Number.MAX_SAFE_INTEGER;
    const depths = row.selectedBy
      .filter((folder) =>
        (contains('test', folder) ? changed : sources).some(
          (path) => contains(folder, path) || contains(path, folder),
        ),
      )
      .map((folder) => folder.split('/').length + 1);
    return Math.max(importers.has(row.test) ? 1 : 0, ...depths);
  }
  return ROWS.map((row) => ({ row, closeness: closenessOf(row) }))
    .filter(({ closeness }) => closeness > 0)
    .sort((a, b) => b.closeness - a.closeness || (a.row.seconds ?? 0) - (b.row.seconds ?? 0))
    .map(({ row }) => row);
}
