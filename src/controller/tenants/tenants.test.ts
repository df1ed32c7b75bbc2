import assert from 'node:assert/strict';
import { test } from 'node:test';
import { aDatabase, aNamespace } from '../../../test/support/databases.ts';
import { condition } from '../../../test/support/protected.ts';
import { assertResyncedOnce, resyncOn } from '../../../test/support/resync.ts';
import { aStage, isWrite, REF, signal } from '../../../test/support/stage.ts';
import { deleteObject, editObject } from '../../../test/support/user-actions.ts';
import { currentReadyCondition, databaseName, fitsGrant, type MysqlDatabase } from '../../api/database.ts';
import type { MysqlSpec } from '../../api/mysql.ts';
import { API_VERSION, DATABASE_KIND, KIND } from '../../api/object-names-labels-and-ports.ts';
import { textIn } from '../../api/secret-keys-and-values.ts';
import { modelledTenants } from '../../dev/fakes/mysql/index.ts';
import { ALL_ACCOUNTS } from '../../mysql/activity/describe-lock-holders.ts';
import type { ServerState, TenantStep } from '../../mysql/tenants/plan-types.ts';
import type { ExtraSessionsToEnd } from '../../mysql/tenants/tenants-interface.ts';
import { resync } from '../resync/resync.ts';
import { enqueueMysqlsWithChangedTenants } from './enqueue-mysqls-with-changed-tenants.ts';

const refAt = (path: string) => aDatabase(path).metadata;
/** Returns the users that lose all their sessions although their accounts are not locked. */
const cutOff = ({ waiting = [] }: ExtraSessionsToEnd = {}) =>
  waiting.flatMap((one) => (one.kind === 'lock' ? one.user : [])).sort();
const aSecret = (path: string, password: string) => ({
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: refAt(path),
  stringData: { password },
});

async function shared(spec: Partial<MysqlSpec> | 'none' = {}) {
  const stage = await aStage();
  const { cluster } = stage;
  const states = new Map<string, ServerState>();
  const errors = new Map<TenantStep['do'], number>();
  const fail = (step: TenantStep) => {
    if (errors.has(step.do)) throw Object.assign(new Error('refused'), { errno: errors.get(step.do) });
  };
  Object.assign(stage.ports, { tenants: modelledTenants(states, fail) });
  const find = (version: string, kind: string, path: string) =>
    cluster.api.find(cluster.api.kindOf(version, kind), refAt(path).namespace, refAt(path).name) as never;
  const site = Object.assign(stage, {
    /**
     * Lets a test make the simulated server fail: it maps a kind of change to a tenant's database or accounts
     * to the MySQL error number to return.
     */
    errors,
    states,
    /** Simulates an event about a MysqlDatabase, and returns whether the Mysql was reconciled. */
    async dispatch() {
      cluster.settle();
      let isQueued = false;
      await enqueueMysqlsWithChangedTenants(
        stage.ports,
        () => {
          isQueued = true;
        },
        signal(),
      );
      if (isQueued) await stage.converged();
      return isQueued;
    },
    create(...objects: object[]) {
      stage.advance(1_000);
      for (const object of objects) cluster.applyYaml(JSON.stringify(object));
    },
    put(...objects: object[]) {
      site.create(...objects);
      return site.dispatch();
    },
    remove(path: string) {
      deleteObject(cluster, API_VERSION, DATABASE_KIND, refAt(path));
      return site.dispatch();
    },
    change(more: Partial<MysqlSpec> = {}) {
      stage.apply({ size: 1, sharing: { namespaces: ['a', 'b'] }, ...more });
      return stage.converged();
    },
    object: (path: string): MysqlDatabase => find(API_VERSION, DATABASE_KIND, path),
    reason: (path: string) => currentReadyCondition(site.object(path))?.reason,
    secret: (path: string, key = 'password') => textIn(find('v1', 'Secret', path), key),
    databases: () => [...states.values()].flatMap(({ databases }) => databases),
    message: (path: string) => currentReadyCondition(site.object(path))?.message ?? '',
    /** Returns the connection limit of each account that can log in. */
    limits: () =>
      Object.fromEntries(
        [...states.values()]
          .flatMap(({ accounts }) => accounts.filter(({ isLocked }) => !isLocked))
          .map(({ name, limit }) => [name, limit]),
      ),
    loseStatus(path: string) {
      const { namespace, name } = refAt(path);
      const kind = cluster.api.kindOf(API_VERSION, DATABASE_KIND);
      const patch = [{ op: 'replace', path: '/status', value: {} }];
      cluster.api.patch(kind, namespace, name, 'json', patch, { manager: 'test', subresource: 'status' });
    },
    unlocked: () =>
      [...states.values()]
        .flatMap(({ accounts }) => accounts.flatMap(({ name, isLocked }) => (isLocked ? [] : name)))
        .sort(),
  });
  site.create(...['a', 'b', 'c'].map((name) => aNamespace(name)));
  if (spec !== 'none') await site.change(spec);
  return site;
}

