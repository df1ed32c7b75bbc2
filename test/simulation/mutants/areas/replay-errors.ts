/** Mutation tests for the ways in which a replay gets past a transaction that MySQL cannot apply. */
import type { Guard } from './guard.ts';

const REAL = ['test/mysqld/backup/failed-transactions.test.ts'];

export const replayErrors: readonly Guard[] = [
  {
    name: 'rewritten-rows-exist',
    against: 'a rewritten DELETE hides a row that the restore lacks for another reason',
    file: 'src/mysql/joined-deletes/rewrite.ts',
    find: "  if (method.is === 'correct') return;\n",
    replace: "  if (method.is !== 'reorder') return;\n",
    killers: ['src/mysql/joined-deletes/rewrite.test.ts'],
  },
  {
    name: 'equal-rows-need-a-key',
    against: 'a rewritten DELETE keeps one of two equal rows',
    file: 'src/mysql/joined-deletes/logged-cascades.ts',
    find: 'isGone && !(isOwn && fate.isByCascade)',
    replace: 'false',
    killers: ['src/mysql/joined-deletes/rewrite.test.ts'],
  },
  {
    name: 'rewrite-precondition',
    against: 'a rewritten DELETE cascades to a row that the source has kept',
    file: 'src/mysql/scripts/job/replay-errors.sh',
    find: '[ "$answer" = 1 ] ||',
    replace: 'true ||',
    killers: REAL,
    testPattern: 'depends on the order',
  },
  {
    name: 'stopped-replay-not-placed',
    against: 'a restore whose replay has stopped puts its incomplete data in place',
    file: 'src/mysql/scripts/job/adopt.sh',
    find: '[ ! -e "$REPLAY/stopped-at" ] ||',
    replace: 'true ||',
    killers: REAL,
    testPattern: 'both ways past it work',
  },
];
