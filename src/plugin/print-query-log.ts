/** Prints a member's slow or general log: the rotated file, then the current one. */
import { posix } from 'node:path';
import { pipeline } from 'node:stream/promises';
import type { Mysql } from '../api/mysql.ts';
import { LOG_TABLES, type QueryLog, rotatedName } from '../mysql/config/query-log-limits.ts';
import { CommandError, type Kubectl } from './client/kubectl.ts';
import { primaryOf, SqlSession, toText } from './client/sql-session.ts';

const PRINT_EXISTING = 'for file; do [ ! -f "$file" ] || cat "$file" || exit; done';

export async function printQueryLog(
  kubectl: Kubectl,
  mysql: Mysql,
  log: QueryLog,
  pod: string = primaryOf(kubectl, mysql),
): Promise<void> {
  if (!mysql.status?.members?.some(({ name }) => name === pod))
    throw new CommandError(`${pod} is no member of ${mysql.metadata.name}`);
  const session = new SqlSession(kubectl, pod);
  const [[isOn, output = '', folder = '', name = ''] = []] = await session
    .rows(`SELECT @@global.${log}, @@global.log_output, @@datadir, @@global.${log}_file`)
    .finally(() => session.close());
  if (isOn !== '1') console.error(`${log} is off on ${pod}: turn it on in spec.config`);
  else if (!output.includes('FILE'))
    console.error(
      `log_output is ${output} on ${pod}, so the file gets no entries. With TABLE, they are in mysql.${LOG_TABLES[log]}`,
    );

  const file = toText(posix.resolve(folder, name));
  const { stdin, stdout, ended } = kubectl.exec(pod, [
    'bash',
    '-c',
    PRINT_EXISTING,
    'bash',
    rotatedName(file),
    file,
  ]);
  stdin.end();
  await pipeline(stdout, process.stdout, { end: false });
  const failure = await ended;
  if (failure) throw failure;
}
