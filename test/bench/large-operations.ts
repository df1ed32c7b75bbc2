/** Measures the time and memory of a rolling update, a lost volume, a backup and a restore, under writes. */
import assert from 'node:assert/strict';
import { APP } from '../e2e/faults/clients.ts';
import type { E2eTest } from '../e2e/support/e2e.ts';
import { pollCluster } from '../e2e/support/kubectl.ts';
import { s3In } from '../e2e/support/s3.ts';
import { realMysql } from '../e2e/support/samples.ts';
import { membersOf, underWrites } from './ailing-scene.ts';
import { costOf } from './large-memory.ts';
import {
  assertSameTables,
  follow,
  loseVolume,
  rollOut,
  slowQuery,
  type Tell,
  withData,
} from './large-scene.ts';
import { patch } from './pairs/mysql.ts';

const CHECKSUM = 'CHECKSUM TABLE orders.padding';

/** Turns backups on, which starts the first one, and waits until it is in the bucket. */
async function backUp(at: E2eTest, store: object): Promise<void> {
  await patch(at, { backup: { store } });
  await pollCluster('the first backup is complete', 3_600, async () =>
    Boolean((await at.get('mysql', 'm')).status.backup?.lastSuccessfulBackup),
  );
}

export async function costsOfOperations(at: E2eTest, megabytes: number, tell: Tell) {
  const store = await s3In(at);
  const storage = { size: `${Math.ceil((3 * megabytes) / 1_000) + 2}Gi` };
  const spec = { ...APP, storage, resources: { limits: { memory: '2Gi' } } };
  // One member is filled and then cloned, which is much faster than filling three.
  await at.apply(realMysql('m', { ...spec, size: 1 }));
  await at.until('m', 'Healthy', 600);
  await withData(at, megabytes, tell);
  await patch(at, { size: 3 });
  await follow(at, tell);
  const costs = await underWrites(at, 'steady', async () => {
    const rollout = await costOf(at.namespace, () => rollOut(at, tell));
    const [, { pod }] = await membersOf(at);
    const lostVolume = await costOf(at.namespace, async () => {
      await loseVolume(at, pod);
      await follow(at, tell);
    });
    return { rollout, lostVolume, backup: await costOf(at.namespace, () => backUp(at, store)) };
  });
  tell(JSON.stringify(costs));
  await assertSameTables(at, 3, 'padding');
  const checksum = await slowQuery(at, 'm-0', CHECKSUM);
  // The restored members need the room of these volumes.
  await at.kubectl('delete', 'mysql', 'm');
  await at.kubectl('delete', 'pvc', '--all');
  const restore = await costOf(at.namespace, async () => {
    await at.apply(realMysql('back', { ...spec, restore: { store, name: 'm' } }));
    await follow(at, tell, async () => true, 'back');
  });
  assert.equal(await slowQuery(at, 'back-2', CHECKSUM), checksum);
  await at.kubectl('delete', 'mysql', 'back');
  await at.kubectl('delete', 'pvc', '--all');
  return { ...costs, restore };
}
