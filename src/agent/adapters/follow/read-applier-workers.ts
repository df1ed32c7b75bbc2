/** Reads the state of the applier workers of a follower's replication channel from performance_schema. */
import { CHANNEL_NAME } from '../../../mysql/group/pause-follower-channel.ts';
import type { Sql } from '../../../mysql/sql/queryable.ts';
import type { ApplierStatus } from '../../tasks/follow/io-interface.ts';

const MEMBERS = 'SELECT COUNT(*) FROM performance_schema.replication_group_members';
const APPLIER =
  `SELECT COUNT(*) AS workers, (${MEMBERS}) AS members, (${MEMBERS} WHERE MEMBER_STATE = 'ONLINE') AS online,` +
  " MAX(APPLYING_TRANSACTION <> '' AND APPLYING_TRANSACTION_START_APPLY_TIMESTAMP < NOW() - INTERVAL 10 SECOND) AS slow" +
  ` FROM performance_schema.replication_applier_status_by_worker WHERE CHANNEL_NAME = ${CHANNEL_NAME}`;

export async function readApplier(sql: Sql): Promise<ApplierStatus> {
  const [row] = await sql.rows(APPLIER);
  return {
    workers: Number(row?.workers),
    isInLongTransaction: row?.slow === '1',
    members: Number(row?.members),
    online: Number(row?.online),
  };
}

/**
 * Returns an SQL condition that is true if a replica worker is in the state "Waiting for `what`". It does not
 * filter by channel, because a channel no longer lists its worker threads once STOP REPLICA waits for them.
 */
const workerWaitsFor = (what: string): string =>
  `EXISTS (SELECT 1 FROM performance_schema.threads WHERE NAME IN ('thread/sql/replica_worker', 'thread/sql/slave_worker') AND PROCESSLIST_STATE = 'Waiting for ${what}')`;

export async function readGtidsIfWorkersDeadlocked(sql: Sql): Promise<string | undefined> {
  const [row] = await sql.rows(
    `SELECT @@global.gtid_executed AS executed WHERE ${workerWaitsFor('Binlog Group Commit ticket')} AND ${workerWaitsFor('preceding transaction to commit')}`,
  );
  return row?.executed ?? undefined;
}
