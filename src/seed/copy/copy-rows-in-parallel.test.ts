import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { RowSink } from '../../mysql/copy/intercept-row-packets.ts';
import { copyRows, type RowsRequest } from './copy-rows-in-parallel.ts';

const key = { name: 'k', type: 'varchar', charset: 'latin1', collation: 'latin1_bin' };
const table = {
  schema: 'app',
  name: 't',
  columns: [key],
  key: { index: 'PRIMARY', columns: [key] },
  rows: 3,
  bytes: 3,
};

/**
 * Copies a table of three rows in two key ranges, for which the fake source returns the numbers of rows in
 * `perRange`. Returns the loads and deletes that the target receives.
 */
async function copied(...perRange: number[]): Promise<string[]> {
  const done: string[] = [];
  const bounds = [[['62'], ['63']], []];
  const source = {
    query: async (sql: string) => (sql.startsWith('SELECT COUNT(*)') ? [['3']] : []),
    async stream(sql: string, sink: RowSink) {
      const rows = sql.endsWith('WHERE TRUE') ? 3 : (perRange.shift() ?? 0);
      sink.write(Buffer.from('\x01a'.repeat(rows)), 0, 2 * rows);
      done.push(`load ${rows}`);
    },
    resume: () => undefined,
  };
  const target = {
    query: async (sql: string) => sql.startsWith('DELETE') && done.push('delete'),
    execute: async () => [],
    load: async () => [],
  };
  await copyRows({
    tables: [table],
    withFullText: new Set(),
    planner: { query: async () => bounds.shift() },
    pairs: [{ source, target }],
    prove: async () => ({ kind: 'proven', inexact: [] }),
    say: () => undefined,
  } as unknown as RowsRequest);
  return done;
}

test('a migration copies a table again in one piece when the key ranges that it copied in parallel have missed a row or returned one twice', async () => {
  assert.deepEqual(await copied(2, 1), ['load 2', 'load 1']);
  assert.deepEqual(await copied(1, 1), ['load 1', 'load 1', 'delete', 'load 3']);
  assert.deepEqual(await copied(2, 2), ['load 2', 'load 2', 'delete', 'load 3']);
});
