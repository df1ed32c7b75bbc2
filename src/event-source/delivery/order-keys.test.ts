import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodedRow, RowEncoder } from '../values/row-encoder.ts';
import { orderKeysOf } from './order-keys.ts';

/**
 * Returns the keys of a change of a table whose only column is hidden, and is its key unless `key` is empty.
 */
function keysOf(before: unknown, after: unknown, isCollated: boolean, key = [0]) {
  const column = { name: 'k', encoder: () => String, isCollated, isJson: false };
  const encoder = new RowEncoder({ columns: [column], key }, () => true);
  const [old, now] = [before, after].map((value) => (value ? [JSON.stringify(value)] : undefined));
  return orderKeysOf(decodedRow(encoder, old, now), !old || !now);
}

test("an event waits for its row's old and new key, even if that is hidden, and runs alone without a key", () => {
  assert.deepEqual(keysOf(1, 1, false), ['{"k":1}']);
  assert.deepEqual(keysOf(1, 2, false), ['{"k":2}', '{"k":1}']);
  assert.equal(keysOf(1, 1, false, []), undefined);
});

test('text keys that a collation may take for equal are kept in order', () => {
  assert.deepEqual(keysOf('Ab ', undefined, true), keysOf(undefined, 'aB', true));
  assert.notDeepEqual(keysOf('A', undefined, false), keysOf(undefined, 'a', false));
  for (const [before, after] of [
    [undefined, 'é'],
    ['é', undefined],
    ['e', 'é'],
    [undefined, 'a\0'],
  ])
    assert.equal(keysOf(before, after, true), undefined);
  assert.deepEqual(keysOf('é', 'é', true), ['{"k":"é"}']);
});
