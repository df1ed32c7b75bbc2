import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ddlOf, ORDERS_USER, USERS } from '../../../test/support/undo-tables.ts';
import type { ChangeKind } from '../../api/history.ts';
import type { RowEvent } from '../../mysql/binlog/read-row-events.ts';
import type { RowChange } from '../../mysql/binlog/row-images.ts';
import type { ForeignKey } from '../base/table-shape.ts';
import { needInRowsOf, needInSummaries } from './need-for-restore.ts';

function needOf(kind: ChangeKind, later: readonly string[], key: Partial<ForeignKey> = {}) {
  const changes = [{ kind, database: 'shop', table: 'users' }];
  const mistake = { gtid: 'a:1', time: '0', bytes: 1, kind: 'rows', changes, tables: [USERS.shape] } as const;
  return needInSummaries([mistake], ddlOf(...later), [{ ...ORDERS_USER, ...key }]) ?? 'none';
}

test('a delete that may have cascaded needs a restore, also if the foreign key may be gone by now', () => {
  assert.equal(needOf('delete', []), 'none');
  assert.equal(needOf('update', [], { followsDelete: true }), 'none');
  assert.match(needOf('delete', [], { followsDelete: true }), /through the foreign key orders_user/);
  for (const statement of ['ALTER TABLE orders DROP FOREIGN KEY k', 'DROP TABLE other.orders']) {
    assert.match(needOf('delete', [statement]), /may have removed a foreign key/);
    assert.equal(needOf('insert', [statement]), 'none');
  }
});

test('a later change of the columns of a table needs a restore, because the log has only their positions', () => {
  assert.match(
    needOf('insert', ['ALTER TABLE users MODIFY score INT FIRST']),
    /has changed shop.users since/,
  );
  assert.equal(needOf('insert', ['ALTER TABLE orders ADD a INT', 'CREATE INDEX i ON users (score)']), 'none');
});

test('a row needs a restore if its images lack a value, or if it changes its key or one that cascades', () => {
  const [one, two] = [Buffer.of(1), Buffer.of(2)];
  const event = { map: { columns: [{}, {}] }, event: Buffer.alloc(5) } as unknown as RowEvent;
  const cascading = [{ ...ORDERS_USER, parentColumns: ['score'], followsUpdate: true }];
  const need = (row: RowChange, keys: readonly ForeignKey[] = [], isExcluded = false) =>
    needInRowsOf(USERS.shape, keys, isExcluded)(event, row) ?? 'none';
  assert.equal(need({ before: [one, one], after: [one, null] }), 'none');
  assert.match(need({ before: [one, undefined] }), /only some of the values/);
  assert.match(need({ before: [one, one], after: [two, one] }), /changed primary keys/);
  assert.equal(need({ before: [one, undefined], after: [two, undefined] }, [], true), 'none');
  assert.match(need({ before: [one, one], after: [one, two] }, cascading, true), /through the foreign key/);
});
