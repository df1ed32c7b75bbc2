/**
 * Defines the transactions of `bench:memory` that come close to Group Replication's transaction size limit.
 */
import assert from 'node:assert/strict';
import type { Pod } from '../mysqld/support/pod.ts';

/**
 * The bytes that one row adds to a transaction's size as Group Replication counts it: an updated row of the
 * table `wide`, and an inserted row of the table `tiny`.
 */
const [WIDE_BYTES, TINY_BYTES] = [2_060, 28];
const BATCHES = 4;
/** Selects AES in CBC mode, so that `randomBytes` yields data that binlog compression cannot shrink. */
const CHAINED = "SET block_encryption_mode = 'aes-128-cbc'";

const randomBytes = (count: number) => `AES_ENCRYPT(REPEAT('x', ${count}), 'key', RANDOM_BYTES(16))`;
const numbers = (count: number) => `FROM app.n a, app.n b, app.n c WHERE c.i < 10 LIMIT ${Math.floor(count)}`;

/** The statements that create the table of numbers from which the large transactions select their rows. */
export const NUMBERS: readonly string[] = [
  'CREATE TABLE app.n (i INT PRIMARY KEY)',
  `INSERT INTO app.n VALUES ${Array.from({ length: 1_000 }, (_, i) => `(${i})`)}`,
];

/** Returns an INSERT of `count` rows of 1,000 random bytes. */
export const randomRows = (table: string, count: number): string =>
  `INSERT INTO ${table} SELECT NULL, RANDOM_BYTES(1000) ${numbers(count)}`;

/** Returns the large transactions by name, in the order in which they must run. */
export async function largeTransactions(
  primary: Pod,
  secondary: Pod,
  concurrent: number,
): Promise<Record<string, () => Promise<unknown>>> {
  const [limit] = await primary.sql('SELECT @@group_replication_transaction_size_limit AS bytes');
  const bytes = Math.floor(0.95 * Number(limit?.bytes));
  const rows = Math.floor(bytes / WIDE_BYTES);
  const update = (batch: number) => `UPDATE app.wide${batch} SET v = RANDOM_BYTES(1000)`;
  const batches = Array.from({ length: Math.max(BATCHES, concurrent) }, (_, batch) => batch);

  async function atOnce(count: number): Promise<void> {
    const commitAll = await openTransactions(primary, batches.slice(0, count).map(update));
    await commitAll();
  }

  return {
    'bulk load': () =>
      primary.sql(
        ...NUMBERS,
        'CREATE TABLE app.tiny (id INT PRIMARY KEY AUTO_INCREMENT)',
        'CREATE TABLE app.large (id INT PRIMARY KEY, v LONGBLOB)',
        ...batches.flatMap((batch) => [
          `CREATE TABLE app.wide${batch} (id INT PRIMARY KEY AUTO_INCREMENT, v VARBINARY(1000))`,
          randomRows(`app.wide${batch}`, rows),
        ]),
      ),
    'updates in a row': () => primary.sql(...batches.map(update)),
    'past the limit': () =>
      assert.rejects(primary.sql('BEGIN', update(0), update(1), 'COMMIT'), { errno: 3100 }),
    'one large row': () =>
      primary.sql(CHAINED, `INSERT INTO app.large VALUES (1, ${randomBytes(Math.min(bytes, 60e6))})`),
    'tiny rows': () => primary.sql(`INSERT INTO app.tiny SELECT NULL ${numbers(bytes / TINY_BYTES)}`),
    async 'blocked applier'() {
      const holder = await secondary.connect();
      await holder.query('LOCK TABLES app.wide0 READ');
      await primary.sql(...batches.map(update)).finally(() => holder.destroy());
    },
    [`${concurrent} at once`]: () => atOnce(concurrent),
  };
}

/** Runs each statement in its own open transaction, and returns a function that commits them all at once. */
export async function openTransactions(
  primary: Pod,
  statements: readonly string[],
): Promise<() => Promise<unknown>> {
  const sessions: Awaited<ReturnType<Pod['connect']>>[] = [];
  for (const statement of statements) {
    const session = await primary.connect();
    sessions.push(session);
    await session.query('BEGIN');
    await session.query(statement);
  }
  return () =>
    Promise.all(sessions.map((session) => session.query('COMMIT').finally(() => session.destroy())));
}
