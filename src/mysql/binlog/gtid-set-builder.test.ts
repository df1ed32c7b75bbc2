import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from '../../../test/support/property.ts';
import { formatGtidSet, parseGtidSet } from '../gtid.ts';
import { GtidSetBuilder } from './gtid-set-builder.ts';

test('GtidSetBuilder yields the set of all added transactions, in whatever order they are added', async () => {
  const A = 'aaaaaaaa-aaaa-4aaa-8aaa-aaaaaaaaaaaa';
  const transaction = fc.tuple(fc.constantFrom(A, `${A}:tag`), fc.integer({ min: 1, max: 40 }));
  await fc.assert(
    fc.property(fc.array(transaction, { maxLength: 60 }), (all) => {
      const growing = new GtidSetBuilder();
      for (const [source, number] of all) growing.add(source, number);
      const text = all.map(([source, number]) => `${source}:${number}`).join();
      assert.equal(formatGtidSet(growing.set), formatGtidSet(parseGtidSet(text)));
    }),
    { numRuns: 1_000 },
  );
});