test('a MysqlDatabase that is created before its Mysql later gets a connection Secret with the same keys as for spec.users', async () => {
  await using site = await shared('none');
  await site.put(aDatabase('a/my-shop', { name: undefined }));
  assert.equal(site.reason('a/my-shop'), 'NotShared');
  await site.change({ users: [{ name: 'app', owner: ['app'] }] });
  assert.equal(site.reason('a/my-shop'), 'Ready');
  assert.deepEqual(site.object('a/my-shop').status?.binding, { name: 'my-shop-my-shop' });
  assert.match(
    site.secret('a/my-shop-my-shop', 'uri'),
    /^mysql:\/\/my-shop:.{28}@db\.default\.svc:3306\/a_my_shop$/,
  );
  for (const key of Object.keys(site.live('Secret', 'db-app').data))
    assert.ok(site.secret('a/my-shop-my-shop', key), key);
  assert.equal(await site.dispatch(), false);
  deleteObject(site.cluster, API_VERSION, KIND, REF);
  await site.dispatch();
  assert.equal(site.reason('a/my-shop'), 'NotShared');
});

test('by default a Mysql serves only MysqlDatabases in its own namespace, and another namespace cannot tell that it exists', async () => {
  await using site = await shared('none');
  await site.put(aDatabase('c/theirs'), aDatabase('default/ours', { mysql: { name: 'db' } }));
  const before = site.object('c/theirs');
  site.apply({ size: 1 });
  await site.converged();
  assert.deepEqual([site.object('c/theirs'), site.databases()], [before, ['ours']]);
});

test('deleting a MysqlDatabase or unsharing its namespace locks its users, and undoing that restores them with the same password', async () => {
  await using site = await shared();
  await site.put(aDatabase('a/one'), aDatabase('b/two'));
  const password = site.secret('a/one-one');
  await site.remove('a/one');
  assert.deepEqual([site.unlocked(), site.secret('a/one-one')], [['two'], '']);
  await site.put(aDatabase('b/one'));
  assert.deepEqual([site.reason('b/one'), site.secret('b/one-one')], ['NameTaken', '']);
  site.apply({ size: 1 });
  await site.converged();
  assert.deepEqual(
    [site.unlocked(), site.reason('b/two'), site.databases()],
    [[], 'NotShared', ['one', 'two']],
  );
  await site.put(aDatabase('a/one'));
  await site.change();
  assert.deepEqual([site.unlocked(), site.secret('a/one-one')], [['one', 'two'], password]);
});

test('the periodic resync notices a changed namespace label, a missed deletion and a MysqlDatabase without a status', async () => {
  const matchExpressions = [{ key: 'banned', operator: 'DoesNotExist' as const }];
  await using site = await shared({
    sharing: { namespaceSelector: { matchLabels: { sql: 'yes' }, matchExpressions } },
  });
  const posted = async () => {
    const names: string[][] = [];
    // Run the resync twice, half an hour apart, because one run an hour reconciles the Mysql in any case.
    for (const minutes of [0, 30]) {
      const ofRun: string[] = [];
      const clock = () => new Date(site.ports.clock().getTime() + minutes * 60_000);
      const post = async ({ name }: { name: string }) => void ofRun.push(name);
      await resync(
        {
          ...site.ports,
          clock,
          post,
          period: 5,
          concurrency: 1,
          all: false,
          onUndelivered: () => assert.fail(),
        },
        signal(),
      );
      names.push(ofRun);
    }
    await site.dispatch();
    return names.toSorted((a, b) => a.length - b.length)[0];
  };
  site.create(aDatabase('c/one'), aDatabase('c/two'));
  assert.deepEqual([await posted(), await posted()], [['mysqldatabases.example.com'], []]);
  site.create(aNamespace('c', { sql: 'yes' }));
  assert.deepEqual([await posted(), site.unlocked()], [['db'], ['one', 'two']]);
  deleteObject(site.cluster, API_VERSION, DATABASE_KIND, refAt('c/two'));
  assert.deepEqual([await posted(), site.unlocked()], [['db'], ['one']]);
  site.create(aNamespace('c', { sql: 'yes', banned: '' }));
  await posted();
  assert.deepEqual([await posted(), site.unlocked()], [[], []]);
});

test('a failure to list the MysqlDatabases locks no account and leaves the Mysql Ready', async () => {
  await using site = await shared();
  await site.put(aDatabase('a/one'));
  for (const status of [403, 404, 500]) {
    site.intercept = ({ path }) => (path.includes('mysqldatabases') ? { status } : undefined);
    const { failure } = await site.reconcile();
    assert.deepEqual(
      [site.unlocked(), condition(site, 'Ready')?.status, Boolean(failure)],
      [['one'], 'True', status === 500],
    );
  }
});

test('each faulty MysqlDatabase reports its own reason, and does not block the other MysqlDatabases', async () => {
  await using site = await shared({ users: [{ name: 'app', owner: ['later'] }] });
  await site.put(
    aSecret('a/clash-clash', 'theirs'),
    aDatabase('a/clash'),
    aDatabase('a/later'),
    aDatabase('a/long', { name: '_'.repeat(33) }),
    aDatabase('a/partly', { users: [{ name: 'partly' }, { name: 'app' }] }),
    aDatabase('a/system', { name: 'MySQL_Operator' }),
    aDatabase('a/vault', { users: [{ name: 'vault', passwordSecret: { name: 'none' } }] }),
    aDatabase('b/good'),
  );
  assert.deepEqual(
    ['a/clash', 'a/later', 'a/long', 'a/partly', 'a/system', 'a/vault', 'b/good'].map(site.reason),
    ['SecretFailed', 'NameTaken', 'Refused', 'NameTaken', 'NameTaken', 'PasswordMissing', 'Ready'],
  );
  assert.deepEqual([site.secret('a/clash-clash'), site.secret('a/partly-app')], ['theirs', '']);
  assert.deepEqual(
    [site.unlocked(), condition(site, 'Ready')?.status],
    [['clash', 'good', 'partly'], 'True'],
  );
});

