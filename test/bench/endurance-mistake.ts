/** Makes a mistake in a table of the Mysql `m`, and repairs it with `kubectl mysql history` and `undo`. */
import assert from 'node:assert/strict';
import type { E2eTest } from '../e2e/support/e2e.ts';
import { pollCluster } from '../e2e/support/kubectl.ts';
import { local, primaryOf } from '../e2e/support/members.ts';
import { exits, runPlugin } from '../support/plugin.ts';

const ROWS = 1_000;
/** The timeout of the undo. It restores the whole database, beside the workload. */
const UNDO_MS = 30 * 60_000;
const RIGHT_ROWS =
  'SELECT COUNT(*) FROM orders.prices WHERE cents = id + 1 AND name = IF(id = 0, "new", "old")';

const sql = async (at: E2eTest, statement: string) => local(at, await primaryOf(at, 'm'), statement);

export const createPrices = (at: E2eTest): Promise<string> =>
  sql(
    at,
    `CREATE TABLE orders.prices (id INT PRIMARY KEY, cents INT NOT NULL, name TEXT NOT NULL);
    INSERT INTO orders.prices VALUES ${Array.from({ length: ROWS }, (_, id) => `(${id}, ${id + 1}, 'old')`)}`,
  );

/** Zeroes all prices, renames one row, and undoes the first change. Returns the seconds of the undo. */
export async function undoMistake(at: E2eTest): Promise<number> {
  const plugin = (...args: string[]) => exits(0, runPlugin([...args, '-n', at.namespace], '', UNDO_MS));
  await sql(at, 'UPDATE orders.prices SET cents = 0');
  const gtid = await pollCluster('the history has the mistake', 600, async () => {
    const { stdout } = await plugin(
      'history',
      'm',
      '--since=5m',
      '--table=prices',
      '--kind=update',
      '-o',
      'json',
    );
    return JSON.parse(`${stdout}`).transactions[0]?.gtid as string | undefined;
  });
  await sql(at, "UPDATE orders.prices SET name = 'new' WHERE id = 0");
  const began = Date.now();
  await plugin('undo', 'm', gtid, '--yes');
  return (Date.now() - began) / 1_000;
}

/** Throws unless these servers have the prices from before the mistake, and the change made after it. */
export async function checkPrices(at: E2eTest, pods: readonly string[]): Promise<void> {
  for (const pod of pods)
    assert.equal(Number(await local(at, pod, RIGHT_ROWS)), ROWS, `the prices on ${pod}`);
}
