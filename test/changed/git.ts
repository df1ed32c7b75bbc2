/** Lists the changed files of a checkout. */
import { spawnSync } from 'node:child_process';
import { Misused } from '../../src/tools/script-cli-runner.ts';

/**
 * Returns the files that differ from the commit at which HEAD branched off `base`, including uncommitted and
 * untracked ones. A moved file is listed under both paths.
 */
export function changedFiles(checkout: string, base: string): readonly string[] {
  const git = (...args: string[]): string[] => {
    const { status, stdout, stderr, error } = spawnSync('git', args, { cwd: checkout, encoding: 'utf8' });
    if (status !== 0)
      throw new Misused(
        `Cannot compare with ${base} (${error?.message ?? stderr.trim()}): use --base or --paths`,
      );
    return stdout.split('\0').filter(Boolean);
  };
  return [
    ...git('diff', '-z', '--name-only', '--no-renames', '--merge-base', '--end-of-options', base, '--'),
    ...git('ls-files', '-z', '--others', '--exclude-standard'),
  ];
}
