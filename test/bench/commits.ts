/**
 * `bench:memory -- --only commits` measures the memory that large transactions need when they commit at the
 * same instant. The members' limits are raised after their start, so that the figures can exceed them.
 */
import { AGENT_MIB } from '../mysqld/support/cgroup.ts';
import { appliedOrKilled, type LimitedGroup, sampled, startLimitedGroup } from './limited-group.ts';
import { NUMBERS, openTransactions, randomRows } from './memory-transactions.ts';

/** The bytes that one inserted row adds to a transaction's size, as Group Replication counts it. */
const ROW_BYTES = 1_045;
/** The size of each transaction, as a share of Group Replication's limit. */
const SHARE_OF_LIMIT = 0.9;

/**
 * Prints a JSON line for each number of sessions in `counts`. `limit` is a member's memory limit in MiB, and
 * `options` are further lines of its my.cnf.
 */
export async function measureCommits(
  limit: number,
  counts: readonly number[],
  options: readonly string[],
): Promise<void> {
  await using stack = new AsyncDisposableStack();
  const group = await startLimitedGroup(stack, limit, options);
  for (const cgroup of group.cgroups) cgroup.setLimit(limit * 4);
  const rows = await prepare(group);
  for (const sessions of counts) {
    const measured = await commitAtOnce(group, sessions, rows);
    console.log(JSON.stringify({ limit, mysqldMayHave: limit - AGENT_MIB, sessions, ...measured }));
  }
}

/** Fills the buffer pool and the message cache, and returns the number of rows in a large transaction. */
async function prepare(group: LimitedGroup): Promise<number> {
  const [sizes] = await group.primary.sql(
    'SELECT @@group_replication_transaction_size_limit AS transaction,' +
      ' GREATEST(@@innodb_buffer_pool_size, @@group_replication_message_cache_size) AS cache',
  );
  const rows = Math.floor((SHARE_OF_LIMIT * Number(sizes?.transaction)) / ROW_BYTES);
  const batches = Math.ceil(Number(sizes?.cache) / (rows * ROW_BYTES));
  await group.primary.sql(
    'CREATE DATABASE app',
    ...NUMBERS,
    'CREATE TABLE app.t (id BIGINT PRIMARY KEY AUTO_INCREMENT, v VARBINARY(1000))',
    ...Array(batches).fill(randomRows('app.t', rows)),
  );
  await appliedOrKilled(group);
  return rows;
}

async function commitAtOnce(group: LimitedGroup, count: number, rows: number) {
  const commitAll = await openTransactions(group.primary, Array(count).fill(randomRows('app.t', rows)));
  return sampled(group.cgroups, async () => {
    await commitAll();
    await appliedOrKilled(group);
  });
}
