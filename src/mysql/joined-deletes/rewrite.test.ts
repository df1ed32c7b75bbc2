import assert from 'node:assert/strict';
import { mkdtempDisposable, open, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { binlogOf, eventOf } from '../../../test/support/binlog.ts';
import { readRowEvents } from '../binlog/read-row-events.ts';
import { rowsIn, TABLE_MAP_EVENT } from '../binlog/row-images.ts';
import { CandidateFinder } from './find-candidates.ts';
import { Rewrite } from './rewrite.ts';
import { FLAG, hasFlag, kindOf } from './row-event-flags.ts';

const TYPES: Readonly<Record<string, number>> = { insert: 30, update: 31, delete: 32 };

/**
 * Returns the events of a statement on tables with one TINYINT column and a name of one letter. Each line is
 * a row event, such as `delete c 1 2`, with `!` after the verb if it is unchecked.
 */
function statementOf(lines: readonly string[], flags: number): Buffer {
  const head = (table: string, own = 0) => [table.charCodeAt(0), 0, 0, 0, 0, 0, own, 0];
  const parsed = lines.map((line) => line.split(' '));
  const maps = [...new Set(parsed.map(([, table = '']) => table))].map((table) =>
    eventOf(TABLE_MAP_EVENT, Buffer.from([...head(table), 1, 97, 0, 1, table.charCodeAt(0), 0, 1, 1, 0, 1])),
  );
  const rows = parsed.map(([verb = '', table = '', ...values], index) => {
    const own = flags | (verb.endsWith('!') ? FLAG.unchecked : 0) | Number(index === lines.length - 1);
    const columns = verb.startsWith('update') ? [1, 1, 1] : [1, 1];
    const body = [...head(table, own), 2, 0, ...columns, ...values.flatMap((value) => [0, Number(value)])];
    return eventOf(TYPES[verb.replace('!', '')] ?? 0, Buffer.from(body));
  });
  return Buffer.concat([...maps, ...rows, eventOf(16, Buffer.alloc(8))]);
}

async function* inChunks(file: Buffer): AsyncGenerator<Buffer> {
  for (let at = 0; at < file.length; at += 7) yield file.subarray(at, at + 7);
}

/** Returns the rewritten statement in the notation of `statementOf`, or undefined if it is no candidate. */
async function rewritten(lines: readonly string[], flags = 0) {
  const file = binlogOf({ number: 1 }, { number: 2, event: statementOf(lines, flags) }, { number: 3 });
  const finder = new CandidateFinder();
  await Array.fromAsync(finder.through(inChunks(file)));
  const [candidate] = finder.found;
  if (!candidate) return undefined;
  await using folder = await mkdtempDisposable(join(tmpdir(), 'rewrite-'));
  await writeFile(join(folder.path, 'log'), file);
  await using log = await open(join(folder.path, 'log'));
  const rewrite = new Rewrite(log.fd, candidate);
  const events = await Array.fromAsync(readRowEvents(inChunks(Buffer.concat([...rewrite.file()]))));
  const result = events.map(({ event, map }) => {
    const values = [...rowsIn(event, map)].flatMap(({ before = [], after = [] }) => [...before, ...after]);
    const verb = `${kindOf(event)}${hasFlag(event, FLAG.unchecked) ? '!' : ''}`;
    return [verb, map.table, ...values.map((value) => value?.[0])].join(' ');
  });
  return { result, needsKey: rewrite.precondition.query.includes("'PRI'") };
}

test('deletes from one table and ordinary logged cascades are no candidates for a rewrite', async () => {
  assert.equal(await rewritten(['delete p 1', 'insert a 1', 'delete p 2']), undefined);
  const cascades = ['delete! c 1', 'delete p 1', 'delete! c 2', 'delete p 2'];
  assert.equal(await rewritten(cascades, FLAG.loggedCascades), undefined);
});

test('without logged cascades, each row is deleted unchecked before it is inserted and deleted again', async () => {
  assert.deepEqual((await rewritten(['delete p 1', 'insert a 7', 'delete c 1 2']))?.result, [
    ...['delete! p 1', 'delete! c 1 2'],
    ...['insert! p 1', 'delete p 1', 'insert a 7', 'insert! c 1 2', 'delete c 1 2'],
  ]);
});

for (const [title, lines, result, needsKey] of [
  [
    'only the repeated delete is dropped, and equal rows of the cascade stay',
    ['delete! c 1 1', 'delete p 1', 'delete c 1 5'],
    ['delete! c 1 1', 'delete p 1', 'delete c 5'],
    false,
  ],
  [
    'a row is deleted with the values that the cascade has given it',
    ['update! c 1 0', 'delete p 1', 'delete c 1'],
    ['update! c 1 0', 'delete p 1', 'delete c 0'],
    false,
  ],
  [
    'a row that was inserted again is deleted again',
    ['delete! c 1', 'delete p 1', 'insert c 1', 'delete c 1'],
    ['delete! c 1', 'delete p 1', 'insert c 1', 'delete c 1'],
    false,
  ],
  [
    'a repeated delete that no cascade explains is dropped only in a table with a key',
    ['delete! c 1', 'delete p 1', 'delete c 2', 'delete p 2', 'delete c 2'],
    ['delete! c 1', 'delete p 1', 'delete c 2', 'delete p 2'],
    true,
  ],
] as const)
  test(`with logged cascades, ${title}`, async () => {
    assert.deepEqual(await rewritten(lines, FLAG.loggedCascades), { result, needsKey });
  });
