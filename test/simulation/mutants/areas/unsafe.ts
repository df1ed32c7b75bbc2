/** Guards: transactions that are unsafe to replay, and imports that leave their database. */
import type { Guard } from './guard.ts';

export const unsafe: readonly Guard[] = [
  {
    name: 'conversion-found',
    against: 'a MEMORY table becomes InnoDB, and a restore reports success without its rows',
    file: 'src/mysql/binlog/unsafe.ts',
    find: 'if (!query.isAtomic && (',
    replace: 'if (false && (',
    killers: ['src/mysql/binlog/unsafe.test.ts'],
  },
  {
    name: 'unsafe-carried',
    against: 'the next segment hides a conversion, and the Mysql is Protected without a backup of it',
    file: 'src/backup/archiver/points.ts',
    find: 'unsafe: segment.unsafe,',
    replace: '',
    killers: ['src/backup/archiver/unsafe.test.ts'],
  },
  {
    name: 'unsafe-by-set',
    against: 'a backup that ran during a conversion counts as having its rows',
    file: 'src/backup/status/unsafe.ts',
    find: 'contains(held, parseGtidSet(unsafe.gtid))',
    replace: 'millisOf(time) > millisOf(unsafe.committedAt)',
    killers: ['src/backup/status/unsafe.test.ts'],
  },
  {
    name: 'unsafe-refused',
    against: 'a restore replays a conversion of an empty table, and reports success',
    file: 'src/backup/restore/unsafe.ts',
    find: 'if (!lacking) return',
    replace: 'if (true) return',
    killers: ['src/backup/restore/moment.test.ts'],
  },
  {
    name: 'import-confined',
    against: 'an import with --database replaces tables of another database',
    file: 'src/plugin/dump-rewrite.ts',
    find: 'if (chosen) refuseOthers(statement, chosen);',
    replace: '',
    killers: ['src/plugin/dump-targets.test.ts'],
  },
];
