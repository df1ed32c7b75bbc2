import assert from 'node:assert/strict';
import { test } from 'node:test';
import { aColumn, aStep, ORDERS, ORDERS_USER, PART, USERS } from '../../../test/support/undo-tables.ts';
import type { TableStep } from './changes.ts';
import { listChecks } from './check-constraints.ts';

/** Returns the conflicts for which the rows of one step are checked, and the other tables that are read. */
async function checksOf(step: TableStep): Promise<string[]> {
  const read: string[] = [];
  const live = {
    copy: async () => undefined,
    lookUp: async ({ name }: { name: string }) => `found_${read.push(name)}`,
  };
  const checks = await listChecks(
    { tables: [step.table], foreignKeys: [ORDERS_USER], knowsOrphans: true },
    live,
    [step],
    PART,
  );
  return [...checks.map(({ block }) => `${/conflict = '(\w+)'/.exec(block)?.[1]}`), ...read];
}

test('a row that is put back or gets another reference is checked for its parent', async () => {
  assert.deepEqual(await checksOf(aStep(ORDERS, 'putBack')), ['duplicate', 'noParent', 'users']);
  assert.deepEqual(await checksOf(aStep(ORDERS, 'change')), ['noParent', 'users']);
});

test('a row that is removed is checked for its children', async () => {
  assert.deepEqual(await checksOf(aStep(USERS, 'remove')), ['hasChildren', 'orders']);
});

test('a row is not put back without a value for a column that was added since', async () => {
  assert.deepEqual(await checksOf({ ...aStep(USERS, 'putBack'), unknown: [aColumn('role')] }), [
    'noValue',
    'duplicate',
  ]);
});

test('an update of a column without constraints needs no check', async () => {
  assert.deepEqual(await checksOf(aStep(USERS, 'change')), []);
});
