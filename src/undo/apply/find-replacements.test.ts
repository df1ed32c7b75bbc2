import assert from 'node:assert/strict';
import { test } from 'node:test';
import { aSession, aShape, ddlOf, UUID } from '../../../test/support/undo-tables.ts';
import type { StoredObject } from '../../mysql/copy/read-stored-objects.ts';
import { asideName, findReplacements } from './find-replacements.ts';
import { keepAside } from './new-objects.ts';

/**
 * The first statement drops the table `t`. `creations` has the numbers of the mistakes that have created a
 * table.
 */
function replacements(creations: readonly number[], ...later: string[]): string[] {
  const dropped = {
    shape: aShape('t', []),
    time: '1',
    foreignKeys: [],
    childKeys: [],
    exactDefaults: [],
    triggers: [],
  };
  const recording = { tables: [dropped], creations: new Set(creations.map((number) => `${UUID}:${number}`)) };
  return findReplacements(recording, ddlOf('!DROP TABLE t', ...later)).map(
    ({ table, moves, replaces }) => `${table.name} ${moves ? 'moves' : 'stays'}${replaces ? ' for t' : ''}`,
  );
}

test('an undo moves only the tables that the mistakes have created, and those that have the name of a dropped one', () => {
  const later = [
    'CREATE TABLE t (id INT)',
    '!CREATE TABLE jobs (id INT)',
    'CREATE TABLE good (id INT)',
    '!CREATE TABLE IF NOT EXISTS old (id INT)',
  ];
  assert.deepEqual(replacements([3], ...later), ['t moves for t', 'jobs moves']);
});

test('a new table keeps a name that the user has given it, but not one from a mistaken migration', () => {
  assert.deepEqual(replacements([2], '!CREATE TABLE t (id INT)', 'RENAME TABLE t TO mine'), [
    'mine stays for t',
    't moves for t',
  ]);
  assert.deepEqual(replacements([2], '!CREATE TABLE a (id INT)', '!RENAME TABLE a TO b'), [
    'b moves',
    't moves for t',
  ]);
});

test('long names stay distinct and short enough when they are kept aside', () => {
  const [one = '', other] = ['a', 'b'].map((end) => asideName('_undo_12345678_', `${'é'.repeat(63)}${end}`));
  assert.deepEqual(
    [asideName('_undo_12345678_', 't'), one.length, one === other],
    ['_undo_12345678_new_t', 52, false],
  );
});

test('a new routine is dropped only when an equal copy of it is kept', async () => {
  const routine = (name: string, body: string) =>
    ({
      kind: 'PROCEDURE',
      schema: 'shop',
      name,
      statement: `CREATE PROCEDURE \`${name}\`() ${body}`,
    }) as StoredObject;
  const { db, sent } = aSession();
  for (const body of ['DO 2', 'DO 1'])
    for (const work of keepAside(routine('p', 'DO 1'), routine('kept', body), 'kept')) await work(db);
  assert.deepEqual(sent, ['DROP PROCEDURE `shop`.`p`']);
});
