/** This build takes over real servers that keep the released build's pods and agent. Each test goes on from the one before it. */
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { after, before, describe, test } from 'node:test';
import type { MysqlSpec } from '../../../src/api/mysql.ts';
import { ANNOTATION, API_VERSION, KIND, NOT_COMPARED, secretName } from '../../../src/api/names.ts';
import { type JsonObject, nameOf, textAt, uidOf } from '../../../src/dev/fakes/kubernetes/index.ts';
import { eventually } from '../../support/eventually.ts';
import { applyMysql, editObject } from '../../support/hands.ts';
import { INSTALLED, noMysqld, without } from '../support/installation.ts';
import { sqlAs } from '../support/pod.ts';
import { aReleasedOperator, type Released } from '../support/released.ts';
import { STANDBY_USER } from '../support/standby.ts';

const TABLE = [
  'CREATE DATABASE app',
  'CREATE TABLE app.t (id INT PRIMARY KEY)',
  'INSERT INTO app.t VALUES (1)',
];
const STATES = { east: 'Healthy', west: 'Following', nap: 'Asleep' };
const refOf = (name: string) => ({ namespace: 'default', name });

describe('after an upgrade of the operator', { skip: noMysqld || without('followers', '8.0.27') }, () => {
  let released: Released;
  const all = (kind: string) => released.cluster.api.list(released.cluster.api.kindOf('v1', kind), 'default');
  const edit = (name: string, change: JsonObject) =>
    editObject(released.cluster, API_VERSION, KIND, refOf(name), change);
  const create = (name: string, spec: Partial<MysqlSpec>) =>
    applyMysql(released.cluster, refOf(name), { size: 1, image: 'mysql', ...spec });
  const until = (name: string, state: string) =>
    eventually(state, 180, async () => {
      const result = released.reconciles.get(name);
      assert.deepEqual(
        [name, result?.state, result?.writes],
        [name, state, 0],
        JSON.stringify([name, result]),
      );
    });

  async function sql(name: string, ...statements: string[]) {
    const secret = all('Secret').find((one) => nameOf(one) === secretName(name));
    const password = atob(textAt(secret, 'data', 'root-password') ?? '');
    // this process relays the connection, and is also the API server and the reconciler
    return sqlAs('root', password, await released.servers.primaryPort(refOf(name)), statements, 10_000);
  }
  const ids = async (name: string) =>
    (await sql(name, 'SELECT id FROM app.t ORDER BY id')).map(({ id }) => id);
  /** It changes when mysqld starts again, also within its container. */
  const pidOf = async (name: string) =>
    readFile(String((await sql(name, 'SELECT @@pid_file AS file'))[0]?.file), 'utf8');
  const untouched = async () => ({
    pods: all('Pod')
      .filter((pod) => /-\d$/.test(nameOf(pod)))
      .map(uidOf),
    secrets: all('Secret').map(({ data }) => data),
    pids: [await pidOf('east'), await pidOf('west')],
  });

  before(async () => {
    released = await aReleasedOperator(dirname(INSTALLED?.mysqld ?? ''));
    create('nap', { sleep: { afterIdle: '1m' } });
    create('east', { users: [STANDBY_USER] });
    for (const name of ['nap', 'east']) {
      await until(name, 'Healthy');
      await sql(name, ...TABLE);
    }
    const port = await released.servers.primaryPort(refOf('east'));
    create('west', {
      follow: { host: '127.0.0.1', port, credentialsSecret: 'east-standby', caSecret: 'east-standby' },
    });
    for (const [name, state] of Object.entries(STATES)) await until(name, state);
  });
  after(() => released?.[Symbol.asyncDispose]());

  test('a standalone, a following and a sleeping Mysql keep their state, servers and Secrets', async () => {
    const earlier = await untouched();
    await released.upgrade();
    for (const name of Object.keys(STATES)) edit(name, { metadata: { annotations: { woken: 'true' } } });
    for (const [name, state] of Object.entries(STATES)) await until(name, state);
    assert.deepEqual(await untouched(), earlier);
  });

  test('the follower follows, and its agent promotes it once the user wants no comparison', async () => {
    await sql('east', 'INSERT INTO app.t VALUES (2)');
    await eventually('the row arrives', 60, async () => (await ids('west')).includes(2));
    edit('east', { spec: { readOnly: true } });
    edit('west', { spec: { follow: { promote: true } } });
    await until('west', 'Promoting');
    await assert.rejects(sql('west', 'INSERT INTO app.t VALUES (3)'), { errno: 1290 });
    edit('west', { metadata: { annotations: { [ANNOTATION.acceptDifferences]: NOT_COMPARED } } });
    await until('west', 'Healthy');
    await sql('west', 'INSERT INTO app.t VALUES (3)');
    assert.deepEqual(await ids('west'), [1, 2, 3]);
  });

  test('a client wakes the sleeping one, and a new pod opens its volume', async () => {
    assert.deepEqual(await eventually('it is awake', 120, () => ids('nap')), [1]);
    await until('nap', 'Healthy');
  });
});
