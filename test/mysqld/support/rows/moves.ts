/** The things that applications, ORMs and migration tools do, each as a few statements of one session. */
import type { Draw } from './draw.ts';
import { drawTrigger, EXPRESSIONS } from './schema.ts';

export type Move = (draw: Draw) => readonly string[];

export const insert: Move = (d) => [
  `INSERT INTO ${d.t} ${d.values(...Array.from({ length: 1 + d.random.below(5) }, () => ({})))}`,
];

const update: Move = (d) => [`UPDATE ${d.t} SET ${d.assignment()} WHERE ${d.where()}`];

const WRITES: readonly Move[] = [
  insert,
  insert,
  insert,
  update,
  update,
  (d) => [`DELETE FROM ${d.t} WHERE id = ${d.id()}`],
  (d) => [`UPDATE ${d.t} SET v = v + 1 ORDER BY v DESC, id LIMIT 3`],
  (d) => [`INSERT IGNORE INTO ${d.t} ${d.values({ code: d.existingCode() }, {})}`],
  (d) => [
    `INSERT INTO ${d.t} ${d.values({ code: d.existingCode() }, {})} AS new ON DUPLICATE KEY UPDATE v = new.v`,
  ],
  (d) => [
    `INSERT INTO ${d.t} (code, v, at) SELECT CONCAT('copy-${d.serial}-', id), v, at
      FROM ${d.random.pick(d.schema.tables).name} ORDER BY id LIMIT 3`,
  ],
  (d) => [`REPLACE INTO ${d.schema.prefix}totals SELECT tenant, SUM(v) FROM ${d.t} GROUP BY tenant`],
];

const write: Move = (d) => d.random.pick(WRITES)(d);

const TRANSACTIONS: readonly Move[] = [
  (d) => ['BEGIN', ...write(d), ...write(d), d.random.pick(['COMMIT', 'COMMIT', 'ROLLBACK'])],
  (d) => ['BEGIN', ...write(d), 'SAVEPOINT s', ...write(d), 'ROLLBACK TO s', ...write(d), 'COMMIT'],
  (d) => [
    'BEGIN',
    `INSERT INTO ${d.schema.prefix}audit (what, at) VALUES ('request', NOW(6))`,
    ...write(d),
    'COMMIT',
  ],
  (d) => ["XA START 'x'", ...write(d), "XA END 'x'", "XA PREPARE 'x'", "XA COMMIT 'x'"],
  (d) => [`LOCK TABLES ${d.t} WRITE`, ...insert(d), 'UNLOCK TABLES'],
  (d) => [
    `CREATE TEMPORARY TABLE picked SELECT id FROM ${d.t} WHERE ${d.where()}`,
    `UPDATE ${d.t} JOIN picked USING (id) SET v = v + 2`,
    'DROP TEMPORARY TABLE picked',
  ],
];

const SETTINGS = [
  ...["'+09:00'", "'-03:30'", "'+00:00'", 'DEFAULT'].map((zone) => `time_zone = ${zone}`),
  ...["''", "'TRADITIONAL'", "'NO_AUTO_VALUE_ON_ZERO,TIME_TRUNCATE_FRACTIONAL'", 'DEFAULT'].map(
    (mode) => `sql_mode = ${mode}`,
  ),
  'NAMES utf8mb4 COLLATE utf8mb4_bin',
  'NAMES latin1',
  "transaction_isolation = 'READ-COMMITTED'",
  "transaction_isolation = 'SERIALIZABLE'",
  'auto_increment_increment = 5, auto_increment_offset = 2',
  'timestamp = 1767225600',
  'div_precision_increment = 9',
  "lc_time_names = 'de_DE'",
  'default_week_format = 3',
  'explicit_defaults_for_timestamp = OFF',
  "optimizer_switch = 'semijoin=off,derived_merge=off'",
];

const setting: Move = (d) => [`SET ${d.random.pick(SETTINGS)}`];

