/** `kubectl mysql export`: mysqldump on the primary, because a secondary has all scheduled events disabled. */
import { createWriteStream, existsSync, renameSync, rmSync } from 'node:fs';
import type { Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import type { Mysql } from '../api/mysql.ts';
import { asTrouble } from './dump-source.ts';
import { type Kubectl, Trouble } from './kubectl.ts';
import { size, withProgress } from './progress.ts';
import { LOGIN, primaryOf, SqlSession, SYSTEM_SCHEMAS, toText } from './sql-session.ts';

export interface Selection {
  readonly database: string | undefined;
  readonly tables: readonly string[];
  /** The user's options for mysqldump. */
  readonly options: readonly string[];
}

async function databasesOn(kubectl: Kubectl, pod: string): Promise<readonly string[]> {
  const session = new SqlSession(kubectl, pod);
  const all = await session.rows('SHOW DATABASES').finally(() => session.close());
  const own = all.flat().filter((name) => !SYSTEM_SCHEMAS.includes(name));
  if (own.length === 0) throw new Trouble(`${pod} has no database to export`);
  return own.map(toText);
}

/** The file gets its name only when it is complete. */
async function writeWhole(path: string, write: (file: Writable) => Promise<void>): Promise<void> {
  const partial = `${path}.${process.pid}.partial`;
  const interrupted = (signal: NodeJS.Signals): void => {
    rmSync(partial, { force: true });
    process.kill(process.pid, signal);
  };
  process.once('SIGINT', interrupted).once('SIGTERM', interrupted);
  try {
    await write(createWriteStream(partial, { flags: 'wx', mode: 0o600, flush: true }));
    renameSync(partial, path);
  } finally {
    process.off('SIGINT', interrupted).off('SIGTERM', interrupted);
    rmSync(partial, { force: true });
  }
}

/** `-` is standard output. Resolves with the report for the user. */
export async function exportDump(
  kubectl: Kubectl,
  mysql: Mysql,
  path: string,
  { database, tables, options }: Selection,
): Promise<string> {
  if (tables.length > 0 && !database) throw new Trouble('--table needs --database');
  if (path !== '-' && existsSync(path))
    throw new Trouble(`${path} exists: remove it, or choose another name`);
  const pod = primaryOf(kubectl, mysql);
  const dump = kubectl.exec(pod, [
    'mysqldump',
    ...LOGIN,
    ...['--single-transaction', '--set-gtid-purged=OFF', '--no-tablespaces', '--hex-blob'],
    ...(tables.length > 0 ? [] : ['--routines', '--events']),
    ...options,
    // for the last line, which shows that nothing is missing
    '--comments',
    ...(database ? ['--', database, ...tables] : ['--databases', '--', ...(await databasesOn(kubectl, pod))]),
  ]);
  let bytes = 0;
  async function* whole(): AsyncIterable<Buffer> {
    let tail = '';
    for await (const chunk of dump.stdout as AsyncIterable<Buffer>) {
      bytes += chunk.length;
      tail = (tail + chunk.subarray(-100).toString('latin1')).slice(-100);
      yield chunk;
    }
    const trouble = await dump.ended;
    if (trouble) throw trouble;
    // kubectl can end with 0 when its connection is closed
    if (!/\n-- Dump completed.*\n$/.test(tail))
      throw new Trouble(`the output of mysqldump on ${pod} ended early`);
  }
  try {
    await withProgress(
      () => `Exporting: ${size(bytes)}`,
      () =>
        path === '-'
          ? pipeline(whole, process.stdout, { end: false })
          : writeWhole(path, (file) =>
              /\.gz$/i.test(path) ? pipeline(whole, createGzip(), file) : pipeline(whole, file),
            ),
    );
  } catch (cause) {
    const error = asTrouble(cause);
    if (!(error instanceof Trouble)) throw error;
    throw new Trouble(
      `${error.message}\n${path === '-' ? 'The export is incomplete.' : `${path} was not written.`}`,
      { cause },
    );
  } finally {
    await dump.stop();
  }
  return `Exported ${size(bytes)} of SQL from ${pod}.`;
}
