/** Upgrades one member whose tables use MD5() from 8.4 to 9.7, and then changes its spec.components. */
import assert from 'node:assert/strict';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { restoreAdvice } from '../../../src/controller/features/components/decide-restore-advice.ts';
import { memberComponentsEnv } from '../../../src/controller/features/components/desired.ts';
import { eventually, eventuallyPasses } from '../../support/eventually.ts';
import { exits } from '../../support/plugin.ts';
import { requiresKubectl } from '../../support/requires.ts';
import { aMysql } from '../../support/settings.ts';
import { ACCESS, answers, Machine, ROOT_PASSWORD } from '../support/group.ts';
import { BEFORE, INSTALLED, noBefore, without } from '../support/installation.ts';
import { type Operator, operatorOf } from '../support/operator.ts';
import { servePlugin } from '../support/plugin-server.ts';
import { type Pod, sqlAs } from '../support/pod.ts';

const MD5_OF_A = '0cc175b9c0f1b6a831c399e269772661';
const table = (name: string, more: string) =>
  `CREATE TABLE ${name} (id INT PRIMARY KEY, v VARCHAR(9), ${more})`;
const UNUSABLE = [
  table('kept', 'h CHAR(32) AS (MD5(v)) STORED'),
  table('computed', 'h CHAR(40) AS (SHA1(v))'),
  table('indexed', 'KEY k ((MD5(v)))'),
  table('checked', "CONSTRAINT c CHECK (MD5(v) <> '') NOT ENFORCED"),
  table('filled', "h CHAR(50) DEFAULT (CONCAT('it''s', SHA(v), '.'))"),
];
const USABLE = [
  table(
    'lookalike',
    "`md5(` CHAR(9) DEFAULT 'md5(v)', h TEXT AS (SHA2(CONCAT(`md5(`, 'it''s md5(v)'), 256))",
  ),
  table('pages', 'h CHAR(32)'),
  'CREATE TRIGGER hashing BEFORE INSERT ON pages FOR EACH ROW SET NEW.h = MD5(NEW.v)',
  'CREATE VIEW hashes AS SELECT h, MD5(v) AS again FROM pages',
];