const MIGRATIONS: readonly Move[] = [
  (d) => {
    const type = d.random.pick(['INT NOT NULL DEFAULT 7', 'DATETIME DEFAULT CURRENT_TIMESTAMP', 'BLOB']);
    return [`ALTER TABLE ${d.t} ADD c${d.serial} ${type} ${d.random.pick(['', 'FIRST', 'AFTER v'])}`];
  },
  (d) => [
    `ALTER TABLE ${d.t} ADD c${d.serial} INT`,
    `UPDATE ${d.t} SET c${d.serial} = v * 2`,
    `ALTER TABLE ${d.t} ${d.random.pick([`DROP c${d.serial}`, `RENAME COLUMN c${d.serial} TO d${d.serial}`])}`,
  ],
  (d) => {
    const [type, expression] = d.random.pick(EXPRESSIONS);
    const kind = d.random.pick(['STORED', 'VIRTUAL']);
    return [`ALTER TABLE ${d.t} ADD c${d.serial} ${type} AS (${expression}) ${kind}`];
  },
  (d) => [
    `ALTER TABLE ${d.t} MODIFY ${d.random.pick(['v BIGINT NOT NULL DEFAULT 0', 'amount DECIMAL(12, 1)'])}`,
  ],
  (d) => [`CREATE INDEX i${d.serial} ON ${d.t} (${d.random.pick(['at', 'amount DESC, v', '(v + 1)'])})`],
  (d) => [`ALTER TABLE ${d.t} ADD CHECK (v < 1000000)`],
  (d) => [d.random.pick([`OPTIMIZE TABLE ${d.t}`, `ANALYZE TABLE ${d.t}`, `ALTER TABLE ${d.t} FORCE`])],
  (d) => [drawTrigger(d.random, d.schema.prefix, d.table, `${d.t}_trigger${d.serial}`)],
  (d) => [`TRUNCATE ${d.schema.prefix}audit`],
  // An online schema change copies a table, and then swaps the two.
  ({ schema: { prefix } }) => [
    `CREATE TABLE ${prefix}new LIKE ${prefix}totals`,
    `INSERT INTO ${prefix}new SELECT * FROM ${prefix}totals`,
    `RENAME TABLE ${prefix}totals TO ${prefix}old, ${prefix}new TO ${prefix}totals`,
    `DROP TABLE ${prefix}old`,
  ],
  (d) => [
    `CREATE TABLE ${d.t}_parts${d.serial} (id INT PRIMARY KEY, v BIGINT) PARTITION BY HASH (id) PARTITIONS 3`,
    `INSERT INTO ${d.t}_parts${d.serial} SELECT id, v FROM ${d.t}`,
    `ALTER TABLE ${d.t}_parts${d.serial} ${d.random.pick(['TRUNCATE PARTITION p1', 'COALESCE PARTITION 1'])}`,
  ],
];

const oneOf =
  (moves: readonly Move[]): Move =>
  (d) =>
    d.random.pick(moves)(d);

/** The moves that every round draws from. A move that is listed more often is drawn more often. */
export const EVERYDAY: readonly Move[] = [
  ...Array<Move>(7).fill(write),
  ...Array<Move>(2).fill(oneOf(TRANSACTIONS)),
  setting,
  oneOf(MIGRATIONS),
];

