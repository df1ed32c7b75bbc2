import assert from 'node:assert/strict';
import { buffer } from 'node:stream/consumers';
import { test } from 'node:test';
import fc from '../../../test/support/property.ts';
import { eventsIn, Refused } from './parse-binlog-dump-response.ts';

const MOST = 2 ** 24 - 1;

/** Splits one payload into packets, as a server sends them. */
function framed(answer: Buffer): Buffer {
  const packets: Buffer[] = [];
  for (let at = 0; ; at += MOST) {
    const part = answer.subarray(at, at + MOST);
    const frame = Buffer.alloc(4);
    frame.writeUIntLE(part.length, 0, 3);
    packets.push(frame, part);
    if (part.length < MOST) return Buffer.concat(packets);
  }
}

const answerOf = (event: Uint8Array) => framed(Buffer.concat([Buffer.of(0), event]));
const END = framed(Buffer.of(0xfe, 0, 0, 2, 0));

async function* cut(bytes: Buffer, size: number): AsyncGenerator<Buffer> {
  for (let at = 0; at < bytes.length; at += size) yield Buffer.from(bytes.subarray(at, at + size));
}

const read = (bytes: Buffer, size: number): Promise<Buffer> => buffer(eventsIn(cut(bytes, size)));

test('binlog events are extracted from the packets of a dump response, however the stream is divided', async () => {
  const event = fc.uint8Array({ minLength: 1, maxLength: 60 });
  await fc.assert(
    fc.property(fc.array(event), fc.integer({ min: 1, max: 200 }), async (events, size) => {
      const answers = Buffer.concat([...events.map(answerOf), END]);
      assert.deepEqual(await read(answers, size), Buffer.concat(events));
    }),
  );
});

test('a binlog event that fills a 16 MiB packet is joined with the next packet, even when that is empty', async () => {
  for (const length of [MOST - 2, MOST - 1, MOST, 2 * MOST - 1, 2 * MOST + 5]) {
    const events = [Buffer.alloc(length, 'one'), Buffer.from('two')];
    const answers = Buffer.concat([...events.map(answerOf), END]);
    assert.ok((await read(answers, 65_536)).equals(Buffer.concat(events)), `${length}`);
  }
});

test('a server error in a binlog dump is thrown with its error number, after the events that preceded it', async () => {
  const refusal = Buffer.concat([Buffer.of(0xff, 0xd4, 0x04), Buffer.from('#HY000it is gone')]);
  const answers = Buffer.concat([answerOf(Buffer.from('one')), framed(refusal)]);
  for (const size of [1, 1_000]) {
    const events = eventsIn(cut(answers, size));
    const seen: Buffer[] = [];
    const reading = (async () => {
      for await (const event of events) seen.push(event);
    })();
    await assert.rejects(reading, (error) => {
      assert.ok(error instanceof Refused);
      assert.deepEqual([error.errno, error.message], [1236, 'it is gone']);
      return true;
    });
    assert.equal(Buffer.concat(seen).toString(), 'one');
  }
});

test("reading a member's binlog fails when the connection closes before the end-of-log packet", async () => {
  const answers = Buffer.concat([answerOf(Buffer.from('one')), END]);
  for (const left of [0, 3, 6, answers.length - 1])
    await assert.rejects(read(answers.subarray(0, left), 1_000), /was cut/);
});
