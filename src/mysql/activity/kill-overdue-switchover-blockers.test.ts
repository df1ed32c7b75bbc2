import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { type Activity, describeActivities } from './describe-work-delaying-switchover.ts';
import {
  killBlockersDuring,
  killOverdueBlockers,
  type ServerSessions,
} from './kill-overdue-switchover-blockers.ts';
import type { GraceWait, PlannedChange } from './session-grace-period.ts';

const activity = (id: number, kind: Activity['kind'], seconds: number, more: Partial<Activity> = {}) => ({
  id,
  user: 'app',
  kind,
  seconds,
  isOwn: false,
  blocksReadOnly: false,
  ...more,
});
const OWN = { isOwn: true };
const WRITES = { blocksReadOnly: true };

function aServer(
  change: PlannedChange,
  all: readonly Activity[],
  { isPrimary = change !== 'promotion', rollsBack = false } = {},
) {
  const killed: number[] = [];
  const sessions: ServerSessions = {
    activities: async () => all.filter(({ id }) => rollsBack || !killed.includes(id)),
    isPrimary: async () => isPrimary,
    async kill(some) {
      const alive = some.filter(({ id }) => !killed.includes(id));
      killed.push(...alive.map(({ id }) => id));
      return alive;
    },
  };
  return { name: change, change, sessions, killed };
}

/**
 * Runs `killOverdueBlockers`, and returns whether the change `goes` ahead or `waits`, with the sessions that
 * were killed.
 */
async function outcome(servers: readonly ReturnType<typeof aServer>[], wait: Partial<GraceWait> = {}) {
  const { isClear, ended } = await killOverdueBlockers(
    servers,
    { gracePeriod: 30, waited: 0, ...wait },
    async () => {},
  );
  return [
    isClear ? 'goes' : 'waits',
    ...ended.flatMap(({ activities }) => activities.map(({ id }) => id)),
  ].join(' ');
}
const demotion = (all: readonly Activity[], wait?: Partial<GraceWait>) =>
  outcome([aServer('demotion', all)], wait);

