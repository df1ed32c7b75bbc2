/** Checks out earlier releases of this repository, so that upgrade tests can install and run them. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Misused } from '../../src/tools/script-cli-runner.ts';
import { TEST_TOOLS } from './tools.ts';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
/** The release from which upgrades are tested. */
export const RELEASED = 'f6f5b4c';
/**
 * The oldest releases whose stored state every later release must be able to read, by kind of state.
 * - `modes` covers standalone, sleeping and following Mysqls, and what a running pod's agent publishes.
 * - `tenants` covers MysqlDatabases, the agent's files, and poolers, which ran MySQL Router in that release.
 * - `consent` covers the records of confirmed drops and of definers, and the pooler's probe procedure.
 * - `drops` covers the records of drops.
 * - `sources` covers the positions and ids of MysqlSources, and the GTIDs of undos.
 * - `backfills` covers the records of backfills and of row comparisons, and the kind of foreign keys.
 */
export const FIRST_RELEASE_OF = {
  volumes: '256a944',
  bucket: '78f6dde',
  modes: '3b61ee4',
  tenants: 'ab5f151',
  consent: '7254da1',
  drops: 'b9a49cb',
  sources: '4e1b551',
  backfills: 'f6f5b4c',
} as const;
const STDIO = ['ignore', 2, 2] as const;

/** Returns the short commit id of a git ref. Throws Misused if this clone does not have it. */
export function commitOf(ref: string): string {
  try {
    const args = ['rev-parse', '--verify', '--quiet', '--short', `${ref}^{commit}`];
    return execFileSync('git', args, { cwd: ROOT, encoding: 'utf8' }).trim();
  } catch (cause) {
    throw new Misused(
      `--from ${ref}: this clone has no such tag, branch or commit (git fetch --tags gets them)`,
      {
        cause,
      },
    );
  }
}

/** Returns a folder with the files of `ref` and its npm dependencies. It is created once, in TEST_TOOLS. */
export function checkOut(ref: string): string {
  const commit = commitOf(ref);
  const folder = join(TEST_TOOLS, `release-${commit}`);
  if (existsSync(folder)) return folder;
  mkdirSync(TEST_TOOLS, { recursive: true });
  const whole = mkdtempSync(`${folder}-`);
  try {
    execFileSync('sh', ['-c', 'git archive "$1" | tar -x -C "$2"', 'sh', commit, whole], {
      cwd: ROOT,
      stdio: [...STDIO],
    });
    execFileSync('npm', ['ci', '--no-audit', '--no-fund'], { cwd: whole, stdio: [...STDIO] });
    // Another process may have created the folder in the meantime.
    if (!existsSync(folder)) renameSync(whole, folder);
  } finally {
    rmSync(whole, { recursive: true, force: true });
  }
  return folder;
}
