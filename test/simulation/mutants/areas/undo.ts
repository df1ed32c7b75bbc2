/** The guards that keep `kubectl mysql undo` from harming later writes and other people's data. */
import type { Guard } from './guard.ts';

const killers = ['test/mysqld/undo/undo.test.ts'];
const MERGES = 'of many mistakes at once';
const AFTER_PLAN = 'a conflict that arises after its plan';
const DROPPED = 'only if its name is free';

export const undo: readonly Guard[] = [
  {
    name: 'undo-later-value',
    against: 'an undo overwrites a column that a client has written since the mistake',
    file: 'src/undo/merge/revert-rows.ts',
    find: "column)}`, holds('m', 'a', column)]);",
    replace: 'column)}`]);',
    killers,
    testPattern: MERGES,
  },
  {
    name: 'undo-changed-insert',
    against: 'an undo removes a mistaken row that a client has changed since',
    file: 'src/undo/merge/revert-rows.ts',
    find: "all(known.map((column) => holds('m', 'a', column)))",
    replace: 'all([])',
    killers,
    testPattern: MERGES,
  },
  {
    name: 'undo-needs-parent',
    against: 'an undo puts back a row whose parent is gone',
    file: 'src/undo/merge/constraint-checks.ts',
    find: 'isSameTable(one.child, shape) && gives(one.columns)',
    replace: 'false',
    killers,
    testPattern: MERGES,
  },
  {
    name: 'undo-keeps-parent',
    against: 'an undo removes a row that a later row refers to',
    file: 'src/undo/merge/constraint-checks.ts',
    find: 'isSameTable(one.parent, shape) && takes(one.parentColumns)',
    replace: 'false',
    killers,
    testPattern: MERGES,
  },
  {
    name: 'undo-locks-rows',
    against: 'an undo overwrites a write that commits between its read and its own write',
    file: 'src/undo/undo.ts',
    find: 'merge(journal, db, parts, true)',
    replace: 'merge(journal, db, parts, false)',
    killers,
    testPattern: AFTER_PLAN,
  },
  {
    name: 'undo-new-conflicts',
    against: 'an undo skips conflicts that the user has never seen',
    file: 'src/undo/undo.ts',
    find: '!skipsConflicts && hasConflicts(await',
    replace: 'false && hasConflicts(await',
    killers,
    testPattern: AFTER_PLAN,
  },
  {
    name: 'undo-unaltered',
    against: 'an undo sends values to the wrong columns of a table that was altered after the plan',
    file: 'src/undo/undo.ts',
    find: 'for (const table of tables) await assertUnaltered(db, table);',
    replace: '',
    killers,
    testPattern: 'altered after its plan',
  },
  {
    name: 'undo-same-tenant',
    against: "an undo brings a tenant's dropped table back into the database of another tenant",
    file: 'src/undo/find-targets.ts',
    find: 'await assertSameOwners(primary, recording);',
    replace: '',
    killers,
    testPattern: DROPPED,
  },
  {
    name: 'undo-exact-values',
    against: 'an undo puts back values that a narrower column has cut short',
    file: 'src/undo/merge/journal.ts',
    find: 'if (await db.number(lost))',
    replace: 'if (false)',
    killers,
    testPattern: 'can no longer hold',
  },
  {
    name: 'undo-same-table',
    against: "an undo writes to another table that has since got the name of the mistake's table",
    file: 'src/undo/base/classify-mistakes.ts',
    find: 'if (culprit)',
    replace: 'if (false)',
    killers,
    testPattern: 'has since been replaced',
  },
  {
    name: 'undo-write-set',
    against: 'a secondary deletes a parent before the undo has removed its children, and leaves the group',
    file: 'src/undo/apply/send-rows.ts',
    find: 'change, isChecked(change))',
    replace: 'change, false)',
    killers: ['test/mysqld/undo/undo-failover.test.ts'],
    testPattern: 'has taken its children away',
  },
];
