/** DELETEs of a parent and its child in one statement, which MySQL logs in a form that it cannot apply. */

export const PARENT = [
  'CREATE TABLE p (id INT PRIMARY KEY, v INT)',
  'INSERT INTO p (id) VALUES (1), (2), (3), (4)',
];
const child = (id: string, action: string, more = '') => [
  `CREATE TABLE c (id INT ${id}, p INT ${more}, FOREIGN KEY (p) REFERENCES p (id) ON DELETE ${action})`,
  'INSERT INTO c (id, p) VALUES (1, 1), (11, 1), (2, 2), (3, 3), (33, 3), (4, 4)',
];
export const FAMILY = [
  ...PARENT,
  ...child('PRIMARY KEY', 'CASCADE'),
  'CREATE TABLE g (id INT PRIMARY KEY, c INT, FOREIGN KEY (c) REFERENCES c (id) ON DELETE CASCADE)',
  'INSERT INTO g VALUES (1, 1), (11, 11), (2, 2), (3, 3), (4, 4)',
];
const TWINS = 'INSERT INTO c SELECT * FROM c';

export const joinedDelete = (parents: string): string =>
  `DELETE p, c FROM p LEFT JOIN c ON c.p = p.id WHERE p.id IN (${parents})`;
const ONE_AND_MANY = [joinedDelete('1'), joinedDelete('2, 3')];

/** Each case has the name of its database, its tables, and the statements that follow the backup. */
export const JOINED_DELETES: readonly (readonly [string, readonly string[], readonly string[]])[] = [
  ['cascading', FAMILY, ONE_AND_MANY],
  [
    'three_tables',
    FAMILY,
    ['DELETE p, c, g FROM p JOIN c ON c.p = p.id JOIN g ON g.c = c.id WHERE p.id = 1 AND c.id = 1'],
  ],
  ['cascading_keyless', [...PARENT, ...child('', 'CASCADE'), TWINS], [joinedDelete('1')]],
  ['set_null', [...PARENT, ...child('PRIMARY KEY', 'SET NULL')], ONE_AND_MANY],
  ['set_null_keyless', [...PARENT, ...child('', 'SET NULL'), TWINS], ONE_AND_MANY],
  ['compressed', FAMILY, ['/*!80020 SET binlog_transaction_compression = ON */', ...ONE_AND_MANY]],
  ['minimal', FAMILY, ["SET binlog_row_image = 'MINIMAL'", ...ONE_AND_MANY]],
  [
    'wide',
    [
      ...PARENT,
      ...child(
        'PRIMARY KEY',
        'CASCADE',
        ", b TEXT DEFAULT (REPEAT('b', 9000)), twice INT AS (id * 2), KEY (twice)",
      ),
    ],
    ONE_AND_MANY,
  ],
  [
    'among_others',
    FAMILY,
    [
      ...['BEGIN', 'UPDATE p SET v = 1', joinedDelete('1'), 'SAVEPOINT s'],
      ...['INSERT INTO p VALUES (1, 2)', 'INSERT INTO c VALUES (1, 1)', joinedDelete('2'), 'COMMIT'],
      ...["XA START 'x'", joinedDelete('3'), "XA END 'x'", "XA PREPARE 'x'", "XA COMMIT 'x'"],
    ],
  ],
  [
    'triggered',
    [
      ...FAMILY,
      'CREATE TABLE r (p INT PRIMARY KEY, FOREIGN KEY (p) REFERENCES p (id))',
      'INSERT INTO r SELECT id FROM p',
      'CREATE TABLE audit (p INT PRIMARY KEY, n INT)',
      `CREATE DEFINER = 'mysql'@'localhost' TRIGGER t BEFORE DELETE ON p FOR EACH ROW BEGIN
        DELETE FROM r WHERE p = OLD.id; INSERT INTO audit VALUES (OLD.id, 0); UPDATE audit SET n = n + 1; END`,
    ],
    ONE_AND_MANY,
  ],
];
