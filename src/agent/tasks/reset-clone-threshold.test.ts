import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DOWN, OFFLINE, PRIMARY, SECONDARY, TaskRun } from '../../../test/support/agent.ts';
import { resettingCloneThreshold } from './reset-clone-threshold.ts';

function aMember() {
  const server = { resets: 0, isRefusing: false };
  const run = new TaskRun(() =>
    resettingCloneThreshold({
      async reset() {
        if (server.isRefusing) throw new Error('START or STOP GROUP_REPLICATION is ongoing');
        server.resets += 1;
      },
    }),
  );
  async function resetsAfter(status = SECONDARY): Promise<number> {
    await run.ticks(10, status);
    return server.resets;
  }
  return { server, resetsAfter };
}

test('the agent resets the clone threshold once for each start of its server', async () => {
  const { resetsAfter } = aMember();
  assert.deepEqual([await resetsAfter(), await resetsAfter(PRIMARY)], [1, 1]);
  assert.equal(await resetsAfter({ ...SECONDARY, connection: SECONDARY.connection + 1 }), 2);
});

test('the agent leaves the clone threshold alone while a join may depend on it, or a member is unreachable', async () => {
  const { resetsAfter } = aMember();
  const recovering = { ...SECONDARY, state: 'RECOVERING' } as const;
  for (const status of [DOWN, OFFLINE, recovering, { ...SECONDARY, unreachable: 1 }])
    assert.equal(await resetsAfter(status), 0, JSON.stringify(status));
  assert.equal(await resetsAfter(), 1);
});

test('the agent repeats a reset of the clone threshold that the server has refused', async () => {
  const { server, resetsAfter } = aMember();
  server.isRefusing = true;
  await assert.rejects(resetsAfter(), /is ongoing/);
  server.isRefusing = false;
  assert.equal(await resetsAfter(), 1);
});
