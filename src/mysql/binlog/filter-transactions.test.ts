import assert from 'node:assert/strict';
import { buffer } from 'node:stream/consumers';
import { test } from 'node:test';
import { binlogOf, SOURCE, WRITTEN_AT } from '../../../test/support/binlog.ts';
import fc from '../../../test/support/property.ts';
import { filterTransactions } from './filter-transactions.ts';
import type { Transaction } from './gtid-event.ts';

function sieved(file: Buffer, size: number, keep: (transaction: Transaction) => boolean): Promise<Buffer> {
  const chunks = async function* () {
    for (let at = 0; at < file.length; at += size) yield file.subarray(at, at + size);
  };
  return buffer(filterTransactions(chunks(), keep));
}

test('the binlog filter removes exactly the rejected transactions, however the file is divided into chunks', async () => {
  const transaction = fc.record({
    number: fc.integer({ min: 1, max: 200 }),
    rows: fc.integer({ min: 0, max: 300 }),
    kept: fc.boolean(),
  });
  await fc.assert(
    fc.property(fc.array(transaction), fc.integer({ min: 1, max: 999 }), async (all, size) => {
      const fates = all.values();
      const left = await sieved(binlogOf(...all), size, () => fates.next().value?.kept ?? assert.fail());
      assert.deepEqual(left, binlogOf(...all.filter(({ kept }) => kept)));
    }),
  );
});

test("the binlog filter passes each transaction's GTID, commit time and origin server to its predicate", async () => {
  const seen: Transaction[] = [];
  const file = binlogOf({ number: 7, origin: 3 }, { number: 2 ** 40, committedAt: WRITTEN_AT - 1 });
  await sieved(file, 100, (transaction) => seen.push(transaction) > 0);
  assert.deepEqual(seen, [
    { source: SOURCE, number: 7, committedAt: WRITTEN_AT + 7, origin: 3 },
    { source: SOURCE, number: 2 ** 40, committedAt: WRITTEN_AT - 1, origin: 1 },
  ]);
});

test('the binlog filter fails on input that is not a binlog file, or is truncated or damaged', async () => {
  const all = () => true;
  const file = binlogOf({ number: 1 });
  for (const size of [1, 1_000]) {
    await assert.rejects(sieved(Buffer.alloc(0), size, all), /no binlog file/);
    await assert.rejects(sieved(file.subarray(0, 3), size, all), /no binlog file/);
    await assert.rejects(sieved(file.subarray(1), size, all), /no binlog file/);
    await assert.rejects(sieved(file.subarray(0, -1), size, all), /ends within an event/);
    await assert.rejects(sieved(Buffer.concat([file, Buffer.alloc(19)]), size, all), /damaged/);
  }
});
