import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DOWN, OFFLINE, PRIMARY, SECONDARY, TaskRun } from '../../../test/support/agent.ts';
import { closingSessions } from './close-sessions-on-demotion.ts';

function aMember(label: string) {
  const world = { label, refused: 0 };
  const closed: string[] = [];
  const run = new TaskRun(
    (context) =>
      closingSessions(context, {
        routeLag: 2_000,
        roleLabel: () => world.label,
        refusedWrites: async () => world.refused,
        closeSessions: async (which) => closed.push(which),
      }).task,
  );
  return { run, world, closed };
}

test('a demoted member waits for its label, then closes all sessions, and again when the route has followed', async () => {
  const { run, world, closed } = aMember('primary');
  await run.ticks(2, PRIMARY);
  await run.ticks(10, DOWN);
  await run.ticks(10, SECONDARY);
  assert.deepEqual(closed, []);
  world.label = 'secondary';
  await run.ticks(20, SECONDARY);
  assert.deepEqual(closed, ['all', 'all']);
});

test('a new agent closes the sessions of a member that was demoted while none ran, and of no other', async () => {
  const { run, world, closed } = aMember('primary');
  await run.ticks(2, PRIMARY);
  run.restart();
  await run.ticks(5, PRIMARY);
  run.restart();
  world.label = 'secondary';
  await run.ticks(5, SECONDARY);
  run.restart();
  await run.ticks(5, SECONDARY);
  assert.deepEqual(closed, ['all', 'all']);
});

test('a member outside its group closes its readers although its label stays', async () => {
  const { run, closed } = aMember('secondary');
  await run.ticks(2, SECONDARY);
  await run.ticks(4, OFFLINE);
  assert.deepEqual(closed, []);
  await run.ticks(2, OFFLINE);
  assert.deepEqual(closed, ['all']);
});

test('only a former primary closes sessions whose writes were refused', async () => {
  const { run, world, closed } = aMember('secondary');
  world.refused = 1;
  await run.ticks(3, SECONDARY);
  await run.ticks(3, PRIMARY);
  assert.deepEqual(closed, []);
  await run.ticks(10, SECONDARY);
  assert.deepEqual(closed.toSorted(), ['all', 'all', 'refused']);
});