test("a MysqlDatabase's connection Secret without an owner is adopted only if the operator wrote it for the same account; the status names those that were not adopted", async () => {
  await using site = await shared();
  const changes = {
    own: {},
    helm: { metadata: { labels: { 'app.kubernetes.io/managed-by': 'Helm' } } },
    of_db: { metadata: { labels: { 'mysql.example.com/cluster': 'one' } } },
    host: { data: { host: btoa('elsewhere') } },
    login: { data: { username: btoa('other') } },
  };
  const secretOf = (user: string) => refAt(`a/one-${user.replace('_', '-')}`);
  const users = Object.keys(changes).toReversed();
  const rotate = (passwordVersion: number) =>
    site.put(aDatabase('a/one', { users: users.map((name) => ({ name, passwordVersion })) }));
  const passwords = () => users.map((user) => site.secret(`a/${secretOf(user).name}`));
  const named = () => currentReadyCondition(site.object('a/one'))?.message.match(/one-[\w-]+/g);
  await rotate(1);
  const before = passwords();
  for (const [user, change] of Object.entries(changes))
    for (const patch of [{ metadata: { ownerReferences: null } }, change])
      editObject(site.cluster, 'v1', 'Secret', secretOf(user), patch);
  await rotate(2);
  assert.deepEqual(
    users.filter((_, index) => passwords()[index] !== before[index]),
    ['own'],
  );
  assert.deepEqual(named(), ['one-login', 'one-host', 'one-of-db', 'one-helm']);
  deleteObject(site.cluster, 'v1', 'Secret', secretOf('login'));
  await site.converged();
  assert.deepEqual(named(), ['one-host', 'one-of-db', 'one-helm']);
});

test('a MysqlDatabase with ensure: absent drops its database only once, only if its namespace owns the database, and not while another MysqlDatabase declares it', async () => {
  await using site = await shared();
  const drop = (path: string) => site.put(aDatabase(path, { name: 'one', ensure: 'absent' }));
  await site.put(aDatabase('a/one'));
  const isThere = () => site.databases().includes('one');
  await drop('a/drop');
  assert.deepEqual([site.reason('a/drop'), isThere()], ['DropRefused', true]);
  await site.remove('a/one');
  await site.remove('a/drop');
  await drop('b/drop');
  assert.deepEqual([site.reason('b/drop'), isThere()], ['DropRefused', true]);
  await drop('a/drop');
  assert.deepEqual([site.reason('a/drop'), isThere()], ['DropRefused', true]);
  assert.equal(site.object('b/drop').status?.dropId, undefined);
  const confirmDrop = site.object('a/drop').status?.dropId;
  await site.put(aDatabase('a/drop', { name: 'one', ensure: 'absent', confirmDrop }));
  assert.deepEqual([site.reason('a/drop'), isThere()], ['Dropped', false]);
  await site.put(aDatabase('a/one'));
  await site.change({ sharing: {} });
  await site.remove('a/one');
  await site.change();
  assert.ok(isThere());
});

test('reapplying an old MysqlDatabase manifest neither drops nor takes over the database that a later MysqlDatabase created', async () => {
  await using site = await shared();
  const [v1, v2] = ['a/v1', 'a/v2'].map((path) => aDatabase(path, { name: 'orders' }));
  const dropped = aDatabase('a/v1', { name: 'orders', ensure: 'absent' });
  for (const object of [v1, dropped, v2, v1]) await site.put(object ?? {});
  assert.deepEqual(['a/v1', 'a/v2'].map(site.reason), ['NameTaken', 'Ready']);
  await site.remove('a/v1');
  await site.remove('a/v2');
  await site.put(dropped);
  assert.deepEqual([site.reason('a/v1'), site.databases()], ['DropRefused', ['orders']]);
});

for (const meanwhile of ['nothing', 'a lost status', 'a new object'])
  test(`reapplying an old MysqlDatabase manifest with ensure: absent does not drop a database that was recreated after the drop (in between: ${meanwhile})`, async () => {
    await using site = await shared();
    const spent = [aDatabase('a/one', { ensure: 'absent' })];
    for (const manifest of [aDatabase('a/one'), ...spent]) await site.put(manifest);
    for (let round = 0; round < 2; round += 1) {
      assert.deepEqual([site.reason('a/one'), site.databases()], ['Dropped', []]);
      for (const manifest of spent) {
        if (meanwhile === 'a new object') await site.remove('a/one');
        await site.put(aDatabase('a/one'));
        assert.deepEqual(site.unlocked(), ['one']);
        if (meanwhile === 'a lost status') site.loseStatus('a/one');
        await site.put(manifest);
        assert.deepEqual([site.reason('a/one'), site.databases()], ['DropRefused', ['one']]);
        assert.deepEqual(site.unlocked(), ['one']);
      }
      assert.equal((await site.reconcile()).writes, 0);
      const confirmDrop = site.message('a/one').match(/set spec\.confirmDrop to (\S+)\.$/)?.[1];
      const confirmed = aDatabase('a/one', { ensure: 'absent', confirmDrop });
      await site.put(confirmed);
      spent.push(confirmed);
    }
    assert.deepEqual([site.reason('a/one'), site.databases()], ['Dropped', []]);
  });

