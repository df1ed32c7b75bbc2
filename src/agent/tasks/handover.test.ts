import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DOWN, PRIMARY, SECONDARY, STANDALONE, TaskRun } from '../../../test/support/agent.ts';
import { type Handover, handingOver } from './handover.ts';
import type { Status } from './task.ts';

interface Ending {
  /** Milliseconds from SIGTERM until the hook asks. Undefined: only the agent is replaced. */
  readonly hookAfter?: number | undefined;
  readonly demotedFor?: number;
  readonly view?: { isPrimary: boolean; successor: string | undefined };
  readonly fails?: boolean;
}

/** What the agent does between SIGTERM and its end. */
async function afterSigterm(status: Status, ending: Ending = { hookAfter: 100 }): Promise<string> {
  const { hookAfter, demotedFor, view = { isPrimary: true, successor: 'b' }, fails } = ending;
  const done: string[] = [];
  const does = (what: string) => async () => {
    if (done.at(-1) !== what) done.push(what);
    if (fails) throw new Error('no answer');
  };
  let isRequested = false;
  let handover: Handover | undefined;
  const run = new TaskRun((context) => {
    const port = {
      isStopRequested: () => isRequested,
      confirmStop() {
        isRequested = false;
        done.push('confirm');
      },
      stopEventScheduler: does('events'),
      leaveGroup: does('leave'),
      view: async () => view,
      handOver: (to: string) => does(`to ${to}`)().then(() => 'done'),
    };
    handover = handingOver(context, port, { demotedFor: () => demotedFor, closeAll: does('drain') });
    return handover.task;
  });
  await run.ticks(1, status);
  if (hookAfter !== undefined)
    run.time.after(hookAfter, () => {
      isRequested = true;
    });
  void handover?.finish().then(() => done.push('end'));
  await run.ticks(12, status);
  return done.join();
}

test('when its pod ends, a primary stays until it has handed over and drained, also after failures and a late hook', async () => {
  for (const ending of [{ hookAfter: 0 }, { hookAfter: 4_000 }, { hookAfter: 0, fails: true }])
    assert.equal(await afterSigterm(PRIMARY, ending), 'events,to b,drain,confirm,end');
});

test('an agent that is replaced leaves its server alone', async () => {
  assert.equal(await afterSigterm(PRIMARY, { hookAfter: undefined }), 'end');
  assert.equal(await afterSigterm(DOWN, { hookAfter: undefined }), 'end');
});

test('nothing is handed over when the others have left, or a switchover came first', async () => {
  const left = { isPrimary: true, successor: undefined };
  assert.equal(await afterSigterm(PRIMARY, { hookAfter: 0, view: left }), 'events,confirm,end');
  const switched = { isPrimary: false, successor: 'b' };
  assert.equal(await afterSigterm(PRIMARY, { hookAfter: 0, view: switched }), 'events,drain,confirm,end');
  assert.equal(await afterSigterm(STANDALONE), 'events,confirm,end');
});

test('a secondary drains only right after its demotion', async () => {
  assert.equal(await afterSigterm(SECONDARY), 'confirm,end');
  assert.equal(await afterSigterm(SECONDARY, { hookAfter: 0, demotedFor: 11_000 }), 'confirm,end');
  assert.equal(await afterSigterm(SECONDARY, { hookAfter: 0, demotedFor: 1_000 }), 'drain,confirm,end');
});

test('a primary that takes no command for a switchover leaves its group, unless it is alone', async () => {
  for (const version of ['5.7.44', '8.0.12']) {
    assert.equal(await afterSigterm({ ...PRIMARY, version }), 'leave,confirm,end');
    assert.equal(await afterSigterm({ ...PRIMARY, version, total: 1 }), 'confirm,end');
  }
});
