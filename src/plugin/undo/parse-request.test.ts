import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseRequest } from './parse-request.ts';

const UUID = '3e11fa47-71ca-11e1-9e33-c80aa9429562';

test('`kubectl mysql undo` makes the same request of GTIDs and sets in any order and case', () => {
  const args = [`${UUID}:9`, `${UUID.toUpperCase()}:5-7,\n${UUID}:8`, `${UUID}:2 ${UUID}:5`];
  assert.deepEqual(parseRequest(args, []), { gtids: `${UUID}:2:5-9`, excluded: [] });
});

test('`kubectl mysql undo` refuses missing, malformed, ambiguous and too many GTIDs, each with its reason', () => {
  for (const [args, why] of [
    [[], /name the transactions/],
    [[`${UUID}:5`, ''], /"" is no GTID/],
    [[`${UUID}:1 2`], /"2" is no GTID/],
    [[`${UUID}:9007199254740993`], /is no GTID/],
    [[`${UUID}:5*`], /used for two transactions.*--at/],
    [[`${UUID}:1-10000`, `${UUID}:20000`], /at most 10000 transactions, not 10001/],
  ] as const)
    assert.throws(() => parseRequest(args, []), why);
  assert.equal(parseRequest([`${UUID}:1-10000`], []).gtids, `${UUID}:1-10000`);
});

test('`kubectl mysql undo --exclude` takes a database and a table, with backquotes around a name that has a dot', () => {
  assert.deepEqual(parseRequest([`${UUID}:5`], ['shop.audit log', '`a.b`.`c``d`']).excluded, [
    { database: 'shop', table: 'audit log' },
    { database: 'a.b', table: 'c`d' },
  ]);
  for (const text of ['orders', 'a.b.c', 'shop.', '`a.b`', 'a.`b', '``.b'])
    assert.throws(() => parseRequest([`${UUID}:5`], [text]), /takes DATABASE.TABLE/);
});
