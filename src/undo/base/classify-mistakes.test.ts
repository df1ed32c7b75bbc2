import assert from 'node:assert/strict';
import { test } from 'node:test';
import { changesOf, UUID } from '../../../test/support/undo-tables.ts';
import type { Change, HistoryEntry } from '../../api/history.ts';
import { classify, reverseOfRename } from './classify-mistakes.ts';

const rows = (table: string, database = 'shop'): Change[] => [{ kind: 'insert', database, table }];
const entriesOf = (transactions: readonly (string | Change[])[]): HistoryEntry[] =>
  transactions.map((one, at) => ({
    gtid: `${UUID}:${at + 1}`,
    time: `${at}`,
    bytes: 1,
    changes: typeof one === 'string' ? changesOf(one) : one,
  }));
const kindsOf = (...transactions: (string | Change[])[]) =>
  classify(entriesOf(transactions))
    .mistakes.map(({ kind }) => kind)
    .join(' ');

test('each statement that removes data has its kind of mistake', () => {
  assert.equal(
    kindsOf(
      rows('t'),
      [],
      'TRUNCATE t',
      'ALTER TABLE t DROP a, DROP INDEX i',
      'DROP TABLE t, u',
      'DROP DATABASE shop',
    ),
    'rows rows truncate dropColumns dropTables dropDatabase',
  );
});

test('all statements of a dump are accepted, and those without an effect are left out', () => {
  assert.equal(
    kindsOf(
      ...[
        'CREATE DATABASE IF NOT EXISTS shop',
        'DROP TABLE IF EXISTS t',
        'CREATE TABLE t (id INT)',
        '/*!40000 ALTER TABLE t DISABLE KEYS */',
        rows('t'),
      ],
      ...[
        'CREATE TRIGGER a BEFORE INSERT ON t FOR EACH ROW DO 0',
        'DROP VIEW IF EXISTS v',
        'CREATE PROCEDURE p () DO 0',
        'ANALYZE TABLE t',
      ],
    ),
    'database dropTables createTable rows alterNewTable storedObject storedObject',
  );
});

test('migrations are accepted for the tables that the mistakes have created, also under a new name', () => {
  assert.equal(
    kindsOf(
      'DROP DATABASE shop',
      'CREATE TABLE t (id INT)',
      'CREATE INDEX i ON t (id)',
      'RENAME TABLE t TO u',
      'ALTER TABLE u DROP a',
      'DROP TABLE u',
    ),
    'dropDatabase createTable alterNewTable alterNewTable alterNewTable dropTables',
  );
});

test('a refusal names the transactions that can be undone without the others', () => {
  for (const [transactions, why, rest] of [
    [[rows('t'), 'CREATE TABLE u (id INT)', rows('t')], 'has CREATE TABLE', '1:3'],
    [
      ['DROP TABLE t', 'CREATE TABLE t (id INT)', 'ALTER TABLE old ADD a INT'],
      'has ALTER TABLE with ADD COLUMN',
      '1-2',
    ],
    [
      ['DROP TABLE t', 'CREATE TABLE t (id INT)', 'ALTER TABLE t EXCHANGE PARTITION p WITH TABLE old'],
      'EXCHANGE PARTITION',
      '1-2',
    ],
    [[rows('user', 'mysql'), rows('t')], 'belongs to MySQL', '2'],
    [['GRANT SELECT ON *.* TO x', rows('t')], 'has GRANT', '2'],
    [[rows('t'), 'RENAME TABLE t TO u'], 'is a rename', '1'],
  ] as const)
    assert.throws(
      () => classify(entriesOf(transactions as never)),
      new RegExp(`${why}.*pass only ${UUID}:${rest}$`),
    );
  assert.throws(
    () => kindsOf('CREATE VIEW v AS SELECT 1'),
    /has CREATE VIEW.*kubectl mysql restore --before/,
  );
});

test("the operator's own transactions are left out with a note, but not one that has also changed other tables", () => {
  const own = rows('enabled_events', 'mysql_operator');
  const { mistakes, notes } = classify(
    entriesOf([own, rows('t'), 'CREATE DATABASE IF NOT EXISTS mysql_operator']),
  );
  assert.deepEqual(
    [mistakes.length, notes],
    [1, [`The undo leaves out the operator's own transactions, ${UUID}:1:3.`]],
  );
  assert.throws(() => kindsOf([...own, ...rows('t')]), /belongs to MySQL or the operator/);
});

test('a GTID that may name two transactions is refused', () => {
  assert.throws(
    () => classify(entriesOf([rows('t')]).map((one) => ({ ...one, isAmbiguous: true }))),
    /may name two.*--at TIME/,
  );
});

test('the reverse of a rename has its steps in the opposite order', () => {
  assert.equal(
    reverseOfRename({ changes: changesOf('RENAME TABLE a TO b, c TO a') }),
    'RENAME TABLE `shop`.`a` TO `shop`.`c`, `shop`.`b` TO `shop`.`a`;',
  );
});
