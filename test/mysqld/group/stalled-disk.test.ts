/** Tests members whose block devices hang, under a client that writes to the pod with the primary label. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { withTimeout } from '../../../src/util/with-timeout.ts';
import { eventually, eventuallyPasses } from '../../support/eventually.ts';
import { PAIR } from '../../support/pair.ts';
import { REF } from '../../support/stage.ts';
import { answers, Machine } from '../support/group.ts';
import { noMysqld, without } from '../support/installation.ts';
import { type Operator, operatorOf } from '../support/operator.ts';
import type { Pod } from '../support/pod.ts';
import { noLoopDevices, StallingVolume } from '../support/stalling-volume.ts';

/** With DISK_TIMEOUT=15, the tests print the times without writes that the default gives. */
const TIMEOUT_SECONDS = Number(process.env.DISK_TIMEOUT ?? 8);
const CLIENT_TIMEOUT_MS = 2_000;

describe('a group on volumes that can hang', {
  skip: noMysqld || without('consistent reads', '8.0.14') || noLoopDevices,
}, () => {
  const cleanup = new AsyncDisposableStack();
  const volumes = new Map<Pod, StallingVolume>();
  /** The ids of the acknowledged rows, each with the time of its commit. */
  const acknowledged = new Map<number, number>();
  let pods: Pod[];
  let operator: Operator;

  function startWriting(): AsyncDisposable {
    let isOver = false;
    const writing = (async () => {
      for (let id = 1; !isOver; id += 1, await pause(100)) {
        const insert = operator.labelled()?.sql(`INSERT INTO shop.orders VALUES (${id})`);
        const noted = insert?.then(() => acknowledged.set(id, performance.now())).catch(() => undefined);
        await withTimeout(noted, CLIENT_TIMEOUT_MS, undefined);
      }
    })();
    return {
      [Symbol.asyncDispose]() {
        isOver = true;
        return writing;
      },
    };
  }

  before(async () => {
    const machine = cleanup.use(await Machine.create());
    pods = [await machine.prepared(0), await machine.prepared(1), await machine.prepared(2)];
    operator = operatorOf(pods);
    const api = createServer({ key: PAIR.key, cert: PAIR.certificate }, operator.serve);
    await once(api.listen(0, '127.0.0.1'), 'listening');
    cleanup.defer(() => void api.close());
    await writeFile(join(machine.folder, 'token'), 'the-token');
    await writeFile(join(machine.folder, 'ca.crt'), PAIR.authority);
    for (const pod of pods) {
      volumes.set(pod, cleanup.use(new StallingVolume(join(pod.folder, 'volume'))));
      await writeFile(join(pod.folder, 'config', 'member-routing'), 'on');
      await writeFile(join(pod.folder, 'config', 'replication'), `{"diskTimeoutSeconds":${TIMEOUT_SECONDS}}`);
      pod.variables = {
        POD_NAMESPACE: REF.namespace,
        AGENT_TOKEN: machine.folder,
        KUBERNETES_SERVICE_HOST: '127.0.0.1',
        KUBERNETES_SERVICE_PORT: `${(api.address() as AddressInfo).port}`,
      };
      pod.start();
    }
    for (const pod of pods) await answers(pod, 120);
    operator.apply({}, { primary: 0 });
    await operator.until('Healthy');
    await pods[0]?.sql('CREATE DATABASE shop', 'CREATE TABLE shop.orders (id INT PRIMARY KEY)');
    cleanup.use(startWriting());
    await writesGoOn();
  });
  after(() => cleanup.disposeAsync());

  const hang = (pod: Pod | undefined) => (volumes.get(pod ?? assert.fail()) ?? assert.fail()).hang();
  const pids = () => Promise.all(pods.map((pod) => pod.mysqldPid()));
  const logs = (pod: Pod | undefined, from: number, text: RegExp) =>
    eventuallyPasses('the agent logs it', 90, async () => assert.match(pod?.log.slice(from) ?? '', text));

  /** Waits for 20 more acknowledged writes. */
  function writesGoOn(): Promise<unknown> {
    const { size } = acknowledged;
    return eventually('writes go on', 90, async () => acknowledged.size >= size + 20);
  }

  /** Reconciles until the status shows these states of the members' volumes. */
  const showsDisks = (...disks: (string | undefined)[]) =>
    eventuallyPasses('the status shows the volumes', 90, async () => {
      await operator.reconcile(operator.ports());
      assert.deepEqual(
        operator.status()?.members?.map(({ disk }) => disk),
        disks,
      );
    });

  async function assertNoRowIsLost(): Promise<void> {
    const ids = [...acknowledged.keys()];
    for (const pod of pods)
      await eventuallyPasses(`${pod.member.name} has every acknowledged row`, 60, async () => {
        const found = new Set((await pod.sql('SELECT id FROM shop.orders')).map(({ id }) => id));
        assert.deepEqual(
          ids.filter((id) => !found.has(id)),
          [],
        );
      });
  }

  function longestWaitSince(began: number): string {
    const times = [began, ...[...acknowledged.values()].filter((at) => at > began)];
    const waits = times.slice(1).map((at, index) => at - (times[index] ?? at));
    return `${(Math.max(...waits) / 1_000).toFixed(1)} s without writes`;
  }

  test('when all volumes hang, no server is killed, and the status names them', async () => {
    const [before, from] = [await pids(), pods.map(({ log }) => log.length)];
    {
      await using hangs = new AsyncDisposableStack();
      for (const pod of pods) hangs.use(await hang(pod));
      await showsDisks('Stalled', 'Stalled', 'Stalled');
      for (const [at, pod] of pods.entries())
        await logs(pod, from[at] ?? 0, /stays: .*has not shown that its own volume works/);
    }
    await writesGoOn();
    await operator.until('Healthy');
    assert.deepEqual(await pids(), before);
    await assertNoRowIsLost();
  });

  test('when only the volume of the primary hangs, writes go on without the reconciler, and the member returns as a secondary', async () => {
    {
      await using _ = await hang(pods[0]);
      const began = performance.now();
      await eventually('another member has the label', 90, async () => {
        return ![undefined, pods[0]].includes(operator.labelled());
      });
      await writesGoOn();
      console.log(longestWaitSince(began));
    }
    const { message } = await operator.until('StorageDegraded');
    assert.match(message, /db-0 has left the group because its volume hung/);
    assert.deepEqual([operator.status()?.nodes?.length, operator.labelled() === pods[0]], [3, false]);
    await assertNoRowIsLost();
  });

  test('when only the volume of a secondary hangs, that member leaves, and the status names it until it is back', async () => {
    const secondary = pods.slice(1).find((pod) => pod !== operator.labelled());
    const [primary, from] = [operator.primary(), secondary?.log.length ?? 0];
    const disksWith = (disk: string) => pods.map((pod, at) => (pod === secondary ? disk : ['Recovered'][at]));
    {
      await using _ = await hang(secondary);
      const began = performance.now();
      await showsDisks(...disksWith('Stalled'));
      await logs(secondary, from, /killing mysqld to leave the group/);
      await eventuallyPasses('the group has expelled it', 90, async () => {
        const { message } = await operator.reconcile(operator.ports());
        assert.equal(operator.status()?.nodes?.length, 2);
        assert.match(message, new RegExp(`${secondary?.member.name} has a volume that hangs`));
      });
      await writesGoOn();
      console.log(longestWaitSince(began));
    }
    await operator.until('StorageDegraded');
    await showsDisks(...disksWith('Recovered'));
    assert.deepEqual([operator.status()?.nodes?.length, operator.primary()], [3, primary]);
    await assertNoRowIsLost();
  });

  test("following the status's advice to delete the pod makes spec.primary the primary again", async () => {
    await pods[0]?.replace();
    await operator.until('Healthy');
    assert.equal(operator.primary(), 'db-0');
    await writesGoOn();
    await assertNoRowIsLost();
  });
});
