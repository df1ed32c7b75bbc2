/** Small tables, steps and logged DDL for the unit tests of undo. */
import assert from 'node:assert/strict';
import type { Change } from '../../src/api/history.ts';
import { columnClausesOf } from '../../src/mysql/binlog/column-clauses.ts';
import { describeStatement } from '../../src/mysql/binlog/describe-statement.ts';
import type { UndoSession } from '../../src/undo/base/session.ts';
import type { ForeignKey, ShapedColumn, TableShape } from '../../src/undo/base/table-shape.ts';
import type { LoggedDdl } from '../../src/undo/base/trace-table.ts';
import type { ChangeKind, TableStep } from '../../src/undo/merge/changes.ts';
import type { WorkingTables } from '../../src/undo/merge/working-tables.ts';

export const UUID = '3e11fa47-71ca-11e1-9e33-c80aa9429562';
export const PART = { first: 1, last: 1 };

export const aColumn = (name: string, definition = 'int', attributes = ''): ShapedColumn => ({
  ...{
    name,
    definition,
    type: definition.replace(/\(.*/, ''),
    line: `\`${name}\` ${definition}${attributes}`,
  },
  ...{ charset: undefined, collation: undefined, generated: undefined },
});

/** Returns a table in the database `shop`, whose primary key is the column `id`. */
export function aShape(
  name: string,
  others: readonly ShapedColumn[],
  keyLines: readonly string[] = [],
): TableShape {
  const columns = [aColumn('id'), ...others];
  const items = [...columns.map(({ line }) => line), 'PRIMARY KEY (`id`)', ...keyLines];
  const statement = `CREATE TABLE \`${name}\` (\n  ${items.join(',\n  ')}\n) ENGINE=InnoDB`;
  const key = [{ name: 'id' }];
  return {
    schema: 'shop',
    name,
    statement,
    columns,
    key,
    uniques: [key],
    checks: [],
    engine: 'InnoDB',
    collation: 'binary',
  };
}

export const tablesOf = (shape: TableShape, number = 0): WorkingTables => ({
  ...{
    shape,
    number,
    location: () => shape,
    absentColumns: () => [],
    isRecreated: false,
    recorded: [],
    batchRows: 100,
    blankColumns: [],
  },
  ...{ before: `before_${shape.name}`, after: `after_${shape.name}`, live: `live_${shape.name}` },
  ...{ merged: `merged_${shape.name}`, encoder: `encoder_${shape.name}` },
});

export const USERS = tablesOf(aShape('users', [aColumn('score')]));
export const ORDERS = tablesOf(aShape('orders', [aColumn('user')]), 1);
export const ORDERS_USER: ForeignKey = {
  ...{
    name: 'orders_user',
    child: ORDERS.shape,
    parent: USERS.shape,
    columns: ['user'],
    parentColumns: ['id'],
  },
  ...{ followsDelete: false, followsUpdate: false },
};

/** Returns a step that has done one thing to a table. An update has changed its last column. */
export const aStep = (table: WorkingTables, kind: ChangeKind, step = 7): TableStep => ({
  ...{
    step,
    table,
    columns: table.shape.columns,
    changed: kind === 'change' ? table.shape.columns.slice(-1) : [],
  },
  ...{ filled: [], unknown: [], kinds: new Set([kind]) },
});

/** Returns a statement as a session in the database `shop` logs it. */
export const rawStatement = (text: string) => ({
  ...{ database: 'shop', bytes: Buffer.from(text), collation: 255 },
  ...{ ansiQuotes: false, backslashEscapes: true },
});
export const changesOf = (text: string): Change[] => describeStatement(rawStatement(text), false);

/**
 * Returns the log of these statements, at the times 1, 2 and so on. One that begins with `!` is a mistake.
 */
export const ddlOf = (...statements: readonly string[]): LoggedDdl[] =>
  statements.map((marked, at) => {
    const text = marked.replace(/^!/, '');
    const clock = { timestamp: '1.000000', timeZone: undefined };
    const clauses = text.startsWith('ALTER TABLE') ? columnClausesOf(rawStatement(text), clock) : [];
    return {
      gtid: `${UUID}:${at + 1}`,
      time: `${at + 1}`,
      changes: changesOf(text),
      clauses,
      isMistake: text !== marked,
    };
  });

/** Returns a session that answers each statement with the rows that `answer` gives, and remembers it. */
export function aSession(answer: (sql: string) => (string | null)[][] = () => []) {
  const sent: string[] = [];
  const run = async (sql: string) => {
    sent.push(sql);
    return answer(sql);
  };
  const number = async (sql: string) => Number((await run(sql))[0]?.[0] ?? 0);
  return { sent, db: { run, query: run, number, change: number } as unknown as UndoSession };
}

/**
 * Compares statements with their text, in which backquotes, the width of white space and the final `;` do not
 * count.
 */
export function assertSql(actual: string | readonly string[], expected: string): void {
  const plain = (text: string) => text.replaceAll('`', '').replace(/\s+/g, ' ').trim();
  assert.equal(plain([actual].flat().join('; ')), plain(expected));
}
