/** Checks the server and the volume for conditions that keep writes from committing. */
import { writeFile } from 'node:fs/promises';
import { constants } from 'node:os';
import { join } from 'node:path';
import type { Dialect } from '../../mysql/dialects/dialect.ts';
import { IS_FENCED } from '../../mysql/group/keep-primary-read-only.ts';
import { MAY_BE_QUEUED, readIdleHolder } from '../../mysql/locks/idle-holder.ts';
import { CLIENTS, countCommittingSql, IS_ELECTING } from '../../mysql/report/find-write-blocker.ts';
import type { PrimaryCheck, WritablePort } from '../tasks/report-write-blockers.ts';
import { fileSystemOf } from './data-volume-file-access.ts';
import type { PodContext } from './shared-dependencies.ts';

function primaryCheck({ hasMemberActions }: Dialect): string {
  const isFenced = hasMemberActions ? IS_FENCED : 'FALSE';
  return `SELECT CASE WHEN @@global.offline_mode THEN 'OfflineMode'
    WHEN ${IS_ELECTING} THEN NULL
    WHEN ${isFenced} AND NOT @@global.super_read_only THEN 'Unfenced'
    WHEN @@global.read_only AND NOT ${isFenced} THEN 'PrimaryReadOnly'
    WHEN EXISTS (SELECT 1 FROM performance_schema.metadata_locks WHERE OBJECT_TYPE = 'GLOBAL' AND LOCK_TYPE = 'SHARED') THEN 'GlobalReadLock'
    WHEN ${CLIENTS} >= @@global.max_connections THEN 'TooManyConnections' END AS obstacle,
    SUM(${MAY_BE_QUEUED}) AS queued,
    IF(${countCommittingSql(2)}, CRC32(@@global.gtid_executed), NULL) AS committed FROM performance_schema.threads`;
}

// File system errors are compared by number, because Node has no string code for some of them.
const { ENOSPC, EDQUOT, EIO, EROFS, ESTALE, ENOTCONN } = constants.errno;
/** The Linux errno for a corrupt file system: "Structure needs cleaning". */
const EUCLEAN = 117;
const FULL: readonly number[] = [ENOSPC, EDQUOT];
const FAILING: readonly number[] = [EIO, EROFS, ESTALE, ENOTCONN, EUCLEAN];

const PROBE_BYTES = 4_096;

export const writablePort = ({ server, folders }: PodContext): WritablePort => ({
  async checkPrimary() {
    const [row] = await server.rows(primaryCheck(server.dialect));
    return {
      obstacle: (row?.obstacle ?? undefined) as PrimaryCheck['obstacle'],
      committed: row?.committed ?? undefined,
      mayQueue: Number(row?.queued) > 0 && server.dialect.hasDataDictionary,
    };
  },
  findIdleHolder: (signal) => server.inSession(signal, readIdleHolder),
  async probeVolume() {
    try {
      await writeFile(join(folders.volume, '.write-probe'), Buffer.alloc(PROBE_BYTES), { flush: true });
    } catch (error) {
      const errno = -((error as NodeJS.ErrnoException).errno ?? 0);
      if (FULL.includes(errno)) return 'DiskFull';
      if (FAILING.includes(errno)) return 'DiskError';
    }
    const { size, free } = await fileSystemOf(folders.volume);
    // Some file systems report no size, and are treated as having unlimited space.
    return size > 0 ? free : Number.POSITIVE_INFINITY;
  },
});
