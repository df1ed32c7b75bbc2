import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from '../../../test/support/property.ts';
import { RowPackets } from '../../mysql/copy/intercept-row-packets.ts';
import { LoadDataEncoder, type MakeRecoder } from './encode-load-data-input.ts';
import { exactDoubles } from './preserve-json-doubles.ts';
import { asUcs2 } from './utf8-surrogates.ts';

function packet(payload: readonly number[], sequence: number): Buffer {
  const header = Buffer.from([0, 0, 0, sequence]);
  header.writeUIntLE(payload.length, 0, 3);
  return Buffer.concat([header, Buffer.from(payload)]);
}

function encoded(value: Uint8Array | null): number[] {
  if (!value) return [0xfb];
  const { length } = value;
  return [...(length < 251 ? [length] : [0xfc, length & 0xff, length >> 8]), ...value];
}

const EOF = [0xfe, 0, 0, 2, 0];
const HEAD = [[2], [3, 100, 101, 102], [3, 100, 101, 102], EOF];

/**
 * Feeds a MySQL result set to the LOAD DATA encoder in pieces of `size` bytes. Returns the encoded file, and
 * the packets that are passed on to the MySQL driver.
 */
function convert(rows: (Uint8Array | null)[][], size: number, recoder?: MakeRecoder, last = EOF) {
  const answer = Buffer.concat(
    [...HEAD, ...rows.map((row) => row.flatMap(encoded)), last].map((payload, at) => packet(payload, at + 1)),
  );
  const pieces: Buffer[] = [];
  const passed: Buffer[] = [];
  const file = new LoadDataEncoder([recoder, undefined], (piece) => pieces.push(piece));
  const packets = new RowPackets(file, { execute: (data) => passed.push(data) });
  for (let at = 0; at < answer.length; at += size) packets.execute(answer.subarray(at, at + size));
  file.flush();
  return { text: Buffer.concat(pieces).toString('latin1'), driver: Buffer.concat(passed), rows: file.rows };
}

test("a migration copy converts the source's result rows to escaped LOAD DATA input without passing them to the MySQL driver, however the response is chunked", async () => {
  const value = fc.option(fc.uint8Array({ maxLength: 300, size: 'max' }));
  const field = (bytes: Uint8Array | null) =>
    bytes
      ? Buffer.from(bytes)
          .toString('latin1')
          .replace(/[\\\t\n]/g, '\\$&')
      : '\\N';
  await fc.assert(
    fc.property(
      fc.array(fc.tuple(value, value), { maxLength: 4 }),
      fc.integer({ min: 1, max: 400 }),
      fc.constantFrom(EOF, [0xff, 0x84, 5, 63]),
      (rows, size, last) =>
        assert.deepEqual(convert(rows, size, undefined, last), {
          text: rows.map((row) => `${row.map(field).join('\t')}\n`).join(''),
          driver: Buffer.concat([...HEAD, last].map((payload, at) => packet(payload, at + 1))),
          rows: rows.length,
        }),
    ),
    { numRuns: 40 },
  );
});

test('the LOAD DATA encoder emits a large value in pieces of at most 64 KiB before all of it has arrived', () => {
  const sizes: number[] = [];
  const file = new LoadDataEncoder([undefined], ({ length }) => sizes.push(length));
  const start = Buffer.concat([Buffer.from([0xfe, 0, 0, 0, 0x40, 0, 0, 0, 0]), Buffer.alloc(200_000, '\\')]);
  file.write(start, 0, start.length);
  assert.ok(sizes.length >= 5 && Math.max(...sizes) <= 65_536, `${sizes}`);
  assert.equal(file.rows, 0);
});

const recoded = (value: Buffer, recoder: MakeRecoder): string =>
  convert([[value, null]], 3, recoder).text.slice(0, -4);

test("a migration copy rewrites only those numbers in a JSON value that MySQL's JSON parser might misread, such as 0.9999999999999999", () => {
  const kept = '{"0.9999999999999999": [19.90, -0.0, true, false, 18446744073709551615, "1e5"]}';
  assert.equal(recoded(Buffer.from(kept), exactDoubles), kept);
  const spelled = recoded(Buffer.from('-0.9999999999999999'), exactDoubles);
  assert.match(spelled, /^-\d+e-\d+$/);
  assert.equal(Number(spelled), -0.9999999999999999);
});

test("a migration copy preserves lone surrogate code points when it recodes a column's text from UTF-8 to UCS-2", () => {
  const text = recoded(Buffer.from('61c3a9eda0bd', 'hex'), asUcs2);
  assert.equal(Buffer.from(text, 'latin1').toString('hex'), '006100e9d83d');
});
