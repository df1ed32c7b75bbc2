/**
 * Statements that MySQL commits on the primary, and is known to apply differently or not at all elsewhere.
 * Each case has tables of its own, so that several can share a round.
 */

/**
 * What a case does to the secondaries: they get other rows, their appliers stop, they stop only if two
 * workers race, or nothing.
 */
export type Effect = 'differs' | 'stops' | 'races' | 'none';

export interface Case {
  readonly name: string;
  /** The effect if the server runs the cascades of foreign keys, and the effect if InnoDB does. */
  readonly effect: { readonly server: Effect; readonly native: Effect };
  /** The statements, in which `$` stands for the prefix of the case's tables. */
  readonly statements: readonly string[];
  /** The error with which a group refuses the last statement. */
  readonly refusal?: number;
}

const always = (effect: Effect): Case['effect'] => ({ server: effect, native: effect });

const FAMILY = [
  'CREATE TABLE $p (id INT PRIMARY KEY, v INT)',
  'CREATE TABLE $c (id INT PRIMARY KEY, p INT, FOREIGN KEY (p) REFERENCES $p (id) ON DELETE CASCADE)',
  'INSERT INTO $p VALUES (1, 1), (2, 2)',
  'INSERT INTO $c VALUES (1, 1), (2, 2)',
];

/** A table whose update keeps one applier worker busy, while another starts the next transaction. */
const BALLAST = [
  'CREATE TABLE $ballast (id INT PRIMARY KEY, v INT)',
  `INSERT INTO $ballast WITH RECURSIVE n (i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM n WHERE i < 99)
    SELECT a.i * 100 + b.i, 0 FROM n a, n b`,
];

/** Starts a transaction in another time zone, whose first write does not depend on that zone. */
const IN_TOKYO = [
  'CREATE TABLE $other (id INT PRIMARY KEY)',
  "SET time_zone = '+09:00'",
  'BEGIN',
  'INSERT INTO $other VALUES (1)',
];

