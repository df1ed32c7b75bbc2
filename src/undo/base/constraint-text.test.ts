import assert from 'node:assert/strict';
import { test } from 'node:test';
import { aColumn, aShape, assertSql } from '../../../test/support/undo-tables.ts';
import {
  constraintsOf,
  parentIn,
  replaceConstraints,
  selectViolations,
  withParent,
} from './constraint-text.ts';

const KEY = 'CONSTRAINT `a``b` FOREIGN KEY (`user`) REFERENCES `users` (`id`) ON DELETE CASCADE';
const [UNIQUE, CHECK] = ['UNIQUE KEY `one` (`user`,`id`)', 'CONSTRAINT `positive` CHECK ((`user` > 0))'];
const orders = aShape('orders', [aColumn('user')], [UNIQUE, 'KEY `by_user` (`user`)', KEY, CHECK]);

test('constraints get other names without a new index, and without a copy of the table', () => {
  const pairs = constraintsOf(orders).map((old, at) => [old, { ...old, name: `free_${at}` }] as const);
  assertSql(
    replaceConstraints(orders, pairs),
    `
    ALTER TABLE shop.orders RENAME INDEX by_user TO by_user, DROP FOREIGN KEY ab, ADD CONSTRAINT free_0 FOREIGN KEY (user) REFERENCES users (id) ON DELETE CASCADE, DROP CHECK positive, ADD CONSTRAINT free_1 CHECK ((user > 0)) NOT ENFORCED, ALGORITHM = INPLACE, LOCK = NONE`,
  );
});

test('a foreign key keeps its actions when it gets another parent', () => {
  const moved = withParent(KEY, { schema: 'x', name: '$& REFERENCES y' }, ['code']);
  assert.equal(
    moved,
    'CONSTRAINT `a``b` FOREIGN KEY (`user`) REFERENCES `x`.`$& REFERENCES y` (`code`) ON DELETE CASCADE',
  );
  assert.deepEqual(
    [parentIn(KEY, 'shop'), parentIn(moved, 'shop').schema],
    [{ schema: 'shop', name: 'users' }, 'x'],
  );
});

test('each kind of constraint has a query for the rows that violate it', () => {
  assertSql(
    [KEY, UNIQUE, CHECK].map((line) => `${selectViolations(orders, line)}`),
    `
    SELECT * FROM shop.orders AS child WHERE (child.user IS NOT NULL) AND NOT EXISTS (SELECT 1 FROM shop.users AS parent WHERE (parent.id = child.user));

    SELECT user, id FROM shop.orders AS child WHERE (user IS NOT NULL AND id IS NOT NULL) GROUP BY user, id HAVING COUNT(*) > 1;

    SELECT * FROM shop.orders AS child WHERE ((user > 0)) IS FALSE`,
  );
  assert.equal(selectViolations(orders, 'KEY `by_user` (`user`)'), undefined);
});