describe('a planned change', () => {
  test('waits for a session until that is as old as the grace period, and then ends it', async () => {
    for (const kind of ['transaction', 'statement', 'lock'] as const) {
      assert.equal(await demotion([activity(1, kind, 29)]), 'waits');
      assert.equal(await demotion([activity(1, kind, 30)]), 'goes 1');
    }
    assert.equal(await demotion([]), 'goes');
  });

  test('ends nobody while it cannot go on anyway', async () => {
    assert.equal(await demotion([activity(1, 'transaction', 99), activity(2, 'transaction', 2)]), 'waits');
    const successor = aServer('promotion', [activity(2, 'ddl', 2, OWN)]);
    assert.equal(await outcome([successor, aServer('demotion', [activity(1, 'transaction', 99)])]), 'waits');
  });

  test('waits for a stream of transactions no longer than for one', async () => {
    const stream = [activity(1, 'transaction', 4), activity(2, 'transaction', 2)];
    assert.equal(await demotion(stream, { waited: 29 }), 'waits');
    assert.equal(await demotion(stream, { waited: 30 }), 'goes 1 2');
  });

  test('ends DDL only when it cannot wait any longer', async () => {
    const ddl = [activity(1, 'ddl', 9_000)];
    assert.equal(await demotion(ddl, { waited: 9_000 }), 'waits');
    assert.equal(await demotion(ddl, { isFinal: true }), 'goes 1');
  });

  test('waits for DDL that is long or has begun within the grace period, and not for a stream of it', async () => {
    assert.equal(await demotion([activity(1, 'ddl', 20)], { waited: 45 }), 'waits');
    assert.equal(await demotion([activity(1, 'ddl', 30)], { waited: 900 }), 'waits');
    assert.equal(await demotion([activity(1, 'ddl', 3)], { waited: 45 }), 'goes 1');
    const successor = aServer('promotion', [activity(1, 'ddl', 3, OWN)]);
    assert.equal(await outcome([successor], { waited: 60 }), 'waits');
    assert.equal(await outcome([successor], { waited: 65 }), 'goes');
  });

  test('ends the overdue sessions that awaited DDL or an applier waits for, and no others', async () => {
    const blocks = [1];
    for (const [change, waiter] of [
      ['demotion', activity(1, 'ddl', 99)],
      ['readOnly', activity(1, 'ddl', 99, WRITES)],
      ['promotion', activity(1, 'ddl', 99, OWN)],
      ['promotion', activity(1, 'backlog', 99, OWN)],
    ] as const) {
      const server = aServer(change, [
        waiter,
        activity(2, 'transaction', 99, { blocks }),
        activity(3, 'transaction', 99),
        activity(4, 'transaction', 9, { blocks }),
        activity(5, 'transaction', 99, { blocks, ...OWN }),
        activity(6, 'ddl', 99, { blocks }),
      ]);
      assert.deepEqual(
        [await outcome([server]), await outcome([server], { waited: 30 })],
        ['waits 2', 'waits 4'],
      );
    }
  });

  test("that cannot wait any longer still frees the successor's applier", async () => {
    const all = [activity(1, 'ddl', 9, OWN), activity(2, 'transaction', 9, { blocks: [1] })];
    assert.equal(await outcome([aServer('promotion', all)], { isFinal: true }), 'goes 2');
  });

  test('never ends a session of ours, and waits for one that has begun within the grace period', async () => {
    const own = [activity(1, 'transaction', 100, OWN)];
    assert.equal(await demotion(own, { waited: 120 }), 'waits');
    assert.equal(await demotion(own, { waited: 140 }), 'goes');
    assert.equal(await demotion(own, { isFinal: true }), 'goes');
  });

  test('waits for the rollback, and tells of a kill once', async () => {
    const server = aServer('demotion', [activity(1, 'statement', 99)], { rollsBack: true });
    assert.deepEqual([await outcome([server]), await outcome([server])], ['waits 1', 'waits']);
  });

  test('ends nobody when the primary has moved since the decision', async () => {
    const old = [activity(1, 'lock', 99)];
    assert.equal(await outcome([aServer('demotion', old, { isPrimary: false })]), 'waits');
    assert.equal(await outcome([aServer('promotion', old, { isPrimary: true })]), 'waits');
  });

  test('leaves the readers of a successor, ends its locks, and then waits for its applier', async () => {
    const successor = aServer('promotion', [
      activity(1, 'transaction', 99),
      activity(2, 'lock', 99),
      activity(3, 'backlog', 99, OWN),
    ]);
    assert.equal(
      await outcome([successor, aServer('demotion', [activity(4, 'transaction', 99)])]),
      'waits 2',
    );
    assert.equal(await outcome([successor], { waited: 130 }), 'goes');
  });

  test('that only fences is not concerned with readers and idle transactions', async () => {
    const all = [
      activity(1, 'transaction', 2),
      activity(2, 'statement', 99),
      activity(3, 'lock', 99, WRITES),
    ];
    assert.equal(await outcome([aServer('readOnly', all)]), 'goes 3');
  });
});

test('latecomers are ended only while the change is stuck, never ours, and DDL not for a fence', async (t) => {
  t.mock.timers.enable({ apis: ['setInterval'] });
  const all = [
    activity(1, 'lock', 1, WRITES),
    activity(2, 'ddl', 1, WRITES),
    activity(3, 'lock', 1, { ...OWN, ...WRITES }),
  ];
  const killedAfter = async (change: PlannedChange, statement: Promise<void>) => {
    const { sessions, killed } = aServer(change, all);
    void killBlockersDuring(statement, change, sessions);
    await nextTurn();
    t.mock.timers.tick(1_000);
    await nextTurn();
    return killed;
  };
  const { promise: stuck } = Promise.withResolvers<void>();
  assert.deepEqual(await killedAfter('demotion', Promise.resolve()), []);
  assert.deepEqual(await killedAfter('demotion', stuck), [1, 2]);
  assert.deepEqual(await killedAfter('readOnly', stuck), [1]);
});

test('the oldest three are named, with ages that change seldom', () => {
  assert.equal(
    describeActivities([
      activity(1, 'statement', 2),
      activity(2, 'transaction', 9),
      activity(3, 'transaction', 27, { statement: 'UPDATE' }),
      activity(4, 'ddl', 170, { statement: 'ALTER TABLE' }),
    ]),
    'ALTER TABLE of app (session 4, 2 min); a transaction in UPDATE of app (session 3, 20 s); an idle transaction of app (session 2, under 10 s); 1 more',
  );
});
