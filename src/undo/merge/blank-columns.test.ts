import assert from 'node:assert/strict';
import { test } from 'node:test';
import { aColumn, aShape, aStep, ORDERS_USER, tablesOf } from '../../../test/support/undo-tables.ts';
import { namesOf, type TableShape } from '../base/table-shape.ts';
import { findBlankColumns } from './blank-columns.ts';
import type { ChangeKind } from './changes.ts';

const TEXTS = ['note', 'code', 'user', 'status'].map((name) => aColumn(name, 'varchar(20)'));
const SHAPE = aShape('orders', [aColumn('total'), aColumn('items', 'json'), ...TEXTS]);
const uniqueOn = (name: string) => ({ uniques: [SHAPE.key, [{ name }]] });

/** An update changes the column `status`. */
function blankIn(kinds: readonly ChangeKind[], more: Partial<TableShape> = {}): string[] {
  const table = tablesOf({ ...SHAPE, ...uniqueOn('code'), ...more });
  const steps = kinds.map((kind) => aStep(table, kind));
  return namesOf(findBlankColumns(table, steps, [ORDERS_USER]));
}

test('the undo of an update does not read long columns that are unchanged and in no key', () => {
  assert.deepEqual(blankIn(['change']), ['items', 'note']);
});

test('an undo reads whole rows if it may insert or delete one, or an expression may need a column', () => {
  assert.deepEqual(blankIn(['change', 'putBack']), []);
  assert.deepEqual(blankIn(['change', 'remove']), []);
  assert.deepEqual(blankIn(['change'], uniqueOn('status')), []);
  assert.deepEqual(blankIn(['change'], { checks: ["(`note` <> '')"] }), []);
  const generated = { ...aColumn('length'), generated: 'virtual' as const };
  assert.deepEqual(blankIn(['change'], { columns: [generated, ...SHAPE.columns] }), []);
});
