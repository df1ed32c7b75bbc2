import assert from 'node:assert/strict';
import { test } from 'node:test';
import { aColumn, aShape, assertSql, ORDERS_USER } from '../../../test/support/undo-tables.ts';
import type { StoredObject } from '../../mysql/copy/read-stored-objects.ts';
import type { TableShape } from '../base/table-shape.ts';
import { freeName, NewTables } from './new-tables.ts';

const KEY = 'CONSTRAINT `orders_user` FOREIGN KEY (`user`) REFERENCES `users` (`id`)';
const [users, orders] = [aShape('users', []), aShape('orders', [aColumn('user')], [KEY])];

/** Returns the new tables after a dump of one table, which now has the shape `now`. */
function afterDumpOf(shape: TableShape, now = shape, triggers: readonly StoredObject[] = []): NewTables {
  const replaces = { shape, time: '1', foreignKeys: [], childKeys: [], exactDefaults: [], triggers: [] };
  const present = [
    { table: shape, firstName: shape, createdAt: '2', replaces, moves: true, shape: now, triggers },
  ];
  return new NewTables({ prefix: '_undo_', dropped: [replaces], present, foreignKeys: [ORDERS_USER] });
}

test('a table that is kept aside loses its keys to live tables and its triggers, and the plan shows a trigger that no old table has', () => {
  const tables = afterDumpOf(orders, orders, [
    { schema: 'shop', name: 'audit', statement: 'CREATE TRIGGER audit' } as StoredObject,
  ]);
  assertSql(
    [...tables.releaseConstraints(), ...tables.dropTriggers()],
    `ALTER TABLE shop.orders DROP FOREIGN KEY orders_user, ALGORITHM = INPLACE, LOCK = NONE;
    DROP TRIGGER IF EXISTS shop.audit`,
  );
  assert.match(tables.notes.join(), /trigger shop.audit .* CREATE TRIGGER audit/);
});

test('a live child is pointed at the old parent before that gets its name', () => {
  assertSql(
    `${afterDumpOf(users).returnToOldParents(orders, new Map(), () => ({ schema: 'shop', name: '_undo_0' }))}`,
    `ALTER TABLE shop.orders DROP FOREIGN KEY orders_user,
      ADD CONSTRAINT ${freeName('_undo_', 'orders_user')} FOREIGN KEY (user) REFERENCES shop._undo_0 (id), ALGORITHM = INPLACE, LOCK = NONE`,
  );
});

test('an undo is refused before any change if a live child no longer fits the old parent', () => {
  assert.throws(
    () => afterDumpOf(users, { ...users, columns: [aColumn('id', 'bigint')] }),
    /no old table has those columns.*DROP FOREIGN KEY `orders_user`/,
  );
});
