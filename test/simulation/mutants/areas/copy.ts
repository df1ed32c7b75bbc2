/** Mutation tests for a follower's initial copy of its source. */
import type { Guard } from './guard.ts';

export const copy: readonly Guard[] = [
  {
    name: 'copy-proof',
    against: 'a column that SQL cannot carry hides a difference in another one',
    file: 'src/seed/copy/verify-range.ts',
    find: 'if (!(await differs(exact)))',
    replace: 'if (doubtful.length > 0)',
    killers: ['src/seed/copy/verify-range.test.ts'],
  },
  {
    name: 'copy-ddl',
    against: 'a follower starts with tables that DDL has changed after its snapshot',
    file: 'src/mysql/copy/copy-table-definitions.ts',
    find: 'comparable(before) !== comparable(after)',
    replace: 'false',
    killers: ['src/mysql/copy/copy-table-definitions.test.ts'],
  },
  {
    name: 'copy-count',
    against: 'a row that no range finds is missing from the copy and from its proof',
    file: 'src/seed/copy/copy-rows-in-parallel.ts',
    find: '(await countInSnapshot(pair, table)) === rows',
    replace: 'true',
    killers: ['src/seed/copy/copy-rows-in-parallel.test.ts'],
  },
  {
    name: 'copy-json-doubles',
    against: 'a double in JSON becomes its neighbour',
    file: 'src/seed/copy/preserve-json-doubles.ts',
    find: 'exactDoubleSpelling(number, isNegative);',
    replace: 'number;',
    killers: ['src/seed/copy/encode-load-data-input.test.ts'],
  },
];
