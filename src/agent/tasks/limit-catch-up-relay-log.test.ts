import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CATCHING_UP, OFFLINE, SECONDARY, TaskRun } from '../../../test/support/agent.ts';
import { limitingCatchUpRelayLog } from './limit-catch-up-relay-log.ts';

test('the receiver of a catch-up is stopped above a tenth of the volume, and any other member is not queried', async () => {
  const server = { relayLogBytes: 1e11, reads: 0, isStopped: false };
  const run = new TaskRun((context) => {
    context.publish('storage', { bytes: 1e12, usedPercent: 50, binlogPercent: 10 });
    return limitingCatchUpRelayLog(context, {
      async relayLogBytes() {
        server.reads += 1;
        return server.relayLogBytes;
      },
      async stopReceiver() {
        server.isStopped = true;
      },
    });
  });
  await run.ticks(5, SECONDARY);
  await run.ticks(5, OFFLINE);
  assert.equal(server.reads, 0);
  await run.ticks(5, CATCHING_UP);
  assert.equal(server.isStopped, false);
  server.relayLogBytes += 1e8;
  await run.ticks(1, CATCHING_UP);
  assert.equal(server.isStopped, true);
});
