import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OFFLINE, SECONDARY, TaskRun } from '../../../test/support/agent.ts';
import { limitingCatchUpRelayLog } from './limit-catch-up-relay-log.ts';

test('the receiver of a catch-up is stopped above a tenth of the volume, and a member of a group is not queried', async () => {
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
  assert.equal(server.reads, 0);
  await run.ticks(5, OFFLINE);
  assert.equal(server.isStopped, false);
  server.relayLogBytes += 1e8;
  await run.ticks(1, OFFLINE);
  assert.equal(server.isStopped, true);
});