test('reapplying ensure: absent does not drop a database that was restored from a backup taken before its drop', async () => {
  await using site = await shared();
  await site.put(aDatabase('a/one'));
  const backup = [...site.states];
  await site.put(aDatabase('a/one', { ensure: 'absent' }));
  for (const entry of backup) site.states.set(...entry);
  for (const ensure of ['present', 'absent']) await site.put(aDatabase('a/one', { ensure }));
  assert.deepEqual([site.reason('a/one'), site.databases()], ['DropRefused', ['one']]);
});

test('a MysqlDatabase whose drop was refused drops nothing when it loses its status, and its users are locked when it is deleted', async () => {
  await using site = await shared();
  await site.put(aDatabase('a/one'));
  await site.put(aDatabase('a/one', { ensure: 'absent', confirmDrop: 'wrong' }));
  await site.put(aDatabase('a/one', { ensure: 'absent' }));
  site.loseStatus('a/one');
  await site.converged();
  assert.deepEqual(
    [site.reason('a/one'), site.databases(), site.unlocked()],
    ['DropRefused', ['one'], ['one']],
  );
  await site.remove('a/one');
  assert.deepEqual(site.unlocked(), []);
});

test('a MysqlDatabase whose database cannot be created is Refused, and later reconciles write nothing', async () => {
  await using site = await shared();
  site.errors.set('createDatabase', 3678);
  await site.put(aDatabase('a/one'));
  assert.deepEqual([site.reason('a/one'), (await site.reconcile()).writes], ['Refused', 0]);
});

test('a MysqlDatabase drops its database without confirmDrop the first time, even if sharing.handOver listed that database before it was created', async () => {
  await using site = await shared({
    sharing: { namespaces: ['a'], handOver: [{ database: 'one', namespace: 'a' }] },
  });
  await site.put(aDatabase('a/other'));
  for (const ensure of ['present', 'absent']) await site.put(aDatabase('a/one', { ensure }));
  assert.equal(site.reason('a/one'), 'Dropped');
});

test("when a MysqlDatabase's drop fails after the database is gone, and the database is then recreated, a second ensure: absent needs confirmDrop", async () => {
  await using site = await shared();
  await site.put(aDatabase('a/one'));
  site.errors.set('own', 1114);
  await site.put(aDatabase('a/one', { ensure: 'absent' }));
  assert.deepEqual([site.reason('a/one'), site.databases()], ['Refused', []]);
  site.errors.clear();
  for (const ensure of ['present', 'absent']) await site.put(aDatabase('a/one', { ensure }));
  assert.deepEqual([site.reason('a/one'), site.databases()], ['DropRefused', ['one']]);
});

test("a MysqlDatabase's drop that was refused because a second MysqlDatabase declares the same database stays refused after the second one is deleted", async () => {
  await using site = await shared();
  await site.put(aDatabase('a/one'));
  await site.change({ readOnly: true });
  await site.put(aDatabase('a/one', { ensure: 'absent' }), aDatabase('a/two', { name: 'one' }));
  await site.remove('a/two');
  await site.change();
  assert.deepEqual([site.reason('a/one'), site.databases()], ['DropRefused', ['one']]);
});

test('a MysqlDatabase does not drop its database when spec.mysql is changed to another Mysql and then changed back together with ensure: absent', async () => {
  await using site = await shared();
  for (const spec of [{}, { mysql: { name: 'other' } }, { ensure: 'absent' }])
    await site.put(aDatabase('a/one', spec));
  assert.deepEqual([site.reason('a/one'), site.databases()], ['DropRefused', ['one']]);
});

test('a user that two MysqlDatabases of a namespace declare has one password, and counts once against the connection quota', async () => {
  await using site = await shared({
    sharing: { namespaces: ['a', 'b'], perNamespace: { maxConnections: 10 } },
  });
  const paths = ['a/one', 'a/two', 'b/three'];
  await site.put(...paths.map((path) => aDatabase(path, { users: [{ name: 'app' }] })));
  assert.deepEqual(paths.map(site.reason), ['Ready', 'Ready', 'NameTaken']);
  assert.deepEqual(
    [site.secret('a/two-app'), site.secret('a/two-app', 'database')],
    [site.secret('a/one-app'), 'two'],
  );
});

test('an older MysqlDatabase cannot take over a user that a newer MysqlDatabase already has', async () => {
  await using site = await shared();
  await site.put(aDatabase('a/one'));
  await site.put(aDatabase('a/two'));
  await site.put(aDatabase('a/one', { users: [{ name: 'one' }, { name: 'two', passwordVersion: 2 }] }));
  assert.deepEqual(['a/one', 'a/two'].map(site.reason), ['NameTaken', 'Ready']);
});

test('a new MysqlDatabase is NotChecked, and is not reported as applied, while the primary does not answer', async () => {
  await using site = await shared();
  await site.put(aDatabase('a/one'));
  Object.assign(site.ports.tenants ?? {}, { apply: () => Promise.reject(new Error('no answer')) });
  site.create(aDatabase('a/two'));
  assert.equal((await site.reconcile()).failure?.name, 'Retryable');
  assert.deepEqual(
    [site.reason('a/two'), site.live('Mysql').status.sharing],
    ['NotChecked', { databases: 2 }],
  );
});

test('a MysqlDatabase is NotChecked rather than Unavailable while members with Ready pods do not answer the operator', async () => {
  await using site = await shared();
  await site.put(aDatabase('a/one'));
  site.ports.members.report = async (members) =>
    members.map(({ name }) => ({ answered: false, name, why: 'does not answer' }));
  await site.reconcile();
  await site.pass(40_000);
  await site.reconcile();
  assert.equal(site.reason('a/one'), 'NotChecked');
});

