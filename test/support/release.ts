/** An earlier state of this repository as somebody installed it: its manifests, its samples and an image of its own. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Misused } from '../../src/tools/script-cli-runner.ts';
import { TEST_TOOLS } from './tools.ts';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
/** The release from which upgrades are tested. */
export const RELEASED = 'b9a49cb';
/**
 * The oldest releases whose state every later one must open. `modes`: standalone, sleeping and following
 * Mysqls, and what a running pod's agent publishes. `tenants`: MysqlDatabases, the agent's files, and poolers,
 * which then ran MySQL Router. `consent`: the records of consent and definers, and the pooler's probe.
 */
export const FIRST_RELEASE_OF = {
  volumes: '256a944',
  bucket: '78f6dde',
  modes: '3b61ee4',
  tenants: 'ab5f151',
  consent: '7254da1',
} as const;
const STDIO = ['ignore', 2, 2] as const;

/** Throws Misused when this repository does not have it. */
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

/** The folder with the files of `ref` and the libraries that it asks for. It is made once, beside the other tools. */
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
    // unless another process was quicker
    if (!existsSync(folder)) renameSync(whole, folder);
  } finally {
    rmSync(whole, { recursive: true, force: true });
  }
  return folder;
}
