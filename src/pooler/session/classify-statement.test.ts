import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from '../../../test/support/property.ts';
import { traitsOf } from './classify-statement.ts';
import { StatementTexts } from './prepared-sql-store.ts';
import { LiteralStripper } from './strip-literals-from-streamed-sql.ts';

test('a statement reads the diagnostics of an earlier command only in its code, and before they are replaced', () => {
  const READS = {
    'select Row_Count ()': ['row-count'],
    'SELECT `row_count`/**/()': ['row-count'],
    '/*!50000 SELECT FOUND_ROWS() */': ['found-rows'],
    'GET DIAGNOSTICS @n = NUMBER': ['warnings'],
    'GET DIAGNOSTICS @n = ROW_COUNT': ['row-count', 'warnings'],
    'SELECT @@session.warning_count': ['warnings'],
    'SHOW /* all */ COUNT(*) ERRORS': ['warnings'],
    'DO 1; SELECT FOUND_ROWS()': ['found-rows'],
    "SELECT 'a\\', ROW_COUNT() -- '": ['row-count'],
    'UPDATE t SET a = 1; SELECT ROW_COUNT()': [],
    'SELECT SQL_CALC_FOUND_ROWS a FROM t LIMIT 1; SELECT FOUND_ROWS()': [],
    "INSERT INTO t (row_count, errors) VALUES ('ROW_COUNT()', 1) # FOUND_ROWS()": [],
    'CREATE DEFINER = a@b PROCEDURE p () SELECT ROW_COUNT()': [],
    'CREATE TABLE event AS SELECT ROW_COUNT()': ['row-count'],
  };
  for (const [sql, reads] of Object.entries(READS)) assert.deepEqual(traitsOf(sql).reads, reads, sql);
});

test("a string ends where the session's sql_mode says", () => {
  const sql = "SELECT 'it\\'s ROW_COUNT() -- '";
  assert.deepEqual([traitsOf(sql, true).reads, traitsOf(sql, false).reads], [[], ['row-count']]);
});

test('what only the text shows pins the session', () => {
  const PINS = {
    'SELECT connection_id()': 'connection-id',
    "PREPARE s FROM 'SELECT CONNECTION_ID()'": 'connection-id',
    'SET RESOURCE GROUP batch': 'role',
    "SET session_track_system_variables = ''": 'system-variable',
    "SELECT connection_id FROM t WHERE note = 'CONNECTION_ID()'": undefined,
  };
  for (const [sql, pin] of Object.entries(PINS)) assert.equal(traitsOf(sql).pin, pin, sql);
});

test('a KILL is recognised only as a whole statement', () => {
  assert.deepEqual(traitsOf('/* driver */ kill query 1200000000;').kill, {
    id: 1_200_000_000,
    isQuery: true,
  });
  assert.deepEqual(traitsOf('KILL CONNECTION 7').kill, { id: 7, isQuery: false });
  for (const sql of ['KILL 7; DO 1', 'KILL 7 + 1', "SELECT 'KILL 7'"])
    assert.equal(traitsOf(sql).kill, undefined);
});

test('what begins a transaction may not take the reserved connection', () => {
  const statements = [
    'SET NAMES utf8mb4',
    'SELECT @@version',
    'SET TRANSACTION READ ONLY',
    'SET @a = 1',
    'BEGIN',
  ];
  assert.deepEqual(
    statements.map((sql) => traitsOf(sql).isControl),
    [true, true, false, false, false],
  );
});

test('only a whole COMMIT or ROLLBACK ends the savepoints', () => {
  const ends = ['commit', 'ROLLBACK WORK;', 'ROLLBACK TO a', 'COMMIT; SAVEPOINT a'].map(
    (sql) => traitsOf(sql).endsTransaction,
  );
  assert.deepEqual(ends, [true, true, false, false]);
});

test('the code of a long statement is found wherever its pieces end', () => {
  const data = fc.constantFrom(
    "'it''s data'",
    "'data\\\\'",
    "'da\\'ta'",
    '"data \' "',
    "/* data ' */",
    "-- data '\n",
    '`data`',
    '- 1',
    '/ 2',
  );
  fc.assert(
    fc.property(fc.array(data, { maxLength: 8 }), fc.integer({ min: 1, max: 9 }), (before, size) => {
      const sql = `SELECT ${before.join(' ')} ROW_COUNT()`;
      const long = new LiteralStripper(true);
      const found = (sql.match(new RegExp(`.{1,${size}}`, 'gs')) ?? []).map((piece) => long.codeIn(piece));
      assert.ok(found.at(-1)?.includes('ROW_COUNT()') && !found.join().includes('data'), found.at(-1));
    }),
    { numRuns: 1_000 },
  );
});

test('the texts of prepared statements are kept once, within a budget', () => {
  const texts = new StatementTexts(64 * 2 ** 20);
  const text = (index: number) => ({ sql: `${index}`.padEnd(10_000), traits: traitsOf('') });
  const same = text(0);
  for (let count = 0; count < 10_000; count += 1) texts.keep(same);
  assert.equal(texts.isFull, false);
  const kept = Array.from({ length: 6_400 }, (_, index) => texts.keep(text(index + 1)));
  assert.equal(texts.isFull, true);
  for (const one of kept) texts.drop(one);
  assert.equal(texts.isFull, false);
});
