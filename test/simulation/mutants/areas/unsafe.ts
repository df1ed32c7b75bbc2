/** Guards: transactions that are unsafe to replay, and imports that leave their database or stop half-way. */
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
    file: 'src/plugin/dump/import/rewrite.ts',
    find: 'if (chosen) refuseOthers(statement, chosen);',
    replace: '',
    killers: ['src/plugin/dump/import/targets.test.ts'],
  },
  {
    name: 'import-checked',
    against: 'an import drops tables, and then stops at a definition that the server refuses',
    file: 'src/plugin/dump/import/import.ts',
    find: 'if (lines.length > 0)',
    replace: 'if (false)',
    killers: ['test/mysqld/plugin/dumps-exact.test.ts'],
  },
  {
    name: 'import-check-harmless',
    against: 'the check of a dump calls a stored function that writes',
    file: 'src/plugin/dump/import/probe.ts',
    find: '!item.is(MAY_WRITE) &&',
    replace: '',
    killers: ['src/plugin/dump/import/check.test.ts'],
  },
  {
    name: 'import-values-kept',
    against: 'an import leaves out the values of a column that is no longer generated',
    file: 'src/plugin/dump/import/generated.ts',
    find: 'this.#tables.clear();',
    replace: 'return;',
    killers: ['src/plugin/dump/import/check.test.ts'],
  },
];
