/** Tests the accounts of MysqlDatabases on a standby. Each test continues from the previous one. */
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { after, before, describe, test } from 'node:test';
import { tenantsPort } from '../../../src/agent/adapters/legacy/lock-tenant-accounts-on-follower.ts';
import { OWN_LOG_OFF } from '../../../src/mysql/report/unlogged-writes.ts';
import { aDatabase } from '../../support/databases.ts';
import { eventually, eventuallyPasses } from '../../support/eventually.ts';
import { exits } from '../../support/plugin.ts';
import { connectAs, sqlAs } from '../support/pod.ts';
import { noSite, Site } from '../support/site.ts';
import { followOf, STANDBY_USER } from '../support/standby.ts';

const STATE = 'SELECT @@gtid_executed AS executed, @@super_read_only AS fenced';
const AGENT =
  'SELECT PROCESSLIST_ID AS id FROM performance_schema.user_variables_by_thread' +
  " JOIN performance_schema.threads USING (THREAD_ID) WHERE VARIABLE_NAME = 'agent'";

describe('the tenants of a standby', { skip: noSite }, () => {
  let site: Site;
  let password: string;
  let members: number[];
  const sql = (port: number, ...statements: string[]) => site.sql('standby', statements, port);
  const logIn = (port: number) => connectAs('shop', password, port);
  /** Kills the agent's session, because an agent checks the accounts as soon as it reconnects. */
  const reconnectAgent = async (port: number) => sql(port, `KILL ${(await sql(port, AGENT))[0]?.id}`);

  before(async () => {
    site = await Site.create();
    await site.apply('db', { size: 1, users: [STANDBY_USER] });
    await site.put(aDatabase('default/shop'));
    await site.until('db', 'Healthy');
    password = await eventually('its Secret', 60, () => site.secret('shop-shop', 'password'));
    await site.apply('standby', { size: 2, follow: await followOf(site, site) });
    await site.until('standby', 'Following', /./, 240);
    members = await site.members('standby');
  });
  after(() => site?.[Symbol.asyncDispose]());

  test('tenant accounts on a standby are locked by the seed Job, and other accounts are not', async () => {
    for (const port of members) {
      await assert.rejects(logIn(port), { errno: 3118 });
      await sqlAs('standby', await site.secret('source', 'password'), port, []);
    }
    assert.doesNotMatch(await site.kubectl(['logs', 'standby-0', '--all-containers']), /locked \d+ account/);
  });

  test('unlocked tenant accounts on a standby are locked by each agent, without a new GTID or a checksum difference', async () => {
    for (const port of members) {
      const state = await sql(port, STATE);
      await sql(
        port,
        OWN_LOG_OFF,
        'SET GLOBAL super_read_only = OFF',
        'ALTER USER shop ACCOUNT UNLOCK',
        'SET GLOBAL super_read_only = ON',
      );
      const session = await logIn(port);
      await exits(0, site.plugin('checksum', 'standby'));
      await reconnectAgent(port);
      await eventuallyPasses('the session ends', 90, () => assert.rejects(session.query('SELECT 1')));
      await assert.rejects(logIn(port), { errno: 3118 });
      assert.deepEqual(await sql(port, STATE), state);
    }
    await site.until('standby', 'Following');
  });

  test('tenant accounts that are locked on a standby do not block its promotion, and the agents stop locking them once it is promoted', async () => {
    await site.patch('db', { readOnly: true });
    await site.patch('standby', { follow: { promote: true } });
    await site.until('standby', 'Healthy');
    await site.put(aDatabase('default/shop', { mysql: { name: 'standby' } }));
    await eventually('the new Secret', 60, async () =>
      (await site.secret('shop-shop', 'host')).startsWith('standby.'),
    );
    password = await site.secret('shop-shop', 'password');
    for (const port of members) await reconnectAgent(port);
    for (const port of members)
      await eventually('the agent is back', 30, async () => (await sql(port, AGENT)).length > 0);
    await exits(0, site.plugin('checksum', 'standby'));
    for (const port of members) (await logIn(port)).destroy();
    // Call the agent's query for accounts to lock directly. Successful logins alone prove little, because the
    // reconciler would unlock an account that an agent had wrongly locked.
    const session = { query: async (text: string) => (await site.sql('standby', [text])).map(Object.values) };
    const server = { inSession: (_: unknown, work: (sql: object) => unknown) => work(session) };
    const { unlocked } = tenantsPort({ server } as never);
    const group = await site.secret('standby-credentials', 'group-name');
    assert.deepEqual([await unlocked(group), await unlocked(randomUUID())], [[], ['shop']]);
  });
});
