import { test } from 'node:test';
import { aStep, assertSql, PART, USERS } from '../../../test/support/undo-tables.ts';
import { revertStep } from './revert-sql.ts';

test('an update is reverted only in the columns that still have the value of the mistake', () => {
  assertSql(
    revertStep(aStep(USERS, 'change'), PART, true),
    `
    UPDATE changes
      STRAIGHT_JOIN after_users AS mistaken ON mistaken._undo_id = changes._undo_id
      STRAIGHT_JOIN before_users AS old ON old._undo_id = changes._undo_id
      LEFT JOIN merged_users AS merged ON (merged.id = mistaken.id) AND merged._undo_displaced IS NULL
    SET changes._undo_row = merged._undo_row,
      changes.state = CASE WHEN merged._undo_row IS NULL THEN 'blocked' WHEN ((NOT (old.score <=> mistaken.score) AND (merged.score <=> mistaken.score))) THEN 'reverted' ELSE 'done' END,
      changes.conflict = CASE WHEN merged._undo_row IS NULL THEN 'deleted' WHEN ((NOT (old.score <=> mistaken.score) AND NOT (merged.score <=> mistaken.score) AND NOT (merged.score <=> old.score))) THEN 'changed' END,
      changes.columns = CONCAT_WS(',', IF((NOT (old.score <=> mistaken.score) AND NOT (merged.score <=> mistaken.score) AND NOT (merged.score <=> old.score)), 1, NULL)),
      changes.old_again = IF(merged._undo_row IS NULL, NULL, CONCAT_WS(',', IF((NOT (old.score <=> mistaken.score) AND (merged.score <=> old.score)), 1, NULL)))
    WHERE changes.tbl = 0 AND changes.step = 7 AND changes.part BETWEEN 1 AND 1 AND changes.kind = 'change';

    UPDATE changes
      STRAIGHT_JOIN merged_users AS merged ON merged._undo_row = changes._undo_row
      STRAIGHT_JOIN before_users AS old ON old._undo_id = changes._undo_id
      STRAIGHT_JOIN after_users AS mistaken ON mistaken._undo_id = changes._undo_id
    SET merged.score = IF((NOT (old.score <=> mistaken.score) AND (merged.score <=> mistaken.score)), old.score, merged.score)
    WHERE changes.tbl = 0 AND changes.step = 7 AND changes.part BETWEEN 1 AND 1 AND changes.kind = 'change' AND changes.state = 'reverted'`,
  );
});

test('an inserted row is removed only if it is as the mistake has left it', () => {
  assertSql(
    revertStep(aStep(USERS, 'remove'), PART, true),
    `
    UPDATE changes
      STRAIGHT_JOIN after_users AS mistaken ON mistaken._undo_id = changes._undo_id
      LEFT JOIN merged_users AS merged ON (merged.id = mistaken.id) AND merged._undo_displaced IS NULL
    SET changes._undo_row = merged._undo_row,
      changes.state = CASE WHEN merged._undo_row IS NULL THEN 'done' WHEN ((merged.id <=> mistaken.id) AND (merged.score <=> mistaken.score)) THEN 'reverted' ELSE 'blocked' END,
      changes.conflict = IF(merged._undo_row IS NULL OR ((merged.id <=> mistaken.id) AND (merged.score <=> mistaken.score)), NULL, 'changed'),
      changes.columns = CONCAT_WS(',', IF(NOT (merged.id <=> mistaken.id), 0, NULL), IF(NOT (merged.score <=> mistaken.score), 1, NULL))
    WHERE changes.tbl = 0 AND changes.step = 7 AND changes.part BETWEEN 1 AND 1 AND changes.kind = 'remove';

    DELETE merged FROM changes
      STRAIGHT_JOIN merged_users AS merged ON merged._undo_row = changes._undo_row
    WHERE changes.tbl = 0 AND changes.step = 7 AND changes.part BETWEEN 1 AND 1 AND changes.kind = 'remove' AND changes.state = 'reverted'`,
  );
});

test('a deleted row is put back unless an equal one is there, and hides a rival from the earlier steps', () => {
  assertSql(
    revertStep(aStep(USERS, 'putBack'), PART, false),
    `
    UPDATE changes
      STRAIGHT_JOIN before_users AS old ON old._undo_id = changes._undo_id
      STRAIGHT_JOIN merged_users AS merged ON (merged.id = old.id) AND merged._undo_displaced IS NULL
    SET changes.state = 'done', changes.conflict = NULL
    WHERE changes.tbl = 0 AND changes.step = 7 AND changes.part BETWEEN 1 AND 1 AND changes.kind = 'putBack' AND ((merged.id <=> old.id) AND (merged.score <=> old.score));

    UPDATE changes
      STRAIGHT_JOIN before_users AS old ON old._undo_id = changes._undo_id
      LEFT JOIN live_users AS live ON (live.id = old.id)
      LEFT JOIN merged_users AS merged ON merged._undo_row = live._undo_row
    SET changes.state = 'reverted',
      changes._undo_row = IF(live._undo_row IS NOT NULL AND merged._undo_row IS NULL, live._undo_row, -changes._undo_id)
    WHERE changes.tbl = 0 AND changes.step = 7 AND changes.part BETWEEN 1 AND 1 AND changes.kind = 'putBack' AND changes.state IS NULL;

    INSERT INTO merged_users (_undo_row, id, score)
    SELECT changes._undo_row, old.id, old.score FROM changes
      STRAIGHT_JOIN before_users AS old ON old._undo_id = changes._undo_id
    WHERE changes.tbl = 0 AND changes.step = 7 AND changes.part BETWEEN 1 AND 1 AND changes.kind = 'putBack' AND changes.state = 'reverted';

    UPDATE (
      SELECT DISTINCT rival._undo_row FROM changes
        STRAIGHT_JOIN merged_users AS merged ON merged._undo_row = changes._undo_row
        STRAIGHT_JOIN merged_users AS rival ON (rival.id = merged.id) AND rival._undo_row <> merged._undo_row
      WHERE changes.tbl = 0 AND changes.step = 7 AND changes.part BETWEEN 1 AND 1 AND changes.state = 'reverted'
    ) AS rivals STRAIGHT_JOIN merged_users AS displaced ON displaced._undo_row = rivals._undo_row
    SET displaced._undo_displaced = TRUE`,
  );
});
