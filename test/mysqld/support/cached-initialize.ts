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
 * directory only once. The results stay in TEST_TOOLS, for as long as that mysqld is not replaced. With
 * TEST_FEW_ZONES, its members load only the time zones of few-time-zones.sh.
 */
export function withCachedInitialize(folder: string | undefined): string | undefined {
  const { TEST_TEMPLATES, TEST_FEW_ZONES } = process.env;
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
  const standIns = new Map([['mysqld', 'cached-initialize.sh']]);
  if (TEST_FEW_ZONES) standIns.set('mysql_tzinfo_to_sql', 'few-time-zones.sh');
  for (const name of readdirSync(folder)) {
    const standIn = standIns.get(name);
    link(resolve(folder, name), standIn ? `${name}.real` : name);
    if (standIn) link(join(import.meta.dirname, standIn), name);
  }
  return cached;
}
