import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Change, HistoryQuery } from '../../api/history.ts';
import { matches, parseQuery } from './query.ts';

const passes = (query: Partial<HistoryQuery>, ...changes: Change[]) =>
  matches(parseQuery(JSON.stringify({ limit: 1, ...query })), { bytes: 100, changes });
const ORDERS = { database: 'shop', tables: ['orders'] };
const INSERT: Change = { kind: 'insert', database: 'shop', table: 'orders' };

test('the table filter of a binlog history search matches every change that may have affected the table, such as a DROP DATABASE or a change whose table is unknown', () => {
  const changes: Change[] = [
    INSERT,
    { kind: 'ddl', verb: 'DROP TABLE', database: 'Shop', table: 'ORDERS' },
    { kind: 'ddl', verb: 'DROP DATABASE', database: 'shop' },
    { kind: 'ddl', verb: 'DROP VIEW', database: 'shop', object: 'orders' },
    { kind: 'ddl', verb: 'DROP TRIGGER', database: 'shop', object: 'audit' },
    { kind: 'other', verb: 'XA COMMIT' },
    { kind: 'delete' },
  ];
  assert.deepEqual(
    changes.filter((change) => !passes(ORDERS, change)),
    [],
  );
  assert.ok(passes({ ...ORDERS, kinds: ['delete'] }, { kind: 'other' }));
});

test('the table filter of a binlog history search rejects changes that are known to affect only other objects', () => {
  const changes: Change[] = [
    { ...INSERT, table: 'items' },
    { kind: 'ddl', verb: 'DROP DATABASE', database: 'blog' },
    { kind: 'ddl', verb: 'DROP PROCEDURE', database: 'shop', object: 'bill' },
    { kind: 'ddl', verb: 'CREATE USER' },
    { kind: 'other', verb: 'XA PREPARE' },
  ];
  assert.deepEqual(
    changes.filter((change) => passes(ORDERS, change)),
    [],
  );
});

test('a binlog history search matches a transaction only if one of its changes passes all filters together, and a size equal to minBytes passes', () => {
  assert.ok(!passes({ ...ORDERS, kinds: ['delete'] }, INSERT, { ...INSERT, kind: 'delete', table: 'items' }));
  assert.deepEqual(
    [100, 101].map((minBytes) => passes({ minBytes }, INSERT)),
    [true, false],
  );
});

test("a binlog history search omits empty transactions, and omits those that change only the operator's database mysql_operator unless the query names it", () => {
  const own = { ...INSERT, database: 'mysql_operator' };
  assert.ok(!passes({}) && !passes({}, own));
  assert.ok(passes({}, own, INSERT) && passes({ database: own.database }, own));
});

test('a binlog history search for deletes also finds TRUNCATE of a table or a partition, but no other DDL', () => {
  const ddl = [
    { verb: 'TRUNCATE TABLE' },
    { verb: 'ALTER TABLE', alterations: ['TRUNCATE PARTITION'] },
    { verb: 'ALTER TABLE', alterations: ['ADD INDEX'] },
  ];
  assert.deepEqual(
    ddl.map((one) => passes({ kinds: ['delete'] }, { ...INSERT, kind: 'ddl', ...one })),
    [true, true, false],
  );
});

test('an invalid history query is refused with the field to correct', () => {
  assert.throws(() => parseQuery(undefined), /must be JSON like/);
  assert.throws(() => passes({ limit: 10_001 }), /limit .* from 1 to 10000/);
  assert.throws(() => passes({ limit: 1.5 }), /limit/);
  assert.throws(() => passes({ since: 'yesterday' }), /since .* a time like/);
  assert.throws(() => parseQuery('{"limit":1,"table":"a"}'), /unknown field "table"/);
});
