/** Mutation tests for the handling of a primary that cannot commit, for example with a full volume. */
import type { Guard } from './guard.ts';

export const writeBlockers: readonly Guard[] = [
  {
    name: 'blocked-needs-majority',
    against: 'a primary with a full volume is deleted although the others are no majority',
    file: 'src/controller/decide/member-cannot-commit.ts',
    find: 'others.length >= 2 &&',
    replace: '',
    killers: ['src/controller/decide/member-cannot-commit.test.ts'],
  },
  {
    name: 'blocked-then-lost',
    against: 'an outage counts from when writes were first blocked',
    file: 'src/controller/report/conditions.ts',
    find: 'isGroupLost || ',
    replace: '',
    killers: ['src/controller/decide/member-cannot-commit.test.ts'],
  },
  {
    name: 'blocked-is-no-outage',
    against: 'a group with a blocked primary is stopped at its first doubtful answer',
    file: 'src/controller/facts/outage-duration.ts',
    find: "!hasBlockedPrimary(conditionOf(status, 'Available')?.reason) &&",
    replace: '',
    killers: ['src/controller/decide/member-cannot-commit.test.ts'],
  },
  {
    name: 'blocker-outlives-agent',
    against: 'a new agent withdraws a blocker that lasts',
    file: 'src/agent/tasks/report-write-blockers.ts',
    find: 'memory.set(lasting);',
    replace: '',
    killers: ['src/agent/tasks/report-write-blockers.test.ts'],
  },
];
