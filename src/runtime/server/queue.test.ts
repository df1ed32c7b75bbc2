import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { Retryable } from '../../errors.ts';
import { Queue } from './queue.ts';
import type { ReconcileResult } from './result.ts';

const converged: ReconcileResult = {
  state: 'Healthy',
  message: '',
  uid: 'u',
  writes: 0,
  again: false,
  failure: undefined,
};
const ref = (name: string) => ({ namespace: 'shop', name });

/** A queue whose reconciles end when the test ends them, and whose time passes when the test says so. */
function aQueue({ concurrency = 16, maxRequeues = 5 } = {}) {
  const begun: {
    name: string;
    trigger: string;
    end: (result?: Partial<ReconcileResult>) => void;
    fail: (error: Error) => void;
  }[] = [];
  const planned = new Map<() => void, number>();
  const running = new Set<string>();
  const queue = new Queue({
    concurrency,
    requeueAfter: 500,
    maxRequeues,
    later: (ms, run) => {
      planned.set(run, ms);
      return () => void planned.delete(run);
    },
    run: async ({ namespace, name }, trigger) => {
      const key = `${namespace}/${name}`;
      assert.ok(!running.has(key), `two passes over ${key} at once`);
      running.add(key);
      const { promise, resolve, reject } = Promise.withResolvers<ReconcileResult>();
      begun.push({ name, trigger, end: (result = {}) => resolve({ ...converged, ...result }), fail: reject });
      return promise.finally(() => running.delete(key));
    },
  });
  const elapse = () => {
    for (const run of [...planned.keys()]) {
      planned.delete(run);
      run();
    }
  };
  const last = () => begun.at(-1) ?? assert.fail('no pass has begun');
  return { queue, begun, planned, elapse, last, names: () => begun.map(({ name }) => name) };
}

test('an event begins a reconcile and resolves with it', async () => {
  const { queue, last } = aQueue();
  const result = queue.enqueue(ref('a'), 'nudge');
  assert.equal(last().trigger, 'nudge');
  last().end({ message: 'done' });
  assert.equal((await result).message, 'done');
  assert.equal(queue.size, 0);
});

test('twenty events at once cause two reconciles: one for the first event, one for the other nineteen', async () => {
  const { queue, begun, last } = aQueue();
  const reconciles = Array.from({ length: 20 }, (_, index) => queue.enqueue(ref('a'), `hint ${index}`));
  assert.equal(begun.length, 1);
  last().end({ message: 'first' });
  await reconciles[0];
  await turn();
  assert.equal(begun.length, 2);
  last().end({ message: 'second' });
  const messages = (await Promise.all(reconciles)).map(({ message }) => message);
  assert.deepEqual(messages, ['first', ...Array(19).fill('second')]);
  await turn();
  assert.equal(begun.length, 2);
});

test('an event that arrives during a reconcile resolves with the next reconcile', async () => {
  const { queue, last } = aQueue();
  const first = queue.enqueue(ref('a'), 'one');
  let answered = false;
  const second = queue.enqueue(ref('a'), 'two').then((result) => {
    answered = true;
    return result;
  });
  last().end();
  await first;
  await turn();
  assert.equal(answered, false);
  last().end({ message: 'after' });
  assert.equal((await second).message, 'after');
});

test('different Mysqls have their reconciles side by side, also with the same name in two namespaces', () => {
  const { queue, names } = aQueue();
  void queue.enqueue(ref('a'), '');
  void queue.enqueue(ref('b'), '');
  void queue.enqueue({ namespace: 'other', name: 'a' }, '');
  assert.deepEqual(names(), ['a', 'b', 'a']);
});

test('no more reconciles run at once than allowed, and the others follow in the order of their first event', async () => {
  const { queue, begun, names } = aQueue({ concurrency: 2 });
  for (const name of ['a', 'b', 'c', 'd', 'c']) void queue.enqueue(ref(name), '');
  assert.deepEqual(names(), ['a', 'b']);
  begun[1]?.end();
  await turn();
  assert.deepEqual(names(), ['a', 'b', 'c']);
  begun[0]?.end();
  await turn();
  assert.deepEqual(names(), ['a', 'b', 'c', 'd']);
});

test('a busy Mysql does not keep other Mysqls from their turn', async () => {
  const { queue, begun, names } = aQueue({ concurrency: 1 });
  void queue.enqueue(ref('busy'), '');
  void queue.enqueue(ref('busy'), '');
  void queue.enqueue(ref('quiet'), '');
  begun[0]?.end();
  await turn();
  assert.deepEqual(names(), ['busy', 'quiet']);
});

