/** Guards: time zones, MEMORY tables and spec.initSql. These killers need a real server (MYSQLD_DIR). */
import type { Guard } from './guard.ts';

export const initialization: readonly Guard[] = [
  {
    name: 'memory-truncate',
    against: 'a MEMORY table makes a restarted member errant',
    file: 'src/mysql/scripts/server.sh',
    find: 'memory_table_statements; ',
    replace: '',
    killers: ['test/mysqld/defaults.test.ts'],
  },
  {
    name: 'init-sql-twice',
    against: 'an interrupted file of spec.initSql runs again',
    file: 'src/mysql/scripts/init-sql.sh',
    find: 'open_record\n',
    replace: 'open_record; query "DELETE FROM $RECORD WHERE state = \'started\'"\n',
    killers: ['test/mysqld/defaults.test.ts'],
  },
  {
    name: 'init-sql-existing',
    against: 'spec.initSql runs on the data that a new member has cloned',
    file: 'src/mysql/scripts/init-sql.sh',
    find: ' && [ "$tables" = 0 ]',
    replace: '',
    killers: ['test/mysqld/defaults-group.test.ts'],
  },
  {
    name: 'init-sql-restored',
    against: 'spec.initSql runs on restored data',
    file: 'src/mysql/scripts/init-sql.sh',
    find: '[ -f "$DATA/restore-done" ] || [ -f "$DATA/restored" ] || ',
    replace: '',
    killers: ['test/mysqld/defaults-group.test.ts'],
  },
  {
    name: 'init-sql-secret',
    against: 'the status quotes the SQL of a Secret',
    file: 'src/mysql/scripts/init-sql.sh',
    find: '[ "$INIT_SQL_KIND" = Secret ] || ',
    replace: '',
    killers: ['test/mysqld/defaults.test.ts'],
  },
  {
    name: 'own-time-zones',
    against: 'a start replaces the time zones that a user has loaded',
    file: 'src/mysql/scripts/time-zones.sh',
    find: 'IF($HAS_ZONES,',
    replace: 'IF(FALSE,',
    killers: ['test/mysqld/defaults-group.test.ts'],
  },
];
