/** Guards: the sessions that a planned change ends. */
import type { Guard } from './guard.ts';

const RULE = { file: 'src/mysql/activity/grace-period.ts', killers: ['src/mysql/activity/ending.test.ts'] };
const ENDING = { ...RULE, file: 'src/mysql/activity/ending.ts' };

export const sessions: readonly Guard[] = [
  {
    name: 'sessions-grace-period',
    against: 'a transaction is ended before its time is up',
    find: 'return seconds < gracePeriod && waited < gracePeriod;',
    replace: 'return false;',
    ...RULE,
  },
  {
    name: 'sessions-stream',
    against: 'overlapping transactions delay a switchover for ever',
    find: ' && waited < gracePeriod',
    replace: '',
    ...RULE,
  },
  {
    name: 'sessions-ddl',
    against: 'a switchover ends a running ALTER TABLE',
    find: "if (kind === 'ddl') return true;",
    replace: '',
    ...RULE,
  },
  {
    name: 'sessions-own',
    against: 'a verification or an applier is killed',
    find: '!one.isOwn && ',
    replace: '',
    ...RULE,
  },
  {
    name: 'sessions-in-vain',
    against: 'sessions are ended although the change goes on waiting',
    find: 'judged.some(({ awaited }) => awaited.length > 0)',
    replace: 'false',
    ...ENDING,
  },
  {
    name: 'sessions-role',
    against: 'a late command ends the readers of a secondary',
    find: "(await sessions.isPrimary()) === (change === 'promotion')",
    replace: 'false',
    ...ENDING,
  },
  {
    name: 'sessions-latecomers-own',
    against: 'a slow election ends sessions of the operator',
    find: '!isOwn && !(',
    replace: '!(',
    ...ENDING,
  },
  {
    name: 'sessions-checked-again',
    against: 'an election begins beside DDL that is younger than the decision',
    file: 'src/controller/apply/apply.ts',
    find: '!ending.isClear',
    replace: 'false',
    killers: ['src/controller/reconcile.sessions.test.ts'],
  },
  {
    name: 'sessions-drain-limit',
    against: 'a terminating primary waits beyond the timeout of its hook',
    file: 'src/agent/tasks/handover.ts',
    find: 'isFinal: waited >= LONGEST_BEFORE_STOP',
    replace: 'isFinal: false',
    killers: ['src/agent/tasks/handover.test.ts'],
  },
];
