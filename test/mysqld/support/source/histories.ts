/** Seeded writes for the tests of sources. */
import type { Random } from '../../../support/random.ts';
import type { ColumnType } from '../copy-values.ts';

const RANDOM_ROWS = 12;

/** JSON values that have a type which their text does not show, or that need the large layout. */
export const TYPED_JSON: ColumnType = {
  type: 'JSON',
  edges: [
    `'{"__proto__": {"a": 1}, "n": [32767, -32768, 32768, 65536, -2147483649, 4294967296]}'`,
    "JSON_ARRAY(DATE'2021-02-03', TIME'-838:59:59', TIME'-00:00:00.5', TIMESTAMP'2021-02-03 04:05:06.000007', x'00ff')",
    "JSON_ARRAY(1e15, 1e-7, UNHEX(REPEAT('ab', 70)), CONVERT(x'01087f225c2f' USING utf8mb4))",
    'JSON_ARRAY(-1.50, 0.0, CAST(7 AS UNSIGNED), CAST(70000 AS UNSIGNED))',
    "JSON_OBJECT('long', REPEAT('é', 40000), 'in', JSON_ARRAY(1, 70000, CAST(70000 AS UNSIGNED), true, REPEAT('x', 70000)))",
    `'${'['.repeat(99)}${']'.repeat(99)}'`,
  ],
  any: (random) => `JSON_ARRAY(${random.below(2 ** 31) - 2 ** 30})`,
};

/**
 * Returns statements that give each type a column, fill it with its edge values and random ones, and then
 * change the rows in each format of the log.
 */
export function historyOf(types: readonly ColumnType[], random: Random): string[] {
  const rest = [...types];
  const statements: string[] = [];
  for (let number = 0; rest.length > 0; number += 1) {
    const table = `t${number}`;
    const own = Array.from({ length: 4 + random.below(16) }, () =>
      rest.splice(random.below(rest.length), 1),
    ).flat();
    const values = own.map(({ edges, any }) => [
      ...edges,
      'NULL',
      ...Array.from({ length: RANDOM_ROWS }, () => any(random)),
    ]);
    const count = Math.max(...values.map(({ length }) => length));
    const rows = Array.from(
      { length: count },
      (_, row) => `(${row}, ${values.map((all) => all[row % all.length])})`,
    );
    const change = () =>
      `UPDATE IGNORE ${table} SET ${own.map(({ any }, at) => `c${at} = ${any(random)}`)} WHERE id = ${count + random.below(count)}`;
    const columns = own.map((_, at) => `c${at}`);
    statements.push(
      `SET binlog_transaction_compression = ${number % 2}, binlog_row_image = 'FULL'`,
      `CREATE TABLE ${table} (id INT PRIMARY KEY, ${own.map(({ type }, at) => `c${at} ${type} NULL`)})`,
      `INSERT INTO ${table} (id) VALUES (1)`,
      `TRUNCATE ${table}`,
      `INSERT IGNORE INTO ${table} VALUES ${rows}`,
      `INSERT IGNORE INTO ${table} SELECT id + ${count}, ${columns} FROM ${table} LIMIT 6`,
      `ALTER TABLE ${table} ADD COLUMN later BIGINT UNSIGNED FIRST`,
      'BEGIN',
      change(),
      `UPDATE ${table} SET later = ~id, id = -id WHERE id = ${count + 1}`,
      `DELETE FROM ${table} WHERE id = ${count + 2}`,
      'COMMIT',
      `SET binlog_row_image = '${random.pick(['MINIMAL', 'NOBLOB'])}'`,
      change(),
      `UPDATE ${table} SET later = 7 WHERE id = ${count + 3}`,
      `DELETE FROM ${table} WHERE id = ${count + 4}`,
    );
  }
  return statements;
}

export const ACCOUNTS_TABLE =
  'CREATE TABLE accounts (id INT PRIMARY KEY, version BIGINT NOT NULL, note VARCHAR(40))';

/** Returns a statement on the table `accounts`. Each update of a row raises its version by one. */
export function writeToAccounts(random: Random, keys: number, rows: number): string {
  const first = random.below(keys);
  const range = `id BETWEEN ${first} AND ${first + rows - 1}`;
  if (random.chance(0.15)) return `DELETE FROM accounts WHERE ${range}`;
  const all = Array.from(
    { length: rows },
    (_, at) => `(${first + at}, ${random.below(2 ** 30)}, 'é${random.below(1_000)}')`,
  );
  return `INSERT INTO accounts VALUES ${all} AS new ON DUPLICATE KEY UPDATE version = accounts.version + 1, note = new.note`;
}
