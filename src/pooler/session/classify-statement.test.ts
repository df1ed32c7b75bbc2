import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from '../../../test/support/property.ts';
import { DEFAULT_DIALECT, QueryReader, traitsOf } from './classify-statement.ts';
import { StatementTexts } from './prepared-sql-store.ts';

test("the pooler detects a query that reads an earlier command's warnings, ROW_COUNT() or FOUND_ROWS(), and ignores look-alikes", () => {
  const READS = {
    'select Row_Count ()': ['row-count'],
    'SELECT `found_rows`/**/(), `row_count`()': ['found-rows'],
    '/*!50000 SELECT FOUND_ROWS() */': ['found-rows'],
    'GET DIAGNOSTICS @n = NUMBER': ['warnings'],
    'GET DIAGNOSTICS @n = ROW_COUNT': ['warnings', 'row-count'],
    'SELECT @@session.warning_count': ['warnings'],
    'SHOW /* all */ COUNT(*) ERRORS': ['warnings'],
    'COMMIT; SELECT FOUND_ROWS()': ['found-rows'],
    'DO 1; SELECT FOUND_ROWS()': [],
    'SELECT 1--ROW_COUNT()': ['row-count'],
    'SELECT 1 /*!99999 /* a */ + ROW_COUNT() */ /*+ ROW_COUNT() */': [],
    'SELECT /*!080000 ROW_COUNT*/()': ['row-count'],
    'SELECT @warning_count, lib.row_count(), my_row_count(), t.error_count': [],
    'INSERT INTO found_rows () VALUES ()': [],
    'CREATE TABLE s (row_count INT, KEY row_count (row_count))': [],
    'WITH c AS (SELECT 1) SELECT * FROM c; SELECT FOUND_ROWS()': [],
    'WITH c AS (SELECT 1) DELETE FROM t; SELECT FOUND_ROWS()': ['found-rows'],
    'CREATE OR REPLACE VIEW w AS SELECT 1; SELECT FOUND_ROWS()': ['found-rows'],
    'CREATE PROCEDURE p() BEGIN COMMIT; SELECT FOUND_ROWS(); END': [],
    'CREATE PROCEDURE p() BEGIN IF a THEN DO 1; END IF; SELECT 1 end; END; DO FOUND_ROWS()': ['found-rows'],
    'CREATE PROCEDURE p() REPEAT COMMIT; UNTIL FOUND_ROWS() END REPEAT': [],
    'UPDATE t SET a = 1; SELECT FOUND_ROWS()': ['found-rows'],
    'CREATE TABLE s SELECT IF(a, 1, 2) FROM t; SELECT FOUND_ROWS()': [],
    'CREATE TEMPORARY TABLE IF NOT EXISTS s SELECT 1; SELECT FOUND_ROWS()': ['found-rows'],
    'UPDATE t SET a = 1; SELECT ROW_COUNT()': [],
    'SELECT SQL_CALC_FOUND_ROWS a FROM t LIMIT 1; SELECT FOUND_ROWS()': [],
    "INSERT INTO t (row_count, errors) VALUES ('ROW_COUNT()', 1) # FOUND_ROWS()": [],
    'CREATE DEFINER = a@b PROCEDURE p () SELECT ROW_COUNT()': [],
    'CREATE TABLE event AS SELECT ROW_COUNT()': ['row-count'],
  };
  for (const [sql, reads] of Object.entries(READS)) assert.deepEqual(traitsOf(sql).reads, reads, sql);
});

test("the pooler's SQL scanner ends a string according to the session's sql_mode and character set", () => {
  const CASES = [
    ["SELECT 'a\\', ROW_COUNT() -- '", { backslashEscapes: false }],
    ['SELECT 1 "a\\", ROW_COUNT() -- "', { ansiQuotes: true }],
    ["SELECT '\x95\\', ROW_COUNT() -- '", { characterSet: 'sjis' }],
  ] as const;
  for (const [sql, dialect] of CASES) {
    assert.deepEqual(traitsOf(sql).reads, [], sql);
    assert.deepEqual(traitsOf(sql, { ...DEFAULT_DIALECT, ...dialect }).reads, ['row-count'], sql);
  }
});

