import assert from 'node:assert/strict';
import { test } from 'node:test';
import { countWithNoun } from './count-with-noun.ts';

test('a noun is singular only after a count of one', () => {
  assert.deepEqual(
    [0, 1, 2].map((count) => countWithNoun(count, 'member')),
    ['0 members', '1 member', '2 members'],
  );
});
