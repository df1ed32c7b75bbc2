import { test } from 'node:test';
import { assertSql, ORDERS, ORDERS_USER, PART, USERS } from '../../../test/support/undo-tables.ts';
import { ConstraintStatements } from './constraint-sql.ts';

const [users, orders] = [new ConstraintStatements(USERS, PART), new ConstraintStatements(ORDERS, PART)];
const key = { ...ORDERS_USER, number: 0 };

test('a row that gets a taken unique value is blocked, and returns to its live values', () => {
  assertSql(
    [users.blockDuplicates([{ name: 'score' }]), ...users.restoreBlocked()],
    `
    UPDATE changes STRAIGHT_JOIN (
    SELECT DISTINCT merged._undo_row FROM merged_users AS merged LEFT JOIN live_users AS live ON live._undo_row = merged._undo_row
      STRAIGHT_JOIN merged_users AS rival ON (rival.score = merged.score) AND rival._undo_row <> merged._undo_row
    WHERE (live._undo_row IS NULL OR NOT ((merged.score <=> live.score))) AND (rival._undo_row > 0 OR merged._undo_row BETWEEN rival._undo_row AND 0)
    ) AS violating ON violating._undo_row = changes._undo_row
    SET changes.state = 'blocked', changes.conflict = 'duplicate', changes.foreign_key = NULL
    WHERE changes.tbl = 0 AND changes.part BETWEEN 1 AND 1 AND changes.state = 'reverted';

    DELETE merged FROM (SELECT DISTINCT changes._undo_row FROM changes
    WHERE changes.tbl = 0 AND changes.part BETWEEN 1 AND 1 AND changes.state = 'blocked' AND changes.conflict NOT IN ('changed', 'deleted')) AS blocked STRAIGHT_JOIN merged_users AS merged ON merged._undo_row = blocked._undo_row;

    INSERT INTO merged_users (_undo_row, id, score)
    SELECT live._undo_row, live.id, live.score
    FROM (SELECT DISTINCT changes._undo_row FROM changes
    WHERE changes.tbl = 0 AND changes.part BETWEEN 1 AND 1 AND changes.state = 'blocked' AND changes.conflict NOT IN ('changed', 'deleted')) AS blocked STRAIGHT_JOIN live_users AS live ON live._undo_row = blocked._undo_row`,
  );
});

test('a row is blocked if its parent is missing, unless it was an orphan before the mistake', () => {
  assertSql(
    [orders.newValues(['user']).select, orders.blockOrphans(key, 'found_users')],
    `
    SELECT DISTINCT merged.user FROM merged_orders AS merged LEFT JOIN live_orders AS live ON live._undo_row = merged._undo_row
    WHERE (live._undo_row IS NULL OR NOT ((merged.user <=> live.user)));

    UPDATE changes STRAIGHT_JOIN (
    SELECT DISTINCT merged._undo_row FROM merged_orders AS merged LEFT JOIN live_orders AS live ON live._undo_row = merged._undo_row
    WHERE (live._undo_row IS NULL OR NOT ((merged.user <=> live.user))) AND (merged.user IS NOT NULL)
      AND NOT EXISTS (SELECT 1 FROM found_users AS parent WHERE (parent.id = merged.user))
      AND merged._undo_row NOT IN (
        SELECT orphan._undo_row FROM changes
          STRAIGHT_JOIN orphans ON orphans._undo_id = changes._undo_id AND orphans.columns = 'user'
          STRAIGHT_JOIN before_orders AS old ON old._undo_id = changes._undo_id
          STRAIGHT_JOIN merged_orders AS orphan ON orphan._undo_row = changes._undo_row AND ((orphan.user <=> old.user))
        WHERE changes.tbl = 1 AND changes.part BETWEEN 1 AND 1)
    ) AS violating ON violating._undo_row = changes._undo_row
    SET changes.state = 'blocked', changes.conflict = 'noParent', changes.foreign_key = 0
    WHERE changes.tbl = 1 AND changes.part BETWEEN 1 AND 1 AND changes.state = 'reverted'`,
  );
});

test('a row is blocked if its own parent could not get its key back', () => {
  assertSql(
    orders.blockChildrenOfBlocked(key, USERS),
    `
    UPDATE changes STRAIGHT_JOIN (
    SELECT DISTINCT merged._undo_row FROM changes
      STRAIGHT_JOIN before_orders AS old ON old._undo_id = changes._undo_id
      STRAIGHT_JOIN before_users AS parent ON (parent.id = old.user)
      STRAIGHT_JOIN changes AS parent_change ON parent_change._undo_id = parent._undo_id
        AND (parent_change.state = 'blocked' OR (FIND_IN_SET(0, parent_change.columns)))
      STRAIGHT_JOIN merged_orders AS merged ON merged._undo_row = changes._undo_row
      LEFT JOIN live_orders AS live ON live._undo_row = changes._undo_row
      LEFT JOIN after_users AS mistaken_parent ON mistaken_parent._undo_id = parent._undo_id
    WHERE changes.tbl = 1 AND changes.part BETWEEN 1 AND 1
      AND ((merged.user <=> old.user)) AND (live._undo_row IS NULL OR NOT ((merged.user <=> live.user)))
      AND (mistaken_parent._undo_id IS NULL OR NOT ((mistaken_parent.id <=> parent.id)))
      AND (parent_change.step >= changes.step
        OR EXISTS (SELECT 1 FROM orphans WHERE orphans._undo_id = changes._undo_id AND orphans.columns = 'user'))
    ) AS violating ON violating._undo_row = changes._undo_row
    SET changes.state = 'blocked', changes.conflict = 'noParent', changes.foreign_key = 0
    WHERE changes.tbl = 1 AND changes.part BETWEEN 1 AND 1 AND changes.state = 'reverted'`,
  );
});

test('a row is not removed while a child refers to it', () => {
  assertSql(
    [users.lostValues(['id']).select, users.blockParents(key, 'found_orders')],
    `
    SELECT DISTINCT live.id FROM live_users AS live LEFT JOIN merged_users AS merged ON merged._undo_row = live._undo_row
    WHERE (merged._undo_row IS NULL OR NOT ((merged.id <=> live.id)));

    UPDATE changes STRAIGHT_JOIN (
    SELECT DISTINCT live._undo_row FROM live_users AS live LEFT JOIN merged_users AS merged ON merged._undo_row = live._undo_row
      STRAIGHT_JOIN found_orders AS child ON (child.user = live.id)
    WHERE (merged._undo_row IS NULL OR NOT ((merged.id <=> live.id)))
    ) AS violating ON violating._undo_row = changes._undo_row
    SET changes.state = 'blocked', changes.conflict = 'hasChildren', changes.foreign_key = 0
    WHERE changes.tbl = 0 AND changes.part BETWEEN 1 AND 1 AND changes.state = 'reverted'`,
  );
});
