import assert from 'node:assert/strict';
import { test } from 'node:test';
import { aPiece, HISTORY } from '../../../test/support/log-piece.ts';
import { type FakeStore, serveStore } from '../../dev/fakes/store/index.ts';
import { storeFrom } from '../store/from-env.ts';
import type { Piece } from './index-file.ts';
import { LogCatalogue } from './log-catalogue.ts';
import { nameAt, newPieceName } from './log-names.ts';

const { signal } = new AbortController();
const NOW = new Date('2026-12-18T12:00:00Z');
const HOUR = 3_600_000;
const LATER_HISTORY = '0193a2b4-7c00-7000-8000-000000000002';

const hoursAgo = (hours: number): Date => new Date(NOW.getTime() - hours * HOUR);

/** A bucket with pieces that were written so many hours ago. */
async function aLog(hours: readonly number[] = [], history = HISTORY) {
  const fake = await serveStore();
  const store = storeFrom(fake.env);
  const log = new LogCatalogue(store, { namespace: 'shop', name: 'db' });
  const add = async (begun: Date, fields: Partial<Piece> = {}): Promise<Piece> => {
    const piece = aPiece({ name: newPieceName(begun, undefined), history, ...fields });
    await store.put(log.key(piece), Buffer.from('a binlog'), signal);
    await log.complete(piece, signal);
    return piece;
  };
  const pieces: Piece[] = [];
  for (const ago of hours) pieces.push(await add(hoursAgo(ago)));
  return { fake, store, log, add, pieces, [Symbol.asyncDispose]: () => fake.close() };
}

const lists = ({ requests }: FakeStore): number =>
  requests.filter(({ method, key }) => method === 'GET' && key === '').length;

test('the names of pieces sort by time, also when the clock goes back', () => {
  const first = newPieceName(NOW, undefined);
  assert.match(first, /^20261218T120000000Z-[0-9a-f]{4}$/);
  assert.equal(newPieceName(hoursAgo(1), first).slice(0, -5), '20261218T120000001Z');
  assert.equal(newPieceName(hoursAgo(-1), first).slice(0, -5), nameAt(hoursAgo(-1)));
});

test('the newest piece is found by one list when it is known about when it was written', async () => {
  await using bucket = await aLog([100, 50, 49.5]);
  const newest = await bucket.log.newest(HISTORY, hoursAgo(49), signal);
  assert.deepEqual(newest, bucket.pieces[2]);
  assert.equal(lists(bucket.fake), 1);
});

test('the newest piece is found whatever its age, and not one of another history or cluster', async () => {
  await using bucket = await aLog([2_000, 1_000]);
  await bucket.add(NOW, { history: LATER_HISTORY });
  const beside = new LogCatalogue(bucket.store, { namespace: 'shop', name: 'db-2' });
  await beside.complete(aPiece({ name: newPieceName(NOW, undefined) }), signal);
  assert.deepEqual(await bucket.log.newest(HISTORY, NOW, signal), bucket.pieces[1]);
  assert.equal(await bucket.log.newest('0193a2b4-7c00-7000-8000-000000000000', NOW, signal), undefined);
});

test('what was uploaded without an index is no piece', async () => {
  await using bucket = await aLog([1]);
  await bucket.store.put(
    bucket.log.key(aPiece({ name: newPieceName(NOW, undefined) })),
    Buffer.of(1),
    signal,
  );
  assert.deepEqual(await bucket.log.newest(HISTORY, NOW, signal), bucket.pieces[0]);
  assert.deepEqual(await Array.fromAsync(bucket.log.pieces(HISTORY, new Date(0), signal)), bucket.pieces);
});

test('pieces come in the order of their names, from a moment on', async () => {
  const hours = Array.from({ length: 40 }, (_, index) => 40 - index);
  await using bucket = await aLog(hours);
  const found = await Array.fromAsync(bucket.log.pieces(HISTORY, hoursAgo(30), signal));
  assert.deepEqual(found, bucket.pieces.slice(10));
});

test('an index that cannot be read ends the list with its name', async () => {
  await using bucket = await aLog([3, 2, 1]);
  const damaged = bucket.pieces[1]?.name;
  await bucket.store.put(`shop/db/log/${HISTORY}/${damaged}.json`, Buffer.from('{}'), signal);
  await assert.rejects(
    Array.fromAsync(bucket.log.pieces(HISTORY, new Date(0), signal)),
    new RegExp(`the index of binlog segment ${damaged} is damaged`),
  );
});

test('pruning removes what is older in every history, and what killed functions have left', async () => {
  await using bucket = await aLog([50, 40, 3]);
  const others = [await bucket.add(hoursAgo(45), { history: LATER_HISTORY })];
  others.push(await bucket.add(hoursAgo(2), { history: LATER_HISTORY }));
  const killed = aPiece({ name: newPieceName(hoursAgo(42), undefined), encryption: { key: 'a' } });
  await bucket.store.put(bucket.log.key(killed), Buffer.of(1), signal);
  await bucket.store.put('shop/db/backups/20261216T000000Z-ab12/manifest.json', Buffer.of(1), signal);
  await bucket.log.prune(hoursAgo(30), signal);
  const kept = [bucket.pieces[2], others[1]].flatMap((piece = aPiece()) => {
    const key = bucket.log.key(piece);
    return [key, key.replace('binlog.zst', 'json')];
  });
  assert.deepEqual(
    (await bucket.fake.shelf.names()).toSorted(),
    ['shop/db/backups/20261216T000000Z-ab12/manifest.json', ...kept].toSorted(),
  );
});

test('pruning keeps the newest piece whatever its age: it tells what is archived', async () => {
  await using bucket = await aLog([50, 40]);
  const newest = await bucket.add(hoursAgo(45), { history: LATER_HISTORY });
  // the piece that comes next is still under way
  const next = aPiece({ name: newPieceName(NOW, undefined), history: LATER_HISTORY });
  await bucket.store.put(bucket.log.key(next), Buffer.of(1), signal);
  await bucket.log.prune(hoursAgo(30), signal);
  assert.deepEqual(await bucket.log.newest(LATER_HISTORY, NOW, signal), newest);
  assert.equal((await bucket.fake.shelf.names()).length, 3);
});

test('a pruning that ends at any request leaves no index without its piece', async () => {
  for (let deletes = 0; deletes < 6; deletes += 1) {
    await using bucket = await aLog([50, 40, 35, 1]);
    let left = deletes;
    bucket.fake.fail('forbidden', {
      times: 100,
      when: ({ method }) => {
        if (method === 'DELETE') left -= 1;
        return left < 0;
      },
    });
    await assert.rejects(bucket.log.prune(hoursAgo(30), signal), /AccessDenied/);
    const names = await bucket.fake.shelf.names();
    for (const index of names.filter((name) => name.endsWith('.json')))
      assert.ok(names.includes(index.replace('json', 'binlog.zst')), `after ${deletes}: ${index}`);
  }
});
