/** Implements `--fetch-mysql`, which downloads MySQL from conda-forge into the user's cache folder. */
import { spawnSync } from 'node:child_process';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { InvalidOption } from './options.ts';

/** The MySQL version that `--fetch-mysql` downloads. It is one of the versions that the tests run on. */
export const FETCHED_VERSION = '8.4.2';

/**
 * Downloads MySQL unless it is cached, and returns the folder with mysqld. Progress goes to standard error,
 * so that the output of `--json` stays valid. Throws InvalidOption if the download fails.
 */
export function fetchMysql(): string {
  const cache = process.env.XDG_CACHE_HOME || join(homedir(), '.cache');
  const folder = join(cache, 'mysql-operator', `mysql-${FETCHED_VERSION}`);
  const packages = ['mysql-server', 'mysql-client'].map((name) => `${name}=${FETCHED_VERSION}`);
  const { status } = spawnSync('bash', [join(import.meta.dirname, 'conda.sh'), folder, ...packages], {
    stdio: ['ignore', 2, 2],
  });
  if (status !== 0)
    throw new InvalidOption(
      '--fetch-mysql got no server. Try again, name your own with --mysqld FOLDER, or use --model',
    );
  return join(folder, 'bin');
}
