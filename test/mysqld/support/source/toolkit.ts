/** Runs the programs of Percona Toolkit against a test's server. */

import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { requires } from '../../../support/requires.ts';
import type { Pod } from '../pod.ts';

export const noToolkit = requires('pt-online-schema-change', '--version');

/** Runs a program on a database or a table. Its version check is off, because that would call Percona. */
async function runToolkit(pod: Pod, program: string, target: string, ...args: string[]): Promise<void> {
  await pod.sql("CREATE USER IF NOT EXISTS toolkit IDENTIFIED BY 'toolkit'", 'GRANT ALL ON *.* TO toolkit');
  const dsn = `h=127.0.0.1,P=${pod.port},u=toolkit,p=toolkit${target}`;
  await promisify(execFile)(program, ['--no-version-check', '--recursion-method=none', ...args, dsn]);
}

/** Alters a table by copying it. */
export const changeOnline = (pod: Pod, database: string, table: string, alter: string): Promise<void> =>
  runToolkit(
    pod,
    'pt-online-schema-change',
    `,D=${database},t=${table}`,
    '--no-check-alter',
    '--execute',
    `--alter=${alter}`,
  );

/** Writes the checksums of a database's tables into `percona.checksums`, with statements in the log. */
export const checksumTables = (pod: Pod, database: string): Promise<void> =>
  runToolkit(pod, 'pt-table-checksum', '', '--no-check-binlog-format', `--databases=${database}`);
