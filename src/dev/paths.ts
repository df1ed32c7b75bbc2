/**
 * Locates the project's files, both in a checkout and in the npm package, whose bundles are in dist/package.
 */
import { join, relative } from 'node:path';

export const IS_PACKAGED: boolean = import.meta.filename.endsWith('.js');

/** The project's root folder. It is two levels up both from this source file and from a bundle. */
const ROOT = join(import.meta.dirname, '../..');

export const CRD: string = join(ROOT, 'crds/mysql.yaml');
export const DATABASE_CRD: string = join(ROOT, 'crds/mysqldatabase.yaml');
export const SOURCE_CRD: string = join(ROOT, 'crds/mysqlsource.yaml');

export type Program = 'resync' | 'backup' | 'seed' | 'doorbell' | 'pooler' | 'agent' | 'source';

/**
 * Returns the entry point of a program that runs as a separate process. Tests can set TEST_BUNDLES to a
 * folder with the image's bundles, to run those instead of the sources.
 */
export function programPath(name: Program): string {
  if (IS_PACKAGED) return join(ROOT, `dist/package/${name}.js`);
  const { TEST_BUNDLES } = process.env;
  return TEST_BUNDLES ? join(TEST_BUNDLES, `${name}.cjs`) : join(ROOT, `functions/${name}/main.ts`);
}

/**
 * Returns the path of a sample manifest. Hints print the path, so it is relative if the file is below the
 * working directory.
 */
export function samplePath(file: string): string {
  const path = join(ROOT, 'crds/samples', file);
  const short = relative('.', path);
  return short.startsWith('..') ? path : short;
}

/** Returns the kubectl command that applies a sample manifest. */
export function applyCommand(sample: string): string {
  const path = samplePath(sample);
  return `kubectl apply -f ${/\s/.test(path) ? JSON.stringify(path) : path}`;
}
