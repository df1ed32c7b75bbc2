/** Measures the data volume and purges binary logs. Statements that may block run in separate sessions. */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { KEEP_BINLOGS_KEY } from '../../../mysql/agent-protocol/volume-settings-and-usage-codecs.ts';
import { BINLOG_READERS } from '../../../mysql/sessions/filters.ts';
import { killMatchingSessions } from '../../../mysql/sessions/kill.ts';
import {
  STORAGE_TIMING,
  type StoragePort,
  type StorageTiming,
} from '../../tasks/storage/measure-volume-and-purge.ts';
import type { PurgePort } from '../../tasks/storage/purge-binlogs.ts';
import {
  ensureReserveFile,
  exists,
  fileSystemOf,
  logName,
  logsIn,
  sizeOfFilesIn,
} from '../data-volume-file-access.ts';
import { readLine } from '../pod-local-file-io.ts';
import type { PodContext } from '../shared-dependencies.ts';
import { hasArchive } from './call-archiver.ts';

/** ER_WARN_PURGE_LOG_IN_USE, the warning that a binary log was not purged because a session is reading it. */
const LOG_IN_USE = '1867';

/**
 * SQL columns that show whether a purge is already running, whether this member is ONLINE, and whether
 * another is recovering. They avoid information_schema.PROCESSLIST, whose temporary table needs space on the
 * volume.
 */
const OBSTACLES =
  "EXISTS (SELECT 1 FROM performance_schema.threads WHERE PROCESSLIST_INFO LIKE 'PURGE %') AS purging," +
  " EXISTS (SELECT 1 FROM performance_schema.replication_group_members WHERE MEMBER_STATE = 'ONLINE' AND MEMBER_ID = @@server_uuid) AS donor," +
  " EXISTS (SELECT 1 FROM performance_schema.replication_group_members WHERE MEMBER_STATE = 'RECOVERING' AND MEMBER_ID <> @@server_uuid) AS joiner";

const reserveOf = ({ folders }: PodContext): string => join(folders.volume, 'purge-reserve');

function purgePort(pod: PodContext): PurgePort {
  const { server, folders } = pod;
  const hasJoinerOutside = () => readLine(folders.config, KEEP_BINLOGS_KEY) !== '';
  return {
    obstacles: () =>
      server.inSession(undefined, async (sql) => {
        const [row] = await sql.rows(`SELECT ${server.dialect.hasOwnRetention} AS retention, ${OBSTACLES}`);
        return {
          hasRetention: row?.retention !== '0',
          isPurging: row?.purging !== '0',
          hasJoiner: row?.joiner !== '0' || (row.donor === '1' && hasJoinerOutside()),
        };
      }),
    purgeBefore: (log) =>
      server.inSession(undefined, async (sql) => {
        await sql.results(`PURGE BINARY LOGS TO '${logName(log)}'`);
        const warnings = await sql.rows('SHOW WARNINGS');
        return warnings.some(({ Code }) => Code === LOG_IN_USE) ? 'in use' : 'purged';
      }),
    disconnectReaders: () =>
      server.inSession(undefined, async (sql) => {
        await killMatchingSessions(sql, BINLOG_READERS);
      }),
    releaseReserve: () => rm(reserveOf(pod), { force: true }),
  };
}

export function storagePort(pod: PodContext): StoragePort {
  const { server, folders } = pod;
  return {
    ...purgePort(pod),
    settings: () => readLine(folders.config, 'storage'),
    hasArchive: () => hasArchive(pod),
    hasLog: (number) => exists(`${folders.data}/${logName(number)}`),
    fileSystem: () => fileSystemOf(folders.volume),
    logs: () => logsIn(folders.data),
    sizeOfFiles: () => sizeOfFilesIn(folders.volume),
    ensureReserve: () => ensureReserveFile(reserveOf(pod)),
    async fileSizes() {
      const [row] = await server.rows(
        'SELECT @@global.max_binlog_size AS binlog_size, @@global.innodb_max_undo_log_size AS undo_size',
      );
      return { max_binlog_size: Number(row?.binlog_size), innodb_max_undo_log_size: Number(row?.undo_size) };
    },
    async setFileSizes(sizes) {
      const statements = Object.entries(sizes).map(([name, bytes]) => `SET GLOBAL ${name} = ${bytes}`);
      await server.inSession(undefined, (sql) => sql.results(statements.join('; ')));
    },
  };
}

export const storageTiming = ({ duration }: PodContext): StorageTiming => ({
  every: duration('MEASURE_EVERY', STORAGE_TIMING.every / 1_000),
  settles: duration('USAGE_SETTLES', STORAGE_TIMING.settles / 1_000),
});
