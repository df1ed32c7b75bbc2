/**
 * Runs crds/samples/mysql-seed.yaml through its life cycle on MySQL 5.7. Each test continues from the
 * previous one.
 */
import assert from 'node:assert/strict';
import { dirname, join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { installationIn } from '../../../src/dev/fakes/processes/index.ts';
import { eventually, eventuallyPasses } from '../../support/eventually.ts';
import { temporaryFolder } from '../../support/folder.ts';
import { missing, notApplicable } from '../../support/requires.ts';
import { ROOT } from '../../support/run-files.ts';
import { TEST_TOOLS } from '../../support/tools.ts';
import { BEFORE, INSTALLED } from '../support/installation.ts';
import { legacyTls } from '../support/legacy-tls.ts';
import { noSite, Site } from '../support/site.ts';

const FOLDER_57 = join(TEST_TOOLS, '5.7/bin');
const MYSQL_57 = installationIn(FOLDER_57);
const MYSQL_80 = [INSTALLED, BEFORE].find((one) => one?.version.startsWith('8.0.'));
const NAME = 'mysql-seed';
const skip =
  noSite ||
  (!MYSQL_80 && notApplicable('only MySQL 8.0 opens the data of 5.7')) ||
  (!MYSQL_57 && missing('MySQL 5.7 (test/env/mysql.sh 5.7)'));

describe('mysql:5.7', { skip }, () => {
  const folder = temporaryFolder();
  const data = ['--data', join(folder.path, 'cluster')];
  const written: { id: number; note: string }[] = [];
  let tls: Disposable;
  let site: Site;
  before(async () => {
    tls = legacyTls();
    site = await Site.create(...data, '--mysqld', FOLDER_57);
  });
  after(async () => {
    await site?.[Symbol.asyncDispose]();
    folder[Symbol.dispose]();
  });

  const sql = (...statements: string[]) => site.sql(NAME, statements);
  const primary = async () => Number((await sql('SELECT @@port AS port'))[0]?.port);
  const members = async () =>
    (await sql('SELECT MEMBER_PORT AS port FROM performance_schema.replication_group_members')).map(
      ({ port }) => Number(port),
    );
  const pods = async () =>
    (await site.kubectl(['get', 'pods', '-o=jsonpath={.items[*].metadata.uid}'])).split(' ');

  async function healthy() {
    await site.until(NAME, 'Healthy', /./, 240);
    await eventually('the Service leads to a full group', 240, async () => (await members()).length === 3);
  }

  /** Writes a row through the Service, and expects all rows so far on every member. */
  async function write(note: string, version = MYSQL_57?.version) {
    await healthy();
    written.push({ id: written.length + 1, note });
    await sql(`INSERT INTO app.notes VALUES (${written.length}, '${note}')`);
    for (const port of await members()) {
      await eventuallyPasses('the member has all rows', 60, async () =>
        assert.deepEqual(await site.sql(NAME, ['SELECT * FROM app.notes ORDER BY id'], port), written),
      );
      assert.deepEqual(await site.sql(NAME, ['SELECT @@innodb_version AS version'], port), [{ version }]);
    }
  }

  test('a Mysql on MySQL 5.7 becomes a group of three that takes writes', async () => {
    await site.kubectl(['apply', '-f', join(ROOT, 'crds/samples/mysql-seed.yaml')]);
    await healthy();
    await sql(
      'CREATE DATABASE app CHARACTER SET utf8mb4',
      'CREATE TABLE app.notes (id INT PRIMARY KEY, note TEXT)',
    );
    await write('créé 🦭');
  });

  test('a MySQL 5.7 group fails over when its primary is killed', async () => {
    const killed = await primary();
    await site.kill(NAME, [killed]);
    await write('failed over');
    assert.notEqual(await primary(), killed);
  });

  test('a rolling update of a MySQL 5.7 group replaces every pod and keeps the rows', async () => {
    const earlier = await pods();
    await site.patch(NAME, { podTemplate: { env: [{ name: 'ROLLED', value: 'yes' }] } });
    await write('rolled');
    assert.equal(new Set([...earlier, ...(await pods())]).size, 6);
  });

  test('a MySQL 5.7 group recovers after all its members were killed', async () => {
    await site.kill(NAME, await members());
    await write('recovered');
  });

  // Upgrade through a hibernation: 8.0.33 has no TLS 1.1, so it cannot share a group with this build of 5.7.
  test('a MySQL 5.7 group is upgraded to 8.0 with its data while it is hibernated', async () => {
    // A cached thread can make the shutdown hang, and 8.0 cannot open the data of a server that was killed.
    for (const port of await members())
      assert.deepEqual(await site.sql(NAME, ['SELECT @@thread_cache_size AS size'], port), [{ size: 0 }]);
    await site.patch(NAME, { size: 0 });
    await site.until(NAME, 'Hibernated', /./, 180);
    await site[Symbol.asyncDispose]();
    tls[Symbol.dispose]();
    site = await Site.create(...data, '--mysqld', dirname(MYSQL_80?.mysqld ?? ''));
    await site.patch(NAME, { size: 3, image: 'mysql:8.0' });
    await write('upgraded', MYSQL_80?.version);
  });
});
