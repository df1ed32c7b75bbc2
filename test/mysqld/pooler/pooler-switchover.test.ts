/** Tests a pooler's clients while the primary changes, with the whole operator and real servers. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { after, afterEach, before, describe, test } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';
import { type Connection, type ConnectionOptions, createConnection } from 'mysql2/promise';
import { LABEL } from '../../../src/api/object-names-labels-and-ports.ts';
import { clientOf } from '../../../src/dev/fakes/client.ts';
import type { KubernetesClient } from '../../../src/kubernetes/client.ts';
import { kubeconfigCredentials } from '../../../src/kubernetes/credentials.ts';
import { GATE, PROBE } from '../../../src/mysql/pooler/procedure-names.ts';
import { aDatabase } from '../../support/databases.ts';
import { eventually } from '../../support/eventually.ts';
import { INSTALLED } from '../support/installation.ts';
import { applyPooled, noPooler, poolerSays } from '../support/pooled.ts';
import { Site } from '../support/site.ts';

const BUSY_CLIENTS = 6;
const THINK_MS = 60;

describe('clients of a pooler', { skip: noPooler }, () => {
  let site: Site;
  let api: KubernetesClient;
  let app: ConnectionOptions;
  const open: Connection[] = [];
  before(async () => {
    site = await Site.create();
    api = clientOf((await kubeconfigCredentials(site.kubeconfig)).server.href);
    app = { ...(await applyPooled(site)), ssl: { rejectUnauthorized: false }, connectTimeout: 90_000 };
    await site.sql('db', ['CREATE TABLE shop.orders (id SERIAL PRIMARY KEY, tag CHAR(36) NOT NULL)']);
  });
  afterEach(() => {
    for (const client of open.splice(0)) client.destroy();
  });
  after(() => site?.[Symbol.asyncDispose]());

  async function connect(login: ConnectionOptions = {}): Promise<Connection> {
    const client = await createConnection({
      ...app,
      allowPublicKeyRetrieval: true,
      rowsAsArray: true,
      ...login,
    });
    open.push(client.on('error', () => undefined));
    return client;
  }
  const answer = async (client: Connection, query: string) => String((await client.query(query))[0]);
  async function uidsOfMembers() {
    const pods = await api.list('Pod', 'default', { [LABEL.cluster]: 'db' }, AbortSignal.timeout(30_000));
    return pods.map(({ metadata }) => metadata?.uid);
  }

  /**
   * Runs short transactions in several clients during `change`. Asserts that none fails, and that exactly
   * their rows exist.
   */
  async function unnoticed(change: () => Promise<unknown>): Promise<void> {
    const tag = crypto.randomUUID();
    const [ids, errors]: [number[], string[]] = [[], []];
    let isOver = false;
    async function order(client: Connection): Promise<void> {
      await client.beginTransaction();
      await client.execute('INSERT INTO orders (tag) VALUES (?)', [tag]);
      await pause(THINK_MS);
      await client.commit();
      ids.push(Number(await answer(client, 'SELECT LAST_INSERT_ID()')));
    }
    async function work(client: Connection): Promise<void> {
      for (; !isOver; await pause(THINK_MS)) await order(client);
      await order(client);
    }
    const clients = await Promise.all(Array.from({ length: BUSY_CLIENTS }, () => connect()));
    const working = clients.map((client) => work(client).catch((error) => void errors.push(String(error))));
    try {
      await eventually('they write', 60, async () => ids.length > BUSY_CLIENTS || errors.length > 0);
      await change();
    } finally {
      isOver = true;
      await Promise.all(working);
    }
    assert.deepEqual(errors, []);
    const rows = await answer(await connect(), `SELECT id FROM orders WHERE tag = '${tag}' ORDER BY id`);
    assert.equal(rows, ids.toSorted((a, b) => a - b).join());
  }

  async function replacePods(cause: () => Promise<unknown>, isReplaced: (kept: number) => boolean) {
    const old = await uidsOfMembers();
    await cause();
    await eventually('the pods are replaced', 300, async () => {
      const now = await uidsOfMembers();
      return now.length === old.length && isReplaced(now.filter((uid) => old.includes(uid)).length);
    });
    await site.until('db', 'Healthy', /./, 180);
  }

  test('a pooled client logs in with neither TLS nor the public key once the operator has sent its password to the pooler', async () => {
    const options = [`-h${app.host}`, `-P${app.port}`, '-uapp', `-p${app.password}`, '--ssl-mode=DISABLED'];
    const { stdout } = await eventually('the pod has the password', 60, () =>
      promisify(execFile)(INSTALLED?.mysql ?? '', [
        '--no-defaults',
        ...options,
        '-Ne',
        'SELECT CURRENT_USER()',
      ]),
    );
    assert.equal(stdout, 'app@%\n');
  });

  test("a user created by SQL is automatically granted the procedure with which the pooler checks sessions, so the pooler can release that user's idle server connections", async () => {
    await site.sql('db', ["CREATE USER by_sql IDENTIFIED BY 'By-sql-1'", 'GRANT SELECT ON shop.* TO by_sql']);
    const client = await connect({ user: 'by_sql', password: 'By-sql-1' });
    const first = await answer(client, 'SELECT CURRENT_USER()');
    await eventually('its idle session is released', 90, async () => {
      const sessions = "SELECT 1 FROM performance_schema.threads WHERE PROCESSLIST_USER = 'by_sql'";
      return (await site.sql('db', [sessions])).length === 0;
    });
    assert.equal(await answer(client, 'SELECT CURRENT_USER()'), first);
    await client.query(`CALL ${PROBE}()`);
  });

  test('pooled clients lose their sessions when their MysqlDatabase is deleted', async () => {
    await site.put(aDatabase('default/blog', { users: [{ name: 'writer' }] }));
    const password = await eventually('its Secret exists', 60, () => site.secret('blog-writer', 'password'));
    const login = { user: 'writer', password, database: 'blog' };
    const [released, busy] = [await connect(login), await connect(login)];
    await busy.beginTransaction();
    const sessions = () =>
      site.sql('db', ["SELECT 1 FROM performance_schema.threads WHERE PROCESSLIST_USER = 'writer'"]);
    await eventually('the idle one is released', 60, async () => (await sessions()).length === 1);
    await site.kubectl(['delete', 'mysqldatabase', 'blog']);
    await eventually('the other one is ended', 60, async () => (await sessions()).length === 0);
    for (const client of [busy, released]) await assert.rejects(client.query('SELECT 1'));
    await assert.rejects(connect(login), { errno: 3118 });
  });

  test('pooled clients wait through the restart of a single member without an error or a lost row', () =>
    unnoticed(() =>
      replacePods(
        () => site.kubectl(['delete', 'pod', 'db-0', '--wait=false']),
        (kept) => kept === 0,
      ),
    ));

  test('pooled clients wait without an error while a single member is scaled up to a group', () =>
    unnoticed(async () => {
      await site.patch('db', { size: 3 });
      await site.until('db', 'Healthy', /./, 240);
    }));

  test('pooled clients see no error and lose no row in a switchover', () =>
    unnoticed(async () => {
      for (const primary of [1, 2, 0]) {
        await site.patch('db', { primary });
        await site.until('db', 'Healthy', new RegExp(`db-${primary} accepts`));
      }
      await site.patch('db', { primary: null });
    }));

  test('pooled clients can read from a primary that is read-only through spec.readOnly', async () => {
    await site.patch('db', { readOnly: true });
    await eventually(
      'it is read-only',
      90,
      async () => (await answer(await connect(), 'SELECT @@super_read_only')) === '1',
    );
    await site.patch('db', { readOnly: false });
    await site.until('db', 'Healthy');
  });

  test("pooled clients see no error when the primary's pod is deleted, nor in a rolling update", () =>
    unnoticed(async () => {
      await replacePods(
        () => site.kubectl(['delete', 'pod', 'db-0', '--wait=false']),
        (kept) => kept < 3,
      );
      await replacePods(
        () => site.patch('db', { podTemplate: { annotations: { round: '2' } } }),
        (kept) => kept === 0,
      );
    }));

  test('after the primary crashes, idle pooled clients continue on the next primary, and one in a transaction is disconnected', async () => {
    const idle = await connect();
    await idle.query("SET time_zone = '+03:00'");
    await eventually('the idle one is released', 60, async () => {
      const sessions = "SELECT 1 FROM performance_schema.threads WHERE PROCESSLIST_USER = 'app'";
      return (await site.sql('db', [sessions])).length === 0;
    });
    const busy = await connect();
    await busy.beginTransaction();
    await busy.query("INSERT INTO orders (tag) VALUES ('lost')");
    const [port = 0] = await site.members('db');
    process.kill(await site.pidAt('db', port), 'SIGKILL');

    await assert.rejects(busy.commit(), { fatal: true });
    const write = async (client: Connection) => {
      await client.query("INSERT INTO orders (tag) VALUES ('after')");
      return answer(client, "SELECT @@time_zone, COUNT(*) FROM orders WHERE tag = 'lost'");
    };
    const [kept, fresh] = await Promise.all([write(idle), connect().then(write)]);
    assert.equal(kept, '+03:00,0');
    assert.match(fresh, /,0$/);
    await poolerSays(site, /^Serving.* connections\.$/);
  });

  test('a primary that has lost its majority tells poolers not to send statements, although it is not read-only', async () => {
    await site.until('db', 'Healthy', /./, 180);
    const [port, ...others] = await site.members('db');
    const pids = await Promise.all(others.map((one) => site.pidAt('db', one)));
    const gate = await connect({
      port: port ?? 0,
      user: 'root',
      password: await site.secret('db-credentials', 'root-password'),
    });
    const call = async () => (await answer(gate, `CALL ${GATE}()`))[0];
    assert.equal(await call(), '1');
    for (const pid of pids) process.kill(pid, 'SIGSTOP');
    try {
      await eventually('it is closed', 60, async () => (await call()) === '0');
      assert.equal(await answer(gate, 'SELECT @@read_only'), '0');
    } finally {
      for (const pid of pids) process.kill(pid, 'SIGCONT');
    }
  });
});
