import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseGtidSet } from '../gtid.ts';
import { clonesToJoin } from './clone-status-and-threshold.ts';

const GROUP = '3e11fa47-71ca-51e1-9e33-c80aa9429562';
const clones = (joiner: string, transactions: number) =>
  clonesToJoin(parseGtidSet(joiner), [{ executed: `${GROUP}:1-${transactions}` }], GROUP);

test('a member with an empty volume replays a short history, and is cloned instead of replaying a long one', () => {
  assert.deepEqual([clones('', 9_999), clones('', 10_000), clones('', 80_000)], [false, true, true]);
});

test('a member that has data keeps them however many transactions it lacks', () => {
  assert.deepEqual([clones(`${GROUP}:1`, 100_001), clones(`${GROUP}:1`, 1e9)], [false, false]);
});
