import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from '../../../test/support/property.ts';
import { newestBefore } from './plan.ts';

const HOUR = 3_600_000;

/** Generates backup runs that last up to a day and may overlap. Their times are hours since 1970. */
const runs = fc.array(fc.record({ start: fc.nat(200), hours: fc.nat(24) }), { maxLength: 12 }).map((all) =>
  all
    .sort((a, b) => a.start - b.start)
    .map(({ start, hours }) => ({
      started: new Date(start * HOUR),
      time: new Date((start + hours) * HOUR).toISOString(),
      gtidExecuted: '',
    })),
);

test('a restore finds the newest backup that ended by the target time, even when backup runs overlap', async () => {
  await fc.assert(
    fc.property(runs, fc.option(fc.nat(230), { nil: undefined }), async (all, hour) => {
      const until = hour === undefined ? Number.POSITIVE_INFINITY : hour * HOUR;
      const found = await newestBefore({ until: until * 1_000 }, all, async (run) => run);
      const best = all
        .map(({ time }) => time)
        .filter((time) => Date.parse(time) <= until)
        .sort()
        .at(-1);
      assert.equal(found?.time, best);
    }),
    { numRuns: 500 },
  );
});

test('a point-in-time restore reads at most three manifests to choose its backup among 1,000 daily ones', async () => {
  const daily = Array.from({ length: 1_000 }, (_, day) => ({
    started: new Date(day * 24 * HOUR),
    time: new Date((day * 24 + 1) * HOUR).toISOString(),
    gtidExecuted: '',
  }));
  let read = 0;
  const found = await newestBefore({ until: 500 * 24 * HOUR * 1_000 }, daily, async (run) => {
    read += 1;
    return run;
  });
  assert.equal(found, daily[499]);
  assert.ok(read <= 3, `${read}`);
});
