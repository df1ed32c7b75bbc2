import { test } from 'node:test';
import { aStep, assertSql, ORDERS, ORDERS_USER, USERS } from '../../../test/support/undo-tables.ts';
import { insertChanges } from './journal.ts';
import { assignParts, linkChains, listWaits } from './parts-sql.ts';

test('the bytes of a change and the order of the parts are those with which earlier releases have divided an undo', () => {
  assertSql(
    [insertChanges(aStep(USERS, 'change'), 'change', '_undo_id BETWEEN 1 AND 9'), assignParts(1)],
    `
    INSERT INTO changes (_undo_id, chain, step, tbl, kind, bytes)
    SELECT _undo_id, _undo_id, 7, 0, 'change', 4 + 4 + 9 + 4 + 4 + 9
    FROM before_users AS old JOIN after_users AS mistaken USING (_undo_id)
    WHERE _undo_id BETWEEN 1 AND 9 AND (NOT (old.score <=> mistaken.score));

    UPDATE (
      SELECT _undo_id, SUM(bytes) OVER (ORDER BY depth, _undo_id DESC ROWS UNBOUNDED PRECEDING) - bytes AS offset
      FROM depths JOIN chains USING (_undo_id)
    ) AS placed STRAIGHT_JOIN chains ON chains._undo_id = placed._undo_id
    SET chains.part = 1 + placed.offset DIV 4194304`,
  );
});

test('the changes of one key are linked into a chain', () => {
  assertSql(
    linkChains(USERS, [aStep(USERS, 'change')]),
    `
    CREATE TEMPORARY TABLE heads (PRIMARY KEY (id)) SELECT _undo_id, id FROM before_users LIMIT 0;

    UPDATE changes STRAIGHT_JOIN after_users AS recorded ON recorded._undo_id = changes._undo_id AND changes.tbl IN (0) AND changes.step BETWEEN 7 AND 7 AND changes.kind IN ('change', 'remove')
      STRAIGHT_JOIN heads ON (heads.id = recorded.id)
    SET changes.chain = heads._undo_id;

    UPDATE changes STRAIGHT_JOIN before_users AS recorded ON recorded._undo_id = changes._undo_id AND changes.tbl IN (0) AND changes.step BETWEEN 7 AND 7 AND changes.kind IN ('putBack')
      STRAIGHT_JOIN heads ON (heads.id = recorded.id)
    SET changes.chain = heads._undo_id;

    REPLACE INTO heads (_undo_id, id)
    SELECT changes.chain, recorded.id FROM changes STRAIGHT_JOIN after_users AS recorded ON recorded._undo_id = changes._undo_id AND changes.tbl IN (0) AND changes.step BETWEEN 7 AND 7 AND changes.kind IN ('remove');

    REPLACE INTO heads (_undo_id, id)
    SELECT changes.chain, recorded.id FROM changes STRAIGHT_JOIN before_users AS recorded ON recorded._undo_id = changes._undo_id AND changes.tbl IN (0) AND changes.step BETWEEN 7 AND 7 AND changes.kind IN ('change', 'putBack');

    DROP TEMPORARY TABLE heads`,
  );
});

test('a child that is put back waits for its parent', () => {
  const [, , parentFirst = ''] = listWaits(
    [aStep(ORDERS, 'putBack', 8), aStep(USERS, 'putBack')],
    [ORDERS_USER],
  );
  assertSql(
    parentFirst,
    `
    INSERT INTO waits SELECT earlier._undo_id, later._undo_id
    FROM (SELECT DISTINCT chains._undo_id, recorded.id FROM changes
      STRAIGHT_JOIN before_users AS recorded ON recorded._undo_id = changes._undo_id
      STRAIGHT_JOIN chains ON chains._undo_id = changes.chain
      STRAIGHT_JOIN before_users AS own_end ON own_end._undo_id = chains.oldest
      LEFT JOIN after_users AS other_end ON other_end._undo_id = chains._undo_id
    WHERE changes.tbl IN (0) AND changes.step BETWEEN 7 AND 7
      AND (other_end._undo_id IS NULL OR NOT ((recorded.id <=> other_end.id)))) AS earlier
      JOIN (SELECT DISTINCT chains._undo_id, recorded.user FROM changes
      STRAIGHT_JOIN before_orders AS recorded ON recorded._undo_id = changes._undo_id
      STRAIGHT_JOIN chains ON chains._undo_id = changes.chain
      STRAIGHT_JOIN before_orders AS own_end ON own_end._undo_id = chains.oldest
      LEFT JOIN after_orders AS other_end ON other_end._undo_id = chains._undo_id
    WHERE changes.tbl IN (1) AND changes.step BETWEEN 8 AND 8
      AND (other_end._undo_id IS NULL OR NOT ((recorded.user <=> other_end.user)))) AS later
      ON (earlier.id = later.user) AND earlier._undo_id <> later._undo_id`,
  );
});
