import assert from 'node:assert/strict';
import { test } from 'node:test';
import { aCluster } from '../../../test/support/cluster.ts';
import { growthBackupDueAt } from './backup-due-by-binlog-growth.ts';

const time = '2026-01-01T00:00:00Z';

/**
 * Returns after how many minutes the binlog's growth makes the next backup due. `data` is the size of the
 * data and `log` that of the binlog since the last backup, in GB on a volume of 100 GB.
 */
function dueAfter(data: number, log: number, onLogGrowth = {}, status = {}) {
  const { mysql } = aCluster({
    storage: { size: '100G' },
    backup: { store: { bucket: 'b' }, onLogGrowth },
  }).observed();
  const backup = { lastSuccessfulBackup: { name: 'last', time, bytes: 1, seconds: 1 }, ...status };
  const recovery = { backup: 'last', server: '8.4.2', dataBytes: data * 1e9, logBytes: log * 1e9 };
  const from = growthBackupDueAt({ ...mysql, status: { backup } }, { recovery, gtids: '' }, new Date(time));
  return from && (from - Date.parse(time)) / 60_000;
}

test('a backup is due when the binlog since the last backup is larger than the data, but not before minInterval', () => {
  assert.deepEqual([dueAfter(10, 10), dueAfter(10, 11)], [undefined, 60]);
  assert.equal(dueAfter(10, 11, { minInterval: '2h30m' }), 150);
});

test('a backup is due earlier when data and binlog together approach the volume size, unless the binlog is too small to matter', () => {
  assert.deepEqual([dueAfter(60, 11), dueAfter(60, 13), dueAfter(85, 1)], [undefined, 60, undefined]);
});

test('binlog growth does not let long backups follow each other without a pause', () => {
  const lastSuccessfulBackup = { name: 'last', time, bytes: 1, seconds: 11 * 3_600 };
  assert.equal(dueAfter(70, 6, {}, { lastSuccessfulBackup }), 22 * 60);
});

test('after a failed backup, binlog growth makes the next backup due only when minInterval has passed', () => {
  assert.equal(dueAfter(10, 11, {}, { lastFailedBackup: { time: '2026-01-01T05:00:00Z' } }), 360);
});
