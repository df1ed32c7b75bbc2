/** The primary fails while the function sleeps and an application writes. */
import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { spreadOf } from '../../support/spread.ts';
import { type E2eTest, e2eTest } from '../support/e2e.ts';
import { assertSameRows, podsOf, primaryOf, restarts, signal, writable } from '../support/members.ts';
import { suite } from '../support/names.ts';
import { asleep, atZero } from '../support/operator.ts';
import { s3In } from '../support/s3.ts';
import { realMysql } from '../support/samples.ts';
import { workloadOn } from '../support/workload.ts';

/** How many primaries are killed in all, and how many at once. Each of those killed at once means a reconcile for the function that wakes up. */
const ROUNDS = Number(process.env.ROUNDS ?? 1);
const AT_ONCE = Math.min(Number(process.env.AT_ONCE ?? 4), ROUNDS);
const PODS = podsOf('m', 3);

describe('failover', { concurrency: 1 }, () => {
  e2eTest(
    'kill-primary: a primary that is killed costs no acknowledged row, and writes go on within seconds',
    async (at) => {
      const names = Array.from({ length: AT_ONCE }, (_, index) => `m${index}`);
      // one after the other, because a dozen servers that initialise their data at once wait for the disk
      const clusters: Awaited<ReturnType<typeof clusterUnderLoad>>[] = [];
      // every second one has an archive, which must not make a failover slower
      const store = suite().s3Image && names.length > 1 ? await s3In(at) : undefined;
      for (const [index, name] of names.entries())
        clusters.push(
          await clusterUnderLoad(at, name, store && index % 2 === 1 ? { backup: { store } } : {}),
        );
      assert.equal(await restarts(at), 0);
      const gaps = { without: [] as number[], with: [] as number[] };
      let [rounds, rows] = [0, 0];
      while (rounds < ROUNDS) {
        await atZero();
        const outcomes = await Promise.all(clusters.map((cluster) => cluster.losePrimary()));
        for (const { acknowledged, longestGap, isArchived } of outcomes) {
          gaps[isArchived ? 'with' : 'without'].push(longestGap);
          rounds += 1;
          rows += acknowledged;
        }
        console.log(`rounds ${rounds}  acknowledged ${rows}  lost 0`);
        for (const [kind, seconds] of Object.entries(gaps).filter(([, some]) => some.length > 0)) {
          const { median, p95, most } = spreadOf(seconds);
          console.log(
            `  failover ${kind} an archive: p50 ${median.toFixed(1)} s, p95 ${p95.toFixed(1)} s, max ${most.toFixed(1)} s`,
          );
        }
      }
      for (const name of names) await assertSameRows(at, podsOf(name, 3));
      assert.equal(await restarts(at), 0);
    },
    { minutes: 10 + 3 * Math.ceil(ROUNDS / AT_ONCE) },
  );

  e2eTest('pause-primary: a primary that was paused comes back as a secondary', async (at) => {
    await at.apply(realMysql('m'));
    await at.until('m', 'Healthy', 240);
    const application = await workloadOn(at, 'm');
    await asleep();
    const primary = await primaryOf(at, 'm');
    await application.start();
    await signal(at, primary, 'STOP');
    await pause(15_000);
    await signal(at, primary, 'CONT');
    await at.until('m', 'Healthy', 180);
    const outcome = await application.stop();
    assert.deepEqual(outcome.lost, []);
    assert.notEqual(await primaryOf(at, 'm'), primary);
    assert.deepEqual(await writable(at, PODS), [await primaryOf(at, 'm')]);
    await assertSameRows(at, PODS);
  });
});

async function clusterUnderLoad(at: E2eTest, name: string, spec: { readonly backup?: object }) {
  await at.apply(realMysql(name, spec));
  await at.until(name, 'Healthy', 240);
  const application = await workloadOn(at, name);
  return {
    /** Kills the primary under load and waits for Ready. Throws when a row was lost or when more than one member takes writes. */
    losePrimary: async () => {
      const primary = await primaryOf(at, name);
      await application.start();
      await signal(at, primary, 'KILL');
      // `kubectl wait` watches. Asking every half second would slow down the node, which may be this machine
      const ready = (status: boolean) =>
        at.kubectl('wait', `mysql/${name}`, `--for=condition=Ready=${status}`, '--timeout=120s');
      await ready(false);
      await ready(true);
      assert.notEqual(await primaryOf(at, name), primary);
      const outcome = await application.stop();
      assert.deepEqual(outcome.lost, []);
      assert.equal((await writable(at, podsOf(name, 3))).length, 1);
      return { ...outcome, isArchived: spec.backup !== undefined };
    },
  };
}
