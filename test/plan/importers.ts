/** Finds the tests that use a changed test helper. */
import { globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ROOT } from '../support/run-files.ts';

const RELATIVE_IMPORT = /(?<=from ')\.[^']+/g;

const importedBy = (file: string): readonly string[] =>
  (readFileSync(join(ROOT, file), 'utf8').match(RELATIVE_IMPORT) ?? []).map((path) =>
    join(dirname(file), path),
  );

/** Returns a test file, and the helpers that it imports, which may have the titles of its tests. */
export const withImported = (file: string): readonly string[] => [
  file,
  ...importedBy(file).filter((helper) => helper.startsWith('test/')),
];

function readImports() {
  const imports = globSync(['test/**/*.ts', 'src/**/*.test.ts'], { cwd: ROOT }).flatMap((file) =>
    importedBy(file).map((imported) => ({ file, imported })),
  );
  return Map.groupBy(imports, ({ imported }) => imported);
}

/** The imports of each file. They are read once, because the gate asks for each commit. */
let importsOf: ReturnType<typeof readImports> | undefined;

/** Returns `helpers` and all test code that imports one of them, directly or indirectly. */
export function withImporters(helpers: readonly string[]): readonly string[] {
  if (helpers.length === 0) return [];
  importsOf ??= readImports();
  const found = new Set(helpers);
  // Iterating over a Set also visits the entries that the loop adds, which finds indirect importers.
  for (const helper of found) for (const { file } of importsOf.get(helper) ?? []) found.add(file);
  return [...found];
}
