import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type HistoryFlags, parseQuery } from './parse-query.ts';

const NOW = new Date('2026-12-17T12:00:00Z');

test('the flags of `kubectl mysql history` become a query with absolute times', () => {
  assert.deepEqual(parseQuery({}, NOW), { limit: 50 });
  const flags = {
    since: '1d1.5h500ms',
    'until-time': '2026-12-17T12:00:00.000007+01:00',
    database: ['app'],
    table: ['a.b'],
    kind: ['DDL,delete'],
    'min-size': '1.5Ki',
    limit: '10000',
  };
  assert.deepEqual(parseQuery(flags, NOW), {
    since: '2026-12-16T10:29:59.500000Z',
    until: '2026-12-17T11:00:00.000007Z',
    database: 'app',
    tables: ['a.b'],
    kinds: ['ddl', 'delete'],
    minBytes: 1_536,
    limit: 10_000,
  });
  assert.equal(parseQuery({ since: '99999999999d' }, NOW).since, '1970-01-01T00:00:00.000000Z');
});

test('`kubectl mysql history` takes a table with its database as undo does, and sessions and columns', () => {
  const flags = {
    table: ['app.orders', 'app.`log.2026`', 'items'],
    session: ['7,8', '9'],
    column: ['price'],
  };
  assert.deepEqual(parseQuery(flags, NOW), {
    ...{ database: 'app', tables: ['orders', 'log.2026', 'items'] },
    ...{ columns: ['price'], sessions: [7, 8, 9], limit: 50 },
  });
  assert.deepEqual(parseQuery({ database: ['app'], table: ['app.t'] }, NOW).tables, ['app.t', 't']);
});

test('`kubectl mysql history` refuses an invalid flag instead of returning an empty list', () => {
  const cases: readonly (readonly [HistoryFlags, RegExp])[] = [
    ...['', '2', '-2h', '1w', '2026-12-17'].map((since) => [{ since }, /takes a duration/] as const),
    ...['', '0', '1e3', '10001'].map((limit) => [{ limit }, /from 1 to 10000/] as const),
    ...['', '1MB', '5m', '-1'].map((size) => [{ 'min-size': size }, /takes a size/] as const),
    [{ 'until-time': '2026-12-17T10:00:00' }, /with its zone/],
    [{ since: '1h', 'since-time': '2026-12-17T10:00:00Z' }, /only one/],
    [{ since: '1h', until: '2h' }, /after its end/],
    [{ 'since-time': '2026-12-17T13:00:00Z' }, /after its end/],
    [{ kind: ['drop'] }, /are ddl/],
    [{ table: ['a.b.c'] }, /in backquotes/],
    [{ table: ['app.orders', 'shop.orders'] }, /of one database/],
    [{ session: ['abc'] }, /column SESSION/],
    [{ column: [''] }, /name of a column/],
    [{ column: ['price'], kind: ['delete'] }, /only updates/],
    [{ table: [''] }, /name of a table/],
  ];
  for (const [flags, message] of cases) assert.throws(() => parseQuery(flags, NOW), message);
});
