import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { HistoryQuery } from '../../api/history.ts';
import { matches, parseQuery } from './query.ts';
import { withParents } from './read-catalog.ts';

/** Each line has a child, its parent, and the rules for a delete and an update. */
const KEYS = [
  'shop.items,shop.Orders,CASCADE,NO ACTION',
  'shop.Orders,crm.users,CASCADE,CASCADE',
  'crm.users,crm.users,CASCADE,RESTRICT',
  'shop.items,shop.coupons,SET NULL,RESTRICT',
  'shop.coupons,shop.campaigns,SET NULL,RESTRICT',
  'shop.items,shop.products,RESTRICT,CASCADE',
].map((line) => {
  const [childSchema, child, parentSchema, parent, onDelete, onUpdate] = line.split(/[.,]/);
  return { childSchema, child, parentSchema, parent, onDelete, onUpdate } as Record<string, string>;
});
const MEMBER = { rows: async () => KEYS };
const FAILING = { rows: () => Promise.reject(new Error('no answer in time')) };

/** Returns the changes of tables other than `items` that the search matches, and its notes. */
async function search(filters: Partial<HistoryQuery>, members = [MEMBER]) {
  const notes: string[] = [];
  const asked = parseQuery(JSON.stringify({ limit: 1, tables: ['items'], ...filters }));
  const query = await withParents(asked, members, (text) => notes.push(text));
  const found = ['shop.orders', 'crm.users', 'shop.users', 'shop.coupons', 'shop.campaigns', 'shop.products']
    .map((name) => name.split('.') as [string, string])
    .flatMap(([database, table]) =>
      (['insert', 'delete', 'update'] as const).map((kind) => ({ kind, database, table })),
    )
    .filter((change) => matches(query, { bytes: 1, changes: [change] }))
    .map(({ kind, database, table }) => `${kind} ${database}.${table}`);
  return { found, notes: notes.join('\n') };
}

test('a history search for a table includes only those changes of its parents that can cascade into it, through several foreign keys, other databases and a cycle, and a note names them', async () => {
  const { found, notes } = await search({ database: 'shop' });
  assert.deepEqual(found, [
    'delete shop.orders',
    'delete crm.users',
    'delete shop.coupons',
    'update shop.products',
  ]);
  for (const text of ['deletes of shop.Orders', 'deletes of crm.users', 'updates of shop.products'])
    assert.ok(notes.includes(text), notes);
});

test("a history search by kind includes a parent's delete that sets a column to NULL both as a delete and as an update", async () => {
  assert.deepEqual((await search({ kinds: ['update'] })).found, [
    'delete shop.coupons',
    'update shop.products',
  ]);
  assert.deepEqual((await search({ kinds: ['delete'] })).found, [
    'delete shop.orders',
    'delete crm.users',
    'delete shop.coupons',
  ]);
  assert.deepEqual(await search({ kinds: ['insert', 'ddl'] }, []), { found: [], notes: '' });
});

test('a history search reads the foreign keys from the next member if one fails, and says that parents were not included if none answers', async () => {
  assert.deepEqual(await search({}, [FAILING, MEMBER]), await search({}));
  assert.match((await search({}, [FAILING])).notes, /parent tables were not included.*no answer in time/);
  assert.match((await search({}, [])).notes, /parent tables were not included/);
});