test('the first MysqlDatabase of a paused Mysql reports Unavailable, and triggers no further reconcile', async () => {
  await using site = await shared();
  await site.change({ paused: true });
  await site.put(aDatabase('a/one'));
  assert.deepEqual([site.reason('a/one'), await site.dispatch()], ['Unavailable', false]);
});

test('when an earlier operator release did not record who locked an account, recreating a deleted MysqlDatabase unlocks its user, but a user locked by hand stays locked', async () => {
  await using site = await shared();
  await site.put(aDatabase('a/away'), aDatabase('a/held'));
  await site.remove('a/away');
  await site.change({ paused: true });
  for (const [key, state] of site.states) {
    const accounts = state.accounts.map((one) => ({
      ...one,
      isLocked: true,
      record: { group: key, databases: [] },
    }));
    site.states.set(key, { ...state, accounts });
  }
  await site.put(aDatabase('a/away'));
  await site.change();
  assert.deepEqual([site.unlocked(), site.reason('a/held')], [['away'], 'UserLocked']);
});

test('sharing.perNamespace limits each namespace separately, and counts the databases of deleted MysqlDatabases too', async () => {
  await using site = await shared({
    sharing: { namespaces: ['a', 'b'], perNamespace: { maxDatabases: 1, maxConnections: 15 } },
  });
  await site.put(
    aDatabase('a/one'),
    aDatabase('b/two', { users: ['x', 'y', 'z'].map((name) => ({ name })) }),
  );
  assert.deepEqual([site.reason('b/two'), site.unlocked()], ['QuotaExceeded', ['one', 'x', 'y']]);
  await site.remove('a/one');
  await site.put(aDatabase('a/three'));
  assert.match(
    currentReadyCondition(site.object('a/three'))?.message ?? '',
    /may have 1 database, and has one/,
  );
});

const withQuota = (maxConnections: number) => ({
  sharing: { namespaces: ['a', 'b'], perNamespace: { maxConnections } },
});
const prod = aDatabase('a/prod', { users: [{ name: 'prod', maxConnections: 20 }] });

for (const [edit, users, afterwards] of [
  ['a new user', [{ name: 'billing' }, { name: 'bi' }], { billing: 10, bi: 10 }],
  ['a raised limit', [{ name: 'billing', maxConnections: 20 }], { billing: 20 }],
] as const)
  for (const state of ['Healthy', 'Asleep'])
    test(`${edit} beyond the namespace's connection quota is refused only on the edited MysqlDatabase, while the Mysql is ${state}`, async () => {
      const sleep = state === 'Asleep' ? { sleep: { afterIdle: '1h' } } : {};
      await using site = await shared({ ...withQuota(30), ...sleep });
      await site.put(aDatabase('a/billing'), aDatabase('b/other'));
      await site.put(prod);
      site.advance(3_600_000);
      assert.equal((await site.converged()).state, state);
      site.loseStatus('a/prod');
      await site.put(aDatabase('a/billing', { users }));
      assert.deepEqual(['a/billing', 'a/prod'].map(site.reason), ['QuotaExceeded', 'Ready']);
      assert.deepEqual(site.limits(), { billing: 10, prod: 20, other: 10 });
      assert.match(site.message('a/billing'), /are taken \(prod has 20, billing has 10\)/);
      assert.deepEqual([(await site.reconcile()).writes, condition(site, 'Ready')?.reason], [0, state]);
      await site.change({ ...withQuota(40), ...sleep });
      assert.deepEqual(site.limits(), { ...afterwards, prod: 20, other: 10 });
      assert.equal(site.reason('a/billing'), 'Ready');
    });