describe('components', { skip: noBefore || without('classic_hashing', '9.6.0') || requiresKubectl() }, () => {
  let machine: Machine;
  let pod: Pod;
  let operator: Operator;
  before(async () => {
    machine = await Machine.create(BEFORE);
    pod = await machine.started(0);
    operator = operatorOf([pod]);
    operator.apply();
    await operator.until('Healthy');
    await pod.sql('CREATE DATABASE app', 'USE app', ...UNUSABLE, ...USABLE);
  });
  after(() => machine?.[Symbol.asyncDispose]());

  const values = async (...statements: string[]) => (await pod.sql(...statements)).flatMap(Object.values);
  const installed = () => values('SELECT SUBSTRING(component_urn, 18) FROM mysql.component ORDER BY 1');
  const hashesIn = (database: string) =>
    values(`USE ${database}`, "INSERT INTO pages (id, v) VALUES (1, 'a')", 'SELECT * FROM hashes');
  const reconciled = () => operator.reconcile(operator.ports());

  /** Returns a Job of the newer version, whose volume has a copy of the member's data. */
  async function restoreJob(): Promise<Pod> {
    const job = await machine.pod(0);
    await job.prepare();
    await mkdir(join(job.folder, 'volume/job'));
    const gtids = await values(
      `CLONE LOCAL DATA DIRECTORY '${job.folder}/volume/copy'`,
      'SELECT @@gtid_executed',
    );
    await writeFile(join(job.folder, 'volume/job/promised'), gtids.join());
    // Start the old MySQL version once on the cloned data to complete the clone, as a backup Job does.
    await writeFile(
      join(job.folder, 'config/script.settle.sh'),
      '. "$RUN/scripts/env.sh"; . "$SCRIPTS/job.sh"; start_private "$COPY"; stop_private',
    );
    await job.finish('settle.sh');
    job.image = INSTALLED;
    return job;
  }

  /**
   * Replaces the pod with the given spec.components, and asserts that it writes no GTID and ends up
   * read-only.
   */
  async function restartWith(components: string[] | undefined): Promise<void> {
    const gtids = await values('SELECT @@gtid_executed');
    const env = memberComponentsEnv(aMysql(components && { components }).spec);
    pod.variables = Object.fromEntries(env.map(({ name, value }) => [name, value]));
    pod.log = '';
    await pod.replace();
    if (components)
      await eventually('mysqld restarts', 60, async () => pod.log.includes('asked for a restart'));
    await answers(pod, 300);
    assert.deepEqual(await values('SELECT @@gtid_executed, @@super_read_only, @@offline_mode'), [
      ...gtids,
      1,
      0,
    ]);
  }

  test('an upgrade to 9.7 is refused while table definitions use MD5() or SHA1(), and the status lists each of them', async () => {
    await eventuallyPasses('the status lists them', 60, async () => {
      await reconciled();
      assert.deepEqual(operator.status()?.classicHashingUses, [
        'app (check c)',
        'app.computed (column h)',
        'app.filled (default of h)',
        'app.indexed (index k)',
        'app.kept (column h)',
      ]);
    });
    operator.apply({}, { image: 'mysql:9.7' });
    assert.match((await operator.until('Invalid')).message, /app\.kept \(column h\): keep mysql:8\.4 until/);
    operator.apply();
  });

  test('init.sh refuses to start 9.7 on a volume whose tables use MD5(), as it would after an image tag has moved', async () => {
    pod.image = INSTALLED;
    await assert.rejects(pod.run('init.sh'), /a table's definition uses MD5\(\)/);
    pod.image = BEFORE;
  });

  test("a restore into 9.7 fails with advice if a generated column uses MD5() or SHA1(), whether or not MySQL's upgrade notices it", async () => {
    for (const [dropped, expected] of [
      ['indexed, checked, filled', /app\/computed\.frm.*FUNCTION mysql\.sha does not exist/],
      ['computed', /column 'h' contains a disallowed function: md5/],
    ] as const) {
      await pod.sql('USE app', `DROP TABLE ${dropped}`);
      const job = await restoreJob();
      await job.configure({ 'plugin-load-add': 'mysql_no_login.so' });
      const why = await job.finish('adopt.sh').then(assert.fail, String);
      assert.match(why, expected);
      assert.match(restoreAdvice(why), /Restore with an image of 8\.4/);
      assert.match(
        await readFile(join(job.folder, 'run/my.cnf'), 'utf8'),
        /plugin_load_add = mysql_no_login/,
      );
      await machine.remove([job]);
    }
  });

  test('after the last generated column that uses MD5() is made an ordinary one, the upgrade to 9.7 succeeds, and a trigger and a view that use MD5() still work', async () => {
    await pod.sql('ALTER TABLE app.kept MODIFY h CHAR(32)');
    await eventually('the status lists none', 60, async () => {
      await reconciled();
      return !operator.status()?.classicHashingUses;
    });
    pod.image = INSTALLED;
    await restartWith(undefined);
    assert.doesNotMatch(pod.log, /asked for a restart/);
    await operator.until('Healthy');
    assert.deepEqual(await values('SELECT * FROM app.kept, app.lookalike'), []);
    assert.deepEqual(await hashesIn('app'), [MD5_OF_A, MD5_OF_A]);
  });

  test('an import into 9.7 refuses tables defined with MD5() or SHA1() before it writes, but loads a trigger and view that use MD5()', async () => {
    await using stack = new AsyncDisposableStack();
    const { plugin } = await servePlugin(stack, (_, arg) =>
      arg.replace('/var/run/mysqld', join(pod.folder, 'run')),
    );
    const load = (statements: string[]) =>
      plugin(['import', 'db', '-', '--database', 'loaded'], `${statements.join(';\n')};\n`);
    const { said } = await exits(1, load([...USABLE, ...UNUSABLE]), /Nothing was imported/);
    for (const part of ["generated column 'h'", "index 'k'", "constraint 'c'", "expression of column 'h'"])
      assert.match(said, new RegExp(`${part}.*\\s*.*a trigger`));
    await exits(0, load(USABLE));
    assert.deepEqual(await hashesIn('loaded'), [MD5_OF_A, MD5_OF_A]);
  });

  test('the status says that a member awaits a restart when it lacks the classic_hashing component', async () => {
    assert.equal(operator.status()?.members?.[0]?.awaitsRestart, undefined);
    await pod.sql('FLUSH TABLES', "UNINSTALL COMPONENT 'file://component_classic_hashing'");
    pod.startAgent();
    await eventually('the status says so', 60, async () => {
      await reconciled();
      return operator.status()?.members?.[0]?.awaitsRestart?.includes('ClassicHashing');
    });
  });

  test('spec.components replaces the installed components, their variables are set, and the status names a misspelt component', async () => {
    await pod.sql("INSTALL COMPONENT 'file://component_query_attributes'");
    await pod.configure({ 'loose-validate_password.length': 25 });
    await restartWith(['misspelt', 'connection_control', 'validate_password']);
    assert.deepEqual(await installed(), ['classic_hashing', 'connection_control', 'validate_password']);
    assert.deepEqual(
      await values(
        'SELECT @@validate_password.policy, @@validate_password.length, COUNT(*) FROM performance_schema.connection_control_failed_login_attempts',
      ),
      ['MEDIUM', 25, 0],
    );
    operator = operatorOf([pod]);
    operator.apply({}, { components: ['misspelt', 'connection_control'] });
    await eventually('the status names it', 60, async () =>
      /names misspelt, which is not installed on db-0/.test((await operator.until('Healthy')).message),
    );
    assert.equal(operator.status()?.unloggedWrites?.signs, undefined);
  });

  test("the Secret's weak passwords are set despite validate_password in spec.components, which still applies to other accounts", async () => {
    assert.doesNotMatch(pod.log, /does not satisfy the current policy/);
    await pod.setSecret(ACCESS.operator.password, 'r', ROOT_PASSWORD);
    await eventuallyPasses('the password is set, and the policy is back', 30, async () => {
      await sqlAs(ACCESS.replication.user, 'r', pod.port, ['DO 0']);
      assert.deepEqual(await values('SELECT @@validate_password.length'), [25]);
    });
    await assert.rejects(pod.sql("CREATE USER weak IDENTIFIED BY 'r'"), { errno: 1819 });
  });

  test('a pod that starts with unchanged spec.components does not restart mysqld', async () => {
    pod.log = '';
    await pod.replace();
    await answers(pod);
    assert.doesNotMatch(pod.log, /restarting for spec\.components/);
  });
});
