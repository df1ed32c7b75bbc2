import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { Random, SEED } from '../../../test/support/random.ts';
import { DeliveryQueue, type Order } from './queue.ts';

/** A queue whose requests stay open until the test answers them. Events are numbered from 0. */
function aQueue(concurrency: number) {
  const queue = new DeliveryQueue(concurrency);
  const open = new Map<number, PromiseWithResolvers<void>>();
  const [orders, started, passed]: [Order[], number[], number[]] = [[], [], []];
  const add = (order: Order, bytes = 1) => {
    const number = orders.push(order) - 1;
    const send = ({ signal }: { signal: AbortSignal }) => {
      const request = Promise.withResolvers<void>();
      signal.addEventListener('abort', () => request.reject(signal.reason));
      started.push(number);
      open.set(number, request);
      return request.promise.finally(() => open.delete(number));
    };
    queue.add({ ...order, bytes, send, onPassed: () => void passed.push(number) });
  };
  const answer = (number: number, error?: Error) => {
    const request = open.get(number) ?? assert.fail(`${number} is not open`);
    if (error) request.reject(error);
    else request.resolve();
    return turn();
  };
  return { queue, open, orders, started, passed, add, answer };
}

const ofRow = (...keys: string[]): Order => ({ lane: 't', keys });
const upTo = (count: number) => Array.from({ length: count }, (_, at) => at);
const conflict = (one: Order, other: Order) =>
  one.lane === other.lane && (!one.keys || !other.keys || one.keys.some((key) => other.keys?.includes(key)));

test('an event starts only after the earlier ones of its rows, no slot idles, and the position passes no open event', async () => {
  const random = new Random(SEED);
  for (const concurrency of [1, 2, 8]) {
    const { open, orders, started, passed, add, answer } = aQueue(concurrency);
    const answered = new Set<number>();
    const isFree = (order: Order, number: number) =>
      orders.slice(0, number).every((earlier, at) => answered.has(at) || !conflict(earlier, order));
    while (answered.size < 200) {
      const keys = upTo(1 + random.below(2)).map(() => `${random.below(12)}`);
      if (orders.length < 200 && (open.size === 0 || random.chance(0.55)))
        add({ lane: random.pick(['a', 'b']), keys: random.chance(0.05) ? undefined : keys });
      else {
        const number = random.pick([...open.keys()]);
        answered.add(number);
        await answer(number);
      }
      const free = upTo(orders.length).filter((at) => !answered.has(at) && isFree(orders[at] as Order, at));
      assert.ok(
        [...open.keys()].every((number) => free.includes(number)),
        `SEED=${SEED}`,
      );
      assert.equal(open.size, Math.min(concurrency, free.length), `SEED=${SEED}`);
      assert.deepEqual(passed, upTo(upTo(201).find((at) => !answered.has(at)) ?? 0));
    }
    if (concurrency === 1) assert.deepEqual(started, upTo(200));
  }
});

test('a slow row delays only itself, until the queue is full', async () => {
  const { queue, passed, add, answer } = aQueue(2);
  add(ofRow('slow'));
  add(ofRow('other'));
  await answer(1);
  let marks = 0;
  for (; !queue.isFull; marks += 1) queue.mark(() => undefined);
  assert.deepEqual([marks, passed], [29_998, []]);
  await answer(0);
  assert.deepEqual([queue.isFull, passed], [false, [0, 1]]);
  add(ofRow('large'), 16 * 2 ** 20);
  assert.ok(queue.isFull);
});

test('after a failure, only earlier events are still sent, and the earliest failure is the one that is reported', async () => {
  const { queue, started, passed, add, answer } = aQueue(3);
  for (const key of ['a', 'a', 'b', 'c', 'd']) add(ofRow(key));
  const drained = assert.rejects(queue.drain(), /earlier/);
  await answer(2, new Error('later'));
  await answer(0);
  await answer(1, new Error('earlier'));
  await drained;
  assert.deepEqual([started, passed], [[0, 2, 3, 1], [0]]);
});
