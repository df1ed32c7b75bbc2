/**
 * Tests, on a real server, the guards against stale drop requests, harmful account changes and tenants that
 * take too many connections.
 */
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { keyedDigest } from '../../../src/controller/desired/detect-object-drift.ts';
import { readStoredObjects } from '../../../src/mysql/accounts/stored-objects-and-definers.ts';
import { matchesHash } from '../../../src/mysql/accounts/verify-password-hash.ts';
import { eventuallyPasses } from '../../support/eventually.ts';
import { type Pod, sqlAs } from '../support/pod.ts';
import { live, noTenants, withTenants } from '../support/tenants.ts';

const absent = { ensure: 'absent' } as const;
const define = (database: string) => [
  `USE ${database}`,
  'CREATE TABLE t (n INT)',
  'CREATE TRIGGER b BEFORE INSERT ON t FOR EACH ROW SET NEW.n = 1',
  'CREATE VIEW w AS SELECT n FROM t',
];

describe('the guards of accounts and databases', { skip: noTenants }, () => {
  let pod: Pod;
  const { apply, connect, offeredId, refusals, refusedOfSpec, restart } = withTenants((its) => {
    pod = its;
  });
  const exists = async (name: string) => (await pod.sql(`SHOW DATABASES LIKE '${name}'`)).length > 0;
  const assertWorks = async (database: string) =>
    assert.deepEqual(
      await pod.sql(`INSERT ${database}.t VALUES (0)`, `SELECT DISTINCT n FROM ${database}.w`),
      [{ n: 1 }],
    );
  const loginOf = async (...request: Parameters<typeof apply>) =>
    (await apply(...request)).logins[0] ?? assert.fail();
  const run = ({ name, password = '' }: Awaited<ReturnType<typeof loginOf>>, ...statements: string[]) =>
    sqlAs(name, password, pod.port, statements);

  test('when the table mysql_operator.owners has an older layout without the `claim` column, existing MysqlDatabases stay Ready and connected, and can be dropped', async () => {
    const object = live('a/early');
    const client = await connect(await loginOf([object]));
    await pod.sql('ALTER TABLE mysql_operator.owners DROP claim');
    const [{ account } = {}] = await pod.sql("SELECT account FROM mysql_operator.owners WHERE kind = 'user'");
    assert.equal(
      Object.keys(account as object)
        .sort()
        .join(),
      'database,digest,fingerprint,grants,group,hasLoggedIn,lock,pattern',
    );
    for (const mayWrite of [false, true])
      assert.deepEqual((await apply([object], {}, { mayWrite })).reasons, ['Ready']);
    await client.query('SELECT 1');
    await apply([live('a/early', absent)]);
    assert.equal(await exists('early'), false);
  });

  test('a MysqlDatabase with ensure: absent gets DropRefused and keeps its database if its generation is outdated, or if it points at a restored copy of the Mysql', async () => {
    const earlier = live('a/copied', absent);
    await apply([live('a/copied')]);
    assert.deepEqual((await apply([earlier])).reasons, ['DropRefused']);
    assert.deepEqual((await apply([live('a/copied', absent)], {}, { mysql: 'restore' })).reasons, [
      'DropRefused',
    ]);
    assert.ok(await exists('copied'));
  });

  test("ensure: absent in a Mysql's spec drops nothing on a newly created Mysql, and does not drop a database or user a second time after it was recreated by SQL", async () => {
    const spec = (other: string, more = {}) => ({
      databases: [{ name: 'once', ...absent, ...more }],
      users: [{ name: 'once', ...absent }, { name: other }],
    });
    const create = () => pod.sql('CREATE DATABASE once', 'CREATE USER once');
    const both = ['spec.databases[once]', 'spec.users[once]'];
    await create();
    assert.deepEqual([await refusedOfSpec(spec('x'), { isNew: true }), await exists('once')], [both, true]);
    await refusedOfSpec({});
    assert.deepEqual(await refusedOfSpec(spec('x')), ['spec.databases[once]']);
    const confirmed = { confirmDrop: await offeredId() };
    assert.deepEqual([await refusedOfSpec(spec('x', confirmed)), await exists('once')], [[], false]);
    await create();
    for (const other of ['y', 'z'])
      assert.deepEqual([await refusedOfSpec(spec(other, confirmed)), await exists('once')], [both, true]);
  });

  const assertRevertKeeps = async (name: string, entry: object) => {
    await refusedOfSpec({ databases: [{ name }] });
    const refused = await refusedOfSpec({ databases: [{ name, ...entry }] });
    assert.deepEqual([refused, await exists(name)], [[`spec.databases[${name}]`], true]);
  };

  test('a revert of the spec to an old ensure: absent does not drop a recreated database, with or without confirmDrop', async () => {
    const spent: object[] = [];
    await refusedOfSpec({ databases: [{ name: 'reset' }] });
    for (let round = 0; round < 3; round += 1) {
      const entry = round === 0 ? absent : { ...absent, confirmDrop: await offeredId() };
      const refused = await refusedOfSpec({ databases: [{ name: 'reset', ...entry }] });
      assert.deepEqual([refused, await exists('reset')], [[], false]);
      spent.push(entry);
      for (const old of spent) await assertRevertKeeps('reset', old);
    }
  });

  test('after a revert of the spec to an old ensure: absent for a recreated database and its user, both drops are refused and the user is not locked', async () => {
    const present = { databases: [{ name: 'again' }], users: [{ name: 'again', owner: ['again'] }] };
    const gone = { databases: [{ name: 'again', ...absent }], users: [{ name: 'again', ...absent }] };
    for (const spec of [present, gone, present]) assert.deepEqual(await refusedOfSpec(spec), []);
    assert.deepEqual(await refusedOfSpec(gone), ['spec.databases[again]', 'spec.users[again]']);
    const account = () => pod.sql("SELECT account_locked FROM mysql.user WHERE User = 'again'");
    assert.deepEqual(await account(), [{ account_locked: 'N' }]);
    const databases = [{ name: 'again', ...absent, confirmDrop: await offeredId() }];
    assert.deepEqual([await refusedOfSpec({ ...gone, databases }), await account()], [[], []]);
  });

  test('if an earlier operator release dropped a database that was later recreated, reapplying the old ensure: absent does not drop it again', async () => {
    await pod.sql('CREATE DATABASE old1');
    const databases = [{ name: 'old2', ...absent }];
    await refusedOfSpec({ databases }, { isNew: true });
    await refusedOfSpec({ databases: [...databases, { name: 'old1', ...absent }] });
    for (const spec of [{}, absent]) await apply([live('a/old3', spec)]);
    await pod.sql('DROP TABLE IF EXISTS mysql_operator.incarnations');
    for (const name of ['old1', 'old2']) await assertRevertKeeps(name, absent);
    await apply([live('a/old3')]);
    assert.deepEqual((await apply([live('a/old3', absent)])).reasons, ['DropRefused']);
  });

  test("if an earlier operator release dropped a database, and only the server has a record of that, a revert does not drop the database's successor", async () => {
    await pod.sql('CREATE DATABASE old4');
    await refusedOfSpec({ databases: [{ name: 'old4', ...absent }] });
    assert.equal(await exists('old4'), false);
    await pod.sql('DROP TABLE mysql_operator.incarnations');
    // With `isUpgraded`, the status has no drop requests, which would otherwise protect the database too.
    await refusedOfSpec({ databases: [{ name: 'old4' }] }, { isUpgraded: true });
    await assertRevertKeeps('old4', absent);
  });

  test("a database's first drop needs no confirmDrop when it is retried after waiting for a lock", async () => {
    const databases = [{ name: 'held', ...absent }];
    await refusedOfSpec({ databases: [{ name: 'held' }], users: [{ name: 'held', owner: ['held'] }] });
    const client = await connect({ name: 'held', password: 'made' } as never);
    for (const statement of ['CREATE TABLE held.t (n INT)', 'BEGIN', 'TABLE held.t'])
      await client.query(statement);
    assert.deepEqual(await refusedOfSpec({ databases }), ['spec.databases[held]']);
    await client.query('COMMIT');
    assert.deepEqual(
      [await refusedOfSpec({ databases, users: [{ name: 'x' }] }), await exists('held')],
      [[], false],
    );
  });

  test('an ensure: absent that has been carried out does not drop again after an operator upgrade or downgrade', async () => {
    const spec = { databases: [{ name: 'again', ...absent }] };
    await refusedOfSpec(spec);
    // An earlier operator release compares this digest of the declared databases and users with its own. If
    // they differed after a downgrade, it would drop the database again.
    assert.deepEqual(
      await pod.sql(
        "SELECT ATTRIBUTE->>'$.users.digest' AS digest FROM information_schema.USER_ATTRIBUTES WHERE USER = 'mysql_operator' AND HOST = '%'",
      ),
      [{ digest: keyedDigest('made', { databases: [{ name: 'again', absent: true }], users: [] }) }],
    );
    await pod.sql(
      'CREATE DATABASE again',
      `ALTER USER mysql_operator ATTRIBUTE '{"users": {"drops": null, "dropsDigest": null}}'`,
    );
    for (const users of [[], [{ name: 'x' }]])
      assert.deepEqual(
        [await refusedOfSpec({ ...spec, users }, { isUpgraded: users.length === 0 }), await exists('again')],
        [['spec.databases[again]'], true],
      );
  });

  test('ensure: absent on a newly created Mysql with existing data only locks a formerly declared user instead of dropping it, and leaves a user created by SQL alone', async () => {
    await refusedOfSpec({ users: [{ name: 'former' }] });
    await pod.sql("CREATE USER by_sql IDENTIFIED BY 'made'");
    await refusedOfSpec(
      { users: ['former', 'by_sql'].map((name) => ({ name, ...absent })) },
      { isNew: true },
    );
    await assert.rejects(sqlAs('former', 'made', pod.port, []), { errno: 3118 });
    await refusedOfSpec({ users: [{ name: 'former' }] });
    for (const name of ['former', 'by_sql']) await sqlAs(name, 'made', pod.port, []);
  });

  test('matchesHash accepts the right password and rejects a wrong one for password hashes from a real server', async () => {
    await pod.sql('CREATE USER hashed');
    for (const password of ['a', 'é ü', 'x'.repeat(32), 'y'.repeat(33), 'z'.repeat(256)]) {
      const [{ plugin, hex } = {}] = await pod.sql(
        `ALTER USER hashed IDENTIFIED BY '${password}'`,
        "SELECT plugin, HEX(authentication_string) AS hex FROM mysql.user WHERE User = 'hashed'",
      );
      const matches = (text: string) => matchesHash(text, String(plugin), Buffer.from(String(hex), 'hex'));
      assert.deepEqual([password, 'b'].map(matches), [true, false]);
    }
  });

  test("a tenant's previous password stays valid after a rotation, even one that follows a passwordVersion rollback; a restored Mysql rejects the original's passwords", async () => {
    const version = (passwordVersion: number, mysql?: string) =>
      loginOf(
        [live('a/reverted', { users: [{ name: 'reverted', passwordVersion }] })],
        {},
        { ...(mysql && { mysql }) },
      );
    const [, second, first, third] = [await version(1), await version(2), await version(1), await version(3)];
    await run(first);
    await assert.rejects(run(second), { errno: 1045 });
    const restored = await version(5, 'restore');
    for (const old of [first, third]) await assert.rejects(run(old), { errno: 1045 });
    await version(6, 'restore');
    await run(restored);
  });

  test("a declared user's previous password stays valid after a rotation, even one that follows a Secret rollback; a restored Mysql with a new password rejects the old ones", async () => {
    const users = [{ name: 'declared', passwordSecret: { name: 'vault' } }];
    const logIn = (password: string) => sqlAs('declared', password, pod.port, []);
    for (const password of ['one', 'two', 'one', 'three']) await refusedOfSpec({ users }, { password });
    await logIn('one');
    await assert.rejects(logIn('two'), { errno: 1045 });
    await refusedOfSpec({ users, restore: { name: 'source' } as never }, { password: 'five' });
    for (const old of ['one', 'three']) await assert.rejects(logIn(old), { errno: 1045 });
  });

  test("while a tenant's user is the DEFINER of triggers or views, reducing its access or dropping it is refused, and no other namespace can take its name", async () => {
    const team = (change: object) => live('a/def', { users: [{ name: 'def', ...change }, { name: 'heir' }] });
    const other = live('b/rival', { users: [{ name: 'def' }] });
    const login = await loginOf([team({})]);
    await run(login, ...define('def'));
    for (const change of [{ access: 'readWrite' }, absent]) {
      const { reasons, text } = await apply([team(change), other]);
      assert.deepEqual(reasons, ['Refused', 'NameTaken']);
      assert.match(text, /definer of the trigger def\.b/);
      await assertWorks('def');
    }
    await assert.rejects(run(login), { errno: 3118 });
    await pod.sql('DROP TRIGGER def.b', 'DROP VIEW def.w');
    assert.deepEqual((await apply([team(absent), other])).reasons, ['Ready', 'Ready']);
  });

  test("while a user in spec.users is a trigger's DEFINER, reducing its access is refused and ensure: absent only locks it; once the trigger is dropped, its access can be reduced", async () => {
    const user = (more: object) =>
      refusedOfSpec({ databases: [{ name: 'own' }], users: [{ name: 'own', ...more }] });
    await user({ owner: ['own'] });
    await sqlAs('own', 'made', pod.port, define('own'));
    assert.deepEqual(await user({ readWrite: ['own'] }), ['spec.users[own].grants']);
    assert.deepEqual(await user(absent), ['spec.users[own]']);
    await assertWorks('own');
    await assert.rejects(sqlAs('own', 'made', pod.port, []), { errno: 3118 });
    await pod.sql('DROP TRIGGER own.b');
    assert.deepEqual(await user({ readWrite: ['own'] }), []);
    await assert.rejects(sqlAs('own', 'made', pod.port, ['DROP TABLE own.t']), { errno: 1142 });
  });

  const audited = (database: string, log: string) => [
    `CREATE TABLE ${log}.audit (n INT)`,
    ...define(database),
    `CREATE TRIGGER logs AFTER INSERT ON t FOR EACH ROW INSERT ${log}.audit VALUES (1)`,
  ];

  test('a declared user cannot lose write access to a database while it is the DEFINER of triggers, views, routines or events elsewhere that refer to it, until the database is dropped', async () => {
    const user = (more: object) => refusedOfSpec({ users: [{ name: 'app', owner: ['orders'], ...more }] });
    await pod.sql('CREATE DATABASE orders', 'CREATE DATABASE cms');
    await user({ owner: ['orders', 'cms'] });
    await sqlAs('app', 'made', pod.port, [
      ...audited('orders', 'cms'),
      'CREATE VIEW report AS SELECT n FROM cms.audit',
      `CREATE PROCEDURE tidy() BEGIN DO '${'x '.repeat(300_000)}'; DELETE FROM\`cms\` . audit; END`,
      'CREATE EVENT nightly ON SCHEDULE EVERY 1 DAY DISABLE DO DELETE FROM cms.audit',
      // The refusal must not list these: a view on a table named cms, a procedure that uses databases
      // with similar names, and a view that runs with its invoker's privileges.
      'CREATE TABLE cms (n INT)',
      'CREATE VIEW a_table AS SELECT n FROM cms',
      'CREATE PROCEDURE a_longer_name() SELECT 1 FROM old_cms.a, `old-cms`.b, cms2.c',
      'CREATE SQL SECURITY INVOKER VIEW an_invoker AS SELECT n FROM cms.audit',
    ]);
    const holder = await connect({ name: 'app', password: 'made' } as never);
    await holder.query('LOCK TABLES orders.t WRITE, orders.report WRITE');
    assert.deepEqual(await user({ readOnly: ['cms'] }), ['spec.users[app].grants']);
    const named = [
      'trigger orders.logs',
      'view orders.report',
      'routine orders.tidy',
      'event orders.nightly',
    ];
    assert.equal(
      (await refusals()).match(/definer of (.*?):/)?.[1],
      named.map((one) => `the ${one} (which mentions cms)`).join(', '),
    );
    await holder.query('UNLOCK TABLES');
    await assertWorks('orders');
    await pod.sql('DROP DATABASE cms');
    assert.deepEqual(await user({}), []);
  });

  test("removing a declared user's global privilege is refused if it is the DEFINER of a routine that refers to another database, or if the search of its routines fails", async () => {
    const user = (more: object) => refusedOfSpec({ users: [{ name: 'wide', owner: ['wide'], ...more }] });
    await pod.sql('CREATE DATABASE wide', 'CREATE DATABASE far');
    await user({ grants: [{ privileges: ['SELECT'], level: '*.*' }] });
    await sqlAs('wide', 'made', pod.port, ['CREATE PROCEDURE wide.p() TABLE far.t']);
    await user({});
    assert.match(await refusals(), /the routine wide\.p \(which mentions far\):/);
    await pod.sql('DROP PROCEDURE wide.p', 'SET GLOBAL regexp_time_limit = 1');
    await sqlAs('wide', 'made', pod.port, [`CREATE PROCEDURE wide.p() DO '${'far '.repeat(50_000)}'`]);
    await user({ maxConnections: 5 });
    await pod.sql('SET GLOBAL regexp_time_limit = DEFAULT');
    assert.match(await refusals(), /could not be searched/);
  });

  test("reducing a tenant user's access to a database is refused while its triggers refer to that database, and the message names no objects of another namespace", async () => {
    const of = (name: string, access = 'owner') => live(`a/${name}`, { users: [{ name: 'across', access }] });
    const login = await loginOf([of('shop'), of('trail')]);
    await run(login, ...audited('shop', 'trail'));
    assert.deepEqual((await apply([of('shop'), of('trail', 'readWrite')])).reasons, ['Ready', 'Ready']);
    const lowered = () => of('trail', 'readOnly');
    assert.deepEqual((await apply([of('shop'), lowered()])).reasons, ['Ready', 'Refused']);
    assert.match((await apply([of('shop')])).text, /the trigger shop\.logs \(which mentions trail\)/);
    await assertWorks('shop');

    await apply([of('trail')], { sharing: { handOver: [{ database: 'shop', namespace: 'b' }] } });
    await pod.sql('GRANT ALL ON shop.* TO across');
    const { reasons, text } = await apply([lowered()]);
    assert.deepEqual(reasons, ['Refused']);
    assert.doesNotMatch(text, /shop|logs/);
    await pod.sql('REVOKE ALL ON shop.* FROM across');
    assert.deepEqual((await apply([lowered()])).reasons, ['Ready']);
    await assert.rejects(run(login, 'INSERT trail.audit VALUES (1)'), { errno: 1142 });
  });

  test("a tenant's definer account that existed only on the source server is created, locked, so that its triggers and views work", async () => {
    await run(await loginOf([live('a/la_te')]), ...define('la_te'));
    await pod.sql(
      'DROP USER la_te',
      "UPDATE mysql_operator.owners SET account = JSON_SET(account, '$.group', 'source') WHERE name = 'la_te'",
    );
    assert.deepEqual((await apply([live('a/la_te', { users: [{ name: 'later' }] })])).reasons, ['Ready']);
    await assertWorks('la_te');
    assert.deepEqual(await pod.sql("SELECT account_locked AS locked FROM mysql.user WHERE User = 'la_te'"), [
      { locked: 'Y' },
    ]);
  });

  test('when a database is transferred to another namespace, the status lists the objects that lose their DEFINER, and no tenant can create a user named like a missing DEFINER', async () => {
    await run(await loginOf([live('a/gift')]), ...define('gift'));
    await pod.sql('CREATE DEFINER = ghost PROCEDURE gift.p() DO 1');
    const { reasons, text } = await apply([live('b/gift', { users: [{ name: 'taker' }] }), live('c/ghost')], {
      sharing: { handOver: [{ database: 'gift', namespace: 'b' }] },
    });
    assert.deepEqual(reasons, ['DefinerMissing', 'NameTaken']);
    assert.match(text, /the trigger gift\.b, the view gift\.w, the routine gift\.p/);
  });

  test('reading the definers of stored objects does not get slower with the number of accounts', async () => {
    const crowd = Array.from({ length: 200 }, (_, index) => `crowd${index}`);
    const rowsRead = async () => {
      let sum = 0;
      const rows = async (query: string) => {
        for (const { Value } of await pod.sql(query, "SHOW SESSION STATUS LIKE 'Handler_read%next'"))
          sum += Number(Value);
        return [];
      };
      await readStoredObjects({ server: { rows } } as never);
      return sum;
    };
    await run(await loginOf([live('a/lone')]), ...define('lone'));
    const before = await rowsRead();
    await pod.sql(`CREATE USER ${crowd}`, `GRANT SELECT ON crowd.* TO ${crowd}`);
    const more = (await rowsRead()) - before;
    await pod.sql(`DROP USER ${crowd}`);
    assert.ok(more < crowd.length, `${more} more rows`);
  });

  test("a MysqlDatabase's status warns of a view in its database that runs as root", async () => {
    const objects = [live('a/rooted')];
    await apply(objects);
    await pod.sql('CREATE DEFINER = root VIEW rooted.w AS SELECT 1');
    const { reasons, text } = await apply(objects);
    assert.deepEqual(reasons, ['Ready']);
    assert.match(text, /the view rooted\.w has all privileges/);
  });

  test('a user that several MysqlDatabases declare has the access that each of them gives, and when one of them is removed it loses access to that database only', async () => {
    const of = (name: string, access = 'owner', more = {}) =>
      live(`a/${name}`, { users: [{ name: 'many', access }], ...more });
    const login = await loginOf([of('m1'), of('m2'), of('m3', 'readOnly')]);
    await run(login, ...define('m1'), ...define('m2'), 'USE m3');
    await assert.rejects(run(login, 'CREATE TABLE m3.t (n INT)'), { errno: 1142 });
    assert.match((await apply([of('m1')])).text, /keeps its privileges.*trigger m2\.b/);
    await assertWorks('m2');
    await apply([of('m1'), of('m2')]);
    await apply([of('m1'), of('m2', 'owner', absent)]);
    assert.deepEqual((await apply([of('m1'), live('b/m2')])).reasons, ['Ready', 'Ready']);
    for (const name of ['m2', 'm3']) await assert.rejects(run(login, `USE ${name}`), { errno: 1044 });
    await run(login, 'INSERT m1.t VALUES (0)');
  });

  test("a tenant that holds the operator's GET_LOCK name blocks no change to MysqlDatabases", async () => {
    const login = await loginOf([live('a/locker')]);
    await (await connect(login)).query("DO GET_LOCK('mysql_operator.tenants', 0)");
    assert.deepEqual((await apply([live('b/waiter')])).reasons, ['Ready']);
    await assert.rejects(run(login), { errno: 3118 });
  });

  test("a MysqlDatabase's drop that a prepared XA transaction blocks is Pending with that reason, and causes no constant retries", async () => {
    const xa = ["XA START 'x'", 'INSERT xa.t VALUES (1)', "XA END 'x'", "XA PREPARE 'x'"];
    await run(await loginOf([live('a/xa')]), 'CREATE TABLE xa.t (n INT)', ...xa);
    const objects = [live('a/xa', absent)];
    const { reasons, text, isComplete } = await apply(objects);
    assert.deepEqual([reasons, isComplete], [['Pending'], true]);
    assert.match(text, /prepared XA transaction/);
    await restart();
    assert.match((await apply(objects)).text, /prepared XA transaction/);
    // Dropping the database through the Mysql's spec.databases is refused too, instead of blocking on the
    // prepared XA transaction.
    assert.deepEqual(await refusedOfSpec({ databases: [{ name: 'xa', ...absent }] }), ['spec.databases[xa]']);
    await pod.sql("XA ROLLBACK 'x'");
    assert.ok(await exists('xa'));
    await apply(objects);
    assert.equal(await exists('xa'), false);
  });

  const quota = (maxConnections: number) => ({ sharing: { perNamespace: { maxConnections } } });

  test("a namespace's first connection quota leaves room for its open sessions, and lowering the quota ends none", async () => {
    const objects = [live('first/quiet'), live('first/pool', {}, 1)];
    const { logins } = await apply(objects);
    const clients = await Promise.all(Array.from({ length: 14 }, () => connect(logins[1])));
    assert.match((await apply(objects, quota(30))).text, /pool is limited to 1[5-9] of/);
    await connect(logins[1]);
    assert.deepEqual((await apply(objects, quota(5))).reasons, ['Ready', 'Ready']);
    for (const client of clients) await client.query('SELECT 1');
  });

  test("new users that exceed a namespace's connection quota do not reduce an existing user's connection limit, even after a restore", async () => {
    const prod = live('quota/prod', { users: [{ name: 'prod', maxConnections: 20 }] }, 1);
    await apply([live('quota/left')], quota(30));
    const { logins } = await apply([live('quota/billing'), prod], quota(30));
    const client = await connect(logins[1]);
    const billing = live('quota/billing', { users: ['bi1', 'bi2', 'billing'].map((name) => ({ name })) });
    assert.deepEqual((await apply([billing, prod], quota(30))).reasons, ['QuotaExceeded', 'Ready']);
    await client.query('SELECT 1');

    const restore = { mysql: 'restore' };
    await apply([], quota(30), restore);
    assert.match((await apply([billing], quota(30), restore)).text, /\(prod has 20, billing has 10\)/);
    const restored = await apply([billing, prod], quota(30), restore);
    assert.deepEqual([restored.reasons, restored.logins], [['QuotaExceeded', 'Ready'], logins]);
  });

  test("a new connection quota ends the surplus sessions of a tenant that holds all of the server's connections", async () => {
    const objects = [live('a/greedy'), live('b/modest')];
    const {
      logins: [greedy, modest = assert.fail()],
    } = await apply(objects);
    await pod.sql('SET GLOBAL max_connections = 20');
    for (let count = 0; count < 20; count += 1) await connect(greedy).catch(() => undefined);
    // Each attempt opens another connection, because a short session of the agent may have held the server's
    // last free one during the loop above.
    await eventuallyPasses('the server is full', 30, async () => {
      await connect(greedy).catch(() => undefined);
      await assert.rejects(run(modest), { errno: 1040 });
    });
    await eventuallyPasses('both are served', 30, async () => {
      const { reasons } = await apply(
        objects,
        { sharing: { perNamespace: { maxConnections: 3 } } },
        { surplus: true },
      );
      assert.deepEqual(reasons, ['Ready', 'Ready']);
    });
    await run(modest);
    assert.equal(
      (await pod.sql("SELECT 1 FROM performance_schema.threads WHERE PROCESSLIST_USER = 'greedy'")).length,
      3,
    );
  });
});
