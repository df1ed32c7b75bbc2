/**
 * Test cases for the summaries of binlog transactions: SQL to run in order on a real server, each with the
 * changes that its summary must list.
 */

/** A value in the statements that must never appear in the summary of a binlog transaction. */
export const SECRET = 's3cret';

/**
 * A test case: SQL statements separated by `; `, followed by each change that the binlog must show, written
 * as `kind VERB database.table #object`.
 */
export type Case = readonly [sql: string, ...changes: string[]];

const KEYED = '(id INT PRIMARY KEY, v TEXT)';

export const DDL: readonly Case[] = [
  [
    'CREATE DATABASE a; create schema if not exists b; USE a',
    'ddl CREATE DATABASE a',
    'ddl CREATE DATABASE b',
  ],
  ['ALTER DATABASE CHARACTER SET utf8mb4', 'ddl ALTER DATABASE a'],
  ['ALTER SCHEMA b DEFAULT CHARSET utf8mb4', 'ddl ALTER DATABASE b'],
  [`/* ${SECRET} */ CREATE -- x\n TABLE /*!32312 IF NOT EXISTS*/ # y\n t ${KEYED}`, 'ddl CREATE TABLE a.t'],
  [`CREATE TABLE /*!99999 x /* y */ ${SECRET} */ b . 注文 LIKE t`, 'ddl CREATE TABLE b.注文'],
  [
    'RENAME TABLE b.注文 TO `x``.y`, `x``.y` TO b.u',
    'ddl RENAME TABLE b.注文',
    'ddl RENAME TABLE a.x`.y',
    'ddl RENAME TABLE b.u',
  ],
  [
    'RENAME TABLE t TO x, x TO t, t TO x, x TO t',
    'ddl RENAME TABLE a.t',
    'ddl RENAME TABLE a.x',
    'ddl RENAME TABLE a.t',
    'ddl RENAME TABLE a.x',
  ],
  [`ALTER TABLE b.u COMMENT 'a\\' RENAME ${SECRET}', RENAME u`, 'ddl ALTER TABLE b.u', 'ddl ALTER TABLE a.u'],
  [
    'ALTER TABLE u RENAME COLUMN v TO w; ALTER TABLE u CHANGE w v TEXT',
    'ddl ALTER TABLE a.u',
    'ddl ALTER TABLE a.u',
  ],
  [`CREATE TABLE b.p ${KEYED} PARTITION BY HASH (id)`, 'ddl CREATE TABLE b.p'],
  ['ALTER TABLE b.p EXCHANGE PARTITION p0 WITH TABLE t', 'ddl ALTER TABLE b.p', 'ddl ALTER TABLE a.t'],
  ['CREATE UNIQUE INDEX i USING BTREE ON b.p (id)', 'ddl CREATE INDEX b.p #i'],
  ['DROP INDEX i ON b.p', 'ddl DROP INDEX b.p #i'],
  [
    'TRUNCATE t; ANALYZE TABLES t, u',
    'ddl TRUNCATE TABLE a.t',
    'ddl ANALYZE TABLE a.t',
    'ddl ANALYZE TABLE a.u',
  ],
  [
    `CREATE TRIGGER b.g BEFORE INSERT ON b.p FOR EACH ROW SET NEW.v = '${SECRET}'`,
    'ddl CREATE TRIGGER b.p #g',
  ],
  ['DROP TRIGGER b.g', 'ddl DROP TRIGGER b #g'],
  [
    `CREATE OR REPLACE VIEW b.v AS SELECT '${SECRET}'; DROP VIEW b.v`,
    'ddl CREATE VIEW b #v',
    'ddl DROP VIEW b #v',
  ],
  [`CREATE PROCEDURE b.r() SELECT '${SECRET}'`, 'ddl CREATE PROCEDURE b #r'],
  ['CREATE EVENT b.e ON SCHEDULE EVERY 1 DAY DISABLE DO SELECT 1', 'ddl CREATE EVENT b #e'],
  ['ALTER DEFINER = event@x.y EVENT b.e RENAME TO f', 'ddl ALTER EVENT b #e', 'ddl ALTER EVENT a #f'],
  [`ALTER DEFINER = CURRENT_USER() EVENT f DO ALTER TABLE t RENAME TO ${SECRET}`, 'ddl ALTER EVENT a #f'],
  [`SET sql_mode = ANSI_QUOTES; CREATE TABLE "q\\" ${KEYED} COMMENT '"${SECRET}'`, 'ddl CREATE TABLE a.q\\'],
  ['DROP TABLE "q\\", b.p', 'ddl DROP TABLE a.q\\', 'ddl DROP TABLE b.p'],
  [
    `SET sql_mode = NO_BACKSLASH_ESCAPES; ALTER TABLE t COMMENT '\\', COMMENT ' RENAME ${SECRET} '; SET sql_mode = DEFAULT`,
    'ddl ALTER TABLE a.t',
  ],
  [`CREATE USER x IDENTIFIED BY '${SECRET}'; GRANT ALL ON a.t TO x`, 'ddl CREATE USER', 'ddl GRANT'],
  [`SET PASSWORD FOR x = '${SECRET}'; DROP USER x`, 'ddl ALTER USER', 'ddl DROP USER'],
  ['FLUSH PRIVILEGES; DROP DATABASE b', 'other FLUSH', 'ddl DROP DATABASE b'],
];

