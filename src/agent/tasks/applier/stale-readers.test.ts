import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SECONDARY, TaskRun } from '../../../../test/support/agent.ts';
import { closingStaleReaders } from './stale-readers.ts';

/** Session 1 is idle, and 2 is busy. */
function aMember(isRouted: boolean | undefined) {
  const world = { isRouted, open: new Set([1, 2]), busy: 2 };
  const run = new TaskRun((context) =>
    closingStaleReaders(context, {
      routeLag: 2_000,
      isInReadService: async () => world.isRouted,
      sessions: async () => [...world.open].map((id) => ({ id, isIdle: id !== world.busy })),
      kill: async (id) => world.open.delete(id),
    }),
  );
  async function openAfter(seconds: number, isLagging = true) {
    run.publisher.publish('lag', { seconds: 60, ...(isLagging && { isLagging }) });
    await run.ticks(seconds, SECONDARY);
    return [...world.open];
  }
  return { world, openAfter };
}

test('a member that has left the read Service closes its sessions as they fall idle, and no later ones', async () => {
  const { world, openAfter } = aMember(true);
  assert.deepEqual(await openAfter(60), [1, 2]);
  world.isRouted = false;
  assert.deepEqual(await openAfter(10), [2]);
  world.open.add(3);
  world.busy = 0;
  assert.deepEqual(await openAfter(60), [3]);
  assert.deepEqual(await openAfter(60, false), [3]);
  assert.deepEqual(await openAfter(10), []);
});

test('an agent that cannot read its label gives the function time to move it', async () => {
  const { openAfter } = aMember(undefined);
  assert.deepEqual(await openAfter(20), [1, 2]);
  assert.deepEqual(await openAfter(5), [2]);
});
