/** Tests how an import raises the AUTO_INCREMENT counter in a statement. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MaskedSql } from '../parse/search-outside-quotes.ts';
import { withCounter } from './counter-clauses.ts';

const LEAST = 2n ** 63n + 1n;
const raised = (text: string): string =>
  withCounter(
    { kind: text.startsWith('ALTER') ? 'alter table' : 'create table', sql: new MaskedSql(text) },
    LEAST,
  )
    .text.replace(String(LEAST), 'N')
    .replace(/ +/g, ' ');

test('an import raises the AUTO_INCREMENT option of a statement to the exact counter, or adds it where a counter is defined', () => {
  for (const [sql, expected] of [
    ['CREATE TABLE t (a SERIAL) AUTO_INCREMENT = 2', 'CREATE TABLE t (a SERIAL) AUTO_INCREMENT=N'],
    [
      "CREATE TABLE t (a SERIAL) COMMENT 'AUTO_INCREMENT=2'",
      "CREATE TABLE t (a SERIAL) AUTO_INCREMENT=N COMMENT 'AUTO_INCREMENT=2'",
    ],
    ['ALTER TABLE t MODIFY a SERIAL, AUTO_INCREMENT=3', 'ALTER TABLE t MODIFY a SERIAL, AUTO_INCREMENT=N'],
    ['ALTER TABLE t CHANGE a b SERIAL', 'ALTER TABLE t AUTO_INCREMENT=N, CHANGE a b SERIAL'],
  ] as const)
    assert.equal(raised(sql), expected);
});

test('an import leaves a statement alone if it has a higher counter or none', () => {
  for (const sql of [
    `ALTER TABLE t AUTO_INCREMENT=${LEAST + 1n}`,
    'ALTER TABLE t DISABLE KEYS',
    'CREATE TABLE t (serial INT)',
    'CREATE TABLE t LIKE u',
  ])
    assert.equal(raised(sql), sql);
});
