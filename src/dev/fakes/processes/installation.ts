/** The MySQL server that is installed on this machine. */
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';

export interface Installation {
  readonly mysqld: string;
  readonly mysql: string;
  /** For example 8.0.36. */
  readonly version: string;
  /** Options of mysqld, `name=value`, without which it does not start here. */
  readonly options: readonly string[];
}

/** Undefined when no mysqld runs there. Without a folder, the programs are on the PATH. */
export function installationIn(folder: string | undefined): Installation | undefined {
  const [mysqld = '', mysql = ''] = ['mysqld', 'mysql'].map((name) => (folder ? join(folder, name) : name));
  try {
    const said = execFileSync(mysqld, ['--no-defaults', '--version'], { encoding: 'utf8', stdio: 'pipe' });
    const version = /Ver (\d+\.\d+\.\d+)/.exec(said)?.[1];
    return version ? { mysqld, mysql, version, options: optionsFor(folder) } : undefined;
  } catch {
    return undefined;
  }
}

/** Binaries that were unpacked into a folder do not find their own files. */
const optionsFor = (folder: string | undefined): readonly string[] => [
  ...(folder && existsSync(join(folder, 'root/usr'))
    ? [
        `basedir=${folder}/root/usr`,
        `plugin_dir=${folder}/root/usr/lib/mysql/plugin`,
        `lc_messages_dir=${folder}/root/usr/share/mysql`,
      ]
    : []),
  ...(process.getuid?.() === 0 ? ['user=root'] : []),
];
