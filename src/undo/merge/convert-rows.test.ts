import assert from 'node:assert/strict';
import { test } from 'node:test';
import { aColumn, aSession, aShape, assertSql, ddlOf } from '../../../test/support/undo-tables.ts';
import type { ShapedColumn } from '../base/table-shape.ts';
import { traceTable } from '../base/trace-table.ts';
import type { Workspace } from '../base/workspace.ts';
import { RowConverter } from './convert-rows.ts';

const old = aShape('users', [aColumn('score', 'bigint')]);

/**
 * Converts rows of `old` into a table with these columns. `isLost` is the answer to each search for a lost
 * value.
 */
async function convert(columns: readonly ShapedColumn[], statements: readonly string[], isLost = false) {
  const { db, sent } = aSession((sql) => (isLost && sql.startsWith('SELECT 1') ? [['1']] : []));
  const workspace = { db, newName: (purpose: string) => purpose } as Workspace;
  const trace = traceTable(old, '0', ddlOf(...statements));
  const converter = new RowConverter(workspace, aShape('users', columns));
  const { filled, unknown } = await converter.convert(
    { storedIn: 'recorded', table: 'recorded_1', shape: old },
    trace,
    'before_users',
    'TRUE',
  );
  return { sent, filled: filled.map(({ name }) => name), unknown: unknown.map(({ name }) => name) };
}

test('recorded rows follow a column that was renamed and narrowed, and are searched for a value that it has changed', async () => {
  assertSql(
    (await convert([aColumn('points')], ['ALTER TABLE users CHANGE score points INT'])).sent,
    `
    INSERT INTO before_users (_undo_id, id, points)
    SELECT _undo_id, recorded.id, recorded.score FROM recorded_1 AS recorded
    WHERE TRUE;

    SELECT 1 FROM recorded_1 AS recorded JOIN before_users AS converted USING (_undo_id)
    WHERE TRUE AND NOT (recorded.score <=> converted.points) LIMIT 1`,
  );
});

test('an undo is refused if a column can no longer hold an old value', async () => {
  await assert.rejects(
    convert([aColumn('score')], ['ALTER TABLE users MODIFY score INT'], true),
    /cannot hold all old values.*Its type was bigint/,
  );
});

test("a column's present default counts as its value only if no statement has altered the column since it was added", async () => {
  const columns = [...old.columns.slice(1), aColumn('role', 'int', " NOT NULL DEFAULT '2'")];
  const added = 'ALTER TABLE users ADD role INT NOT NULL DEFAULT 1';
  assert.deepEqual((await convert(columns, [added])).filled, ['role']);
  // This session cannot add the column again, so the value stays unknown.
  const { filled, unknown, sent } = await convert(columns, [
    added,
    'ALTER TABLE users ALTER role SET DEFAULT 2',
  ]);
  assert.deepEqual([filled, unknown], [[], ['role']]);
  assert.ok(sent.includes('ALTER TABLE added ADD COLUMN value INT NOT NULL DEFAULT 1'));
});

test('an undo is refused if a column of times has been altered in several time zones', async () => {
  const shape = aShape('users', [aColumn('at', 'timestamp')]);
  const ddl = ddlOf('ALTER TABLE users CHANGE at since DATETIME', 'ALTER TABLE users MODIFY since TIMESTAMP');
  const trace = traceTable(
    shape,
    '0',
    ddl.map((one, at) => ({ ...one, timeZone: `+0${at}:00` })),
  );
  const workspace = { db: aSession().db, serverZone: '+00:00' } as Workspace;
  for (const type of ['timestamp', 'datetime'])
    await assert.rejects(
      new RowConverter(workspace, aShape('users', [aColumn('since', type)])).convert(
        { storedIn: 'recorded', table: 'recorded_1', shape },
        trace,
        'before_users',
        'TRUE',
      ),
      /the time zone in which its values were converted is unknown/,
    );
});
