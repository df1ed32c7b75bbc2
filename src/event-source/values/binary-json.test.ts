import assert from 'node:assert/strict';
import { test } from 'node:test';
import { jsonText } from './binary-json.ts';

test('a JSON value whose offsets overlap or form a cycle is refused, instead of growing without end', () => {
  const arrayOfTwoAt = (offset: number) => [2, 0, 0, 0, 2, offset, 0, 2, offset, 0];
  const doubling = Array.from({ length: 60 }, () => arrayOfTwoAt(10)).flat();
  for (const bytes of [
    [2, ...arrayOfTwoAt(0)],
    [2, ...doubling, 0, 0, 0, 0],
  ])
    assert.throws(() => jsonText(Buffer.from(bytes)), /damaged/);
});
