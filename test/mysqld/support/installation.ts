/**
 * Finds the MySQL installations on this machine. `MYSQLD_DIR` names the folder of the version under test, and
 * `MYSQLD_BEFORE_DIR` that of an older version.
 */

import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { installationIn } from '../../../src/dev/fakes/processes/index.ts';
import { compareVersions } from '../../../src/mysql/dialect-for-version.ts';
import { missing, notApplicable } from '../../support/requires.ts';
import { withCachedInitialize } from './cached-initialize.ts';

export type { Installation } from '../../../src/dev/fakes/processes/index.ts';

const { MYSQLD_DIR, MYSQLD_BEFORE_DIR } = process.env;
export const INSTALLED = installationIn(withCachedInitialize(MYSQLD_DIR));
export const BEFORE = MYSQLD_BEFORE_DIR ? installationIn(withCachedInitialize(MYSQLD_BEFORE_DIR)) : undefined;

/** Returns the installation without the cache of data directories, for tests of the initialisation itself. */
export const uncached = () => installationIn(MYSQLD_DIR);

/**
 * Returns the installation for tests of the time zones, whose members load all of them. The scripts look for
 * mysql_tzinfo_to_sql beside the client.
 */
export const withAllZones = () => INSTALLED && { ...INSTALLED, mysql: join(MYSQLD_DIR ?? '', 'mysql') };

/** Returns the path of a client program, or undefined if it is not installed beside the server. */
function programIn(folder: string | undefined, name: string): string | undefined {
  const program = folder ? join(folder, name) : name;
  try {
    execFileSync(program, ['--no-defaults', '--version']);
    return program;
  } catch {
    return undefined;
  }
}

export const MYSQLBINLOG = programIn(MYSQLD_DIR, 'mysqlbinlog');
export const MYSQLDUMP = programIn(MYSQLD_DIR, 'mysqldump');

/** The reason to skip a test if this machine has no mysqld, or else false. */
export const noMysqld: string | false = INSTALLED ? false : missing('mysqld (on the PATH, or in MYSQLD_DIR)');

/** The reason to skip a test if there is no mysqldump, or else false. */
export const noMysqldump: string | false = !MYSQLDUMP && missing('mysqldump beside mysqld');

/** Returns whether the server under test has this version or a newer one. */
export const atLeast = (version: string): boolean =>
  INSTALLED !== undefined && compareVersions(INSTALLED.version, version) >= 0;

/** Returns the reason to skip a test if the server is older than the version `since`, or else false. */
export const without = (ability: string, since: string): string | false =>
  atLeast(since) ? false : notApplicable(`MySQL ${INSTALLED?.version} has no ${ability}`);

/**
 * The reason to skip an upgrade test if there is no older mysqld, or else false. For the oldest tested
 * series, that does not count as a missing tool.
 */
export const noBefore: string | false =
  noMysqld ||
  (BEFORE
    ? false
    : without('older series that is tested', '8.1.0') || missing('an older mysqld (MYSQLD_BEFORE_DIR)'));
