/**
 * Tests that a standby's pooler shares no server connections until the promotion, when its source has a
 * pooler too.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createConnection } from 'mysql2/promise';
import { GATE, PROBE } from '../../../src/mysql/pooler/procedure-names.ts';
import { eventually } from '../../support/eventually.ts';
import { PRIVILEGES } from '../support/outside.ts';
import { applyPooled, noPooler, poolerSays } from '../support/pooled.ts';
import { Site } from '../support/site.ts';
import { followOf } from '../support/standby.ts';

/** The standby's user on the source. It lacks BACKUP_ADMIN, so the seed copies rows instead of cloning. */
const COPIER = { name: 'standby', grants: [{ privileges: PRIVILEGES.split(', '), level: '*.*' }] };

test("a follower's pooler shares no server connections, and the status says so, until the follower is promoted", {
  skip: noPooler,
}, async () => {
  await using source = await Site.create();
  await using standby = await Site.create();
  const app = await applyPooled(source, { users: [{ name: 'app', owner: ['shop'] }, COPIER] });
  const granted = (site: Site, user: string) =>
    eventually(`${user} has the probe`, 60, async () => {
      const grants = `SELECT 1 FROM mysql.procs_priv WHERE User = '${user}' AND CONCAT(Db, '.', Routine_name) = '${PROBE}'`;
      return (await site.sql('db', [grants])).length > 0;
    });
  await granted(source, 'app');

  const follow = await followOf(source, standby);
  await standby.apply('db', { size: 1, pooler: { replicas: 1 }, follow });
  await standby.until('db', 'Following', /./, 180);
  await poolerSays(
    standby,
    /^Serving.* Nothing is shared and a switchover is not hidden, because a follower/,
  );
  assert.match(standby.output, /Copied 127/);
  assert.doesNotMatch(standby.output, /these definers/);
  const port = await standby.port('db-pooler');
  const client = await createConnection({ ...app, port, allowPublicKeyRetrieval: true, rowsAsArray: true });
  assert.equal(String((await client.query('SELECT @@read_only'))[0]), '1');
  client.destroy();

  // Make the source set up its pooler again, so that the standby replicates every statement of that setup.
  await source.sql('db', [`DROP PROCEDURE ${GATE}`, `DROP PROCEDURE ${PROBE}`]);
  await source.patch('db', { pooler: { replicas: 1, maxServerConnections: 20 } });
  await granted(source, 'app');
  await source.patch('db', { readOnly: true });
  await standby.patch('db', { follow: { ...follow, promote: true } });
  await standby.until('db', 'Healthy', /./, 180);
  await granted(standby, 'app');
  await poolerSays(standby, /^Serving.* connections\.$/);
});
