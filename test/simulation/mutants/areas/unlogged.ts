import type { Guard } from './guard.ts';

const RULE = ['src/controller/decide/comparing.test.ts'];
const RECONCILE = ['src/controller/reconcile.unlogged.test.ts'];

export const unlogged: readonly Guard[] = [
  {
    name: 'compared-first',
    against: 'a planned switchover takes unlogged rows away from clients',
    file: 'src/controller/decide/rules.ts',
    find: '  keepingUncompared, //',
    replace: '  //',
    killers: RULE,
  },
  {
    name: 'signs-read-first',
    against: 'a switchover right after a load rests on the older word of the agent',
    file: 'src/controller/decide/rules.ts',
    find: 'onceSignsAreRead(switchingOver)',
    replace: 'switchingOver',
    killers: RULE,
  },
  {
    name: 'compared-after-sign',
    against: 'a comparison from before a load clears it',
    file: 'src/controller/facts/unlogged.ts',
    find: 'mysql.metadata.uid, round,',
    replace: 'mysql.metadata.uid,',
    killers: RULE,
  },
  {
    name: 'compared-after-session',
    against: 'members are found equal while a session can still write to one of them',
    file: 'src/controller/facts/unlogged.ts',
    find: 'isWanted && openOn.length === 0',
    replace: 'isWanted',
    killers: RULE,
  },
  {
    name: 'unknown-is-not-equal',
    against: 'a table that was not compared counts as equal',
    file: 'src/controller/facts/unlogged.ts',
    find: '=== 0 && verdict.unknown === undefined',
    replace: '=== 0',
    killers: RULE,
  },
  {
    name: 'compared-on-return',
    against: 'a member that was scaled away comes back without the rows, and counts as Healthy',
    file: 'src/controller/facts/unlogged.ts',
    find: '...found.signs, ...returned,',
    replace: '...found.signs,',
    killers: RECONCILE,
  },
  {
    name: 'marks-on-volume',
    against: 'a restart hides a load that the operator has not seen',
    file: 'src/agent/tasks/unlogged/signs.ts',
    find: 'await port.loadMarks()',
    replace: '{}',
    killers: ['src/agent/tasks/unlogged/signs.test.ts'],
  },
  {
    name: 'keeps-written-member',
    against: 'after a failover, the status advises to erase the only member with the rows',
    file: 'src/controller/decide/comparing.ts',
    find: 'if (written)',
    replace: 'if (written && !primary)',
    killers: RECONCILE,
  },
  {
    name: 'backup-after-unlogged',
    against: 'no backup follows writes that the archive lacks',
    file: 'src/controller/desired/backup-outdated.ts',
    find: 'unsafeSetting, unloggedSession, ',
    replace: 'unsafeSetting, ',
    killers: RECONCILE,
  },
  {
    name: 'donor-with-rows',
    against: 'a backup copies a member that lacks the rows',
    file: 'src/backup/full/donors.ts',
    find: 'mayDiffer ? [primary] : online',
    replace: 'online',
    killers: ['src/backup/full/donors.test.ts'],
  },
];
