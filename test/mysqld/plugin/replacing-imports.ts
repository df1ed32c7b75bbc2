/** Tests what an import preserves of the tables that it replaces. dumps-exact.test.ts runs it. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createConnection } from 'mysql2/promise';
import { eventually } from '../../support/eventually.ts';
import { exits, type PluginRun } from '../../support/plugin.ts';
import { atLeast } from '../support/installation.ts';
import type { Outside } from '../support/outside.ts';

const dumped = (sql: string): string => `-- MySQL dump 10\n${sql}\n-- Dump completed\n`;
const COUNTED = '(id INT AUTO_INCREMENT PRIMARY KEY)';

export function testReplacingImports(
  server: () => Outside,
  load: (database: string, input: string) => PluginRun,
): void {
  const values = async (...statements: string[]) => (await server().sql(...statements)).map(Object.values);
  const nextId = async (table: string) =>
    Number((await values(`INSERT INTO ${table} VALUES (NULL)`, 'SELECT LAST_INSERT_ID()'))[0]?.[0]);
  /** Creates tables whose next ID is 51, while the statistics in information_schema still have 2. */
  const createUsed = (database: string, ...tables: string[]) =>
    server().sql(
      `CREATE DATABASE ${database}`,
      ...tables.flatMap((table) => [
        `CREATE TABLE ${database}.${table} ${COUNTED}`,
        `INSERT INTO ${database}.${table} VALUES (1)`,
        `SELECT AUTO_INCREMENT FROM information_schema.TABLES WHERE TABLE_SCHEMA = '${database}'`,
        `INSERT INTO ${database}.${table} VALUES (50)`,
      ]),
    );

  test('an import keeps the AUTO_INCREMENT counter of a table that it drops, truncates or resets, and a script still numbers its rows from 1', async () => {
    const tables = ['dropped', 'truncated', 'locked', 'altered', 'reset', 'seeded', 'ahead'];
    await createUsed('counted', ...tables);
    // Foreign keys and triggers make a LOCK TABLES extend to further tables, which may be missing.
    await server().sql(
      'USE counted',
      'CREATE TABLE child (a INT, FOREIGN KEY (a) REFERENCES dropped (id), FOREIGN KEY (a) REFERENCES truncated (id))',
      'CREATE TRIGGER logged AFTER DELETE ON dropped FOR EACH ROW INSERT INTO missing VALUES (1)',
    );
    const dump = dumped(`SET foreign_key_checks = 0;
      DROP TABLE dropped; CREATE TABLE dropped ${COUNTED} AUTO_INCREMENT=2;
      TRUNCATE truncated;
      LOCK TABLES locked WRITE, reset WRITE; TRUNCATE TABLE locked; DELETE FROM reset; UNLOCK TABLES;
      ALTER TABLE reset AUTO_INCREMENT = 1;
      DROP TABLE IF EXISTS altered, missing; CREATE TABLE altered (id INT NOT NULL);
      INSERT INTO altered VALUES (1); ALTER TABLE altered ADD PRIMARY KEY (id);
      ALTER TABLE altered MODIFY id INT NOT NULL AUTO_INCREMENT;
      DROP TABLE ahead; CREATE TABLE ahead ${COUNTED} AUTO_INCREMENT=90;
      DROP TABLE seeded; CREATE TABLE seeded ${COUNTED};
      ${tables
        .slice(0, 5)
        .map((table) => `INSERT INTO ${table} VALUES (NULL);`)
        .join('')}`);
    await exits(
      0,
      load('counted', `${dump}INSERT INTO seeded VALUES (NULL);`),
      /kept the AUTO_INCREMENT.*6 times/,
    );
    assert.deepEqual(await values('SELECT id FROM counted.seeded'), [[1]]);
    // The dump's last line stands for clients that write during the import, and has taken the ID 51.
    const next = await Promise.all(tables.map((table) => nextId(`counted.${table}`)));
    assert.deepEqual(next, [52, 52, 52, 52, 52, 51, 90]);
    assert.deepEqual(await values('SELECT * FROM mysql_operator.import_counters'), []);
  });

  test('an import keeps the IDs that a client takes while the DROP TABLE waits for its transaction', async (context) => {
    await createUsed('written', 't');
    const client = await createConnection({ socketPath: `${server().folder}/sock`, user: 'root' });
    context.after(() => client.destroy());
    await client.query('BEGIN');
    await client.query('INSERT INTO written.t VALUES (60)');
    const run = load('written', dumped(`DROP TABLE t; CREATE TABLE t ${COUNTED};`));
    await eventually('the import waits', 60, async () =>
      (await server().sql('SHOW PROCESSLIST')).some(
        ({ State }) => State === 'Waiting for table metadata lock',
      ),
    );
    await client.query('INSERT INTO written.t VALUES (70)');
    await client.query('COMMIT');
    await exits(0, run);
    assert.equal(await nextId('written.t'), 71);
  });

  test('after an import has failed between DROP DATABASE and CREATE TABLE, the next one restores the AUTO_INCREMENT counter', async () => {
    await createUsed('resumed', 'early', 'late');
    const start = 'DROP DATABASE resumed; CREATE DATABASE resumed; USE resumed;';
    const failing = `${start} CREATE TABLE early ${COUNTED}; INSERT INTO early VALUES (1), (1);`;
    await exits(1, load('resumed', failing), /incomplete/);
    assert.equal(await nextId('resumed.early'), 51);
    await exits(0, load('resumed', `${start} CREATE TABLE early ${COUNTED}; CREATE TABLE late ${COUNTED};`));
    assert.deepEqual([await nextId('resumed.early'), await nextId('resumed.late')], [52, 51]);
  });

  test('an import refuses, before any change, a column that is too narrow for the counter and each table that a foreign key of the server would reject, as the server does', async () => {
    const [number, text] = ['a INT, b INT', 'a VARCHAR(9) COLLATE utf8mb4_bin, b INT'];
    const cases: readonly (readonly [child: string, parent: string, why?: RegExp])[] = [
      [number, '(a INT KEY)', /lacks the column b/],
      [number, `(${number}, UNIQUE (b, a))`, /no index that begins with \(a, b\)/],
      [number, '(a INT UNSIGNED, b INT, UNIQUE (a, b))', /column a is int.* unsigned/],
      [number, '(a INT, b BIGINT, UNIQUE (a, b))', /column b is bigint/],
      [number, '(a INT, b INT AS (a), UNIQUE (a, b))', /column b is virtual/],
      [number, `(${number}, UNIQUE (a, b)) PARTITION BY KEY (a)`, /partitioned/],
      [text, '(a VARCHAR(9), b INT, UNIQUE (a, b)) CHARSET latin1', /latin1_swedish_ci/],
      [text, `(${text}, UNIQUE (a(3), b))`, /no index/],
      [text, '(A CHAR(20), b INTEGER, UNIQUE (a, b)) COLLATE utf8mb4_bin'],
      [number, `(${number}, c INT, KEY (a, b, c))`],
      [number, `(${number}, KEY (a), PRIMARY KEY (b))`],
      [number, '(a INT, b INT NOT NULL, KEY (a), UNIQUE (b))'],
      [number, `(${number}, KEY (a), UNIQUE (b))`, /no index/],
      ['a DECIMAL(5), b YEAR', '(a DECIMAL(9, 2), b TINYINT UNSIGNED, UNIQUE (a, b))'],
    ];
    const settings = 'SET foreign_key_checks = 0 /*!80400 , restrict_fk_on_non_standard_key = OFF */';
    const replacing = cases.map(([, parent], at) => [`DROP TABLE p${at}`, `CREATE TABLE p${at} ${parent}`]);
    await server().sql(
      'CREATE DATABASE referred',
      'USE referred',
      `CREATE TABLE wide ${COUNTED} AUTO_INCREMENT = 128`,
      ...cases.flatMap(([child], at) => [
        `CREATE TABLE p${at} (${child}, UNIQUE (a, b))`,
        `CREATE TABLE c${at} (${child}, CONSTRAINT k${at} FOREIGN KEY (a, b) REFERENCES p${at} (a, b))`,
      ]),
    );
    const gtids = await values('SELECT @@gtid_executed');
    const narrow = 'DROP TABLE wide; CREATE TABLE wide (id TINYINT AUTO_INCREMENT KEY);';
    const dump = `SET foreign_key_checks = 0; ${replacing.flat().join(';\n')}; ${narrow}`;
    const { said } = await exits(1, load('referred', dump), /Nothing was imported/);
    assert.deepEqual(await values('SELECT @@gtid_executed'), gtids);
    assert.match(said, /counter of referred.wide is at 128, which does not fit the type tinyint/);
    for (const [at, [, parent, why]] of cases.entries()) {
      const line = said.split('\n').find((one) => one.includes(`foreign key k${at} of referred.c${at} `));
      assert.match(line ?? '', why ?? /^$/, parent);
      // Older servers apply other rules, some of them only when rows are written.
      if (!atLeast('8.0.19')) continue;
      const direct = server().sql('USE referred', settings, ...(replacing[at] ?? []));
      await (why ? assert.rejects(direct, /foreign key/i, parent) : direct);
    }
  });
}
