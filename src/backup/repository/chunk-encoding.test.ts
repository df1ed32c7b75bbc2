import assert from 'node:assert/strict';
import { buffer } from 'node:stream/consumers';
import { test } from 'node:test';
import { zstdDecompressSync } from 'node:zlib';
import fc from '../../../test/support/property.ts';
import { decodeChunk, encodeChunk, SizeAndHashMeter } from './chunk-encoding.ts';
import { keyFrom } from './encryption.ts';

const KEY = keyFrom(Buffer.from('a key for tests'));
const keys = fc.constantFrom(undefined, KEY);
const contents = fc.uint8Array({ maxLength: 5_000 });

/** Yields the bytes in pieces of `size`. */
async function* chunksOf(bytes: Uint8Array, size = 1_000) {
  for (let at = 0; at < bytes.length; at += size) yield bytes.subarray(at, at + size);
}

async function stored(plain: Uint8Array, key: typeof KEY | undefined) {
  const meter = new SizeAndHashMeter();
  const bytes = await buffer(meter.through(encodeChunk(chunksOf(plain), key)));
  return { bytes, expected: { key: 'data-00001.tar.zst', ...meter.result() } };
}

test('a backup chunk decodes to its original bytes, encrypted or not, however the download is divided', async () => {
  await fc.assert(
    fc.property(contents, keys, fc.integer({ min: 1, max: 100 }), async (plain, key, size) => {
      const { bytes, expected } = await stored(plain, key);
      assert.deepEqual(await buffer(decodeChunk(chunksOf(bytes, size), expected, key)), Buffer.from(plain));
    }),
    { numRuns: 50 },
  );
});

test('decoding a backup chunk fails if the stored object was altered, truncated or extended', async () => {
  const plain = Buffer.from('some rows '.repeat(1_000));
  for (const key of [undefined, KEY]) {
    const { bytes, expected } = await stored(plain, key);
    await fc.assert(
      fc.property(fc.nat(bytes.length - 1), async (at) => {
        const flipped = Buffer.from(bytes);
        flipped[at] = (flipped[at] ?? 0) ^ 1;
        for (const damaged of [flipped, bytes.subarray(0, at), Buffer.concat([bytes, bytes.subarray(at)])])
          await assert.rejects(buffer(decodeChunk(chunksOf(damaged), expected, key)));
      }),
      { numRuns: 50 },
    );
  }
});

test('an unencrypted backup chunk is plain zstd, and an encrypted one is not and gets a fresh nonce', async () => {
  const plain = Buffer.from('some rows '.repeat(1_000));
  assert.deepEqual(zstdDecompressSync((await stored(plain, undefined)).bytes), plain);
  const one = await stored(plain, KEY);
  const other = await stored(plain, KEY);
  assert.throws(() => zstdDecompressSync(one.bytes));
  // Reusing a nonce would break the security of AES-GCM.
  assert.notDeepEqual(one.bytes.subarray(0, 12), other.bytes.subarray(0, 12));
});

test('encoding a backup chunk fails with the error of its source stream', async () => {
  async function* broken() {
    yield Buffer.from('some');
    throw new Error('the disk is gone');
  }
  for (const key of [undefined, KEY])
    await assert.rejects(buffer(encodeChunk(broken(), key)), /the disk is gone/);
});