/** The moves that rely on cascades, on the order of a join, on disabled checks or on a table's rewrite. */
export const RISKY: readonly Move[] = [
  (d) => [`REPLACE INTO ${d.t} ${d.values({ id: d.id() })}`],
  (d) => [`REPLACE INTO ${d.t} ${d.values({ code: d.existingCode() }, {})}`],
  (d) => [`UPDATE ${d.t} SET id = id + ${10_000 + d.serial} WHERE ${d.where()} ORDER BY id DESC`],
  (d) => [`UPDATE ${d.t} SET code = ${d.random.pick([d.newCode(), 'UPPER(code)'])} WHERE id = ${d.id()}`],
  (d) => [`UPDATE IGNORE ${d.t} SET tenant = tenant % 4 + 1 WHERE ${d.where()}`],
  (d) => [`DELETE IGNORE FROM ${d.t} WHERE ${d.where()}`],
  (d) => [
    `INSERT INTO ${d.t} ${d.values({ id: d.id() })} AS new ON DUPLICATE KEY UPDATE code = new.code, v = new.v`,
  ],
  (d) => {
    const { parent, on } = d.join();
    const join = `${parent.name} p ${d.random.pick(['JOIN', 'LEFT JOIN'])} ${d.t} c ON ${on}`;
    return [`DELETE ${d.random.pick(['c', 'p', 'p, c', 'c, p'])} FROM ${join} WHERE p.id = ${d.id(parent)}`];
  },
  (d) => {
    const { parent, on } = d.join();
    const change = d.random.pick(['p.v = p.v + 1', 'p.at = c.at', `p.code = ${d.newCode()}`]);
    const join = `${d.t} c ${d.random.pick(['JOIN', 'STRAIGHT_JOIN'])} ${parent.name} p ON ${on}`;
    return [`UPDATE ${join} SET ${change}, c.v = p.v WHERE p.id = ${d.id(parent)}`];
  },
  // Fixtures and dumps load rows without the checks.
  (d) => [
    'SET foreign_key_checks = 0, unique_checks = 0',
    `DELETE FROM ${d.t} WHERE ${d.where()}`,
    ...insert(d),
    'SET foreign_key_checks = 1, unique_checks = 1',
  ],
  (d) => ['SET foreign_key_checks = 0', `TRUNCATE ${d.t}`, 'SET foreign_key_checks = 1', ...insert(d)],
  (d) => [
    `CREATE TRIGGER ${d.t}_unchecked${d.serial} AFTER DELETE ON ${d.schema.prefix}totals FOR EACH ROW BEGIN
      SET foreign_key_checks = 0; DELETE FROM ${d.t} WHERE id = ${d.id()}; SET foreign_key_checks = 1; END`,
    `DELETE FROM ${d.schema.prefix}totals ORDER BY tenant LIMIT 1`,
  ],
  (d) => [
    `SET sql_mode = ${d.random.pick(['DEFAULT', "'ANSI'", "'PAD_CHAR_TO_FULL_LENGTH'"])}`,
    `CREATE TABLE ${d.t}_saved${d.serial} (PRIMARY KEY (id)) ${d.random.pick(['', 'CHARSET = latin1'])}
      SELECT id, code, note, at, v / 3 AS third FROM ${d.t}`,
    `UPDATE ${d.t}_saved${d.serial} SET third = 0 WHERE id = ${d.id()}`,
  ],
  (d) => [
    `CREATE TABLE ${d.t}_keyed${d.serial} (code VARCHAR(24) PRIMARY KEY, v BIGINT)`,
    `INSERT INTO ${d.t}_keyed${d.serial} SELECT code, v FROM ${d.t}`,
    `ALTER TABLE ${d.t}_keyed${d.serial} DROP PRIMARY KEY, ADD id INT AUTO_INCREMENT PRIMARY KEY FIRST`,
  ],
  ({ schema: { prefix }, serial }) => [
    `ALTER TABLE ${prefix}audit CHANGE id id${serial} BIGINT, DROP PRIMARY KEY,
      ADD id BIGINT AUTO_INCREMENT PRIMARY KEY FIRST`,
  ],
  (d) => [`ALTER TABLE ${d.t} MODIFY at ${d.random.pick(['DATETIME', 'TIMESTAMP(3) NULL'])}`],
  (d) => [`ALTER TABLE ${d.t} MODIFY note VARCHAR(${d.random.pick([8, 200])}) CHARACTER SET utf8mb4`],
  (d) => [
    'SET sql_generate_invisible_primary_key = ON',
    `CREATE TABLE ${d.t}_order${d.serial} (pos INT UNIQUE, v BIGINT)`,
    'SET sql_generate_invisible_primary_key = OFF',
    `INSERT INTO ${d.t}_order${d.serial} SELECT id, v FROM ${d.t}`,
    `UPDATE ${d.t}_order${d.serial} SET pos = pos + 1 ORDER BY pos DESC`,
  ],
];
