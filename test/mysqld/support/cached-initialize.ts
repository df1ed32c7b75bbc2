/**
 * Caches the result of `mysqld --initialize`. It costs five seconds of CPU, and a test run needs over a
 * hundred data directories that are nearly all alike.
 */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, statSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { TEST_TOOLS } from '../../support/tools.ts';

/**
 * Returns a folder that links to the programs in `folder`, but whose mysqld initialises each kind of data
 * directory only once. The results stay in TEST_TOOLS, for as long as that mysqld is not replaced.
 */
export function withCachedInitialize(folder: string | undefined): string | undefined {
  const { TEST_TEMPLATES } = process.env;
  if (!folder || !TEST_TEMPLATES || !existsSync(join(folder, 'mysqld'))) return folder;
  const identity = `${resolve(folder)} ${statSync(join(folder, 'mysqld')).ctimeMs}`;
  const key = createHash('sha256').update(identity).digest('hex').slice(0, 8);
  const cached = join(TEST_TEMPLATES, key);
  const results = join(TEST_TOOLS, 'initialized', key);
  const link = (target: string, name: string): void => {
    try {
      symlinkSync(target, join(cached, name));
    } catch (error) {
      // Ignore a symlink that already exists, because parallel test processes share this folder.
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    }
  };
  for (const path of [cached, results]) mkdirSync(path, { recursive: true });
  link(results, 'initialized');
  for (const name of readdirSync(folder))
    link(resolve(folder, name), name === 'mysqld' ? 'mysqld.real' : name);
  link(join(import.meta.dirname, 'cached-initialize.sh'), 'mysqld');
  return cached;
}