const xa = (id: number, end: string): string =>
  `XA START '${SECRET}'; INSERT INTO t VALUES (${id}, ''); XA END '${SECRET}'; ${end}`;

/** Cases that change rows. They leave the tables as they found them, so they can run repeatedly. */
export const ROWS: readonly Case[] = [
  [xa(1, `XA PREPARE '${SECRET}'`), 'insert a.t', 'other XA PREPARE'],
  [`XA COMMIT '${SECRET}'`, 'other XA COMMIT'],
  [
    xa(2, `XA PREPARE '${SECRET}'; XA ROLLBACK '${SECRET}'`),
    'insert a.t',
    'other XA PREPARE',
    'other XA ROLLBACK',
  ],
  [xa(2, `XA COMMIT '${SECRET}' ONE PHASE`), 'insert a.t'],
  [`BEGIN; UPDATE t SET v = '${SECRET}'; SAVEPOINT s; DELETE FROM t; ROLLBACK TO s; COMMIT`, 'update a.t'],
  ['CREATE TABLE c (PRIMARY KEY (id)) SELECT * FROM t', 'ddl CREATE TABLE a.c', 'insert a.c'],
  ["UPDATE t, c SET t.v = t.v, c.v = 'x'", 'update a.c'],
  ['DELETE t, c FROM t, c; DROP TABLE c', 'delete a.t', 'delete a.c', 'ddl DROP TABLE a.c'],
];

export const STATEMENT_FORMAT: readonly Case[] = [
  [`SET @v = '${SECRET}'; INSERT IGNORE t VALUES (1, @v), (2, RAND())`, 'insert INSERT a.t', 'other'],
  [
    "INSERT INTO u SELECT * FROM t ON DUPLICATE KEY UPDATE v = ''",
    'insert INSERT a.u',
    'update INSERT a.u',
    'other',
  ],
  ['REPLACE t SET id = 1', 'insert REPLACE a.t', 'update REPLACE a.t', 'delete REPLACE a.t', 'other'],
  ["WITH c AS (SELECT 1 FROM u FOR UPDATE) UPDATE t AS x SET v = 'a', id = id", 'update UPDATE a.t', 'other'],
  ["UPDATE t JOIN u USING (id) SET u.v = 'b'", 'update UPDATE', 'other'],
  ['DELETE t FROM u AS t WHERE id = 1', 'delete DELETE', 'other'],
  ['DELETE FROM t USING u AS t', 'delete DELETE', 'other'],
  ['DELETE QUICK FROM a.t', 'delete DELETE a.t', 'other'],
  [`LOAD DATA LOCAL INFILE '${SECRET}' INTO TABLE u`, 'insert LOAD DATA a.u', 'other'],
  ['CREATE TABLE c (PRIMARY KEY (id)) SELECT * FROM u', 'ddl CREATE TABLE a.c', 'insert CREATE TABLE a.c'],
];

/**
 * Returns DDL cases whose table or other object has this name. They cover both the statements that MySQL
 * writes to the binlog verbatim and those that it rewrites.
 */
export const namedCases = (name: string): readonly Case[] => [
  [`CREATE TABLE ${name} ${KEYED}`, `ddl CREATE TABLE a.${name}`],
  [`ALTER TABLE ${name} COMMENT '${name}', COMMENT ' RENAME ${SECRET} '`, `ddl ALTER TABLE a.${name}`],
  [
    `CREATE TRIGGER ${name} BEFORE INSERT ON ${name} FOR EACH ROW DO 1`,
    `ddl CREATE TRIGGER a.${name} #${name}`,
  ],
  [`DROP TABLE ${name}`, `ddl DROP TABLE a.${name}`],
  [
    `CREATE TABLE ${name} (PRIMARY KEY (id)) SELECT 1 AS id`,
    `ddl CREATE TABLE a.${name}`,
    `insert a.${name}`,
  ],
  [`DROP TABLE ${name}`, `ddl DROP TABLE a.${name}`],
  [
    `CREATE TEMPORARY TABLE m ${KEYED}; CREATE TABLE ${name} LIKE m; DROP TABLE ${name}`,
    `ddl CREATE TABLE a.${name}`,
    `ddl DROP TABLE a.${name}`,
  ],
  [
    `CREATE VIEW ${name} AS SELECT 1; DROP VIEW ${name}`,
    `ddl CREATE VIEW a #${name}`,
    `ddl DROP VIEW a #${name}`,
  ],
  [`CREATE PROCEDURE ${name}() DO 1`, `ddl CREATE PROCEDURE a #${name}`],
  [
    `CREATE DEFINER = ${name}@h EVENT ${name} ON SCHEDULE EVERY 1 DAY DISABLE DO DO 1`,
    `ddl CREATE EVENT a #${name}`,
  ],
  [
    `CREATE DATABASE ${name}; DROP DATABASE ${name}`,
    `ddl CREATE DATABASE ${name}`,
    `ddl DROP DATABASE ${name}`,
  ],
  [
    `SET sql_generate_invisible_primary_key = ON; CREATE TABLE ${name} (id INT, v TEXT)`,
    `ddl CREATE TABLE a.${name}`,
  ],
  [
    `DROP TABLE m; SET binlog_format = STATEMENT; LOAD DATA LOCAL INFILE 'f' INTO TABLE ${name}`,
    `insert LOAD DATA a.${name}`,
    'other',
  ],
];
