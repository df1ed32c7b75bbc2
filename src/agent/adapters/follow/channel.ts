/** Creates, starts, stops and inspects a follower's replication channel. */
import { join } from 'node:path';
import { showsJoinDeadlock } from '../../../mysql/dialect-for-version.ts';
import {
  CHANNEL_LOCK,
  CHANNEL_NAME,
  FOR_CHANNEL,
  ignoreMissingChannel,
} from '../../../mysql/group/pause-follower-channel.ts';
import { parseGtidSet } from '../../../mysql/gtid.ts';
import { serverError } from '../../../mysql/sql/classify-errors.ts';
import { getLock, RELEASE_LOCKS } from '../../../mysql/sql/named-lock.ts';
import type { Sql } from '../../../mysql/sql/queryable.ts';
import { quoteText } from '../../../mysql/sql/quote.ts';
import type { ChannelPort, ChannelStatus, Login, StartResult } from '../../tasks/follow/io-interface.ts';
import { readLine } from '../pod-local-file-io.ts';
import type { PodContext } from '../shared-dependencies.ts';
import { readApplier, readGtidsIfWorkersDeadlocked } from './read-applier-workers.ts';
import { IS_PRIMARY } from './shared-queries.ts';

/**
 * The timeout of a follower's statements on its own server. It is long because a replication thread stops
 * only after its current transaction.
 */
export const SLOW_TIMEOUT_MS = 120_000;

/**
 * The tables that the channel does not replicate, because the source's account statements and `mysql` schema
 * would overwrite the operator's accounts. Filtered transactions still add their GTIDs.
 */
const IGNORED_TABLES = 'mysql.%';
const FILTER = `CHANGE REPLICATION FILTER REPLICATE_WILD_IGNORE_TABLE = ('${IGNORED_TABLES}') ${FOR_CHANNEL}`;

/**
 * Tries to take the channel's named lock, which lasts until the session ends. Returns true if it got the lock
 * and this member is the primary. A switchover holds the same lock while it runs.
 */
export const takeLock = async (sql: Sql): Promise<boolean> =>
  (await sql.value(`SELECT ${getLock(CHANNEL_LOCK, 0)} AND ${IS_PRIMARY}`)) === '1';

const failedTransaction = (sql: Sql) =>
  sql.rows(
    'SELECT LAST_ERROR_NUMBER AS number, APPLYING_TRANSACTION AS gtid FROM performance_schema.replication_applier_status_by_worker' +
      ` WHERE CHANNEL_NAME = ${CHANNEL_NAME} AND LAST_ERROR_NUMBER <> 0 ORDER BY LAST_ERROR_TIMESTAMP LIMIT 1`,
  );

export async function readChannel(sql: Sql): Promise<ChannelStatus | undefined> {
  const [row] = (await sql.rows(`SHOW REPLICA STATUS ${FOR_CHANNEL}`).catch(ignoreMissingChannel)) ?? [];
  if (!row) return undefined;
  const receiverError = Number(row.Last_IO_Errno);
  const applierError = Number(row.Last_SQL_Errno);
  const [failed] = applierError ? await failedTransaction(sql) : [];
  const isPurged = /error 1236 .*(purged|missing transactions)/s.test(row.Last_IO_Error ?? '');
  const receiver = row.Replica_IO_Running;
  return {
    address: {
      host: row.Source_Host ?? '',
      port: Number(row.Source_Port),
      verifies: Boolean(row.Source_SSL_CA_File),
    },
    isFiltered: row.Replicate_Wild_Ignore_Table === IGNORED_TABLES,
    receiver: receiver === 'Yes' ? 'running' : receiver === 'No' ? 'stopped' : 'connecting',
    receiverError: receiverError ? { number: receiverError, isPurged } : undefined,
    sourceUuid: row.Source_UUID ?? '',
    received: parseGtidSet(row.Retrieved_Gtid_Set ?? ''),
    relayLogBytes: Number(row.Relay_Log_Space),
    isApplying: row.Replica_SQL_Running === 'Yes',
    applierError: applierError
      ? { number: Number(failed?.number ?? applierError), gtid: failed?.gtid ?? '' }
      : undefined,
    secondsBehind: row.Seconds_Behind_Source ? Number(row.Seconds_Behind_Source) : undefined,
  };
}

const drop = async (sql: Sql): Promise<void> =>
  void (await sql
    .results(`STOP REPLICA ${FOR_CHANNEL}; RESET REPLICA ALL ${FOR_CHANNEL}`)
    .catch(ignoreMissingChannel));

const credentialsClause = ({ user, password }: Login): string =>
  `USER = ${quoteText(user)} PASSWORD = ${quoteText(password)}`;

export function channelPort({ server, folders }: PodContext): ChannelPort {
  const inSession = <Value>(work: (sql: Sql) => Promise<Value>) =>
    server.inSession(undefined, work, SLOW_TIMEOUT_MS);

  const start = (work: (sql: Sql) => Promise<unknown>): Promise<StartResult> =>
    inSession(async (sql) => {
      if (!(await takeLock(sql))) return 'held';
      try {
        await work(sql);
        return 'started';
      } catch (error) {
        // Return only the error number, because the message may quote the password.
        const number = serverError(error);
        if (number === undefined) throw error;
        return { error: number };
      } finally {
        // Release the lock explicitly, because closing the session would free it too late for the next start
        // of a replication thread.
        await sql.results(RELEASE_LOCKS);
      }
    });

  return {
    create: (connection) =>
      start(async (sql) => {
        const ca = connection.verifies ? join(folders.follow, 'ca.crt') : '';
        await drop(sql);
        await sql.results(
          `CHANGE REPLICATION SOURCE TO SOURCE_HOST = ${quoteText(connection.host)}, SOURCE_PORT = ${connection.port}, SOURCE_AUTO_POSITION = 1,` +
            ` SOURCE_SSL = 1, SOURCE_SSL_CA = ${quoteText(ca)}, SOURCE_CONNECT_RETRY = 1, SOURCE_RETRY_COUNT = 1 ${FOR_CHANNEL};` +
            ` ${FILTER}; START REPLICA ${credentialsClause(connection)} ${FOR_CHANNEL}`,
        );
      }),
    startReceiver: (login) =>
      start((sql) => sql.results(`START REPLICA IO_THREAD ${credentialsClause(login)} ${FOR_CHANNEL}`)),
    startApplier: () => start((sql) => sql.results(`${FILTER}; START REPLICA SQL_THREAD ${FOR_CHANNEL}`)),
    async stopReceiver() {
      await inSession((sql) => sql.results(`STOP REPLICA IO_THREAD ${FOR_CHANNEL}`));
    },
    async stopApplier() {
      await inSession((sql) => sql.results(`STOP REPLICA SQL_THREAD ${FOR_CHANNEL}`));
    },
    drop: () => inSession(drop),

    applier: () => inSession(readApplier),
    showsDeadlock: () => showsJoinDeadlock(server.version),
    stuckAt: () => inSession(readGtidsIfWorkersDeadlocked),
    // Look for the user's worker count in the pod's own option file, not in the ConfigMap. A count in the
    // ConfigMap takes effect only after a rolling restart, and the members that rejoin during that restart
    // still need the single worker.
    needsOneWorker: () =>
      !server.dialect.followsInParallel && !readLine(folders.run, 'shared.cnf').includes('_parallel_workers'),
    workers: async () =>
      Number(await inSession((sql) => sql.value('SELECT @@global.replica_parallel_workers'))),
    async setWorkers(count) {
      await inSession((sql) => sql.results(`SET GLOBAL replica_parallel_workers = ${count}`));
    },
  };
}
