/** Lists the changed files of a checkout. A moved file is listed under both paths. */
import { spawnSync } from 'node:child_process';
import { Misused } from '../../src/tools/script-cli-runner.ts';

const NAMES = ['-z', '--name-only', '--no-renames'];

const git = (checkout: string, ...args: readonly string[]) =>
  spawnSync('git', args, { cwd: checkout, encoding: 'utf8', maxBuffer: 2 ** 28 });

function outputOf(checkout: string, base: string, advice: string, ...args: readonly string[]): string {
  const { status, stdout, stderr, error } = git(checkout, ...args);
  if (status !== 0)
    throw new Misused(`Cannot compare with ${base} (${error?.message ?? stderr.trim()}): ${advice}`);
  return stdout;
}

const pathsIn = (output: string): string[] => output.split('\0').filter(Boolean);

/**
 * Returns the files that differ from the commit at which HEAD branched off `base`, including uncommitted and
 * untracked ones.
 */
export function changedFiles(checkout: string, base: string): readonly string[] {
  return [
    ['diff', ...NAMES, '--merge-base', '--end-of-options', base, '--'],
    ['ls-files', '-z', '--others', '--exclude-standard'],
  ].flatMap((args) => pathsIn(outputOf(checkout, base, 'use --base or --paths', ...args)));
}

/** Returns the uncommitted files, and then those of each commit since `base`, newest commit first. */
export function filesByCommit(checkout: string, base: string): readonly (readonly string[])[] {
  const advice = 'the gate needs the whole history, which git fetch --unshallow gets';
  const args = ['log', ...NAMES, '--topo-order', '--format=%x01', `${base}..HEAD`, '--'];
  const commits = outputOf(checkout, base, advice, ...args).split('\x01\0');
  return [changedFiles(checkout, 'HEAD'), ...commits.slice(1).map((text) => pathsIn(text.trimStart()))];
}

export const isAncestor = (checkout: string, commit: string): boolean =>
  git(checkout, 'merge-base', '--is-ancestor', '--end-of-options', commit, 'HEAD').status === 0;

/** Returns the id of HEAD, followed by `-dirty` if any file except `ignored` differs from it. */
export function commitIn(checkout: string, ignored: string): string {
  const id = git(checkout, 'rev-parse', '--short=8', 'HEAD').stdout?.trim() ?? '';
  const isClean = id !== '' && changedFiles(checkout, 'HEAD').every((file) => file === ignored);
  return isClean ? id : `${id}-dirty`;
}
