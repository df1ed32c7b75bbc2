import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { test } from 'node:test';
import { inspect } from 'node:util';
import { zstdCompressSync } from 'node:zlib';
import { binlogOf, eventOf, queryOf } from '../../../test/support/binlog.ts';
import fc from '../../../test/support/property.ts';
import { changeText, summariesOf } from '../../../test/support/summaries.ts';
import { ID_BIT } from '../group/catch-up-state.ts';
import { LENGTH_AT, MAGIC, SERVER_ID_AT, STATEMENT_EVENTS } from './event-format.ts';
import { PAYLOAD_EVENT } from './payload-event.ts';
import { summarizeTransactions } from './summarize-transactions.ts';

/** Returns the events of an insert into `a.t`: BEGIN, Rows_query, two table maps, the rows and the commit. */
const insertOf = (bytes: number, table = 't'): Buffer[] => [
  queryOf('BEGIN'),
  eventOf(29, Buffer.from("\0INSERT INTO t VALUES ('secret')")),
  eventOf(19, Buffer.from(`\x01\0\0\0\0\0\0\0\x01a\0\x01${table}\0`)),
  eventOf(19, Buffer.from('\x02\0\0\0\0\0\0\0\x01a\0\x01u\0')),
  eventOf(30, Buffer.concat([Buffer.from('\x01\0\0\0\0\0'), Buffer.alloc(bytes, 'secret')])),
  eventOf(16, Buffer.alloc(8)),
];

function withoutChecksum(event: Buffer): Buffer {
  event.writeUInt32LE(event.length - 4, LENGTH_AT);
  return event.subarray(0, -4);
}

const frameOf = (events: Buffer[]): Buffer => zstdCompressSync(Buffer.concat(events.map(withoutChecksum)));
const payloadOf = (frame: Buffer): Buffer =>
  eventOf(PAYLOAD_EVENT, Buffer.concat([Buffer.from([2, 1, 0, 0]), frame]));
const fileOf = (...events: Buffer[]): Buffer =>
  binlogOf(...events.map((event, index) => ({ number: index + 1, event })));
const changesIn = async (...chunks: Buffer[]) =>
  (await summariesOf(chunks)).map(({ changes }) => changes.map(changeText).join());

const EVENTS = [
  Buffer.concat(insertOf(1100)),
  payloadOf(frameOf(insertOf(300_000))),
  payloadOf(frameOf(insertOf(6))),
  queryOf("CREATE USER secret IDENTIFIED BY 'secret'"),
  Buffer.concat([queryOf('BEGIN'), queryOf('COMMIT')]),
  eventOf(STATEMENT_EVENTS.incident, Buffer.from('\x01\0\x06secret')),
  eventOf(99, Buffer.from('secret')),
];
const FILE = fileOf(...EVENTS);
const CHANGES = ['insert a.t', 'insert a.t', 'insert a.t', 'ddl CREATE USER', '', 'other INCIDENT', 'other'];

test("the summaries of a binlog's transactions do not depend on the size of the chunks in which it is read", async () => {
  for (const size of [1, 2, 19, 100, FILE.length]) {
    const chunks = Array.from({ length: Math.ceil(FILE.length / size) }, (_, index) =>
      FILE.subarray(index * size, (index + 1) * size),
    );
    assert.deepEqual(await changesIn(...chunks), CHANGES);
  }
});

test('a transaction summary names the new table when the binlog reuses a table ID', async () => {
  const file = fileOf(...['t', 'v'].map((table) => Buffer.concat(insertOf(6, table))));
  assert.deepEqual(await changesIn(file), ['insert a.t', 'insert a.v']);
});

test("a primary's own transactions have their session, even in a file that it began during a catch-up", async () => {
  const hasSession = async (serverId: number) => {
    const file = fileOf(Buffer.concat(insertOf(6)));
    file.writeUInt32LE(serverId, MAGIC.length + SERVER_ID_AT);
    return (await summariesOf([file]))[0]?.session !== undefined;
  };
  assert.deepEqual(await Promise.all([1, ID_BIT + 1, 2].map(hasSession)), [true, true, false]);
});

test('summarizing a binlog file fails when the file ends in the middle of a transaction', async () => {
  const ends = EVENTS.map((_, count) => fileOf(...EVENTS.slice(0, count)).length);
  for (let end = fileOf().length; end < FILE.length; end += 1) {
    const changes = changesIn(FILE.subarray(0, end));
    if (ends.includes(end)) assert.deepEqual(await changes, CHANGES.slice(0, ends.indexOf(end)));
    else await assert.rejects(changes, /ends within/);
  }
  await assert.rejects(changesIn(Buffer.from('text')), /no binlog file/);
});

test('summarizing a binlog fails on any damaged byte of a transaction, with an error that quotes no data', () =>
  fc.assert(
    fc.property(
      fc.integer({ min: fileOf().length, max: FILE.length - 1 }),
      fc.integer({ min: 1, max: 255 }),
      (at, bits) => {
        const file = Buffer.from(FILE);
        file.writeUInt8(file.readUInt8(at) ^ bits, at);
        return assert.rejects(changesIn(file), (error) => !/secret/i.test(inspect(error)));
      },
    ),
    { numRuns: 1000 },
  ));

test('summarizing a binlog fails on a compressed transaction that is truncated or is not zstd', async () => {
  await assert.rejects(changesIn(fileOf(payloadOf(Buffer.from('secret')))), /cannot be decompressed/);
  await assert.rejects(changesIn(fileOf(payloadOf(frameOf(insertOf(6)).subarray(0, -5)))), /ends within/);
});

test('summarizing a binlog does not decode the transactions that the caller skips', async () => {
  const calls: string[] = [];
  await summarizeTransactions(
    Readable.from([fileOf(queryOf('TRUNCATE t'), payloadOf(Buffer.from('secret')), queryOf('TRUNCATE u'))]),
    ({ changes }) => calls.push(...changes.map(({ table = '' }) => table)),
    ({ number }) => {
      calls.push(`${number}`);
      return number !== 2;
    },
  );
  assert.deepEqual(calls, ['1', 't', '2', '3', 'u']);
});

test('a history search reads only the beginning of a binlog statement of several megabytes to summarize it', async () => {
  const file = fileOf(queryOf(`INSERT INTO t VALUES ('${"\\'".repeat(2_000_000)}')`));
  assert.deepEqual(await changesIn(file), ['insert INSERT app.t,update INSERT app.t,other']);
});
