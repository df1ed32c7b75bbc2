/** Tests real drivers behind the pooler, as the tables of docs/user/pooler-drivers.md describe them. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { createConnection } from 'mysql2/promise';
import type { PinReason } from '../../src/api/pooler-report.ts';
import type { Pooler } from '../../src/pooler/pooler.ts';
import { forcingHandovers } from '../mysqld/support/handovers.ts';
import { noMysqld } from '../mysqld/support/installation.ts';
import { sqlAs } from '../mysqld/support/pod.ts';
import { applyPooled, noPooler } from '../mysqld/support/pooled.ts';
import { PooledServer } from '../mysqld/support/pooler.ts';
import { Site } from '../mysqld/support/site.ts';
import { eventually } from '../support/eventually.ts';
import { DRIVERS, type Name, runDriver } from './run-driver.ts';

const CASES: readonly [Name, setting: string, pin?: PinReason][] = [
  ['mysql2', 'query'],
  ['mysql2', 'execute'],
  ['knex', ''],
  ['prisma', ''],
  ['hikari', ''],
  ['hikari', 'useServerPrepStmts=true&cachePrepStmts=true'],
  ['hikari', 'sslMode=DISABLED&allowPublicKeyRetrieval=true'],
  ['mariadb-jdbc', 'sslMode=disable', 'system-variable'],
  ['mariadb-jdbc-3', '', 'system-variable'],
  ['mariadb-jdbc-3', 'disableSessionTracking=true'],
  ['go', ''],
  ['go', 'interpolateParams=true'],
  ['pymysql', '', 'transaction'],
  ['pymysql', 'autocommit'],
  ['django', ''],
  ['pdo', ''],
  ['pdo', 'native'],
];
/** The drivers that, with the settings in CASES, use neither TLS nor the server's RSA public key. */
const WITHOUT_KEY: readonly Name[] = ['mysql2', 'knex', 'prisma', 'mariadb-jdbc', 'mariadb-jdbc-3'];
const TIMEOUTS: readonly [Name, RegExp][] = [
  ['hikari', /^Statement cancelled due to timeout/],
  ['knex', /^Defined query timeout of 1000ms exceeded/],
];

const PASSWORD = 'secret';
const PRINTED = { id: '41', before: 'first', after: 'first' };
/** A query that runs until it is killed, and then fails. A plain SLEEP would end without an error. */
const ENDLESS = 'SELECT 1 FROM (SELECT 1 UNION SELECT 2) two WHERE SLEEP(3600)';

const createItems = (database: string): string =>
  `CREATE TABLE ${database}.item (id INT AUTO_INCREMENT PRIMARY KEY, name TEXT) AUTO_INCREMENT = 41`;
const uriOf = (user: string, port: number): URL =>
  new URL(`mysql://${user}:${PASSWORD}@127.0.0.1:${port}/${user}`);

/** Makes other clients hold `count` of the pooler's server connections at once. */
async function occupy(pooler: Pooler, count: number): Promise<void> {
  await using others = new AsyncDisposableStack();
  for (let held = 0; held < count; held += 1) {
    const other = await createConnection(`${uriOf('other', pooler.sqlPort)}?allowPublicKeyRetrieval=true`);
    others.defer(() => other.end());
    await other.query('BEGIN');
  }
}

