/**
 * Checks that a Mysql with a hanging backup store still scales to size 0 in time, although Knative stops the
 * reconciler's pod when no event arrives.
 */
import assert from 'node:assert/strict';
import { conditionOf } from '../../../src/api/mysql.ts';
import { missing } from '../../support/requires.ts';
import { e2eTest } from '../support/e2e.ts';
import { pollCluster } from '../support/kubectl.ts';
import { suite } from '../support/names.ts';
import { s3In, signalStore } from '../support/s3.ts';
import { realMysql } from '../support/samples.ts';
import { workloadOn } from '../support/workload.ts';

e2eTest(
  'hung-store: a Mysql that is scaled to 0 while its backup store hangs stops after a timeout, and reports Protected=False until it runs again and archives its last write',
  async (at) => {
    const store = await s3In(at, { canHang: true });
    const isProtected = () =>
      pollCluster('it is Protected', 300, async () => {
        return conditionOf((await at.get('mysql', 'shop')).status, 'Protected')?.status === 'True';
      });
    const scale = (size: number) => at.kubectl('scale', 'mysql', 'shop', `--replicas=${size}`);
    await at.apply(realMysql('shop', { size: 1, backup: { store } }));
    await at.until('shop', 'Healthy', 240);
    const application = await workloadOn(at, 'shop');
    await isProtected();

    await signalStore(at, 'STOP');
    await application.sql('CREATE TABLE app.last SELECT 7 AS id');
    await scale(0);
    const { status } = await at.until('shop', 'Hibernated', 420);
    const protection = conditionOf(status, 'Protected');
    assert.deepEqual([protection?.status, protection?.reason], ['False', 'WritesMissing']);
    const stop = at.reconciles().find(({ msg }) => msg.startsWith('Stopping 1 member;'));
    const seconds = (Date.parse(stop?.time ?? '') - Date.parse(status?.shutdown?.since ?? '')) / 1_000;
    // Hibernation waits 120 s for the binlog upload. If only the resync noticed that timeout, stopping could
    // take up to 300 s longer.
    assert.ok(seconds < 160, `${seconds} s`);
    console.log(`the members stopped after ${seconds} s: ${protection?.message}`);

    await signalStore(at, 'CONT');
    await scale(1);
    await isProtected();
    await at.apply(realMysql('again', { size: 1, restore: { store, name: 'shop' } }));
    await at.until('again', 'Healthy', 300);
    assert.equal((await (await workloadOn(at, 'again')).sql('SELECT id FROM app.last')).trim(), '7');
  },
  { minutes: 15, skip: suite().s3Image ? undefined : missing('--s3-image') },
);
