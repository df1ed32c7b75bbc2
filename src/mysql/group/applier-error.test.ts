import assert from 'node:assert/strict';
import { test } from 'node:test';
import { tableIn } from './applier-error.ts';

const WORKER = "Worker 1 failed executing transaction '5f0c1b1e-6f0a-4c39-9a35-0b7b6f8f5a01:20'";
const OF_ROWS = "Could not execute Write_rows event on table D.a-ü.x; Duplicate entry '5' for key 'a-ü.x.k'";

test("the table of a failed row event is taken from an applier's error, without the row's values", () => {
  for (const before of [`${WORKER}; `, `${WORKER} at source log binlog.000002, end_log_pos 912; `, ''])
    assert.deepEqual(tableIn(before + OF_ROWS), { table: 'D.a-ü.x' });
  assert.deepEqual(tableIn(`${WORKER}; Column 1 of table 'app.t' cannot be converted from type 'x'`), {
    table: 'app.t',
  });
});

test('text within a quoted statement is never taken for a table', () => {
  const statement = "Query: 'ALTER USER u IDENTIFIED BY 'x; Could not execute a event on table secret; ''";
  assert.deepEqual(tableIn(`${WORKER}; Error 'Operation ALTER USER failed' on query. ${statement}`), {});
});
