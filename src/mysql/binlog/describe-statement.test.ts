import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from '../../../test/support/property.ts';
import { changeText } from '../../../test/support/summaries.ts';
import { describeStatement } from './describe-statement.ts';
import type { RawStatement } from './query-event.ts';

const COLLATION = { utf8mb4: 255, latin1: 8, sjis: 13, gbk: 28, big5: 1, ujis: 12, cp850: 4 };

/**
 * Returns what a history search shows for a binlog statement. Each character of `text` stands for one byte,
 * so that tests can use any encoding.
 */
const changesOf = (text: string, session: Partial<RawStatement> = {}, isTruncated = false) =>
  describeStatement(
    {
      bytes: Buffer.from(text, 'latin1'),
      database: 'a',
      collation: COLLATION.utf8mb4,
      ansiQuotes: false,
      backslashEscapes: true,
      ...session,
    },
    isTruncated,
  );
const described = (...statement: Parameters<typeof changesOf>): string[] =>
  changesOf(...statement).map(changeText);

test('table names in a latin1 binlog statement are decoded as Windows-1252, and a name that cannot be decoded is omitted', () => {
  assert.deepEqual(described('DROP TABLE c\x9cur', { collation: COLLATION.latin1 }), [
    'ddl DROP TABLE a.cœur',
  ]);
  assert.deepEqual(described('DROP TABLE caf\x82, t', { collation: COLLATION.cp850 }), [
    'ddl DROP TABLE',
    'ddl DROP TABLE a.t',
  ]);
});

test('the description of a truncated binlog statement omits a partial table name, and says that more tables may be affected', () => {
  assert.deepEqual(
    [...new Set(described('DROP TABLE t, orde', {}, true))],
    ['ddl DROP TABLE a.t', 'ddl DROP TABLE'],
  );
  assert.deepEqual(described("ALTER TABLE t COMMENT 'x", {}, true), [
    'ddl ALTER TABLE a.t',
    'ddl ALTER TABLE',
  ]);
});

test('a binlog history search describes an unrecognized binlog statement only as "other" or by its known keywords, and repeats none of its other words', () => {
  assert.deepEqual(described('FROB TABLE t'), ['other']);
  assert.deepEqual(described('CREATE FROB t'), ['ddl CREATE']);
});

test('the description of an ALTER TABLE lists each kind of clause once, and nothing for ALGORITHM and LOCK', () => {
  for (const [clauses, expected] of Object.entries({
    '': undefined,
    'DROP x, drop column `index`, ALGORITHM = INSTANT, LOCK NONE': 'DROP COLUMN',
    'DROP `key`, DROP KEY k, DROP INDEX i': 'DROP COLUMN, DROP INDEX',
    'DROP FOREIGN KEY f, DROP CHECK c, DROP CONSTRAINT d': 'DROP FOREIGN KEY, DROP CHECK, DROP CONSTRAINT',
    'DROP PRIMARY KEY': 'DROP PRIMARY KEY',
    'DROP INDEX `PRIMARY`': 'DROP PRIMARY KEY',
    'LOCK = NONE, DROP PARTITION p0, engine': 'DROP PARTITION',
    'TRUNCATE PARTITION p0, p1': 'TRUNCATE PARTITION',
    'ADD PARTITION (PARTITION p VALUES IN (1, 2))': 'ADD PARTITION',
    'DROP x PARTITION BY KEY (a, b)': 'DROP COLUMN, PARTITION BY',
    'DROP x REMOVE PARTITIONING': 'DROP COLUMN, REMOVE PARTITIONING',
    'ADD d DECIMAL(9, 2) DEFAULT 1., DROP e': 'ADD COLUMN, DROP COLUMN',
    'ADD COLUMN (a INT, UNIQUE (a, b)), FORCE': 'ADD COLUMN, ADD INDEX, FORCE',
    'ADD CONSTRAINT f FOREIGN KEY (a) REFERENCES p (id), ADD CHECK (a > 0)': 'ADD FOREIGN KEY, ADD CHECK',
    'MODIFY comment INT, ALTER a DROP DEFAULT, ALTER INDEX i INVISIBLE':
      'MODIFY COLUMN, ALTER COLUMN, ALTER INDEX',
    'RENAME KEY i TO j, ORDER BY a, b': 'RENAME INDEX, ORDER BY',
    'TABLESPACE engine AUTO_INCREMENT = 1 DEFAULT CHARSET latin1, DROP x':
      'TABLESPACE, AUTO_INCREMENT, CHARACTER SET, DROP COLUMN',
    '/*!40000 DISABLE KEYS */': 'DISABLE KEYS',
    'DROP x, FROB y': 'DROP COLUMN, OTHER',
  }))
    assert.equal(changesOf(`ALTER TABLE t ${clauses}`)[0]?.alterations?.join(', '), expected, clauses);
});

test('the description of an ALTER TABLE has the alteration OTHER if the statement is truncated or a new name cannot be decoded', () => {
  assert.deepEqual(changesOf("ALTER TABLE t DROP x, COMMENT 'a", {}, true)[0]?.alterations?.at(-1), 'OTHER');
  for (const clause of ['RENAME caf\x82', 'RENAME COLUMN a TO caf\x82'])
    assert.ok(
      changesOf(`ALTER TABLE t ${clause}`, { collation: COLLATION.cp850 })[0]?.alterations?.includes('OTHER'),
    );
});

