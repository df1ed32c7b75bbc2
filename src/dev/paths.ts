/** Where the project's files are: in a checkout, and in the npm package, whose bundles are in dist/package. */
import { join, relative } from 'node:path';

export const IS_PACKAGED: boolean = import.meta.filename.endsWith('.js');

/** Two folders up from this file, and from a bundle too. */
const ROOT = join(import.meta.dirname, '../..');

export const CRD: string = join(ROOT, 'crds/mysql.yaml');
export const DATABASE_CRD: string = join(ROOT, 'crds/mysqldatabase.yaml');

export type Program = 'resync' | 'backup' | 'seed' | 'doorbell' | 'pooler' | 'agent';

/** The entry point of a program that runs as a process of its own. TEST_BUNDLES names a folder with the image's bundles. */
export function programPath(name: Program): string {
  if (IS_PACKAGED) return join(ROOT, `dist/package/${name}.js`);
  const { TEST_BUNDLES } = process.env;
  return TEST_BUNDLES ? join(TEST_BUNDLES, `${name}.cjs`) : join(ROOT, `functions/${name}/main.ts`);
}

/** Relative when it is below the working directory, because hints show it. */
export function samplePath(file: string): string {
  const path = join(ROOT, 'crds/samples', file);
  const short = relative('.', path);
  return short.startsWith('..') ? path : short;
}

/** What the user would type to apply it. */
export function applyCommand(sample: string): string {
  const path = samplePath(sample);
  return `kubectl apply -f ${/\s/.test(path) ? JSON.stringify(path) : path}`;
}
