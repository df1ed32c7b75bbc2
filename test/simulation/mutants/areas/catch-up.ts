/**
 * The guards that keep a returning member from losing its data, skipping transactions or taking cold reads.
 */
import type { Guard } from './guard.ts';

const killers = ['src/controller/features/catch-up/decide.test.ts'];
const erasing = { file: 'src/controller/features/catch-up/decide.ts', killers };
const choosing = { file: 'src/controller/features/catch-up/decide-recovery.ts', killers };
const warming = { killers: ['src/controller/features/warm-up/decide.test.ts'] };
const locking = {
  file: 'src/mysql/client/members-client.ts',
  killers: ['src/mysql/client/members-client.test.ts'],
};

export const catchUp: readonly Guard[] = [
  {
    name: 'rebuild-takes-lock',
    against: "a second reconciler's rebuild makes a clone fail after it has begun to drop the data",
    ...locking,
    find: 'if (!(await takeRecoveryLock(session))) return;',
    replace: '',
  },
  {
    name: 'join-takes-lock',
    against: "a second reconciler's join writes to a member that is being cloned",
    ...locking,
    find: 'if (!(await takeRecoveryLock(session))) return false;',
    replace: '',
  },
  {
    name: 'catch-up-one-clone',
    against: 'a member that is slower than the primary is erased again and again',
    ...erasing,
    find: '!view.isCloned &&',
    replace: '',
  },
  {
    name: 'catch-up-tries-first',
    against: 'a peak of writes costs a member its data',
    ...erasing,
    find: 'hasTried && ',
    replace: '',
  },
  {
    name: 'catch-up-keeps-errant',
    against: 'a clone erases a transaction that was committed on a member during its catch-up',
    ...erasing,
    find: "contains(parseGtidSet(facts.donor?.report?.executed ?? ''), view.transactions) &&",
    replace: '',
  },
  {
    name: 'catch-up-needs-others',
    against: 'a copy of the data is erased while another member is away',
    ...erasing,
    find: 'other === view || other.steady',
    replace: 'true',
  },
  {
    name: 'catch-up-lost-donor',
    against:
      'a member applies the transactions of a donor that was given up, under GTIDs that are used again',
    ...erasing,
    find: 'channel && !isKept(channel.donor)',
    replace: 'false',
  },
  {
    name: 'catch-up-silent-donor',
    against: 'a member is erased because the only member with its logs did not respond once',
    ...choosing,
    find: "view.report.executed !== '' && !facts.online.every(isResponding)",
    replace: 'false',
  },
  {
    name: 'catch-up-slow-stays-out',
    against: 'a slow member enters the group and throttles the primary',
    ...choosing,
    find: ' && written <= 2 * applied',
    replace: '',
  },
  {
    name: 'clone-lost-donor',
    against: 'a group is bootstrapped while a member clones the data that were given up',
    killers,
    file: 'src/controller/facts/clones-in-progress.ts',
    find: 'acceptance === undefined || ',
    replace: 'true || ',
  },
  {
    name: 'rollout-waits-for-warmth',
    against: 'a rolling update leaves only members with a cold buffer pool',
    ...warming,
    file: 'src/controller/decide/rolling-out.ts',
    find: 'view !== primary && isWarming(view)',
    replace: 'false',
  },
  {
    name: 'reads-wait-for-warmth',
    against: 'a member with a cold buffer pool gets readers beside a warm one',
    ...warming,
    file: 'src/controller/features/lag/decide.ts',
    find: 'fresh.filter((view) => !isWarming(view))',
    replace: 'fresh',
  },
];