test('the description of an ALTER TABLE has the new names of the table and its columns, but not a column that CHANGE leaves its name', () => {
  const altered = { kind: 'ddl', verb: 'ALTER TABLE' };
  assert.deepEqual(
    changesOf('ALTER TABLE t CHANGE a A INT, CHANGE COLUMN b c INT, RENAME COLUMN d TO e, RENAME b.u'),
    [
      {
        ...altered,
        database: 'a',
        table: 't',
        alterations: ['CHANGE COLUMN', 'RENAME COLUMN', 'RENAME TO'],
        renamedTo: { database: 'b', table: 'u' },
        renamedColumns: [
          { from: 'b', to: 'c' },
          { from: 'd', to: 'e' },
        ],
      },
      { ...altered, database: 'b', table: 'u' },
    ],
  );
});

test('the description of an exchange of a partition has that alteration for both tables', () => {
  assert.deepEqual(
    changesOf('ALTER TABLE t EXCHANGE PARTITION p WITH TABLE u WITHOUT VALIDATION').map(
      ({ table, alterations }) => `${table} ${alterations}`,
    ),
    ['t EXCHANGE PARTITION', 'u EXCHANGE PARTITION'],
  );
});

test('the description of a RENAME TABLE has every pair of names in order, also in a swap', () => {
  assert.deepEqual(
    changesOf('RENAME TABLE t TO tmp, u TO t, tmp TO u, v TO w').map(({ table, renamedTo }) => [
      table,
      renamedTo?.table,
    ]),
    [
      ['t', 'tmp'],
      ['u', 't'],
      ['tmp', 'u'],
      ['v', 'w'],
      ['w', undefined],
    ],
  );
});

/** In these statement templates, `?` stands for a string and `~` for a comment. */
const TEMPLATES = [
  '~ CREATE ~ USER ? IDENTIFIED WITH ? AS ?',
  'SET PASSWORD FOR ? = ?',
  'GRANT ALL ON t TO ?',
  'CREATE SERVER ? FOREIGN DATA WRAPPER mysql OPTIONS (PASSWORD ?)',
  'XA COMMIT ?',
  'CREATE TABLE ~ t (v TEXT DEFAULT ?) CONNECTION ?',
  'ALTER TABLE t ADD v ENUM(?, ?) ~ COMMENT ?, RENAME ~ TO u, COMMENT ?',
  'ALTER TABLE t CHANGE ~ v w TEXT DEFAULT ?, ~ COMMENT ? CONNECTION = ?',
  'DROP TABLE ~ t ~ , ~ u ~',
  'CREATE DEFINER = ?@? TRIGGER g ~ BEFORE INSERT ON t FOR EACH ROW SET @v = ?',
  'ALTER EVENT e ON SCHEDULE AT ? RENAME TO f COMMENT ? DO SELECT ?',
  'INSERT ~ INTO t VALUES (?, ?)',
  'WITH c AS (SELECT ?, ?) UPDATE t SET v = ?',
  'DELETE FROM t WHERE v = ?',
  'LOAD DATA INFILE ? INTO TABLE t FIELDS TERMINATED BY ?',
  'SELECT f(?)',
];

const values = fc.string({
  unit: fc.constantFrom(
    ...'\'"`\\\n\0#(),.\x95\xe3',
    '/*',
    '*/',
    '-- ',
    'secret',
    ' RENAME secret ',
    ' INTO TABLE secret ',
    ') UPDATE secret SET ',
    ' ON secret ',
  ),
});
const sessions = fc.record({
  collation: fc.constantFrom(...Object.values(COLLATION)),
  ansiQuotes: fc.boolean(),
  backslashEscapes: fc.boolean(),
});

test('SQL strings and comments never affect how a binlog history search describes a binlog statement, and do not leak into the description of a truncated statement', async () => {
  await fc.assert(
    fc.property(
      fc.constantFrom(...TEMPLATES),
      sessions,
      fc.iterator(values, { minLength: Number.POSITIVE_INFINITY }),
      fc.nat(),
      (template, session, stream, cut) => {
        const quote = session.ansiQuotes || cut % 2 === 0 ? "'" : '"';
        const text = template.replace(/[?~]/g, (place) => {
          const value = stream.next().value ?? assert.fail('the values have ended');
          if (place === '~')
            return cut % 3 === 0
              ? `-- ${value.replaceAll('\n', '')}\n`
              : `/* ${value.replaceAll('/', '')} */`;
          const escaped = session.backslashEscapes
            ? value.replace(/['"\\\x80-\xff]/g, '\\$&')
            : value.replaceAll(quote, quote + quote);
          return quote + escaped + quote;
        });
        assert.deepEqual(
          changesOf(text, session),
          changesOf(template.replaceAll('?', "''").replaceAll('~', '')),
        );
        assert.doesNotMatch(
          JSON.stringify(changesOf(text.slice(0, cut % text.length), session, true)),
          /sec/i,
        );
      },
    ),
    { numRuns: 2000 },
  );
});
