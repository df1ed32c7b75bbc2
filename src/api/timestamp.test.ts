import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from '../../test/support/property.ts';
import { microsOf, microTimestamp } from './timestamp.ts';

test('a timestamp with microseconds survives formatting and parsing, and sorts as text in time order', async () => {
  const moments = fc.integer({ min: 0, max: Date.UTC(2200, 0) * 1_000 });
  await fc.assert(
    fc.property(moments, moments, (one, other) => {
      assert.equal(microsOf(microTimestamp(one)), one);
      assert.equal(one < other, microTimestamp(one) < microTimestamp(other));
    }),
  );
  assert.equal(microTimestamp(1_797_571_260_000_456), '2026-12-18T05:21:00.000456Z');
});

test('a timestamp may have any time zone and any number of fractional digits, but is rejected without a zone', () => {
  const moment = 1_797_571_260_120_000;
  for (const text of [
    '2026-12-18T05:21:00.12Z',
    '2026-12-18T07:21:00.1200009+02:00',
    '2026-12-18t05:21:00.12z',
  ])
    assert.equal(microsOf(text), moment, text);
  for (const text of ['', 'yesterday', '2026-12-18', '2026-12-18T05:21:00', '2026-13-18T05:21:00Z'])
    assert.equal(microsOf(text), undefined, text);
});
