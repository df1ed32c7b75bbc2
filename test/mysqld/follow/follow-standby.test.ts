/**
 * Tests a standby that follows a Mysql of the same namespace and name in another cluster, under writes. Each
 * test continues from the previous one.
 */
import assert from 'node:assert/strict';
import { mkdir, mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { conditionOf } from '../../../src/api/mysql.ts';
import { contains, parseGtidSet } from '../../../src/mysql/gtid.ts';
import { eventually } from '../../support/eventually.ts';
import { exits } from '../../support/plugin.ts';
import { noSysbench } from '../../support/sysbench.ts';
import { assertEqualData, cutOver, type Load, load } from '../support/cutover.ts';
import { noSite, Site } from '../support/site.ts';
import { aSource, followOf, STANDBY_USER } from '../support/standby.ts';

const executedAt = async (site: Site) =>
  parseGtidSet(String((await site.sql('db', ['SELECT @@global.gtid_executed AS executed']))[0]?.executed));

describe('a standby', { skip: noSite || noSysbench }, () => {
  const stack = new AsyncDisposableStack();
  let east: Site;
  let west: Site;
  let writes: Load;

  before(async () => {
    const buckets = stack.use(await mkdtempDisposable(join(tmpdir(), 'buckets-'))).path;
    await mkdir(join(buckets, 'backups'));
    east = stack.use(await Site.create());
    west = stack.use(await Site.create('--buckets', buckets));
    await aSource(east);
    await east.sql('db', ['CREATE EVENT sbtest.nightly ON SCHEDULE EVERY 1 DAY DO DO 0']);
    writes = stack.use(load(await east.port('db')));
    await west.setSecret('s3', { AWS_ACCESS_KEY_ID: 'me', AWS_SECRET_ACCESS_KEY: 'secret' });
    await west.apply('db', {
      size: 2,
      follow: await followOf(east, west),
      users: [STANDBY_USER],
      backup: { store: { bucket: 'backups', credentialsSecret: 's3' } },
    });
  });
  after(() => stack.disposeAsync());

  test('a standby is cloned from its source, but gets its own group name', async () => {
    // The two members are cloned one after the other, so each gets the usual timeout.
    await west.until('db', 'Following', /./, 180);
    await writes.keepPaceWith(await west.port('db'));
    assert.match(await west.kubectl(['get', 'events']), /Cloned 127.0.0.1/);
    assert.notEqual(
      await west.secret('db-credentials', 'group-name'),
      await east.secret('db-credentials', 'group-name'),
    );
    assert.notEqual((await west.sql('db', ['SHOW EVENTS FROM sbtest']))[0]?.Status, 'ENABLED');
  });

  test("a standby's backup restores to a writable Mysql, including what was replicated after the backup", async () => {
    await eventually(
      'it is protected',
      120,
      async () => conditionOf((await west.mysql('db')).status, 'Protected')?.status === 'True',
    );
    await east.sql('db', ['CREATE DATABASE since']);
    await eventually('it arrives', 30, () => west.sql('db', ['USE since']));
    await exits(0, west.plugin('restore', 'db', 'copy'));
    await west.until('copy', 'Healthy');
    await west.sql('copy', ['CREATE TABLE since.t (id INT PRIMARY KEY)']);
    await west.remove('copy');
  });

  test("a standby that waits for its source to become read-only before a promotion does not mistake the source's failover for that, and misses no GTID", async () => {
    await west.patch('db', { follow: { promote: true } });
    await west.until('db', 'Promoting', /to become read-only/);
    await east.killPrimary('db');
    await east.until('db', 'Healthy');
    const theirs = await executedAt(east);
    await eventually('it has them all', 60, async () => contains(await executedAt(west), theirs));
    await east.sql('db', ['SET GLOBAL super_read_only = ON']);
    await west.until('db', 'Promoting', /its group may not be/);
    await east.sql('db', ['SET GLOBAL read_only = OFF']);
  });

  test("a standby's promotion completes once its source has spec.readOnly, with equal data and the standby's own passwords", async () => {
    const port = await east.port('db');
    await cutOver(west, 'db', port, () => east.patch('db', { readOnly: true }));
    await writes[Symbol.asyncDispose]();
    await assertEqualData(west, 'db', port);
    await west.until('db', 'Healthy');
    await eventually(
      'the event is enabled',
      30,
      async () => (await west.sql('db', ['SHOW EVENTS FROM sbtest']))[0]?.Status === 'ENABLED',
    );
  });

  test('a source with spec.readOnly stays read-only across a failover', async () => {
    await east.killPrimary('db');
    const { status } = await east.until('db', 'ReadOnly');
    assert.equal(conditionOf(status, 'Available')?.reason, 'ReadOnly');
    await assert.rejects(east.sql('db', ['CREATE DATABASE stray']), { errno: 1290 });
  });

  test("after a standby's promotion, the old source can be recreated with its old Secret as a standby with a new group name, and be promoted in turn (failback)", async () => {
    const old = await east.secret('db-credentials', 'group-name');
    await east.remove('db');
    await east.apply('db', { size: 1, follow: await followOf(west, east), users: [STANDBY_USER] });
    await east.until('db', 'Following');
    assert.notEqual(await east.secret('db-credentials', 'group-name'), old);
    await cutOver(east, 'db', await west.port('db'), () => west.patch('db', { readOnly: true }));
    await assertEqualData(east, 'db', await west.port('db'));
  });
});
