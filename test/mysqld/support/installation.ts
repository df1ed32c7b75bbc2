/** The MySQL servers of this machine: `MYSQLD_DIR` names the folder of the one to test, `MYSQLD_BEFORE_DIR` that of an older one. */

import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { installationIn } from '../../../src/dev/fakes/processes/index.ts';
import { compareVersions } from '../../../src/mysql/dialect-for-version.ts';
import { missing } from '../../support/requires.ts';
import { withCachedInitialize } from './cached-initialize.ts';

export type { Installation } from '../../../src/dev/fakes/processes/index.ts';

const { MYSQLD_DIR, MYSQLD_BEFORE_DIR } = process.env;
export const INSTALLED = installationIn(withCachedInitialize(MYSQLD_DIR));
export const BEFORE = MYSQLD_BEFORE_DIR ? installationIn(withCachedInitialize(MYSQLD_BEFORE_DIR)) : undefined;

/** For a test of the initialisation itself. */
export const uncached = () => installationIn(MYSQLD_DIR);

/** Undefined when it is not installed beside the server. */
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

/** For `skip`: the reason why there is no real server here, or false when there is one. */
export const noMysqld: string | false = INSTALLED ? false : missing('mysqld (on the PATH, or in MYSQLD_DIR)');

/** Whether the tested server is of that version or newer. */
export const atLeast = (version: string): boolean =>
  INSTALLED !== undefined && compareVersions(INSTALLED.version, version) >= 0;

/** For `skip`. */
export const without = (ability: string, since: string): string | false =>
  atLeast(since) ? false : `MySQL ${INSTALLED?.version} has no ${ability}`;

/** For `skip` of an upgrade to the tested server. Nothing is missing for the oldest series. */
export const noBefore: string | false =
  noMysqld ||
  (BEFORE
    ? false
    : without('older series that is tested', '8.1.0') || missing('an older mysqld (MYSQLD_BEFORE_DIR)'));
