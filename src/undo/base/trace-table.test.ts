import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ddlOf } from '../../../test/support/undo-tables.ts';
import { traceTable } from './trace-table.ts';

const trace = (...statements: string[]) =>
  traceTable({ schema: 'shop', name: 't' }, '0', ddlOf(...statements));

test('a table is followed through its renames, and not through those of a table that gets its name', () => {
  assert.equal(trace('RENAME TABLE t TO u', 'RENAME TABLE u TO t').table.name, 't');
  assert.equal(
    trace('RENAME TABLE t TO old, new TO t', 'ALTER TABLE old RENAME TO older', 'DROP TABLE t').table.name,
    'older',
  );
  assert.equal(trace('RENAME TABLE T TO u', 'CREATE TABLE IF NOT EXISTS t (id INT)').table.name, 't');
});

test('an undo is refused for a table whose rows a good statement has removed', () => {
  for (const statement of [
    'TRUNCATE t',
    'DROP TABLE x, t',
    'DROP DATABASE shop',
    'ALTER TABLE t DROP PARTITION p',
    'ALTER TABLE x EXCHANGE PARTITION p WITH TABLE t',
  ])
    assert.throws(() => trace(statement), /may no longer have the same rows.*--exclude shop.t/, statement);
});

test('a table ends at a mistake that drops it, whatever happens to its name afterwards', () => {
  const { table, isDropped } = trace(
    '!TRUNCATE t',
    'RENAME TABLE t TO u',
    '!DROP TABLE u',
    'CREATE TABLE u (id INT)',
    'DROP TABLE u',
  );
  assert.deepEqual([table.name, isDropped], ['u', true]);
});

test('columns are followed through renames, and one that was dropped and added again is another one', () => {
  const { nameOf, added } = trace(
    'ALTER TABLE t RENAME COLUMN a TO b, CHANGE B a INT, DROP c',
    'ALTER TABLE t ADD c INT, ADD d INT',
    'ALTER TABLE t CHANGE d e INT',
  );
  assert.deepEqual(['A', 'b', 'c', 'other'].map(nameOf), ['b', 'a', undefined, 'other']);
  assert.deepEqual(
    added.map(({ name, isAltered }) => [name, isAltered]),
    [
      ['c', false],
      ['e', true],
    ],
  );
});

test('a column that a mistake has dropped keeps its name, even if it was added and dropped again', () => {
  assert.equal(
    trace('!ALTER TABLE t DROP a', 'ALTER TABLE t ADD a INT', 'ALTER TABLE t DROP a').nameOf('a'),
    'a',
  );
});
