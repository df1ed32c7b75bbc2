/** Damages the transactions of a real binary log at random, and feeds them to a source's decoder. */
import assert from 'node:assert/strict';
import { crc32 } from 'node:zlib';
import type { SourceSettings } from '../../../../src/api/source.ts';
import { EventBuilder } from '../../../../src/event-source/build-events.ts';
import { RowDecoder, rowsOf } from '../../../../src/event-source/decode-rows.ts';
import { committedChanges } from '../../../../src/event-source/log/committed-changes.ts';
import { HiddenColumns } from '../../../../src/event-source/log/hidden-columns.ts';
import { Selection } from '../../../../src/event-source/log/selection.ts';
import {
  BOUNDARY_EVENTS,
  isTransaction,
  LENGTH_AT,
  TYPE_AT,
  typeOf,
} from '../../../../src/mysql/binlog/event-format.ts';
import { streamBinlogEvents } from '../../../../src/mysql/binlog/stream-events-from-member.ts';
import type { GtidSet } from '../../../../src/mysql/gtid.ts';
import type { Random } from '../../../support/random.ts';
import { ACCESS } from '../group.ts';
import type { Pod } from '../pod.ts';

const ROUNDS = Number(process.env.FUZZ_ROUNDS ?? 1_500);
const ORIGIN = { subject: 'app.t', time: '', json: '{}' };
const MAX_TRANSACTION_BYTES = 16_384;
/** No event of such a transaction comes near this size, however it is damaged. */
const MAX_OUTPUT_CHARS = 64 * 2 ** 20;

async function eventsAfter(pod: Pod, have: GtidSet): Promise<Buffer[]> {
  const target = {
    name: 'db',
    host: '127.0.0.1',
    port: pod.port,
    ...ACCESS.operator,
    certificates: ACCESS.certificates,
    connectTimeout: 20_000,
  };
  const log = Buffer.concat(
    await Array.fromAsync(streamBinlogEvents(target, have, AbortSignal.timeout(60_000))),
  );
  const events: Buffer[] = [];
  for (let at = 0; at < log.length; at += events.at(-1)?.length ?? 0)
    events.push(log.subarray(at, at + log.readUInt32LE(at + LENGTH_AT)));
  return events;
}

/** Returns the data of the events in a stream, each checked to be JSON. Throws if it cannot be decoded. */
async function decode(stream: Buffer, settings: SourceSettings): Promise<string[]> {
  const selection = new Selection(settings, false);
  const names = new Map(
    Array.from({ length: 400 }, (_, id) => [id, ['utf8mb4', 'binary', 'utf16', 'latin1'][id % 4] ?? '']),
  );
  const builder = new EventBuilder(settings);
  const decoder = new RowDecoder({
    names,
    convert: async (bytes) => bytes.toString('latin1'),
  });
  const rules = new HiddenColumns({ exclusions: settings }).rulesFor();
  const found: string[] = [];
  let chars = 0;
  const chunks = (async function* () {
    yield stream;
  })();
  let hasEnded = false;
  for await (const step of committedChanges(chunks, selection)) {
    if (step.is === 'obstacle') throw new Error(step.why);
    hasEnded ||= step.is === 'end';
    const events = step.is === 'ddl' ? [builder.ofDdl('id', ORIGIN, step)] : [];
    if (step.is === 'rows')
      for (const row of rowsOf(step))
        events.push(builder.ofRow('id', 'update', ORIGIN, await decoder.decode(step, row, rules)));
    for (const { body: text } of events) {
      chars += text.length;
      assert.ok(chars < MAX_OUTPUT_CHARS, 'the decoder has no end');
      assert.doesNotThrow(() => JSON.parse(text), text);
      found.push(text);
    }
  }
  if (!hasEnded) throw new Error('the transaction has not ended');
  return found;
}

/**
 * Checks that damage which a checksum shows gives an error, and that other damage gives an error or valid
 * JSON of a bounded size.
 */
export async function fuzzDecoder(
  pod: Pod,
  have: GtidSet,
  settings: SourceSettings,
  random: Random,
): Promise<void> {
  const events = await eventsAfter(pod, have);
  const format = events.find((event) => typeOf(event) === BOUNDARY_EVENTS.format) ?? assert.fail();
  const transactions: Buffer[][] = [];
  for (const event of events)
    if (isTransaction(event)) transactions.push([event]);
    else if (!Object.values<number | undefined>(BOUNDARY_EVENTS).includes(typeOf(event)))
      transactions.at(-1)?.push(event);
  const small = transactions.filter((own) => Buffer.concat(own).length < MAX_TRANSACTION_BYTES);
  // An event of an unknown type is passed over if it has the flag for that, and is damage otherwise.
  const unknown = (flags: number) => {
    const event = Buffer.alloc(30);
    event.writeUInt8(200, TYPE_AT);
    event.writeUInt32LE(event.length, LENGTH_AT);
    event.writeUInt16LE(flags, 17);
    event.writeUInt32LE(crc32(event.subarray(0, -4)), event.length - 4);
    return decode(Buffer.concat([format, event, ...(small[0] ?? [])]), settings);
  };
  await unknown(0x80);
  await assert.rejects(unknown(0), /damaged/);
  const outcomes = { refused: 0, decoded: 0 };
  for (let round = 0; round < ROUNDS; round += 1) {
    const own = random.pick(small).map((event) => Buffer.from(event));
    const victim = random.pick([...own, ...own.filter(({ length }) => length > 100)]);
    const at = random.below(victim.length);
    victim[at] = ((victim[at] ?? 0) + random.pick([1, 128, 255, 1 + random.below(255)])) % 256;
    const hasChecksum = random.chance(0.85);
    if (hasChecksum) victim.writeUInt32LE(crc32(victim.subarray(0, -4)), victim.length - 4);
    const outcome = await decode(Buffer.concat([format, ...own]), settings).then(
      () => 'decoded' as const,
      (error: unknown) =>
        error instanceof assert.AssertionError ? Promise.reject(error) : ('refused' as const),
    );
    assert.ok(hasChecksum || outcome === 'refused', `round ${round} has missed a wrong checksum`);
    outcomes[outcome] += 1;
  }
  assert.ok(outcomes.refused > 0 && outcomes.decoded > 0, JSON.stringify(outcomes));
}
