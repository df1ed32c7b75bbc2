/** Tests which foreign keys of the server are in force at a dump's CREATE TABLE. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DumpReader } from '../parse/classify-statements.ts';
import { ReferringKeys } from './referring-keys.ts';

const CREATE = 'CREATE TABLE IF NOT EXISTS users (id INT);';

async function keysAt(dump: string, { hasParent = true, ignoresCase = false, database = 'shop' } = {}) {
  const child = { database, table: 'cards' };
  const key = { name: 'owner', child, parent: { database: 'shop', table: 'users' }, hasParent, columns: [] };
  const keys = new ReferringKeys({ foreignKeys: [key], ignoresCase });
  const names: string[] = [];
  for await (const statement of new DumpReader('shop').statements([Buffer.from(dump)]))
    names.push(...keys.see(statement).map(({ name }) => name));
  return names;
}

test("an import checks a new table against the server's foreign key while that key's table is still there", async () => {
  for (const [dump, server] of [
    [`DROP TABLE other, \`shop\`.users; ${CREATE}`],
    [`DROP TABLE users; ${CREATE} DROP TABLE cards;`],
    [`DROP DATABASE shop; ${CREATE}`, { database: 'other' }],
    [CREATE, { hasParent: false }],
    ['DROP TABLE Users; CREATE TABLE USERS (id INT);', { ignoresCase: true }],
  ] as const)
    assert.deepEqual(await keysAt(dump, server), ['owner'], dump);
});

test("an import does not check a table against a foreign key that the dump has removed or may have changed, or if the server's table stays", async () => {
  for (const before of [
    '',
    'DROP TABLE Users;',
    'DROP TABLE cards; DROP TABLE users;',
    'DROP DATABASE shop;',
    'ALTER TABLE cards DROP FOREIGN KEY `Owner`; DROP TABLE users;',
    'DROP TABLE users; ALTER TABLE cards MODIFY user_id BIGINT;',
    'CALL drop_keys(); DROP TABLE users;',
  ])
    assert.deepEqual(await keysAt(before + CREATE), [], before);
});
