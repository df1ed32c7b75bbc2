/** Finds the MySQL binaries on this machine, and the options that they need. */
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';

export interface Installation {
  readonly mysqld: string;
  readonly mysql: string;
  /** The version of mysqld, such as 8.0.36. */
  readonly version: string;
  /** The options, each as `name=value`, with which mysqld runs here as it does in an image. */
  readonly options: readonly string[];
}

/**
 * Describes the MySQL installation in `folder`, or on the PATH if no folder is given. Returns undefined if
 * its mysqld cannot be executed.
 */
export function installationIn(folder: string | undefined): Installation | undefined {
  const [mysqld = '', mysql = ''] = ['mysqld', 'mysql'].map((name) => (folder ? join(folder, name) : name));
  try {
    const said = execFileSync(mysqld, ['--no-defaults', '--version'], { encoding: 'utf8', stdio: 'pipe' });
    const version = /Ver (\d+\.\d+\.\d+)/.exec(said)?.[1];
    return version ? { mysqld, mysql, version, options: [...optionsFor(folder), CHARACTER_SET] } : undefined;
  } catch {
    return undefined;
  }
}

/** The default character set of the official image. The builds of conda-forge have utf8mb3 instead. */
const CHARACTER_SET = 'character_set_server=utf8mb4';

/**
 * Smaller buffers for a server without a memory limit, since several share one machine. mysqld clears these
 * buffers at every start, which by default takes a third of its time. No client notices their size.
 */
export const SMALL_BUFFERS: readonly string[] = [
  'innodb_log_buffer_size=8M',
  'loose_innodb_doublewrite_pages=8',
  'performance_schema_digests_size=2000',
  'performance_schema_hosts_size=20',
  ...['stages', 'statements', 'transactions', 'waits'].map(
    (kind) => `performance_schema_events_${kind}_history_long_size=100`,
  ),
];

/**
 * Returns the installation's options for a pod with this my.cnf, whose own entries override them. If it sets
 * a utf8mb3 collation, the build's character set stays, because mysqld would refuse to start with utf8mb4.
 */
export const optionsBefore = (myCnf: string, { options }: Installation): readonly string[] =>
  /^(loose_)?collation_server = "?utf8(mb3)?_/im.test(myCnf)
    ? options.filter((one) => one !== CHARACTER_SET)
    : options;

/**
 * Returns the options that mysqld needs to run as root, and to find its plugins and messages if its package
 * was only unpacked into a folder.
 */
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
