/** Mutation tests for the standing comparison of the members' rows, and for the repairs that follow it. */
import type { Guard } from './guard.ts';

const RULES = ['src/controller/features/comparison/decide.test.ts'];
const AGENT = ['src/agent/tasks/comparison/schedule-rounds.test.ts'];
const IS_RIGHT = 'src/controller/features/comparison/facts-primary-is-right.ts';
const DIVERGENCES = 'src/controller/features/comparison/facts-divergences.ts';
const ELIGIBILITY = 'src/controller/facts/rebuild-eligibility.ts';

export const comparison: readonly Guard[] = [
  {
    name: 'rows-primary-was-equal',
    against: 'after a failover or an upgrade, a clone erases the only right rows',
    file: IS_RIGHT,
    find: 'findingsOn(member, primary)?.equalUntil !== undefined',
    replace: 'true',
    killers: RULES,
  },
  {
    name: 'rows-stop-of-this-primary',
    against: 'secondaries that stopped before an upgrade are erased by it',
    file: IS_RIGHT,
    find: 'contains(parseGtidSet(earlier), parseGtidSet(gtid))',
    replace: 'false',
    killers: RULES,
  },
  {
    name: 'rows-two-witnesses',
    against: 'a former primary that is the only secondary loses the row that stopped it',
    file: IS_RIGHT,
    find: 'secondaries.length > 1 &&',
    replace: '',
    killers: RULES,
  },
  {
    name: 'rows-same-stop',
    against: 'secondaries with extra rows of their own are erased',
    file: IS_RIGHT,
    find: ' && one.gtid === gtid',
    replace: '',
    killers: RULES,
  },
  {
    name: 'rows-no-unlogged-writes',
    against: 'a clone spreads an unlogged delete on the primary',
    file: IS_RIGHT,
    find: 'unlogged.isSuspected || ',
    replace: '',
    killers: RULES,
  },
  {
    name: 'rows-stopped-former-primary',
    against: 'a missing row gets a former primary erased, although it has the only right rows elsewhere',
    file: ELIGIBILITY,
    find: 'if (mayHaveOnlyRightRows(view, facts))',
    replace: 'if (false)',
    killers: RULES,
  },
  {
    name: 'rows-stop-before-comparison',
    against: 'a former primary is erased at a missing row, before its difference is found',
    file: IS_RIGHT,
    find: ' || isUnexplainedStop)',
    replace: ')',
    killers: RULES,
  },
  {
    name: 'rows-end-only-when-equal',
    against: 'a renamed or unread table ends its difference, and the primary moves to the wrong rows',
    file: 'src/controller/features/comparison/facts-differences.ts',
    find: '?? 0) > differsAfter',
    replace: '?? 0) >= 0',
    killers: RULES,
  },
  {
    name: 'rows-evidence-is-read',
    against: 'a member is erased before its evidence of unlogged writes is known',
    file: ELIGIBILITY,
    find: "unlogged.unread.length > 0 || !readValue(agent, 'unlogged')",
    replace: 'false',
    killers: RULES,
  },
  {
    name: 'rows-two-repairs',
    against: 'a cause that repeats leads to endless clones',
    file: ELIGIBILITY,
    find: 'if (comparison.open?.repeats)',
    replace: 'if (false)',
    killers: RULES,
  },
  {
    name: 'rows-members-take-turns',
    against: 'members that differ again in turn never end their divergence, so their clones are not counted',
    file: DIVERGENCES,
    find: '(!earlier || isSameCopy)',
    replace: 'true',
    killers: RULES,
  },
  {
    name: 'rows-backup-after-repair',
    against: 'Protected is True with a backup from before the last wrong row',
    file: DIVERGENCES,
    find: ' && began >= millisOf(one.repairedAt)',
    replace: '',
    killers: RULES,
  },
  {
    name: 'rows-last-secondary-stays',
    against: 'the last ONLINE secondary leaves the group for a rebuild',
    file: 'src/controller/decide/rebuilding.ts',
    find: 'const mayLeave = isWhole &&',
    replace: 'const mayLeave =',
    killers: RULES,
  },
  {
    name: 'rows-forgotten-with-role',
    against: 'a member that becomes the primary again vouches for a time in which it was a secondary',
    file: 'src/agent/tasks/comparison/schedule-rounds.ts',
    find: 'rounds = undefined;',
    replace: '',
    killers: AGENT,
  },
  {
    name: 'rows-proof-by-many-readings',
    against: 'a value that changes and changes back is taken for a difference',
    file: 'src/mysql/checksum/compare-unlocked.ts',
    find: 'mismatches === PROOF_READINGS',
    replace: 'mismatches === 2',
    killers: ['test/mysqld/rows/unlocked-comparison.test.ts'],
    testPattern: 'changes back',
  },
];
