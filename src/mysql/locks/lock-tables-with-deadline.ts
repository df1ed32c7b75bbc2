/**
 * Limits the total lock wait of a statement that locks many tables. lock_wait_timeout applies to each table
 * separately, and the tables that are already locked stay locked meanwhile, so their writers could be blocked
 * for many timeouts in a row.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { QUERY_TIMEOUT_MS, type Queryable } from '../sql/queryable.ts';

const DEADLINE_MS = 1_800;
const POLL_MS = 50;

/**
 * Runs the statement, and interrupts it with error 1317 if it waits for a lock after the deadline. A
 * statement that is only slow continues. `watcher` is an idle session of the same account, which can kill the
 * query without any privilege.
 */
export async function lockWithDeadline(
  locker: Queryable,
  watcher: Queryable,
  statement: string,
): Promise<void> {
  const [[id] = []] = await locker.query('SELECT CONNECTION_ID()', QUERY_TIMEOUT_MS);
  const waits = `SELECT 1 FROM information_schema.PROCESSLIST WHERE ID = ${Number(id)} AND STATE LIKE 'Waiting for %lock'`;
  const ended = new AbortController();
  async function watch(): Promise<void> {
    const { signal } = ended;
    await sleep(DEADLINE_MS, undefined, { signal });
    while ((await watcher.query(waits, QUERY_TIMEOUT_MS)).length === 0)
      await sleep(POLL_MS, undefined, { signal });
    if (!signal.aborted) await watcher.query(`KILL QUERY ${Number(id)}`, QUERY_TIMEOUT_MS);
  }
  // Ignore errors of the watching session. lock_wait_timeout then still limits the wait for each table.
  const watching = watch().catch(() => undefined);
  try {
    await locker.query(statement, QUERY_TIMEOUT_MS);
  } finally {
    ended.abort();
    await watching;
  }
}
