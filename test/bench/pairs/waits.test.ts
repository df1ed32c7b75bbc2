import assert from 'node:assert/strict';
import { test } from 'node:test';
import { waitsOf } from './waits.ts';

test('the time before the end of the faults counts only for the whole round', () => {
  assert.deepEqual(waitsOf([0, 28_000, 28_100], 20_000), { firstWrite: 8, longestAfter: 8, longest: 28 });
});

test('a write that slips through does not hide the wait after it', () => {
  assert.deepEqual(waitsOf([0, 1_100, 41_100], 1_000), { firstWrite: 0.1, longestAfter: 40, longest: 40 });
});

test('without a write after the faults there is no figure', () => {
  assert.throws(() => waitsOf([0, 500], 1_000), /no write/);
});
