import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { type Activity, STALL_SECONDS, watchForStall } from './watch-for-stall.ts';

const MINUTES_PER_WEEK = 7 * 24 * 60;

/** Returns the minute in which a process with this activity is ended, or undefined if it runs for a week. */
function endedAt(t: TestContext, activityAt: (minute: number) => Activity | undefined): number | undefined {
  t.mock.timers.enable({ apis: ['setInterval'] });
  using _timers = { [Symbol.dispose]: () => t.mock.timers.reset() };
  let minute = 0;
  let ended: number | undefined;
  const end = (): void => {
    ended = minute;
  };
  using _watch = watchForStall(STALL_SECONDS, end, () => activityAt(minute));
  while (ended === undefined && ++minute <= MINUTES_PER_WEEK) t.mock.timers.tick(60_000);
  return ended;
}

test('a step that moves as little data as the slowest accepted download, or that only computes, is never ended', (t) => {
  const downloading = (minute: number) => ({ bytes: minute * 64 * 1_024, cpuSeconds: 0 });
  const computing = (minute: number) => ({ bytes: 0, cpuSeconds: minute * 3 });
  assert.deepEqual([endedAt(t, downloading), endedAt(t, computing)], [undefined, undefined]);
});

test('a step that only logs its progress is ended half an hour after its last work', (t) => {
  const hanging = (minute: number) => ({
    bytes: Math.min(minute, 100) * 1e9 + minute * 1_000,
    cpuSeconds: minute * 0.1,
  });
  assert.equal(endedAt(t, hanging), 130);
});

test('a step whose activity cannot be read is not ended', (t) => {
  const unknown = () => undefined;
  assert.equal(endedAt(t, unknown), undefined);
});
