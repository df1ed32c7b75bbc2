import assert from 'node:assert/strict';
import { buffer } from 'node:stream/consumers';
import { test } from 'node:test';
import fc from '../../../test/support/property.ts';
import { splitStream } from './split-stream.ts';

test('splitting a backup stream into chunks loses no byte and fills every chunk but the last, however the input is divided', async () => {
  await fc.assert(
    fc.property(
      fc.array(fc.uint8Array({ maxLength: 20 }), { maxLength: 20 }),
      fc.integer({ min: 1, max: 50 }),
      async (chunks, size) => {
        const parts: Buffer[] = [];
        for await (const chunk of splitStream(from(chunks), size)) parts.push(await buffer(chunk));
        assert.deepEqual(Buffer.concat(parts), Buffer.concat(chunks));
        assert.ok(parts.slice(0, -1).every((chunk) => chunk.length === size));
        assert.ok((parts.at(-1)?.length ?? 1) > 0 && (parts.at(-1)?.length ?? 1) <= size);
      },
    ),
  );
});

test('splitStream closes its source when the consumer stops early', async () => {
  let ended = false;
  async function* endless() {
    try {
      for (;;) yield Buffer.from('more');
    } finally {
      ended = true;
    }
  }
  for await (const chunk of splitStream(endless(), 10)) {
    assert.equal(String(await buffer(chunk)), 'moremoremo');
    break;
  }
  assert.ok(ended);
});

async function* from(chunks: readonly Uint8Array[]) {
  yield* chunks;
}
