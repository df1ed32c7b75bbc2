/**
 * Tests accounts on a real server that have drifted from their declaration: what is reported, repaired and
 * left alone.
 */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { before, describe, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { readAccountsStamp, readManagedChecksum } from '../../../src/mysql/accounts/accounts-checksum.ts';
import { readAccounts } from '../../../src/mysql/accounts/tenant-owners-table.ts';
import { ACCOUNTS_QUERY, parseAccounts } from '../../../src/mysql/source/accounts-query.ts';
import { Session } from '../../../src/mysql/sql/session.ts';
import { checkOut, FIRST_RELEASE_OF } from '../../support/release.ts';
import { DeclaredUsers, PASSWORD, type Spec, statementsIn, wantedFor } from '../support/declared-users.ts';
import { ACCESS } from '../support/group.ts';
import { atLeast } from '../support/installation.ts';
import { type Pod, sqlAs } from '../support/pod.ts';
import { live, noTenants, withTenants } from '../support/tenants.ts';

const DENIED_ON_TABLE = 1142;
const LOCKED = 3118;
const READ = 'SELECT * FROM shop_prod.item';
const WRITE = 'DELETE FROM shop_prod.item';
const READ_LOOKALIKE = 'SELECT * FROM shopxprod.item';
const age = (user: string, days: number, lifetime: number | 'DEFAULT' = 90) => [
  `ALTER USER ${user} PASSWORD EXPIRE ${lifetime === 'DEFAULT' ? lifetime : `INTERVAL ${lifetime} DAY`}`,
  `UPDATE mysql.user SET password_last_changed = NOW() - INTERVAL ${days * 24} HOUR WHERE User = '${user}'`,
  'FLUSH PRIVILEGES',
];

describe('accounts that differ from their declaration', { skip: noTenants }, () => {
  let pod: Pod;
  let users: DeclaredUsers;
  const { apply } = withTenants((its) => {
    pod = its;
  });
  before(async () => {
    users = new DeclaredUsers(pod);
    for (const database of ['shop_prod', 'shopxprod'])
      await pod.sql(`CREATE DATABASE ${database}`, `CREATE TABLE ${database}.item (id INT PRIMARY KEY)`);
  });
  const executed = async () => (await pod.sql('SELECT @@global.gtid_executed AS gtids'))[0]?.gtids;
  const server = { rows: (query: string) => pod.sql(query) } as never;
  const agentChecksum = () => readManagedChecksum(server);
  async function withSettings(settings: Record<string, string>, work: () => Promise<void>) {
    const set = (valueFor: (name: string) => string | undefined) =>
      pod.sql('DO 1', ...Object.keys(settings).map((name) => `SET GLOBAL ${name} = ${valueFor(name)}`));
    await set((name) => settings[name]);
    await work().finally(() => set(() => 'DEFAULT'));
  }
  const withPartialRevokes = (work: () => Promise<void>) => withSettings({ partial_revokes: 'ON' }, work);

  /**
   * Each case is the cause that the drift report must give, followed by the SQL with which an administrator
   * changes the account. `$` stands for the account's name.
   */
  const DRIFT: [cause: string, ...statements: string[]][] = [
    ['Locked', 'ALTER USER $ ACCOUNT LOCK'],
    ['Revoked', 'REVOKE DELETE ON `shop\\_prod`.* FROM $'],
    ['Shadowed', "CREATE USER $@'127.0.0.%' IDENTIFIED BY 'other'"],
    ['Shadowed', "CREATE USER $@'127.0.0.0/255.0.0.0' IDENTIFIED BY 'other'"],
    ['Authentication', 'ALTER USER $ REQUIRE X509'],
    ['Dropped', 'DROP USER $'],
    ['PasswordChanged', "ALTER USER $ IDENTIFIED BY 'other'"],
    ['PasswordExpired', 'ALTER USER $ PASSWORD EXPIRE'],
    ['PasswordExpired', ...age('$', 91)],
  ];
  for (const [index, [cause, ...statements]] of DRIFT.entries())
    test(`account drift from "${statements[0]}" is reported as ${cause}, survives edits of the spec, and is undone by the suggested fix`, async () => {
      const name = `drifter${index}`;
      const user = { name, readWrite: ['shop_prod'] };
      await users.apply({ users: [user] });
      const checksums = [await users.checksum(), await agentChecksum()];
      await pod.sql(...statements.map((statement) => statement.replaceAll('$', name)));
      assert.notEqual(await users.checksum(), checksums[0]);
      assert.notEqual(await agentChecksum(), checksums[1]);
      assert.deepEqual(await users.causes(), [`${name} ${cause}`]);

      const edited = { users: [{ ...user, readOnly: ['shopxprod'] }, { name: 'neighbour' }] };
      assert.deepEqual(await users.apply(edited), {});
      assert.notEqual(await users.attempt(name, WRITE), 'ok');
      const [finding, ...others] = await users.findings();
      assert.deepEqual([finding?.cause, others], [cause, []]);

      const advice = statementsIn(finding?.message ?? '');
      const password = finding?.message.includes('rotate its password') ? 'rotated' : PASSWORD;
      if (advice.length > 0) await pod.sql(...advice);
      await users.apply(edited, { [name]: password });
      assert.equal(await users.attempt(name, WRITE, password), 'ok');
      assert.equal(await users.attempt(name, READ_LOOKALIKE, password), 'ok');
      assert.deepEqual(await users.causes(), []);
    });

  test('neither a password rotation nor a forged user attribute unlocks an account or restores a revoked privilege', async () => {
    const spec = { users: [{ name: 'forger', readWrite: ['shop_prod'] }] };
    await users.apply(spec);
    const forged = '{"given": {"digest": null, "grants": [], "locked": true}}';
    await pod.sql(
      `ALTER USER forger ACCOUNT LOCK ATTRIBUTE '${forged}'`,
      'REVOKE DELETE ON `shop\\_prod`.* FROM forger',
    );
    await users.apply(spec, { forger: 'rotated' });
    assert.deepEqual(await users.causes(), ['forger Locked', 'forger Revoked']);
    await pod.sql('ALTER USER forger ACCOUNT UNLOCK');
    assert.equal(await users.attempt('forger', WRITE, 'rotated'), DENIED_ON_TABLE);
  });

  test("a change of the operator's own password does not recreate a declared user that was dropped by SQL, but a rotation of that user's password does", async () => {
    const spec = { users: [{ name: 'leaked' }, { name: 'renewed' }] };
    await users.apply(spec);
    await pod.sql('DROP USER leaked, renewed');
    const rekeyed = { keyId: 'other', passwordDigests: { leaked: 'other', renewed: 'other' } };
    await users.apply(
      spec,
      { renewed: 'rotated' },
      { ...rekeyed, published: { leaked: PASSWORD, renewed: PASSWORD } },
    );
    assert.deepEqual(await users.causes(), ['leaked Dropped']);
    assert.equal(await users.attempt('renewed', 'DO 1', 'rotated'), 'ok');
  });

  test('a declared account that was dropped and recreated by SQL is still watched for drift', async () => {
    await users.apply({ users: [{ name: 'redone' }] });
    await pod.sql('DROP USER redone');
    const checksum = await agentChecksum();
    await pod.sql(`CREATE USER redone IDENTIFIED BY '${PASSWORD}'`);
    assert.notEqual(await agentChecksum(), checksum);
    assert.deepEqual(await users.causes(), []);
  });

  test("when applying a declared user's grants is interrupted, the next attempt finishes the change without restoring a privilege that was revoked by hand", async (t) => {
    const user = { name: 'halted', readWrite: ['shop_prod'] };
    await users.apply({ users: [user] });
    await pod.sql('REVOKE DELETE ON `shop\\_prod`.* FROM halted');
    const edited = { users: [{ ...user, readOnly: ['shopxprod'] }] };
    const { results } = Session.prototype;
    const cut = t.mock.method(Session.prototype, 'results', function (this: Session, statement: string) {
      return statement.startsWith('GRANT')
        ? Promise.reject(new Error('lost'))
        : results.call(this, statement);
    });
    await assert.rejects(users.apply(edited), /lost/);
    cut.mock.restore();
    await users.apply(edited);
    assert.equal(await users.attempt('halted', READ_LOOKALIKE), 'ok');
    assert.equal(await users.attempt('halted', WRITE), DENIED_ON_TABLE);
  });

  test("a user's password is reported as expiring two weeks before it expires, and not earlier", async () => {
    await users.apply({ users: [{ name: 'aging' }] });
    await pod.sql(...age('aging', 75));
    assert.deepEqual(await users.causes(), []);
    // The agent notices account changes through the value of `readAccountsStamp`. That value must change when
    // a password nears its expiry, although no transaction is written.
    const stamp = await readAccountsStamp(server);
    const later = { rows: (query: string) => pod.sql('SET timestamp = UNIX_TIMESTAMP() + 2 * 86400', query) };
    assert.notEqual(await readAccountsStamp(later as never), stamp);
    await pod.sql(...age('aging', 77));
    assert.deepEqual(await users.causes(), ['aging PasswordExpiring']);
    assert.equal(await users.attempt('aging', 'DO 1'), 'ok');
  });

  test('a short-lived password of a user or a tenant is reported only in the last quarter of its lifetime, and a rotation ends the warning', async () => {
    const spec = { users: [{ name: 'brief' }] };
    const object = live('a/fleeting');
    await withSettings({ default_password_lifetime: '7' }, async () => {
      await users.apply(spec);
      assert.deepEqual([await users.causes(), (await apply([object])).text.trim()], [[], '']);
      for (const [days, lifetime, isReported] of [
        [0.5, 1, false],
        [0.875, 1, true],
        [350, 365, false],
        [352, 365, true],
        [5, 'DEFAULT', false],
        [5.5, 'DEFAULT', true],
      ] as const) {
        await pod.sql(...age('brief', days, lifetime), ...age('fleeting', days, lifetime));
        assert.deepEqual(
          [days, await users.causes(), /expires on/.test((await apply([object])).text)],
          [days, isReported ? ['brief PasswordExpiring'] : [], isReported],
        );
      }
      await users.apply(spec, { brief: 'rotated' });
      assert.deepEqual(await users.causes(), []);
      const { time = '', warningTime = '' } = (await users.review()).nextExpiry ?? {};
      assert.equal((Date.parse(time) - Date.parse(warningTime)) / 3_600_000, 42);
    });
  });

  test('an account for a host from which the operator does not connect is a note that claims no loss, for a user and for a tenant', async () => {
    await users.apply({ users: [{ name: 'twin' }] });
    const object = live('a/twinned');
    await apply([object]);
    for (const [user, host, causes] of [
      ['twin', '10.9.8.7', ['twin OtherHost']],
      ['twin', '10.0.0.0/255.0.0.0', ['twin OtherHost']],
      ['', '192.168.%', ['twin OtherHost']],
      ['twin', 'localhost', []],
      ['twin', '%.example.com', []],
      ['twin', '127.%', ['twin Shadowed']],
    ] as const) {
      await pod.sql(`CREATE USER '${user}'@'${host}' IDENTIFIED BY 'other'`);
      const outcome = [await users.causes(), await users.attempt('twin', 'DO 1')];
      await pod.sql(`DROP USER '${user}'@'${host}'`);
      assert.deepEqual([host, ...outcome], [host, causes, host === '127.%' ? 1045 : 'ok']);
    }
    await pod.sql("CREATE USER twinned@'10.9.8.7'");
    const { text, reasons } = await apply([object]);
    assert.deepEqual(reasons, ['Ready']);
    assert.match(text, /10\.9\.8\.7.*Other clients are not affected/);
    assert.doesNotMatch(text, /restore|DROP/);
  });

  /**
   * In each case, an administrator revokes the declared DELETE on shop_prod and then runs the SQL, in which
   * `$` is the user, and `$a` and `$b` are roles. `works` says whether MySQL then lets the user delete rows.
   */
  const DEFAULT_ROLE = ['GRANT $a TO $', 'SET DEFAULT ROLE $a TO $'];
  const TO_ROLE = 'GRANT DELETE ON `shop\\_prod`.* TO $a';
  const SUBSTITUTES: [what: string, works: boolean, sql: string[], settings?: Record<string, string>][] = [
    ['a default role', true, [TO_ROLE, ...DEFAULT_ROLE]],
    ['a role that is not active', false, [TO_ROLE, 'GRANT $a TO $']],
    [
      'a role that is activated at login',
      true,
      [TO_ROLE, 'GRANT $a TO $'],
      { activate_all_roles_on_login: 'ON' },
    ],
    ['a nested role', true, ['GRANT DELETE ON *.* TO $b', 'GRANT $b TO $a', ...DEFAULT_ROLE]],
    ["a role's grant with wildcards", true, ['GRANT DELETE ON `shop%`.* TO $a', ...DEFAULT_ROLE]],
    [
      "a role's grant that its own grant hides",
      false,
      ['GRANT DELETE ON shop_prod.* TO $a', ...DEFAULT_ROLE],
    ],
    [
      "a role's grant and none of its own",
      true,
      ['REVOKE ALL, GRANT OPTION FROM $', 'GRANT ALL ON shop_prod.* TO $a', ...DEFAULT_ROLE],
    ],
    [
      "a role's grant that a wider pattern hides",
      false,
      [TO_ROLE, 'GRANT SELECT ON `shop%`.* TO $a', ...DEFAULT_ROLE],
    ],
    ['a default role with other privileges', false, ['GRANT DELETE ON shopxprod.* TO $a', ...DEFAULT_ROLE]],
    ['a mandatory role', atLeast('9.5.0'), [TO_ROLE], { mandatory_roles: "'$a'" }],
    [
      'a mandatory role that is activated at login',
      true,
      [TO_ROLE],
      { mandatory_roles: "'$b, `$a`@`%`'", activate_all_roles_on_login: 'ON' },
    ],
    ['a global grant under partial_revokes', true, ['GRANT DELETE ON *.* TO $'], { partial_revokes: 'ON' }],
    [
      "a role's global grant with a partial revoke",
      false,
      ['GRANT DELETE ON *.* TO $a', 'REVOKE DELETE ON shop_prod.* FROM $a', ...DEFAULT_ROLE],
      { partial_revokes: 'ON' },
    ],
  ];
  for (const [index, [what, works, statements, settings = {}]] of SUBSTITUTES.entries())
    test(`a revoked privilege is ${works ? 'not' : 'still'} reported if the user has ${what}`, async () => {
      const name = `member${index}`;
      const named = (text: string) => text.replaceAll('$', name);
      await users.apply({ users: [{ name, readWrite: ['shop_prod'] }] });
      await pod.sql(...['CREATE ROLE $a, $b', 'REVOKE DELETE ON `shop\\_prod`.* FROM $'].map(named));
      await withSettings(JSON.parse(named(JSON.stringify(settings))), async () => {
        await pod.sql(...statements.map(named));
        const outcome = [await users.causes(), await users.attempt(name, WRITE)];
        // MySQL refuses to turn partial_revokes off while a role has a partial revoke.
        await pod.sql(named('REVOKE ALL, GRANT OPTION FROM $a'));
        assert.deepEqual(outcome, works ? [[], 'ok'] : [[`${name} Revoked`], DENIED_ON_TABLE]);
      });
    });

  test('each change that gives or takes a privilege through a role changes the checksums, so that it is noticed', async () => {
    await users.apply({ users: [{ name: 'cast', readWrite: ['shop_prod'] }] });
    await pod.sql(
      'CREATE ROLE outer_role, inner_role@localhost',
      'REVOKE DELETE ON `shop\\_prod`.* FROM cast',
    );
    await pod.sql('GRANT outer_role TO cast', 'GRANT inner_role@localhost TO outer_role');
    await pod.sql('GRANT DELETE ON `shop\\_prod`.* TO inner_role@localhost');
    const read = () => Promise.all([users.checksum(), agentChecksum(), readAccountsStamp(server)]);
    for (const [statement, works] of [
      ['SET GLOBAL activate_all_roles_on_login = ON', true],
      ['SET GLOBAL activate_all_roles_on_login = OFF', false],
      ['SET DEFAULT ROLE outer_role TO cast', true],
      ['REVOKE inner_role@localhost FROM outer_role', false],
      ['GRANT DELETE ON `shop\\_prod`.* TO outer_role', true],
      ['REVOKE DELETE ON `shop\\_prod`.* FROM outer_role', false],
    ] as const) {
      const before = await read();
      await pod.sql(statement);
      const unchanged = (await read()).filter((value, index) => value === before[index]);
      assert.deepEqual(
        [statement, unchanged, await users.causes(), await users.attempt('cast', WRITE)],
        [statement, [], ...(works ? [[], 'ok'] : [['cast Revoked'], DENIED_ON_TABLE])],
      );
    }
  });

  test('a changed connection limit, password plugin and partial revoke are reported as drift, and undone by the suggested fixes', async () => {
    const grants = [{ privileges: ['SELECT'], level: '*.*' }];
    const spec = { users: [{ name: 'varied', maxConnections: 5, grants }] };
    await withPartialRevokes(async () => {
      await users.apply(spec);
      await pod.sql(
        "ALTER USER varied IDENTIFIED WITH sha256_password BY 'other' WITH MAX_USER_CONNECTIONS 1",
        'REVOKE SELECT ON shop_prod.* FROM varied',
      );
      assert.deepEqual(await users.causes(), [
        'varied Revoked',
        'varied LimitChanged',
        'varied PasswordChanged',
      ]);
      await pod.sql(...(await users.findings()).flatMap(({ message }) => statementsIn(message)));
      await users.apply(spec, { varied: 'rotated' });
      assert.deepEqual(await users.causes(), []);
      assert.equal(await users.attempt('varied', READ, 'rotated'), 'ok');
    });
  });

  test('every privilege that the server knows can be declared and removed, and none is falsely reported as revoked', async () => {
    const known = (await pod.sql('SHOW PRIVILEGES')).map(({ Privilege }) => String(Privilege).toUpperCase());
    const onTable = ['ALL', 'GRANT OPTION'];
    const grants = [
      { privileges: known.filter((one) => one !== 'PROXY'), level: '*.*' },
      { privileges: onTable, level: 'shop_prod.*' },
      { privileges: onTable, level: 'shopxprod.item' },
    ];
    const spec = { users: grants.map((grant, index) => ({ name: `mighty${index}`, grants: [grant] })) };
    assert.deepEqual(await users.apply(spec), {});
    assert.deepEqual(await users.causes(), []);
    await users.apply({ users: spec.users.map(({ name }) => ({ name })) });
    for (const { name } of spec.users)
      assert.deepEqual((await pod.sql(`SHOW GRANTS FOR ${name}`)).flatMap(Object.values), [
        `GRANT USAGE ON *.* TO \`${name}\`@\`%\``,
      ]);
  });

  test('a grant that the server refuses blocks neither a password rotation nor the other grants, and is not retried forever', async () => {
    const spec = {
      users: [{ name: 'flier', readOnly: ['shop_prod'], grants: [{ privileges: ['FLY'], level: '*.*' }] }],
    };
    for (const password of ['one', 'two']) {
      assert.deepEqual(Object.keys((await users.apply(spec, { flier: password })) ?? {}), [
        'spec.users[flier].grants',
      ]);
      assert.equal(await users.attempt('flier', READ, password), 'ok');
    }
    assert.deepEqual(await users.causes(), []);
  });

  test("while a user's connection Secret still holds an old password, that password stays valid through further password rotations", async () => {
    const spec = { users: [{ name: 'stale' }] };
    await users.apply(spec, { stale: 'one' });
    for (const password of ['two', 'three'])
      await users.apply(spec, { stale: password }, { published: { stale: 'one' } });
    const outcomes = await Promise.all(
      ['one', 'two', 'three'].map((one) => users.attempt('stale', 'DO 1', one)),
    );
    assert.deepEqual(outcomes, ['ok', 1045, 'ok']);
  });

  test('a grant on a missing table is reported as TableMissing, not refused, and is made once the table exists', async () => {
    const grants = [{ privileges: ['SELECT'], level: 'shop_prod.later' }];
    assert.deepEqual(await users.apply({ users: [{ name: 'early', grants }] }), {});
    assert.deepEqual(await users.causes(), ['early TableMissing']);
    const checksums = [await users.checksum(), await agentChecksum()];
    await pod.sql('CREATE TABLE shop_prod.later (id INT PRIMARY KEY)');
    assert.notEqual(await users.checksum(), checksums[0]);
    assert.notEqual(await agentChecksum(), checksums[1]);
    assert.deepEqual(await users.causes(), []);
    assert.equal(await users.attempt('early', 'SELECT * FROM shop_prod.later'), 'ok');
  });

  test("narrowing a user's grant on a table from ALL to SELECT keeps SELECT and revokes the rest", async () => {
    for (const privilege of ['ALL', 'SELECT'])
      await users.apply({
        users: [{ name: 'narrowed', grants: [{ privileges: [privilege], level: 'shop_prod.item' }] }],
      });
    assert.equal(await users.attempt('narrowed', READ), 'ok');
    assert.equal(await users.attempt('narrowed', WRITE), DENIED_ON_TABLE);
  });

  test('a declared user keeps a privilege that was granted by SQL on a database name with an unescaped wildcard, and revoking it by SQL is not reported as drift', async () => {
    await pod.sql(`CREATE USER legacy IDENTIFIED BY '${PASSWORD}'`, 'GRANT DELETE ON shop_prod.* TO legacy');
    await users.apply({ users: [{ name: 'legacy', readOnly: ['shop_prod'] }] });
    assert.equal(await users.attempt('legacy', WRITE), 'ok');
    assert.equal(await users.attempt('legacy', READ_LOOKALIKE), DENIED_ON_TABLE);
    await pod.sql('REVOKE DELETE ON shop_prod.* FROM legacy');
    assert.deepEqual(await users.causes(), []);
    assert.equal(await users.attempt('legacy', WRITE), DENIED_ON_TABLE);
  });

  test('after a user has left the spec, a privilege that the operator copied from a grant with wildcards lasts exactly as long as that grant', async () => {
    await pod.sql(
      `CREATE USER former IDENTIFIED BY '${PASSWORD}'`,
      'GRANT DELETE, UPDATE ON shop_prod.* TO former',
    );
    await users.apply({ users: [{ name: 'former', readOnly: ['shop_prod'] }] });
    const outcomes = async () => {
      assert.deepEqual(await users.causes(), []);
      const statements = [READ, WRITE, 'UPDATE shop_prod.item SET id = 1'];
      return Promise.all(statements.map((one) => users.attempt('former', one)));
    };
    await users.apply({ users: [{ name: 'successor' }] });
    assert.deepEqual(await outcomes(), ['ok', 'ok', 'ok']);
    const checksums = [await users.checksum(), await agentChecksum()];
    await pod.sql('REVOKE DELETE ON shop_prod.* FROM former');
    assert.notEqual(await users.checksum(), checksums[0]);
    assert.notEqual(await agentChecksum(), checksums[1]);
    const [finding] = (await users.review()).findings;
    assert.deepEqual([finding?.user, finding?.cause], ['former', 'RepairWaits']);
    assert.deepEqual(await outcomes(), ['ok', DENIED_ON_TABLE, 'ok']);

    // The copy is also watched if the spec has no users at all, and is never granted again.
    await users.apply({});
    const checksum = await users.checksum();
    await pod.sql('REVOKE UPDATE ON shop_prod.* FROM former', 'GRANT DELETE ON shop_prod.* TO former');
    assert.notEqual(await users.checksum(), checksum);
    assert.deepEqual(await outcomes(), ['ok', DENIED_ON_TABLE, DENIED_ON_TABLE]);
    const before = await executed();
    await outcomes();
    assert.equal(await executed(), before);
  });

  test("a record of copies in an account's attribute takes no privilege from a tenant, and no declared one from a former user", async () => {
    const { password = '' } = (await apply([live('a/claimant')])).logins[0] ?? {};
    await users.apply({ users: [{ name: 'retired', readOnly: ['shop_prod'] }] });
    const record = (on: string) => JSON.stringify({ given: { copied: [{ on, privileges: ['SELECT'] }] } });
    await pod.sql(
      'CREATE TABLE claimant.item (id INT PRIMARY KEY)',
      `ALTER USER claimant ATTRIBUTE '${record('claimant.*')}'`,
      `ALTER USER retired ATTRIBUTE '${record('shop_prod.*')}'`,
    );
    await users.apply({});
    assert.deepEqual(await users.causes(), []);
    assert.equal(await users.attempt('claimant', 'SELECT * FROM claimant.item', password), 'ok');
    assert.equal(await users.attempt('retired', READ), 'ok');
    await pod.sql('DROP USER claimant');
  });

  test('declared grants keep working when partial_revokes is turned on and off, and a revoked privilege stays revoked', async () => {
    await users.apply({ users: [{ name: 'respelled', readWrite: ['shop_prod'] }] });
    await pod.sql('REVOKE DELETE ON `shop\\_prod`.* FROM respelled');
    const check = async () => {
      assert.deepEqual(await users.causes(), ['respelled Revoked']);
      const outcomes = await Promise.all(
        [READ, WRITE, READ_LOOKALIKE].map((one) => users.attempt('respelled', one)),
      );
      assert.deepEqual(outcomes, ['ok', DENIED_ON_TABLE, DENIED_ON_TABLE]);
    };
    await withPartialRevokes(check);
    await check();
  });

  test("an administrator's lock on a tenant stays (ACCOUNT LOCK) through password rotation, removal and ensure: absent, until the unlock that the status suggests is run", async () => {
    await apply([live('a/held')]);
    await pod.sql('ALTER USER held ACCOUNT LOCK');
    const rotated = live('a/held', { users: [{ name: 'held', passwordVersion: 2 }] });
    await apply([rotated]);
    await apply([]);
    await apply([live('a/held', { users: [{ name: 'held', ensure: 'absent' }] })]);
    const { reasons, text, logins } = await apply([rotated]);
    assert.deepEqual(reasons, ['UserLocked']);
    const password = logins[0]?.password;
    assert.equal(await users.attempt('held', 'USE held', password), LOCKED);
    await pod.sql(...statementsIn(text));
    assert.equal(await users.attempt('held', 'USE held', password), 'ok');
    assert.deepEqual((await apply([rotated])).reasons, ['Ready']);
  });

  test('a restored Mysql unlocks the tenant accounts that the restore locked, but not those that an administrator locked', async () => {
    const objects = ['exact', 'outdated', 'free'].map((name) => live(`a/${name}`));
    await apply(objects);
    await pod.sql('ALTER USER exact ACCOUNT LOCK', 'ALTER USER outdated ACCOUNT LOCK');
    await apply(objects);
    // Simulate a copy of the server: a restore locks every tenant's account, and a standby may still have an
    // account's earlier password.
    await pod.sql(
      'ALTER USER free ACCOUNT LOCK',
      "ALTER USER outdated IDENTIFIED BY 'earlier'",
      "UPDATE mysql_operator.owners SET account = JSON_SET(account, '$.group', 'copy') WHERE name IN ('exact', 'outdated', 'free')",
    );
    const { reasons, logins } = await apply(objects, {}, { mysql: 'restore' });
    assert.deepEqual(reasons.toSorted(), ['Ready', 'UserLocked', 'UserLocked']);
    const outcomes = logins.map(
      async ({ name, password }) => `${name} ${await users.attempt(name, 'DO 1', password)}`,
    );
    assert.deepEqual((await Promise.all(outcomes)).sort(), [
      `exact ${LOCKED}`,
      'free ok',
      `outdated ${LOCKED}`,
    ]);
  });

  test("an account with a narrower host that shadows a tenant's user is reported, and does not block the user's password rotation", async () => {
    await apply([live('a/shaded')]);
    await pod.sql("CREATE USER shaded@'127.0.0.%' IDENTIFIED BY 'other'");
    assert.match((await apply([live('a/shaded')])).text, /spec\.users\[shaded\]: its account is shadowed/);
    const { text, logins } = await apply([
      live('a/shaded', { users: [{ name: 'shaded', passwordVersion: 2 }] }),
    ]);
    await pod.sql(...statementsIn(text));
    assert.equal(await users.attempt('shaded', 'USE shaded', logins[0]?.password), 'ok');
  });

  test('a privilege that was revoked from a tenant is granted again, and its expiring password is reported', async () => {
    const object = live('a/mended');
    const { password = '' } = (await apply([object])).logins[0] ?? {};
    await pod.sql('REVOKE DROP ON mended.* FROM mended', ...age('mended', 80));
    assert.match((await apply([object])).text, /spec\.users\[mended\]: its password expires on/);
    await sqlAs('mended', password, pod.port, ['DROP TABLE IF EXISTS mended.none']);
  });

  test("while a MysqlDatabase's changes cannot be written yet, its status still names each user whose account is expired, dropped, altered or locked", async () => {
    const users = ['aged', 'lost', 'altered', 'barred', 'sound'].map((name) => ({ name }));
    const object = live('a/hidden', { users });
    await apply([object]);
    await pod.sql(
      'ALTER USER aged PASSWORD EXPIRE',
      'DROP USER lost',
      "ALTER USER altered IDENTIFIED BY 'other'",
      'ALTER USER barred ACCOUNT LOCK',
    );
    const { faults } = await apply([object], {}, { mayWrite: false });
    assert.match(
      faults,
      /\[aged\]: its password has expired.*\[lost\]: it has no account.*\[altered\]: .*changed by SQL.*\[barred\]: .*locked/,
    );
    assert.doesNotMatch(faults, /sound/);
  });

  test('the checksums and fingerprints of accounts have the values that release 0.2.0 has stored', async () => {
    const lifetimes = {
      pinned_expired: 'INTERVAL 90 DAY',
      pinned_valid: 'INTERVAL 60000 DAY',
      pinned_lasting: 'DEFAULT',
    };
    const names = Object.keys(lifetimes);
    await users.apply({ users: [{ name: 'unpinned' }] });
    await pod.sql(
      ...Object.entries(lifetimes).flatMap(([name, lifetime]) => [
        `CREATE USER ${name} WITH MAX_USER_CONNECTIONS 3 PASSWORD EXPIRE ${lifetime}`,
        `GRANT PROCESS, REPLICATION CLIENT, BACKUP_ADMIN ON *.* TO ${name}`,
        `GRANT SELECT, CREATE TEMPORARY TABLES, TRIGGER ON shop_prod.* TO ${name}`,
        `GRANT INSERT ON shopxprod.item TO ${name}`,
      ]),
      "UPDATE mysql.user SET password_last_changed = FROM_UNIXTIME(1600000000) WHERE User LIKE 'pinned%'",
    );
    users.adopt({ users: names.map((name) => ({ name })) });
    const ofTenants = await readAccounts({ server } as never, []);
    const ofSource = parseAccounts((await pod.sql(ACCOUNTS_QUERY)).map(({ line }) => String(line)));
    assert.deepEqual(
      [
        await users.checksum(),
        ...names.map((name) => ofTenants.find((one) => one.name === name)?.fingerprint),
        ...names.map((name) => ofSource.all.get(`${name}@%`)?.checksums),
      ],
      [
        '33211ad49e470b24',
        'eff025a79828cbf2',
        '33602d5ebc0f543e',
        '3da3e354dcbf73fe',
        'O60O81,6ME2UX,4VO6SX,TDTAJC,FIPMD2,X278WA,,,',
        'O60O81,6ME2UX,UASZQ1,TDTAJC,FIPMD2,X278WA,,,',
        'O60O81,6ME2UX,FIIH3O,TDTAJC,FIPMD2,X278WA,,,',
      ],
    );
  });

  describe(`after an upgrade from ${FIRST_RELEASE_OF.drops}`, () => {
    const released = (file: string) =>
      import(pathToFileURL(join(checkOut(FIRST_RELEASE_OF.drops), `src/${file}.ts`)).href);
    /**
     * Applies the databases and users with the last release's code, so that a test can check how the current
     * code handles the accounts that it made.
     */
    async function applyReleased(spec: Spec) {
      const { MysqlMembers } = await released('mysql/client/members-client');
      const wanted = wantedFor(spec, {}, (await released('controller/desired/users')).requestedUsers);
      await pod.sql(`ALTER USER mysql_operator ATTRIBUTE '{"accounts": null}'`);
      const members = new MysqlMembers({ portOf: () => pod.port, timeout: 60_000, deadline: 30_000 });
      await members.setUsers(pod.member, ACCESS, wanted, AbortSignal.timeout(60_000));
      assert.equal(wantedFor(spec).digest, wanted.digest);
      users.adopt(spec);
    }
    const releasedTenants = async () => ({
      port: (await released('mysql/tenants/client')).mysqlTenants(
        () => ({ host: pod.member.address, port: pod.port }),
        20_000,
      ),
    });

    test('after an operator upgrade, the accounts that the last release created are adopted without writing a transaction, and their drift is reported but not repaired', async () => {
      const grants = [
        { privileges: ['ALL'], level: 'shop_prod.item' },
        { privileges: ['PROCESS'], level: '*.*' },
      ];
      const declared = ['old', 'old_dropped', 'old_revoked'].map((name) => ({ name, owner: ['shop_prod'] }));
      await applyReleased({ users: [...declared, { name: 'old_table', grants, maxConnections: 3 }] });
      const objects = [live('a/old_team'), live('b/plain')];
      await apply(objects, {}, await releasedTenants());
      await pod.sql('DROP USER old_dropped', 'REVOKE DELETE ON `shop\\_prod`.* FROM old_revoked');
      const before = await executed();
      assert.deepEqual(await users.causes(), ['old_dropped Dropped', 'old_revoked Revoked']);
      assert.deepEqual((await apply(objects)).reasons, ['Ready', 'Ready']);
      assert.equal(await executed(), before);

      await users.apply({ users: [...declared, { name: 'newcomer' }] }, {}, { withheld: ['old_dropped'] });
      assert.deepEqual(await users.causes(), ['old_dropped Dropped', 'old_revoked Revoked']);
    });

    test('after an operator upgrade, wrong database grants made by the last release are repaired, and a grant on a missing table is reported', async () => {
      await pod.sql(
        `CREATE USER old_hidden IDENTIFIED BY '${PASSWORD}'`,
        'GRANT DELETE ON shop_prod.* TO old_hidden',
      );
      const grants = [{ privileges: ['SELECT'], level: 'shop_prod.awaited' }];
      await applyReleased({
        users: [
          { name: 'old_hidden', readOnly: ['shop_prod'] },
          { name: 'old_early', grants },
        ],
      });
      assert.equal(await users.attempt('old_hidden', WRITE), DENIED_ON_TABLE);
      assert.deepEqual(await users.causes(), ['old_early TableMissing']);
      assert.equal(await users.attempt('old_hidden', WRITE), 'ok');

      await applyReleased({ users: [{ name: 'old_escaped', readOnly: ['shop_prod'] }] });
      await withPartialRevokes(async () => {
        assert.deepEqual(await users.causes(), []);
        assert.equal(await users.attempt('old_escaped', READ), 'ok');
        await applyReleased({ users: [{ name: 'old_literal', readOnly: ['shop_prod'] }] });
      });
      assert.deepEqual(await users.causes(), []);
      assert.equal(await users.attempt('old_literal', READ), 'ok');
      assert.equal(await users.attempt('old_literal', READ_LOOKALIKE), DENIED_ON_TABLE);
    });

    test("after an operator upgrade, a tenant account that the last release locked can be unlocked, but an administrator's lock stays", async () => {
      const objects = [live('a/old_away'), live('a/old_held')];
      await apply(objects, {}, await releasedTenants());
      await apply(objects.slice(1), {}, await releasedTenants());
      await pod.sql('ALTER USER old_held ACCOUNT LOCK');
      await apply(objects.slice(1));
      assert.deepEqual((await apply(objects)).reasons, ['Ready', 'UserLocked']);
    });
  });
});
