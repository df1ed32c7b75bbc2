/** An earlier state of this repository as somebody installed it: its manifests, its samples and an image of its own. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Misused } from '../../src/tools/command.ts';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
/** The release from which upgrades are tested. */
export const RELEASED = '3b61ee4';
/** The oldest releases whose volumes, Secrets and objects, and whose buckets, every later one must open. */
export const FIRST_RELEASE_OF = { volumes: '256a944', bucket: '78f6dde' } as const;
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

/** Puts the files of `ref` below `work`, with the libraries that it asks for; returns their folder. */
export function checkOut(ref: string, work: string): string {
  const commit = commitOf(ref);
  const folder = join(work, `release-${commit}`);
  if (existsSync(join(folder, 'node_modules'))) return folder;
  mkdirSync(folder, { recursive: true });
  execFileSync('sh', ['-c', 'git archive "$1" | tar -x -C "$2"', 'sh', commit, folder], {
    cwd: ROOT,
    stdio: [...STDIO],
  });
  const lock = 'package-lock.json';
  if (readFileSync(join(folder, lock), 'utf8') === readFileSync(join(ROOT, lock), 'utf8')) {
    symlinkSync(join(ROOT, 'node_modules'), join(folder, 'node_modules'));
  } else {
    execFileSync('npm', ['ci', '--no-audit', '--no-fund'], { cwd: folder, stdio: [...STDIO] });
  }
  return folder;
}
