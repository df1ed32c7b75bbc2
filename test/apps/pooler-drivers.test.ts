/**
 * The table of docs/user/pooler-drivers.md. Each program in drivers/ inserts `first`, rolls back `undone`, commits
 * `outer`, and reads `first` before and after it waits for the end of stdin. Their pauses let the pooler take the connection.
 */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { after, before, describe, test } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';
import { applyPooled, noPooler } from '../mysqld/support/pooled.ts';
import { Site } from '../mysqld/support/site.ts';
import { eventually } from '../support/eventually.ts';
import { requires } from '../support/requires.ts';
import { fetched, notFetched, QUICK_JVM } from './programs.ts';

interface Driver {
  readonly command: readonly [string, ...string[]];
  readonly env?: NodeJS.ProcessEnv;
  readonly skip?: string | false;
}

const source = (file: string) => join(import.meta.dirname, 'drivers', file);
const node = (file: string): Driver => ({ command: [process.execPath, source(file)] });
const python = (file: string): Driver => ({
  command: ['python3', '-B', source(file)],
  env: { PYTHONPATH: fetched('django') },
  skip: notFetched('django'),
});

const DRIVERS = {
  mysql2: node('mysql2.cjs'),
  knex: node('knex.cjs'),
  prisma: {
    ...node('prisma.cjs'),
    env: { NODE_PATH: fetched('prisma/node_modules') },
    skip: notFetched('prisma'),
  },
  hikari: {
    command: ['java', ...QUICK_JVM, '-cp', fetched('hikari/*'), source('Hikari.java')],
    skip: notFetched('hikari'),
  },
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
type Name = keyof typeof DRIVERS;

const PRISMA_LOGIN = 'allowPublicKeyRetrieval=true&connectTimeout=10000';
const CASES: readonly [Name, setting: string, outcome: 'shared' | 'pinned' | RegExp][] = [
  ['mysql2', 'query', 'shared'],
  ['mysql2', 'execute', 'pinned'],
  ['knex', '', 'shared'],
  ['prisma', '', /RSA public key/],
  ['prisma', PRISMA_LOGIN, 'pinned'],
  ['prisma', `${PRISMA_LOGIN} useTextProtocol`, 'shared'],
  ['hikari', '', 'shared'],
  ['hikari', 'useServerPrepStmts=true', 'pinned'],
  ['hikari', 'sslMode=DISABLED', /Public Key Retrieval is not allowed/],
  ['hikari', 'sslMode=DISABLED&allowPublicKeyRetrieval=true', 'shared'],
  ['go', '', 'pinned'],
  ['go', 'interpolateParams=true', 'shared'],
  ['pymysql', '', 'pinned'],
  ['pymysql', 'autocommit', 'shared'],
  ['django', '', 'shared'],
  ['pdo', '', 'shared'],
  ['pdo', 'native', 'pinned'],
];
const NESTING: readonly [Name, setting: string, outcome: 'commits the undone row' | RegExp][] = [
  ['knex', '', 'commits the undone row'],
  ['prisma', `${PRISMA_LOGIN} useTextProtocol`, 'commits the undone row'],
  ['hikari', '', /SAVEPOINT .* does not exist/],
  ['django', '', /TransactionManagementError/],
  ['pdo', '', /1305 SAVEPOINT/],
];
const USERS = ['app', ...CASES.map((_, index) => `case${index}`), ...NESTING.map(([name]) => name)];

/** Counts closed connections, because a pool that reconnects would look shared. */
async function relayTo(port: number) {
  let closed = 0;
  const server = createServer({ noDelay: true }, (client) =>
    pipeline(client, connect({ host: '127.0.0.1', port, noDelay: true }), client, () => {
      closed += 1;
    }),
  ).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return {
    port: (server.address() as AddressInfo).port,
    closed: () => closed,
    [Symbol.dispose]: () => void server.close(),
  };
}

describe('drivers behind the pooler', { skip: noPooler, concurrency: 4 }, () => {
  let site: Site;
  let pooler: number;
  before(async () => {
    site = await Site.create();
    ({ port: pooler } = await applyPooled(site, {
      config: { max_connections: '200' },
      databases: USERS.map((name) => ({ name })),
      users: USERS.map((name) => ({ name, owner: [name] })),
    }));
    await site.sql(
      'db',
      USERS.map(
        (name) =>
          `CREATE TABLE ${name}.item (id INT AUTO_INCREMENT PRIMARY KEY, name TEXT) AUTO_INCREMENT = 41`,
      ),
    );
  });
  after(() => site?.[Symbol.asyncDispose]());

  /** Returns the `key=value` lines that the program printed. */
  async function run(
    name: Name,
    user: string,
    port: number,
    env: NodeJS.ProcessEnv,
    whileIdle?: () => Promise<void>,
  ) {
    const driver: Driver = DRIVERS[name];
    const uri = new URL(await site.secret(`db-${user}`, 'pooler-uri'));
    uri.host = `127.0.0.1:${port}`;
    const running = promisify(execFile)(driver.command[0], driver.command.slice(1), {
      timeout: 180_000,
      env: {
        ...process.env,
        ...driver.env,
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
  const items = async (user: string) =>
    (await site.sql('db', [`SELECT name FROM ${user}.item ORDER BY id`])).map(({ name }) => name);
  const sessions = async (user: string) =>
    (await site.sql('db', [`SELECT ID FROM information_schema.PROCESSLIST WHERE USER = '${user}'`])).length;

  for (const [index, [name, SETTING, outcome]] of CASES.entries()) {
    test(`${name} with ${SETTING || 'its defaults'}: ${outcome}`, {
      skip: DRIVERS[name].skip ?? false,
    }, async () => {
      const user = `case${index}`;
      if (outcome instanceof RegExp) return assert.rejects(run(name, user, pooler, { SETTING }), outcome);
      using relay = await relayTo(pooler);
      const printed = await run(name, user, relay.port, { SETTING }, async () => {
        if (outcome === 'shared') {
          await eventually('no session', 15, async () => (await sessions(user)) === 0);
        } else {
          await pause(5_000);
          assert.notEqual(await sessions(user), 0);
        }
        assert.equal(relay.closed(), 0);
      });
      assert.deepEqual(printed, { id: '41', before: 'first', after: 'first' });
      assert.deepEqual(await items(user), ['first', 'outer']);
    });
  }

  for (const [name, SETTING, outcome] of NESTING) {
    test(`${name} with a savepoint before any table: ${outcome}`, {
      skip: DRIVERS[name].skip ?? false,
    }, async () => {
      const nest = (port: number) => run(name, name, port, { SETTING, EARLY_SAVEPOINT: '1' });
      await nest(await site.port('db'));
      assert.deepEqual(await items(name), ['first', 'outer']);
      const fails = outcome instanceof RegExp;
      await (fails ? assert.rejects(nest(pooler), outcome) : nest(pooler));
      assert.equal((await items(name)).includes('undone'), !fails);
    });
  }

  test('setQueryTimeout stops no statement, but max_execution_time does', {
    skip: DRIVERS.hikari.skip,
  }, async () => {
    const slow = (port: number, SETTING = '') => run('hikari', 'app', port, { SETTING, TIMEOUTS: '1' });
    const direct = await slow(await site.port('db'));
    const pooled = await slow(pooler);
    const limited = await slow(pooler, 'sessionVariables=max_execution_time=1000');
    assert.deepEqual([pooled.id, pooled.error, limited.error], ['0', '1094', '3024']);
    assert.deepEqual(
      [direct, pooled, limited].map(({ seconds }) => Number(seconds) < 6),
      [true, false, true],
    );
  });
});
