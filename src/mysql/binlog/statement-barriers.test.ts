import assert from 'node:assert/strict';
import { mkdtempDisposable, readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { test } from 'node:test';
import { binlogOf, eventOf, transactionOf } from '../../../test/support/binlog.ts';
import { BOUNDARY_EVENTS, HEADER, LENGTH_AT } from './event-format.ts';
import { CHECKSUM_BYTES } from './event-splitter.ts';
import { filterTransactions } from './filter-transactions.ts';
import { StatementBarriers } from './statement-barriers.ts';

function transactionWith(number: number, lastCommitted: number, hasStatement = false): Buffer {
  const plain = transactionOf({ number });
  const length = plain.readUInt32LE(LENGTH_AT);
  const body = plain.subarray(HEADER, length - CHECKSUM_BYTES);
  body.writeUInt8(Number(hasStatement), 0);
  body.writeUInt8(lastCommitted, 26);
  return Buffer.concat([eventOf(BOUNDARY_EVENTS.transaction, body), plain.subarray(length)]);
}

test('only the transaction that follows a statement in the relay log waits for all earlier ones', async () => {
  const [first, statement, last] = [
    transactionWith(1, 7),
    transactionWith(2, 7, true),
    transactionWith(5, 7),
  ];
  const log = Buffer.concat([
    binlogOf(),
    first,
    statement,
    transactionWith(3, 7),
    transactionWith(4, 7),
    last,
  ]);
  await using folder = await mkdtempDisposable(join(tmpdir(), 'barriers-'));
  const path = join(folder.path, 'log');
  const barriers = new StatementBarriers();
  const kept = filterTransactions(Readable.from([log]), ({ number }, event, position) => {
    if (number !== 3) barriers.see(event, position);
    return number !== 3;
  });
  await writeFile(path, kept);
  await barriers.writeTo(path);
  assert.deepEqual(
    await readFile(path),
    Buffer.concat([binlogOf(), first, statement, transactionWith(4, 0), last]),
  );
});
