/** Guards: the archive of the binary log. */
import type { Guard } from './guard.ts';

export const archive: readonly Guard[] = [
  {
    name: 'fork-asked-again',
    against: 'two functions at once seem to be a fork, and the archive begins anew',
    file: 'src/backup/archiver/detect-volume-rollback.ts',
    find: 'const now = await rereadSources();',
    replace: 'const now = { known, members };',
    killers: ['src/backup/archiver/run.test.ts'],
  },
  {
    name: 'fork-by-set',
    against:
      'old volumes are back, and the archive waits for transactions that will never come, or mixes them with others',
    file: 'src/backup/archiver/detect-volume-rollback.ts',
    find: 'if (!contains(now.known, archived)) return true;',
    replace: '',
    killers: ['src/backup/archiver/run.test.ts'],
  },
  {
    name: 'fork-of-an-empty-line',
    against:
      'old volumes are back before anything was written since the archive began, and a restore mixes the two',
    file: 'src/backup/archiver/ship-segments.ts',
    find: ': await newestTransactionInBinlog(have, sources, read, signal);',
    replace: ': undefined;',
    killers: ['src/backup/archiver/run.test.ts'],
  },
  {
    name: 'fork-by-time',
    against: 'old volumes are back, the same GTIDs stand for other transactions, and a restore mixes the two',
    file: 'src/backup/archiver/detect-volume-rollback.ts',
    find: 'return committedAt !== undefined && committedAt !== end.committedAt;',
    replace: 'return false;',
    killers: ['src/backup/archiver/run.test.ts'],
  },
  {
    name: 'line-after-backups',
    against: 'a backup from before a gap passes for one that reaches beyond it',
    file: 'src/backup/archiver/resume-points.ts',
    find: '    backup?.time.getTime() ?? 0,\n',
    replace: '',
    killers: ['src/backup/archiver/run.test.ts'],
  },
  {
    name: 'gap-is-last',
    against: 'a member restarts, and the logs that only it still has are given up',
    file: 'src/backup/archiver/ship-segments.ts',
    find: 'if (!shipment.mayLeaveGap) {',
    replace: 'if (!shipment) {',
    killers: ['src/backup/archiver/run.test.ts'],
  },
  {
    name: 'whole-archive',
    against: 'the log of a member that lags passes for the whole one',
    file: 'src/backup/archiver/ship-segments.ts',
    find: '    if (isDone()) return { point, isDone: true, segments, bytes };',
    replace: '    return { point, isDone: true, segments, bytes };',
    killers: ['src/backup/archiver/run.test.ts'],
  },
  {
    name: 'record-of-others',
    against: 'one function takes back what another one has told of the archive',
    file: 'src/backup/archiver/run.ts',
    find: 'if (JSON.stringify(archiverStatusOn(live)) !== JSON.stringify(before)) throw error;',
    replace: '',
    killers: ['src/backup/archiver/run.test.ts'],
  },
  {
    name: 'resync-calls-archive',
    against: 'a primary was started before there was an archive, never calls for it, and nobody else does',
    file: 'src/controller/resync/resync.ts',
    find: 'if (mysql.status?.backup?.behindSince && !isDown(mysql))',
    replace: 'if (mysql.metadata.uid === undefined)',
    killers: ['src/controller/resync/resync.test.ts'],
  },
];
