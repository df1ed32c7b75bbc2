import { test } from 'node:test';
import { assertSql, ORDERS, ORDERS_USER, USERS } from '../../../test/support/undo-tables.ts';
import { formerParents } from './hold-parents.ts';
import { encodeListed, listChanged, listChildless } from './send-sql.ts';

test('an update is encoded from the live and the merged row', () => {
  assertSql(
    [listChanged(USERS), ...encodeListed(USERS, { kind: 'update', first: 1, last: 9 })],
    `
    INSERT INTO different (_undo_row, is_deleted, is_inserted)
    SELECT live._undo_row, merged._undo_row IS NULL, FALSE FROM live_users AS live
      LEFT JOIN merged_users AS merged ON merged._undo_row = live._undo_row
    WHERE merged._undo_row IS NULL OR NOT ((live.id <=> merged.id) AND (live.score <=> merged.score));

    INSERT INTO encoder_users (id, score)
    SELECT live.id, live.score FROM different
      STRAIGHT_JOIN live_users AS live ON live._undo_row = different._undo_row
    WHERE NOT (different.is_deleted OR different.is_inserted) AND different.place BETWEEN 1 AND 9 ORDER BY different.place;

    INSERT INTO encoder_users (id, score)
    SELECT merged.id, merged.score FROM different
      STRAIGHT_JOIN merged_users AS merged ON merged._undo_row = different._undo_row
    WHERE NOT (different.is_deleted OR different.is_inserted) AND different.place BETWEEN 1 AND 9 ORDER BY different.place`,
  );
});

test('a row is deleted with foreign key checks only if no row refers to it, so that nothing cascades', () => {
  assertSql(
    listChildless(USERS, [ORDERS_USER], [USERS, ORDERS]),
    `
    INSERT INTO different (_undo_row, is_deleted, is_inserted)
    SELECT live._undo_row, TRUE, FALSE FROM live_users AS live
    WHERE NOT EXISTS (SELECT 1 FROM merged_users AS merged WHERE merged._undo_row = live._undo_row) AND (NOT EXISTS (SELECT 1 FROM live_orders AS child WHERE (child.user = live.id)))`,
  );
});

test('the former parents of changed rows are locked, except those that the undo has locked itself', () => {
  assertSql(
    formerParents(ORDERS, ORDERS_USER, USERS, 5).select,
    `
    SELECT DISTINCT live.user FROM live_orders AS live
      LEFT JOIN merged_orders AS merged ON merged._undo_row = live._undo_row
    WHERE (merged._undo_row IS NULL OR NOT ((live.id <=> merged.id) AND (live.user <=> merged.user)))
      AND (NOT EXISTS (SELECT 1 FROM live_users AS parent WHERE (parent.id = live.user) AND parent._undo_row <= 5)
      AND NOT EXISTS (SELECT 1 FROM merged_users AS parent WHERE (parent.id = live.user) AND parent._undo_row <= 5))`,
  );
});