test("setting, lowering and removing a connection quota locks no user, and each MysqlDatabase states its user's limit", async () => {
  await using site = await shared();
  await site.put(aDatabase('a/billing'), prod);
  await site.change(withQuota(10));
  assert.deepEqual(site.unlocked(), ['billing', 'prod']);
  assert.match(site.message('a/billing'), /billing is limited to 5 of this namespace's 10 connections/);
  assert.match(site.message('a/prod'), /its limit is 5 instead of 20/);
  await site.change(withQuota(1));
  assert.deepEqual(site.limits(), { billing: 1, prod: 1 });
  await site.change();
  assert.deepEqual(site.limits(), { billing: 0, prod: 20 });
});

test("a tenant's user keeps its share of the namespace's connection quota while its passwordSecret is missing, and after the namespace is unshared and shared again", async () => {
  await using site = await shared(withQuota(30));
  await site.put(aDatabase('a/billing'), prod);
  await site.put(
    aDatabase('a/billing', {
      users: [{ name: 'bi' }, { name: 'billing', passwordSecret: { name: 'none' } }],
    }),
  );
  assert.deepEqual(site.limits(), { billing: 10, prod: 20 });
  await site.put(aDatabase('a/billing', { users: [{ name: 'bi' }, { name: 'billing' }] }));
  await site.change({ sharing: {} });
  await site.change(withQuota(30));
  assert.deepEqual(site.limits(), { billing: 10, prod: 20 });
});

test("a user's password follows its passwordSecret, and an emptied passwordSecret leaves the account unchanged", async () => {
  const user = { passwordSecret: { name: 'vault' } };
  await using site = await shared({ users: [{ name: 'app', ...user }] });
  assert.match(
    condition(site, 'Degraded')?.message ?? '',
    /spec\.users\[app]: its passwordSecret vault does not exist/,
  );
  site.create(aDatabase('default/one', { users: [{ name: 'one', ...user }] }));
  const passwords = async () => {
    await site.converged();
    return [site.secret('default/db-app'), site.secret('default/one-one'), site.reason('default/one')];
  };
  for (const password of ["it's @/é", 'second']) {
    site.create(aSecret('default/vault', `\uFEFF${password}\r\n`));
    assert.deepEqual(await passwords(), [password, password, 'Ready']);
  }
  site.create(aSecret('default/vault', ''));
  assert.deepEqual([await passwords(), site.unlocked()], [['second', 'second', 'PasswordMissing'], ['one']]);
});

test("a MysqlDatabase cannot use the Mysql's credentials Secret as a passwordSecret", async () => {
  await using site = await shared();
  const passwordSecret = { name: 'db-credentials', key: 'root-password' };
  await site.put(aDatabase('default/one', { users: [{ name: 'one', passwordSecret }] }));
  assert.deepEqual([site.reason('default/one'), site.unlocked()], ['PasswordMissing', []]);
});

test('a reconcile of converged MysqlDatabases writes nothing, and makes as many API requests for 60 of them as for 20', async () => {
  await using site = await shared();
  const paths = Array.from({ length: 60 }, (_, index) => `a/d${index}`);
  const counts = [];
  for (const count of [20, 60]) {
    await site.put(...paths.slice(0, count).map((path) => aDatabase(path)));
    site.requests.length = 0;
    assert.equal((await site.reconcile()).writes, 0);
    assert.deepEqual(site.requests.filter(isWrite), []);
    counts.push(site.requests.length);
  }
  assert.equal(counts[0], counts[1]);

  const secrets = ['a/d0-d0', 'a/d20-d20', 'a/d59-d59'];
  const lose = () => secrets.map((path) => deleteObject(site.cluster, 'v1', 'Secret', refAt(path)));
  lose();
  await assertResyncedOnce(site);
  assert.ok(secrets.every((path) => site.secret(path)));
  lose();
  for (const name of ['d0', 'd20', 'd59'])
    editObject(site.cluster, API_VERSION, DATABASE_KIND, refAt(`a/${name}`), {
      metadata: { annotations: { any: 'thing' } },
    });
  await site.dispatch();
  assert.ok(secrets.every((path) => site.secret(path)));
});

async function asleep(size: number) {
  const site = await shared({ size, sleep: { afterIdle: '1h' } });
  site.advance(3_600_000);
  assert.equal((await site.converged()).state, 'Asleep');
  return site;
}

for (const size of [1, 3])
  test(`a MysqlDatabase change wakes a sleeping Mysql of size ${size} only briefly, and one from an unshared namespace does not wake it`, async () => {
    await using site = await asleep(size);
    assert.equal(await site.put(aDatabase('c/stranger')), false);
    await site.put(aDatabase('a/one'));
    assert.deepEqual([site.reason('a/one'), condition(site, 'Ready')?.reason], ['Ready', 'Asleep']);
    await site.remove('a/one');
    assert.deepEqual([site.unlocked(), condition(site, 'Ready')?.reason], [[], 'Asleep']);
    assert.equal(await site.dispatch(), false);
  });

test("a Mysql sleeps again when a MysqlDatabase's Secret cannot be written, and annotating the MysqlDatabase retries the write", async () => {
  await using site = await asleep(1);
  site.intercept = ({ path }) => (path.includes('/a/secrets') ? { status: 500 } : undefined);
  await site.put(aDatabase('a/one'));
  assert.deepEqual([site.reason('a/one'), condition(site, 'Ready')?.reason], ['SecretFailed', 'Asleep']);
  site.intercept = undefined;
  editObject(site.cluster, API_VERSION, DATABASE_KIND, refAt('a/one'), {
    metadata: { annotations: { any: 'thing' } },
  });
  await site.dispatch();
  assert.deepEqual([site.reason('a/one'), condition(site, 'Ready')?.reason], ['Ready', 'Asleep']);
});

test('when a Secret of a MysqlDatabase is changed or deleted while the Mysql sleeps, one resync applies the change, and the Mysql is asleep afterwards', async () => {
  await using site = await asleep(1);
  await site.put(
    aSecret('a/vault', 'first'),
    aDatabase('a/one', { users: [{ name: 'one', passwordSecret: { name: 'vault' } }] }),
    aDatabase('a/partly', { users: [{ name: 'partly' }, { name: 'one' }] }),
  );
  assert.deepEqual([site.reason('a/partly'), (await resyncOn(site)).delivered], ['NameTaken', 0]);
  const { generation } = site.live('StatefulSet').metadata;
  editObject(site.cluster, 'v1', 'Secret', refAt('a/one-one'), { data: { password: null } });
  editObject(site.cluster, 'v1', 'Secret', refAt('a/vault'), { metadata: { labels: { any: 'thing' } } });
  await assertResyncedOnce(site);
  assert.deepEqual(
    [site.secret('a/one-one'), site.live('StatefulSet').metadata.generation],
    ['first', generation],
  );

  site.create(aSecret('a/vault', 'second'));
  await assertResyncedOnce(site);
  assert.equal(site.secret('a/one-one'), 'second');
  deleteObject(site.cluster, 'v1', 'Secret', refAt('a/partly-partly'));
  await assertResyncedOnce(site);
  assert.ok(site.secret('a/partly-partly'));

  await site.put(aSecret('a/clash-clash', 'theirs'), aDatabase('a/clash'));
  deleteObject(site.cluster, 'v1', 'Secret', refAt('a/clash-clash'));
  await assertResyncedOnce(site);
  deleteObject(site.cluster, 'v1', 'Secret', refAt('a/vault'));
  await resyncOn(site);
  assert.deepEqual(
    [site.reason('a/clash'), site.reason('a/one'), condition(site, 'Ready')?.reason],
    ['Ready', 'PasswordMissing', 'Asleep'],
  );
});

for (const [step, errno, spec, reason] of [
  ['dropDatabase', 1205, { ensure: 'absent' }, 'Pending'],
  ['setUser', 1819, { users: [{ name: 'weak' }] }, 'Refused'],
] as const)
  test(`a Mysql goes back to sleep even though the step ${step} for a MysqlDatabase keeps failing`, async () => {
    await using site = await asleep(1);
    await site.put(aDatabase('a/one'));
    site.errors.set(step, errno);
    await site.put(aDatabase('a/one', spec));
    assert.deepEqual([site.reason('a/one'), condition(site, 'Ready')?.reason], [reason, 'Asleep']);
    assert.equal((await site.reconcile()).writes, 0);
  });

test('a MysqlDatabase is Unavailable when its password changes while the Mysql is read-only and asleep, and the resync does not keep retrying the change', async () => {
  await using site = await shared();
  const users = [{ name: 'one', passwordSecret: { name: 'vault' } }];
  await site.put(aSecret('a/vault', 'first'), aDatabase('a/one', { users }), aDatabase('a/other'));
  await site.change({ readOnly: true, sleep: { afterIdle: '1h' } });
  site.advance(3_600_000);
  await site.converged();
  site.create(aSecret('a/vault', 'second'));
  await assertResyncedOnce(site);
  assert.deepEqual(
    [site.reason('a/one'), site.reason('a/other'), condition(site, 'Ready')?.reason],
    ['Unavailable', 'Ready', 'Asleep'],
  );
  await site.change();
  assert.deepEqual([site.reason('a/one'), site.secret('a/one-one')], ['Ready', 'second']);
});

test('a client that connects while a Mysql wakes for a MysqlDatabase is served, and keeps the Mysql awake', async () => {
  await using site = await asleep(1);
  site.create(aDatabase('a/one'));
  await site.reconcile();
  assert.equal(site.live('StatefulSet').spec.replicas, 1);
  const client = site.cluster.clients.connect(REF, 'one');
  assert.deepEqual([(await site.converged()).state, client.state], ['Healthy', 'served']);
});

for (const spec of [{ readOnly: true }, { paused: true }, { size: 0 }])
  test(`changes to MysqlDatabases wait, and report Unavailable, while the Mysql has ${JSON.stringify(spec)}`, async () => {
    await using site = await shared();
    await site.put(aDatabase('a/one'));
    await site.change(spec);
    await site.put(aDatabase('a/two'));
    assert.deepEqual(['a/one', 'a/two'].map(site.reason), [
      'size' in spec ? 'Unavailable' : 'Ready',
      'Unavailable',
    ]);
    if (!('size' in spec))
      assert.match(site.message('a/two'), /no changes now.* spec\.users\[two\]: it has no account\.$/);
    await site.remove('a/one');
    assert.deepEqual([site.unlocked(), site.live('Mysql').status.sharing.applied], [['one'], undefined]);
    await site.change();
    assert.deepEqual([site.unlocked(), site.reason('a/two')], [['two'], 'Ready']);
  });

for (const spec of [{ readOnly: true }, { paused: true }, { size: 0 }])
  test(`while the Mysql has ${JSON.stringify(spec)}, a tenant that sets, removes and again sets ensure: absent needs a new confirmDrop, but one that leaves it set does not`, async () => {
    await using site = await shared();
    const absent = { ensure: 'absent' };
    await site.put(aDatabase('a/one'), aDatabase('a/two'));
    async function withdrawAndRepeat(request: object) {
      await site.change(spec);
      await site.put(aDatabase('a/one', request), aDatabase('a/two', absent));
      await site.put(aDatabase('a/one'), aDatabase('a/two', { ...absent, users: [{ name: 'edited' }] }));
      await site.put(aDatabase('a/one', request));
      await site.change();
      assert.deepEqual([site.reason('a/one'), site.databases()], ['DropRefused', ['one']]);
      return { ...absent, confirmDrop: site.object('a/one').status?.dropId };
    }
    await site.put(aDatabase('a/one', await withdrawAndRepeat(await withdrawAndRepeat(absent))));
    assert.deepEqual(site.databases(), []);
  });

test('a MysqlDatabase on which ensure: absent is set, removed and set again gets DropRefused, even if the Mysql was not reconciled in between', async () => {
  await using site = await shared();
  await site.put(aDatabase('a/one'));
  for (const spec of [{ ensure: 'absent' }, {}]) {
    site.create(aDatabase('a/one', spec));
    await enqueueMysqlsWithChangedTenants(site.ports, () => undefined, signal());
  }
  await site.put(aDatabase('a/one', { ensure: 'absent' }));
  assert.deepEqual([site.reason('a/one'), site.databases()], ['DropRefused', ['one']]);
});

for (const [blocker, unlocked] of [
  ['TooManyConnections', []],
  ['DiskFull', []],
  ['GlobalReadLock', ['one']],
] as const)
  test(`while ${blocker} blocks writes, the account of a namespace that is no longer shared is locked or at least loses its sessions`, async (t) => {
    await using site = await shared();
    await site.put(aDatabase('a/one'));
    const { members, tenants = assert.fail() } = site.ports;
    const report = members.report.bind(members);
    t.mock.method(members, 'report', async (...all: Parameters<typeof report>) =>
      (await report(...all)).map((one) => ({ ...one, agent: {}, blocker })),
    );
    const ending = t.mock.method(tenants, 'endSessions');
    site.apply({ size: 1 });
    assert.equal((await site.reconcile()).state, 'NotWritable');
    assert.deepEqual([site.unlocked(), cutOff(ending.mock.calls[0]?.arguments[4])], [unlocked, unlocked]);
  });

test("when a metadata lock on a secondary delays locking tenants' accounts or revoking their grants, the affected MysqlDatabases are Pending and name the blocking session", async (t) => {
  await using site = await shared({ size: 3 });
  const users = (...names: string[]) => ({ users: names.map((name) => ({ name })) });
  await site.put(
    aDatabase('a/one', users('stays', 'quits')),
    aDatabase('a/two', users('two', 'stays')),
    aDatabase('a/calm'),
    aDatabase('b/gone'),
  );
  const { members, tenants = assert.fail() } = site.ports;
  const report = members.report.bind(members);
  const lastingLocks = [{ database: ALL_ACCOUNTS, seconds: 10, holder: { session: 7, user: 'dump' } }];
  const locked = t.mock.method(members, 'report', async (...all: Parameters<typeof report>) =>
    (await report(...all)).map((one) => (one.name === 'db-2' ? { ...one, lastingLocks } : one)),
  );
  const ending = t.mock.method(tenants, 'endSessions');
  site.create(aDatabase('a/one', users('stays')), aDatabase('a/two'));
  site.apply({ size: 3, sharing: { namespaces: ['a'], handOver: [{ database: 'gone', namespace: 'a' }] } });
  assert.equal((await site.reconcile()).again, true);
  assert.deepEqual(['a/one', 'a/two', 'a/calm'].map(site.reason), ['Pending', 'Pending', 'Ready']);
  assert.match(site.message('a/one'), /session 7 on db-2.* quits can still log in\.$/);
  assert.match(site.message('a/two'), /session 7 on db-2.* stays on two are not revoked\.$/);
  assert.match(
    condition(site, 'Degraded')?.message ?? '',
    /gone, quits can still log in.* stays on two .* hand-over of gone .* session 7 of dump on db-2/,
  );
  assert.deepEqual(
    ending.mock.calls.map((call) => cutOff(call.arguments[4])),
    Array(3).fill(['gone', 'quits']),
  );
  assert.equal((await site.reconcile()).writes, 0);
  locked.mock.restore();
  await site.converged();
  assert.deepEqual(
    [site.unlocked(), site.reason('a/one'), condition(site, 'Degraded')?.status],
    [['calm', 'stays', 'two'], 'Ready', 'False'],
  );
});

for (const spec of [{ readOnly: true }, { paused: true }])
  test(`while the Mysql has ${JSON.stringify(spec)}, the status warns that a user removed from a MysqlDatabase can still log in; its sessions are killed unless the Mysql is paused`, async (t) => {
    await using site = await shared();
    await site.put(aDatabase('a/one', { users: [{ name: 'one' }, { name: 'quits' }] }));
    await site.change(spec);
    const ending = t.mock.method(site.ports.tenants ?? assert.fail(), 'endSessions');
    await site.put(aDatabase('a/one'));
    assert.equal(site.reason('a/one'), 'Unavailable');
    for (const message of [site.message('a/one'), condition(site, 'Degraded')?.message])
      assert.match(message ?? '', /quits can still log in/);
    assert.deepEqual(cutOff(ending.mock.calls[0]?.arguments[4]), 'paused' in spec ? [] : ['quits']);
  });

test("when the server fails to lock a removed user's account, Degraded says so and the user's sessions are killed", async (t) => {
  await using site = await shared();
  await site.put(aDatabase('a/one', { users: [{ name: 'one' }, { name: 'quits' }] }));
  const ending = t.mock.method(site.ports.tenants ?? assert.fail(), 'endSessions');
  site.errors.set('lock', 1205);
  site.create(aDatabase('a/one'));
  assert.equal((await site.reconcile()).failure?.name, 'Retryable');
  assert.deepEqual(
    [site.reason('a/one'), cutOff(ending.mock.calls[0]?.arguments[4])],
    ['Pending', ['quits']],
  );
  assert.match(condition(site, 'Degraded')?.message ?? '', /quits can still log in.*: refused$/);
});

test("when the primary is out of connections, tenants' surplus sessions are killed only on the primary", async (t) => {
  await using site = await shared({ size: 3 });
  await site.put(aDatabase('a/x'));
  const { members, tenants = assert.fail() } = site.ports;
  const report = members.report.bind(members);
  t.mock.method(members, 'report', async (...all: Parameters<typeof report>) =>
    (await report(...all)).map((one) => ({ ...one, agent: {}, blocker: 'TooManyConnections' })),
  );
  const ending = t.mock.method(tenants, 'endSessions');
  await site.reconcile();
  assert.deepEqual(
    ending.mock.calls.map((call) => call.arguments[4]?.surplus),
    [true, false, false],
  );
});

test('long default database names are shortened to fit a GRANT and stay distinct', () => {
  const names = ['x', 'y'].map((end) =>
    databaseName(aDatabase(`a${'-'.repeat(60)}a/${end}`, { name: undefined }) as never),
  );
  assert.deepEqual([names.every(fitsGrant), new Set(names).size], [true, 2]);
});
