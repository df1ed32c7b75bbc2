import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DOWN, OFFLINE, SECONDARY, TaskRun } from '../../../test/support/agent.ts';
import { type BufferPool, keepingBufferPoolWarm } from './keep-buffer-pool-warm.ts';

function aServer(pool: Partial<BufferPool> = {}) {
  const server = {
    pool: { loaded: undefined, uptimeSeconds: 5, newPages: 0, ...pool },
    reads: 0,
    saves: 0,
    sets: 0,
  };
  const run = new TaskRun((context) =>
    keepingBufferPoolWarm(context, {
      async read() {
        server.reads += 1;
        return server.pool;
      },
      async saveAllPages() {
        server.sets += 1;
      },
      async save() {
        server.saves += 1;
      },
    }),
  );
  const after = async (change: Partial<BufferPool>, status = SECONDARY) => {
    server.pool = { ...server.pool, ...change };
    await run.ticks(2, status);
    return run.publisher.published('warming');
  };
  const anHourLater = async () => {
    await run.pass(3_600_000);
    await run.ticks(2, SECONDARY);
  };
  return { server, run, after, anHourLater };
}

test('the load of the buffer pool is published in steps until it ends, and again after a restart', async () => {
  const { server, run, after } = aServer();
  assert.equal(await after({ loaded: 0 }, OFFLINE), 0);
  assert.equal(await after({ loaded: 0.47 }), 40);
  assert.equal(await after({ loaded: undefined }), undefined);
  const { reads } = server;
  await run.ticks(60, SECONDARY);
  assert.deepEqual([server.reads, server.sets], [reads, 1]);
  await run.ticks(1, DOWN);
  assert.equal(await after({ loaded: 0.1 }, { ...OFFLINE, connection: 2 }), 10);
  assert.equal(server.sets, 2);
});

test('a member counts as warm an hour after its start, however little it has loaded', async () => {
  const { after } = aServer();
  assert.equal(await after({ loaded: 0.2, uptimeSeconds: 3_599 }), 20);
  assert.equal(await after({ uptimeSeconds: 3_600 }), undefined);
});

test('the list of pages is saved hourly, but not by an idle server or during the load', async () => {
  const { server, after, anHourLater } = aServer();
  await after({ loaded: 0.5, newPages: 5_000 });
  await anHourLater();
  assert.equal(server.saves, 0);
  await after({ loaded: undefined });
  await anHourLater();
  assert.equal(server.saves, 1);
  await anHourLater();
  assert.equal(server.saves, 1);
});
