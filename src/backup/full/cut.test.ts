import assert from 'node:assert/strict';
import { buffer } from 'node:stream/consumers';
import { test } from 'node:test';
import fc from '../../../test/support/property.ts';
import { cut } from './cut.ts';

test('pieces are as long as they may be, and together they are the stream, whatever its chunks', async () => {
  await fc.assert(
    fc.asyncProperty(
      fc.array(fc.uint8Array({ maxLength: 20 }), { maxLength: 20 }),
      fc.integer({ min: 1, max: 50 }),
      async (chunks, size) => {
        const pieces: Buffer[] = [];
        for await (const piece of cut(from(chunks), size)) pieces.push(await buffer(piece));
        assert.deepEqual(Buffer.concat(pieces), Buffer.concat(chunks));
        assert.ok(pieces.slice(0, -1).every((piece) => piece.length === size));
        assert.ok((pieces.at(-1)?.length ?? 1) > 0 && (pieces.at(-1)?.length ?? 1) <= size);
      },
    ),
  );
});

test('whoever stops in the middle ends the stream', async () => {
  let ended = false;
  async function* endless() {
    try {
      for (;;) yield Buffer.from('more');
    } finally {
      ended = true;
    }
  }
  for await (const piece of cut(endless(), 10)) {
    assert.equal(String(await buffer(piece)), 'moremoremo');
    break;
  }
  assert.ok(ended);
});

async function* from(chunks: readonly Uint8Array[]) {
  yield* chunks;
}
