/**
 * Runs the client programs in drivers/. Each one inserts the row `first`, rolls back `undone` and commits
 * `outer`. It also rolls back two nested transactions, the second of which begins before any table is used.
 * It reads `first`, waits for the end of stdin, and reads it again. If ENDLESS is set, knex and Connector/J
 * instead run that statement with a timeout.
 */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { requires } from '../support/requires.ts';
import { DJANGO_PATH, django } from './django.ts';
import { fetched, notFetched, QUICK_JVM } from './programs.ts';

interface Driver {
  readonly command: readonly [string, ...string[]];
  readonly env?: NodeJS.ProcessEnv;
  readonly skip: string | false;
}

const source = (file: string) => join(import.meta.dirname, 'drivers', file);
const node = (file: string): Driver => ({ command: [process.execPath, source(file)], skip: false });
/** Runs HikariCP with a JDBC driver. The jars in the folders of `overrides` come first in the class path. */
function jdbc(scheme: string, ...overrides: readonly string[]): Driver {
  const folders = [...overrides, 'hikari'];
  const classPath = folders.map((folder) => fetched(`${folder}/*`)).join(':');
  return {
    command: ['java', ...QUICK_JVM, '-cp', classPath, source('Hikari.java'), scheme],
    skip: notFetched(...folders),
  };
}
const python = (file: string): Driver => ({
  command: ['python3', '-B', source(file)],
  env: { PYTHONPATH: DJANGO_PATH },
  skip: django.skip,
});

export const DRIVERS = {
  mysql2: node('mysql2.cjs'),
  knex: node('knex.cjs'),
  prisma: {
    ...node('prisma.cjs'),
    env: { NODE_PATH: fetched('prisma/node_modules') },
    skip: notFetched('prisma'),
  },
  hikari: jdbc('mysql'),
  'mariadb-jdbc': jdbc('mariadb'),
  'mariadb-jdbc-3': jdbc('mariadb', 'mariadb-jdbc-3'),
  go: {
    command: ['go', 'run', '-C', fetched('go'), source('client.go')],
    env: { GOMODCACHE: fetched('go/modules'), CGO_ENABLED: '0' },
    skip: notFetched('go'),
  },
  pymysql: python('with_pymysql.py'),
  django: python('with_django.py'),
  pdo: {
    command: ['php', '-d', 'display_errors=stderr', source('pdo.php')],
    skip: requires('php', '--ri', 'pdo_mysql'),
  },
} satisfies Record<string, Driver>;
export type Name = keyof typeof DRIVERS;

/**
 * Runs a driver's program, calls `whileIdle` while it waits, and returns the `key=value` lines it printed.
 */
export async function runDriver(
  name: Name,
  uri: URL,
  env: NodeJS.ProcessEnv = {},
  whileIdle?: () => Promise<void>,
): Promise<Record<string, string | undefined>> {
  const driver: Driver = DRIVERS[name];
  const running = promisify(execFile)(driver.command[0], driver.command.slice(1), {
    timeout: 180_000,
    env: {
      ...process.env,
      ...driver.env,
      SETTING: '',
      ...env,
      DB_URI: uri.href,
      DB_HOST: uri.hostname,
      DB_PORT: uri.port,
      DB_USER: uri.username,
      DB_PASSWORD: decodeURIComponent(uri.password),
      DB_NAME: uri.pathname.slice(1),
    },
  });
  const idle = new Promise<void>((resolve) =>
    running.child.stdout?.on('data', (text: string) => text.includes('before=') && resolve()),
  );
  await Promise.race([running, idle.then(whileIdle)]).finally(() =>
    running.child.stdin?.on('error', () => undefined).end(),
  );
  const lines = (await running).stdout.matchAll(/^(\w+)=(.*)$/gm);
  return Object.fromEntries([...lines].map(([, key = '', value]) => [key, value]));
}