describe('drivers behind a pool of two', { skip: noMysqld }, () => {
  let server: PooledServer;
  async function createOwner(user: string): Promise<void> {
    await server.sql(`CREATE DATABASE ${user}`, createItems(user));
    await server.account(user, PASSWORD, [`ALL ON ${user}.*`]);
  }
  before(async () => {
    server = await PooledServer.create();
    await createOwner('other');
  });
  after(() => server?.[Symbol.asyncDispose]());

  for (const [index, [name, SETTING, pin]] of CASES.entries()) {
    test(`behind the pooler, ${name} with ${SETTING || 'its defaults'} gets the right results, and its idle connection is ${pin ? `pinned (${pin})` : 'shared'}`, {
      skip: DRIVERS[name].skip,
    }, async () => {
      const user = `case${index}`;
      await createOwner(user);
      await using pooler = await server.pooler();
      using relay = await forcingHandovers(pooler);
      // Log in once, so that the pooler learns the password, which this driver cannot send without TLS or an
      // RSA key. Normally the operator does that, as a test below checks.
      if (WITHOUT_KEY.includes(name)) await sqlAs(user, PASSWORD, pooler.sqlPort, ['DO 0']);

      const printed = await runDriver(name, uriOf(user, relay.port), { SETTING }, async () => {
        assert.notEqual(pooler.report().handovers, 0);
        if (pin) assert.deepEqual(Object.keys(pooler.report().pinned), [pin]);
        else await occupy(pooler, 2);
        assert.equal(relay.closed(), 0);
      });

      assert.deepEqual(printed, PRINTED);
      assert.deepEqual(await server.sql(`SELECT name FROM ${user}.item ORDER BY id`), [
        { name: 'first' },
        { name: 'outer' },
      ]);
      assert.deepEqual([...relay.pins], [pin ?? 'transaction']);
    });
  }

  for (const [name, message] of TIMEOUTS) {
    test(`the query timeout of ${name} stops a statement that runs through the pooler`, {
      skip: DRIVERS[name].skip,
    }, async () => {
      await createOwner(name);
      await using pooler = await server.pooler();
      using relay = await forcingHandovers(pooler);
      if (WITHOUT_KEY.includes(name)) await sqlAs(name, PASSWORD, pooler.sqlPort, ['DO 0']);

      const { error = '', next } = await runDriver(name, uriOf(name, relay.port), { ENDLESS });

      assert.match(error, message);
      assert.equal(next, 'served');
      assert.deepEqual(
        await server.sql(`SELECT ID FROM information_schema.PROCESSLIST WHERE INFO = '${ENDLESS}'`),
        [],
      );
    });
  }
});

describe('drivers with neither TLS nor the public key', { skip: noPooler }, () => {
  let site: Site;
  let port: number;
  before(async () => {
    const names = ['app', 'java', 'node'];
    site = await Site.create();
    ({ port } = await applyPooled(site, {
      databases: names.map((name) => ({ name })),
      users: names.map((name) => ({ name, owner: [name] })),
    }));
    await site.sql('db', names.map(createItems));
  });
  after(() => site?.[Symbol.asyncDispose]());

  async function uriFromSecret(user: string): Promise<URL> {
    const uri = new URL(await site.secret(`db-${user}`, 'pooler-uri'));
    uri.host = `127.0.0.1:${port}`;
    return uri;
  }

  test('Prisma logs in at a new pooler pod with the pooler-uri of its connection Secret', {
    skip: DRIVERS.prisma.skip,
  }, async () => {
    assert.deepEqual(await runDriver('prisma', await uriFromSecret('app')), PRINTED);
  });

  test("Connector/J without TLS is refused by a new pooler pod at first, and can log in once the operator has primed that pod's password cache by logging in as the same user", {
    skip: DRIVERS.hikari.skip,
  }, async () => {
    const uri = await uriFromSecret('java');
    const run = () => runDriver('hikari', uri, { SETTING: 'sslMode=DISABLED' });
    await assert.rejects(run(), /Public Key Retrieval is not allowed/);
    assert.deepEqual(await eventually('the pod knows the password', 90, run), PRINTED);
  });

  test('mysql2 logs in at a new pooler pod at once when allowPublicKeyRetrieval=true is added to the pooler-uri', async () => {
    const uri = await uriFromSecret('node');
    uri.search = 'allowPublicKeyRetrieval=true';
    assert.deepEqual(await runDriver('mysql2', uri, { SETTING: 'query' }), PRINTED);
  });
});