test('the pooler recognises SHOW WARNINGS only when it is the whole query', () => {
  for (const sql of ['--\nSHOW WARNINGS --', '/*!show*/ warnings ; ', '# a\nSHOW/**/WARNINGS LIMIT 1, 2'])
    assert.ok(traitsOf(sql).showWarnings, sql);
  const others = ['--\nDO 1;\nSHOW WARNINGS', ';SHOW WARNINGS', 'SHOW `warnings`'];
  const endings = ['; -- a', '; DO 1', ' /*', ' /*!99999 /**/ */', " '", ' LIMIT 1,2,3', " LIMIT '1'"];
  for (const sql of [...others, ...endings.map((ending) => `SHOW WARNINGS${ending}`)])
    assert.equal(traitsOf(sql).showWarnings, undefined, sql);
});

test('the pooler pins a session to its server connection when the SQL text shows that it depends on that connection, as with CONNECTION_ID() or SET RESOURCE GROUP', () => {
  const PINS = {
    'SELECT connection_id()': 'connection-id',
    "PREPARE s FROM 'SELECT CONNECTION_ID()'": 'connection-id',
    'SET RESOURCE GROUP batch': 'role',
    "SET session_track_system_variables = ''": 'system-variable',
    "SELECT connection_id FROM t WHERE note = 'CONNECTION_ID()'": undefined,
  };
  for (const [sql, pin] of Object.entries(PINS)) assert.equal(traitsOf(sql).pin, pin, sql);
});

test("after a query sets the session's sql_mode, the pooler scans the rest of that query in the new mode", () => {
  const pinAfter = (name: string) =>
    traitsOf(`SET ${name} = 'no_backslash_escapes'; DO '\\', CONNECTION_ID() -- '`).pin;
  for (const name of ['sql_mode', '@@session.sql_mode']) assert.equal(pinAfter(name), 'connection-id', name);
  for (const name of ['GLOBAL sql_mode', '@sql_mode']) assert.equal(pinAfter(name), undefined, name);
});

test('the pooler recognises a KILL only when it is the whole query', () => {
  assert.deepEqual(traitsOf('/* driver */ kill query 1200000000;').kill, {
    id: 1_200_000_000,
    isQuery: true,
  });
  assert.deepEqual(traitsOf('KILL CONNECTION 7').kill, { id: 7, isQuery: false });
  for (const sql of ['KILL 7; DO 1', 'KILL 7 + 1', "SELECT 'KILL 7'"])
    assert.equal(traitsOf(sql).kill, undefined);
});

test("SET NAMES and SELECT @@version may use the pool's reserved connection, but BEGIN, SET TRANSACTION and SET @a may not", () => {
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

test('the pooler treats a query as ending the transaction only if it is just a COMMIT or a full ROLLBACK', () => {
  const ends = ['commit', 'ROLLBACK WORK;', 'ROLLBACK TO a', 'COMMIT; SAVEPOINT a'].map(
    (sql) => traitsOf(sql).endsTransaction ?? false,
  );
  assert.deepEqual(ends, [true, true, false, false]);
});

test('the pooler classifies a query the same way however it is divided into chunks', async () => {
  const part = fc.constantFrom(
    ...'\'"`\\\n #;,-*/\x95',
    ...['/*', '*/', '-- ', '/*!', '/*!99999', '/*!080000 ', '(1,2),'.repeat(5), 'KILL 1', 'CALL '],
    ...[' ROW_COUNT()', ' `found_rows`()', '@@error_count', ' CONNECTION_ID()'],
  );
  const dialects = fc.record({
    backslashEscapes: fc.boolean(),
    ansiQuotes: fc.boolean(),
    characterSet: fc.constantFrom('utf8mb4', 'gbk'),
    version: fc.constant(80_400),
  });
  const parts = fc.array(part, { minLength: 1, maxLength: 20, size: 'max' });
  await fc.assert(
    fc.property(parts, dialects, fc.integer({ min: 1, max: 9 }), (all, dialect, size) => {
      const sql = all.join('');
      const reader = new QueryReader(dialect);
      for (let at = 0; at < sql.length; at += size)
        reader.read(sql.slice(at, at + size), at + size >= sql.length);
      assert.deepEqual(reader.traits, traitsOf(sql, dialect));
    }),
    { numRuns: 5_000 },
  );
});

test('the pooler stores identical texts of prepared statements once, within a memory budget', () => {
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
