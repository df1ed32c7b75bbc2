/** The guards that keep a MysqlSource from skipping a change in silence, or from sending what it must not. */
import type { Guard } from './guard.ts';

const killers = ['test/mysqld/source/source.test.ts'];
const withoutServer = ['src/controller/sources/reconcile.test.ts'];

export const sources: readonly Guard[] = [
  {
    name: 'source-prepared-xa',
    against: 'a source sends the rows of a prepared transaction that is then rolled back',
    file: 'src/event-source/log/committed-changes.ts',
    find: 'if (!isCommitted)',
    replace: 'if (false)',
    killers,
    testPattern: 'cannot send exactly',
  },
  {
    name: 'source-one-skip',
    against: 'an annotation that allowed one skip lets a source drop every refused event',
    file: 'src/event-source/send-transactions.ts',
    find: 'if (id === skip)',
    replace: 'if (skip)',
    killers,
    testPattern: 'that the sink refuses',
  },
  {
    name: 'source-reused-gtid',
    against: 'a source takes new transactions for lost ones that had their GTIDs, and skips them',
    file: 'src/event-source/read-log.ts',
    find: 'position.isContradictedBy(transaction, step)',
    replace: 'false',
    killers,
    testPattern: 'another timeline',
  },
  {
    name: 'source-excluded-columns',
    against: 'a source sends a column that the user has excluded',
    file: 'src/event-source/values/row-encoder.ts',
    find: 'isExcluded(column.name)',
    replace: 'false',
    killers,
    testPattern: 'without excluded columns',
  },
  {
    name: 'source-unsigned',
    against: 'a source sends a large unsigned number as a negative one',
    file: 'src/event-source/values/table-metadata.ts',
    find: 'NUMERIC.includes(type) && isUnsigned(seen.numbers++)',
    replace: 'false',
    killers,
    testPattern: 'every value of every type',
  },
  {
    name: 'source-lost-position',
    against: 'a source whose ConfigMap was deleted begins anew, and skips what was written meanwhile',
    file: 'src/controller/sources/desired.ts',
    find: 'isNew && context.source.status?.startedAt',
    replace: 'false',
    killers: withoutServer,
  },
  {
    name: 'source-before-sleep',
    against: 'a Mysql falls asleep before its source has delivered the last writes',
    file: 'src/controller/features/sleep/facts.ts',
    find: 'isWorking && primary',
    replace: 'false && primary',
    killers: withoutServer,
  },
  {
    name: 'source-foreign-object',
    against: "a source takes over somebody else's object that has its name",
    file: 'src/controller/sources/reconcile.ts',
    find: 'if (live && !this.#isOwn(live))',
    replace: 'if (false)',
    killers: withoutServer,
  },
];
