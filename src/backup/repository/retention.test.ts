import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from '../../../test/support/property.ts';
import { expired, windowStart } from './retention.ts';

const NOW = new Date('2026-12-17T03:00:00Z');
const backupsAt = (times: readonly number[]) =>
  times.map((time, index) => ({ name: `${index}`, time: new Date(time) }));

test('a retention policy is a number of days, weeks or months', () => {
  const start = (policy: string) => windowStart(policy, NOW).toISOString().slice(0, 10);
  assert.equal(start('1d'), '2026-12-16');
  assert.equal(start('4w'), '2026-11-19');
  assert.equal(start('6m'), '2026-06-14');
  for (const policy of ['', '30', '0d', 'd', '30D', '1.5d', '-1d', '99999d', '1y'])
    assert.throws(
      () => windowStart(policy, NOW),
      /spec\.backup\.retentionPolicy must be .* as in 30d/,
      policy,
    );
});

test('retention keeps exactly the backups that are needed to restore to any time in the retention window', async () => {
  await fc.assert(
    fc.property(fc.array(fc.nat(20)), fc.nat(20), (times, start) => {
      const backups = backupsAt(times);
      const gone = new Set(expired(backups, new Date(start)));
      const kept = backups.filter((backup) => !gone.has(backup));
      /** Returns the time of the newest backup at or before `moment`. */
      const reach = (from: typeof backups, moment: number) =>
        Math.max(...from.map(({ time }) => time.getTime()).filter((time) => time <= moment));
      for (let moment = start; moment <= 21; moment += 1)
        assert.equal(reach(kept, moment), reach(backups, moment));
      // At most one backup from before the retention window is kept, not counting others of the same time.
      const old = kept.map(({ time }) => time.getTime()).filter((time) => time <= start);
      assert.ok(new Set(old).size <= 1);
    }),
  );
});

test('the newest backup never expires, however old it is', async () => {
  await fc.assert(
    fc.property(fc.array(fc.nat(20), { minLength: 1 }), (times) => {
      const backups = backupsAt(times);
      const gone = expired(backups, NOW);
      assert.ok(gone.length < backups.length);
      assert.ok(gone.every(({ time }) => time.getTime() < Math.max(...times)));
    }),
  );
});
