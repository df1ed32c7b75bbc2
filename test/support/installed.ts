/** Installs the tarball of `npm pack` in a folder outside the checkout. */
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';

const ROOT = join(import.meta.dirname, '../..');

/** The environment of a user's shell, without the variables and PATH entries that `npm run` has added. */
export const USER_ENV: NodeJS.ProcessEnv = {
  ...Object.fromEntries(
    Object.entries(process.env).filter(
      ([name]) => !/^npm_(lifecycle|package|config_local_prefix)/.test(name),
    ),
  ),
  PATH: process.env.PATH?.split(delimiter)
    .filter((folder) => !folder.includes('node_modules'))
    .join(delimiter),
};

/** Runs a command in a user's environment, and returns its standard output. */
export const runIn = async (cwd: string, command: string, ...args: readonly string[]): Promise<string> =>
  (await promisify(execFile)(command, args, { cwd, env: USER_ENV, timeout: 400_000 })).stdout;

/** Packs the project and installs it in `folder`. Returns the paths of the files in the tarball. */
export async function installIn(folder: string): Promise<readonly string[]> {
  const tarball = (await runIn(ROOT, 'npm', 'pack', '--silent', '--pack-destination', folder)).trim();
  writeFileSync(join(folder, 'package.json'), '{}');
  await runIn(folder, 'npm', 'install', '--no-audit', `./${tarball}`);
  return (await runIn(folder, 'tar', '-tzf', tarball)).trim().split('\n');
}
