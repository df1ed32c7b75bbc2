import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SECONDARY, TaskRun } from '../../../../test/support/agent.ts';
import { type LogSettings, rotatingQueryLogs } from './rotate-query-logs.ts';

const SLOW: LogSettings = {
  name: 'slow_query_log',
  isOn: true,
  outputs: ['FILE'],
  file: 'log',
  tableFile: 'csv',
};

/** Returns the steps that the task takes for these file sizes on a volume of 1,000 bytes. */
async function stepsFor(sizes: Record<string, number>, settings: Partial<LogSettings> = {}): Promise<string> {
  const steps: string[] = [];
  const run = new TaskRun((context) =>
    rotatingQueryLogs(context, {
      settings: async () => [{ ...SLOW, ...settings }],
      bytesOf: async (file) => sizes[file],
      rotate: async () => void steps.push('rotate'),
      reopen: async () => void steps.push('reopen'),
      logToFiles: async () => void steps.push('files'),
    }),
  );
  run.publisher.publish('storage', { bytes: 1_000, usedPercent: 0, binlogPercent: 0 });
  await run.ticks(5, SECONDARY);
  return steps.join(' ');
}

test('a log is rotated at its share of the volume, and a rotation that was cut short is finished', async () => {
  assert.deepEqual(
    [await stepsFor({ log: 9 }), await stepsFor({ log: 10 }), await stepsFor({})],
    ['', 'rotate reopen', 'reopen'],
  );
});

test('a file that the server does not log to, or that is on another volume, is left alone', async () => {
  for (const settings of [
    { isOn: false },
    { outputs: ['TABLE'] },
    { outputs: ['NONE', 'FILE'] },
    { file: undefined },
  ])
    assert.equal(await stepsFor({ log: 999 }, settings), '');
});

test('a log table gives way to the file at its share', async () => {
  const outputs = ['TABLE'];
  assert.deepEqual(
    [
      await stepsFor({ csv: 49 }, { outputs }),
      await stepsFor({ csv: 50 }, { outputs }),
      await stepsFor({ csv: 50, log: 0 }),
    ],
    ['', 'files', ''],
  );
});