export const CASES: readonly Case[] = [
  {
    name: 'replace-parent',
    effect: { server: 'differs', native: 'none' },
    statements: [...FAMILY, 'REPLACE INTO $p VALUES (1, 9)'],
  },
  {
    name: 'recase-parent-key',
    effect: { server: 'stops', native: 'none' },
    statements: [
      'CREATE TABLE $p (code VARCHAR(9) PRIMARY KEY)',
      `CREATE TABLE $c (id INT PRIMARY KEY, code VARCHAR(9),
        FOREIGN KEY (code) REFERENCES $p (code) ON UPDATE CASCADE)`,
      "INSERT INTO $p VALUES ('abc')",
      "INSERT INTO $c VALUES (1, 'abc')",
      "UPDATE $p SET code = 'Abc'",
    ],
  },
  {
    name: 'joined-delete',
    effect: always('stops'),
    statements: [...FAMILY, 'DELETE p, c FROM $p p LEFT JOIN $c c ON c.p = p.id WHERE p.id = 1'],
  },
  {
    name: 'stored-date-in-zone',
    effect: always('differs'),
    statements: [
      'CREATE TABLE $t (id INT PRIMARY KEY, ts TIMESTAMP, day DATE AS (DATE(ts)) STORED)',
      ...IN_TOKYO,
      "INSERT INTO $t (id, ts) VALUES (1, '2026-01-02 01:00:00')",
      'COMMIT',
    ],
  },
  {
    name: 'unique-date-in-zone',
    effect: always('stops'),
    statements: [
      'CREATE TABLE $t (id INT PRIMARY KEY, u INT, ts TIMESTAMP, UNIQUE (u, (DATE(ts))))',
      ...IN_TOKYO,
      "INSERT INTO $t VALUES (1, 1, '2026-01-01 23:00:00'), (2, 1, '2026-01-02 01:00:00')",
      'COMMIT',
    ],
  },
  {
    name: 'renumber-primary-key',
    effect: always('differs'),
    statements: [
      'CREATE TABLE $t (id INT AUTO_INCREMENT PRIMARY KEY, v INT)',
      'INSERT INTO $t (v) VALUES (1), (2), (3)',
      'BEGIN',
      'INSERT INTO $t (v) VALUES (4), (5)',
      'ROLLBACK',
      'ALTER TABLE $t CHANGE id old_id INT NOT NULL, DROP PRIMARY KEY, ADD id BIGINT AUTO_INCREMENT PRIMARY KEY FIRST',
    ],
  },
  {
    // Only the parallel replay of a restore can fail here, so the pair is repeated.
    name: 'create-select-then-insert',
    effect: always('none'),
    statements: [
      'CREATE TABLE $s (id INT PRIMARY KEY, v INT)',
      'INSERT INTO $s VALUES (1, 1), (2, 2)',
      ...[1, 2, 3, 4, 5].flatMap((n) => [
        `CREATE TABLE $t${n} (PRIMARY KEY (id)) SELECT * FROM $s`,
        `INSERT INTO $t${n} VALUES (3, 3)`,
      ]),
    ],
  },
  {
    name: 'reuse-cascaded-key',
    effect: { server: 'none', native: 'races' },
    statements: [
      ...FAMILY,
      ...BALLAST,
      'BEGIN',
      'UPDATE $ballast SET v = v + 1',
      'DELETE FROM $p WHERE id = 1',
      'COMMIT',
      'INSERT INTO $c VALUES (1, 2)',
    ],
  },
  {
    name: 'child-of-non-unique-key',
    effect: always('races'),
    statements: [
      'SET restrict_fk_on_non_standard_key = OFF',
      'CREATE TABLE $p (id INT PRIMARY KEY, kind INT, KEY (kind))',
      'CREATE TABLE $c (id INT PRIMARY KEY, kind INT, FOREIGN KEY (kind) REFERENCES $p (kind))',
      ...BALLAST,
      'BEGIN',
      'UPDATE $ballast SET v = v + 1',
      'INSERT INTO $p VALUES (1, 7)',
      'COMMIT',
      'INSERT INTO $c VALUES (1, 7)',
    ],
  },
  {
    name: 'create-select-in-ansi-mode',
    effect: always('stops'),
    statements: [
      "SET sql_mode = 'ANSI'",
      "CREATE TABLE $t (id INT PRIMARY KEY, a VARCHAR(9)) CHARSET = latin1 SELECT 1 id, 'x' a",
    ],
  },
  {
    name: 'joined-update-of-key',
    effect: { server: 'stops', native: 'none' },
    statements: [
      'CREATE TABLE $p (id INT PRIMARY KEY, code INT UNIQUE)',
      `CREATE TABLE $c (id INT PRIMARY KEY, code INT, v INT,
        FOREIGN KEY (code) REFERENCES $p (code) ON UPDATE CASCADE)`,
      'INSERT INTO $p VALUES (1, 1)',
      'INSERT INTO $c VALUES (1, 1, 0), (2, 1, 0)',
      'UPDATE $c c STRAIGHT_JOIN $p p ON c.code = p.code SET p.code = 7, c.v = 5',
    ],
  },
  {
    name: 'unchecked-delete-in-trigger',
    effect: { server: 'none', native: 'differs' },
    statements: [
      ...FAMILY,
      'CREATE TABLE $t (id INT PRIMARY KEY)',
      `CREATE TRIGGER $purge AFTER INSERT ON $t FOR EACH ROW BEGIN
        SET foreign_key_checks = 0; DELETE FROM $p WHERE id = NEW.id; SET foreign_key_checks = 1; END`,
      'INSERT INTO $t VALUES (1)',
    ],
  },
  {
    name: 'orphan-from-trigger',
    effect: { server: 'none', native: 'stops' },
    statements: [
      ...FAMILY,
      'CREATE TABLE $t (id INT PRIMARY KEY)',
      `CREATE TRIGGER $adopt AFTER INSERT ON $t FOR EACH ROW BEGIN
        SET foreign_key_checks = 0; INSERT INTO $c VALUES (NEW.id, 99); SET foreign_key_checks = 1; END`,
      'INSERT INTO $t VALUES (3)',
    ],
  },
  {
    // A replica cannot apply this update. A group is safe only because it refuses writes to such a table.
    name: 'shift-without-primary-key',
    effect: always('none'),
    statements: ['CREATE TABLE $t (pos INT UNIQUE, v INT)', 'UPDATE $t SET pos = pos + 1 ORDER BY pos DESC'],
    refusal: 3098,
  },
];