test('the queue requeues after a reconcile that asks for it, as often as allowed', async () => {
  const { queue, begun, planned, elapse, last } = aQueue({ maxRequeues: 3 });
  void queue.enqueue(ref('a'), 'nudge');
  for (let look = 0; look < 10; look += 1) {
    last().end({ again: true });
    await turn();
    elapse();
  }
  assert.deepEqual(
    begun.map(({ trigger }) => trigger),
    ['nudge', 'look again', 'look again', 'look again'],
  );
  assert.equal(planned.size, 0);
});

test('the queue asks only the members while they have no news, and runs a whole reconcile on news or at the tenth time', async () => {
  const { queue, begun, elapse, last } = aQueue({ maxRequeues: 99 });
  let asked = 0;
  let news = false;
  const hasNews = async () => {
    asked += 1;
    return news;
  };
  const wait = async () => {
    elapse();
    await turn();
  };
  const result = queue.enqueue(ref('a'), 'nudge');
  last().end({ again: true, hasNews });
  await result;
  for (let times = 0; times < 3; times += 1) await wait();
  assert.deepEqual([asked, begun.length], [3, 1]);
  news = true;
  await wait();
  assert.deepEqual([begun.length, last().trigger], [2, 'look again']);
  news = false;
  last().end({ again: true, hasNews });
  await turn();
  for (let times = 0; times < 9; times += 1) await wait();
  assert.equal(begun.length, 2);
  await wait();
  assert.equal(begun.length, 3);
});

test('an event that arrives while the members are asked has its own reconcile, and only one', async () => {
  const { queue, begun, elapse, last } = aQueue();
  const answer = Promise.withResolvers<boolean>();
  const result = queue.enqueue(ref('a'), 'nudge');
  last().end({ again: true, hasNews: () => answer.promise });
  await result;
  elapse();
  const next = queue.enqueue(ref('a'), 'event');
  answer.resolve(true);
  last().end();
  await next;
  await turn();
  assert.deepEqual(
    begun.map(({ trigger }) => trigger),
    ['nudge', 'event'],
  );
});

test('an event replaces the planned requeue and resets the count of requeues', async () => {
  const { queue, begun, planned, elapse, last } = aQueue({ maxRequeues: 1 });
  void queue.enqueue(ref('a'), 'one');
  last().end({ again: true });
  await turn();
  assert.equal(planned.size, 1);
  void queue.enqueue(ref('a'), 'two');
  assert.equal(planned.size, 0);
  last().end({ again: true });
  await turn();
  elapse();
  assert.deepEqual(
    begun.map(({ trigger }) => trigger),
    ['one', 'two', 'look again'],
  );
});

test('a reconcile that throws rejects its events, is not repeated, and does not harm the next reconcile', async () => {
  const { queue, last, planned } = aQueue();
  const broken = queue.enqueue(ref('a'), '');
  last().fail(new TypeError('a bug'));
  await assert.rejects(broken, TypeError);
  await turn();
  assert.equal(planned.size, 0);
  const next = queue.enqueue(ref('a'), '');
  last().end();
  assert.equal((await next).state, 'Healthy');
});

test('the queue tries a failed reconcile again without an event', async () => {
  const { queue, begun, elapse, last } = aQueue();
  void queue.enqueue(ref('a'), '');
  last().end({ failure: new Retryable('conflict') });
  await turn();
  elapse();
  assert.equal(begun.length, 2);
});

test('a drain finishes the reconciles that run or wait, and plans no more requeues', async () => {
  const { queue, begun, planned, last } = aQueue({ concurrency: 1 });
  void queue.enqueue(ref('looking'), '');
  last().end({ again: true });
  await turn();
  assert.equal(planned.size, 1);
  void queue.enqueue(ref('a'), '');
  void queue.enqueue(ref('b'), '');
  let drained = false;
  const drain = queue.drain().then(() => {
    drained = true;
  });
  assert.equal(planned.size, 0);
  last().end({ again: true });
  await turn();
  assert.equal(drained, false);
  last().end({ again: true });
  await drain;
  assert.equal(begun.length, 3);
  assert.equal(planned.size, 0);
});

test('a drain of an idle queue ends immediately', async () => {
  await aQueue().queue.drain();
});
