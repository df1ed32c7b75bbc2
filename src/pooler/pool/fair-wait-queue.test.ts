import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from '../../../test/support/property.ts';
import { type ConnectionPurpose, Queue, type Slot, type Waiter } from './fair-wait-queue.ts';
import { type ConnectionHolder, holdersToReclaim, mustYield, type PoolDemand } from './reclaim-policy.ts';

const waiter = (account: string, since: number, work: ConnectionPurpose = 'any'): Waiter => ({
  account,
  since,
  work,
});

function granted(queue: Queue<Waiter>, now: number) {
  const all: [Waiter, Slot][] = [];
  for (let next = queue.next(now); next; next = queue.next(now)) all.push(next);
  return all;
}

test("the pooler's queue never grants more connections than the pool or an account allows, and eventually serves every client", async () => {
  const step = fc.tuple(
    fc.constantFrom('a', 'b', 'limited'),
    fc.constantFrom<ConnectionPurpose>('kill', 'login', 'control', 'any'),
    fc.option(fc.nat(), { freq: 2 }),
  );
  await fc.assert(
    fc.property(
      fc.integer({ min: 1, max: 7 }),
      fc.array(step, { maxLength: 60, size: 'max' }),
      (size, steps) => {
        const queue = new Queue<Waiter>(size);
        queue.setLimit('limited', 2, 0);
        const held: Slot[] = [];
        const grant = (now: number) => {
          held.push(...granted(queue, now).map(([, slot]) => slot));
          assert.ok(held.length <= size && held.filter(({ account }) => account === 'limited').length <= 2);
        };
        for (const [index, [account, work, leaves]] of steps.entries()) {
          queue.add(waiter(account, index * 60, work));
          if (leaves !== null) for (const slot of held.splice(leaves % size, 1)) queue.release(slot);
          grant(index * 60);
        }
        for (let slot = held.pop(); slot; slot = held.pop()) {
          queue.release(slot);
          grant(Number.MAX_SAFE_INTEGER);
        }
        assert.equal(queue.waiting, 0);
      },
    ),
  );
});

test('the pooler serves first the account that holds the fewest connections, and within an account the earliest client', () => {
  const queue = new Queue<Waiter>(4);
  for (const [since, account] of [...'aaaabb'].entries()) queue.add(waiter(account, since));
  assert.deepEqual(
    granted(queue, 9).map(([{ since }]) => since),
    [0, 4, 1, 5],
  );
});

/**
 * Simulates a pool of four connections, of which the account `holding` keeps three. The fourth becomes free
 * every 100 ms. Returns which of the accounts `holding` and `busy` gets it each time.
 */
function turnsBesideHeldSlots(count: number): string[] {
  const queue = new Queue<Waiter>(4);
  for (const _ of [1, 2, 3]) queue.add(waiter('holding', 0));
  granted(queue, 0);
  for (let index = 0; index < count; index += 1)
    for (const account of ['holding', 'busy']) queue.add(waiter(account, 1));
  return Array.from({ length: count }, (_, index) => {
    const [, slot] = queue.next(100 * (index + 1)) ?? assert.fail();
    queue.release(slot);
    return slot.account;
  });
}

test("in the pooler's queue, an account that holds more connections yields to others for two seconds, and then alternates with them", () =>
  assert.deepEqual(turnsBesideHeldSlots(23), [
    ...Array(19).fill('busy'),
    'holding',
    'busy',
    'holding',
    'busy',
  ]));

test('in the pooler, an account that holds all server connections leaves the next free one to another account that has begun to wait', () => {
  for (const freed of [0, 1]) {
    const queue = new Queue(2);
    for (const _ of [1, 2, 3]) queue.add({ account: 'flood', since: 0, work: 'any' });
    const slots = [queue.next(0)?.[1], queue.next(0)?.[1]];
    queue.add({ account: 'modest', since: 1, work: 'any' });
    queue.release(slots[freed] ?? assert.fail());
    assert.equal(queue.next(60_000)?.[0].account, 'modest');
  }
});

test("a client's KILL statement goes first in the pooler's queue for server connections, and may at once take the connection that the pool keeps in reserve", () => {
  const queue = new Queue<Waiter>(5);
  for (const since of [0, 1, 2, 3]) queue.add(waiter('b', since, 'login'));
  queue.add(waiter('a', 4, 'kill'));
  assert.equal(granted(queue, 5)[0]?.[0].since, 4);
  queue.add(waiter('a', 6, 'kill'));
  assert.equal(queue.next(6)?.[0].since, 6);
});

test("in the pooler's queue, a login overtakes statements that have waited for less than ten seconds", () => {
  const queue = new Queue<Waiter>(3);
  for (const one of [waiter('a', 0), waiter('a', 5_000), waiter('a', 11_000, 'login')]) queue.add(one);
  assert.deepEqual(
    granted(queue, 11_000).map(([{ since }]) => since),
    [0, 11_000, 5_000],
  );
});

test('the pooler keeps its last server connection in reserve, and gives it to a brief statement such as SET NAMES only after that statement has waited a moment', () => {
  const queue = new Queue<Waiter>(5);
  for (const since of [0, 1, 2, 3, 4]) queue.add(waiter('a', since));
  queue.add(waiter('a', 5, 'control'));
  const ordinary = granted(queue, 10);
  const [[brief, slot] = assert.fail()] = granted(queue, 200);
  assert.deepEqual([ordinary.length, brief.since, queue.promote(slot)], [4, 5, false]);
  queue.release(ordinary[0]?.[1] ?? assert.fail());
  assert.deepEqual([queue.promote(slot), slot.isReserved, granted(queue, 200)], [true, false, []]);
});

const holder = (idleSince: number | undefined, more: Partial<ConnectionHolder> = {}): ConnectionHolder => ({
  slot: { account: 'a', isReserved: false },
  since: 0,
  idleSince,
  isReleasing: false,
  lastPauseMs: 0,
  expectsFoundRows: false,
  pin: () => undefined,
  ...more,
});
const need = (demand: number, isPaused = false): PoolDemand => ({
  isPaused,
  demandFor: () => demand,
  idleLimitMs: () => 10_000,
});

test('the pooler reclaims only as many connections from idle clients as there are waiters, the longest idle first', () => {
  const all = [
    holder(300),
    holder(100),
    holder(999),
    holder(undefined),
    holder(0, { pin: () => 'lock' }),
    holder(200, { expectsFoundRows: true }),
  ];
  const idleSince = (one: PoolDemand, now = 1_000, more: ConnectionHolder[] = []) =>
    holdersToReclaim([...all, ...more], one, now).map((one) => one.idleSince);
  assert.deepEqual(idleSince(need(0)), []);
  assert.deepEqual(idleSince(need(1)), [100]);
  assert.deepEqual(idleSince(need(1), 1_000, [holder(undefined, { isReleasing: true })]), []);
  assert.deepEqual(idleSince(need(9)), [100, 300]);
  assert.deepEqual(idleSince(need(0, true)), [100, 300]);
  assert.deepEqual(idleSince(need(0), 10_250), [100, 200]);
});

test('the pooler waits longer before it reclaims the connection of a client that usually pauses only briefly', () => {
  const all = [0, 20, 3_000].map((lastPauseMs) => holder(0, { lastPauseMs }));
  const released = (one: PoolDemand, now: number) =>
    holdersToReclaim(all, one, now).map(({ lastPauseMs }) => lastPauseMs);
  assert.deepEqual(
    [released(need(3), 30), released(need(3), 50), released(need(0, true), 10)],
    [
      [0, 3_000],
      [0, 20, 3_000],
      [0, 20, 3_000],
    ],
  );
});

test('the pooler takes a server connection from a busy client when others wait and its time slice is over, or when the primary changes, but not from a pinned session', () => {
  const busy = holder(undefined);
  const pinned = holder(undefined, { pin: () => 'transaction' });
  assert.deepEqual(
    [
      mustYield(busy, false, need(1), 10),
      mustYield(busy, false, need(1), 60),
      mustYield(busy, false, need(0), 60),
      mustYield(busy, false, need(0, true), 10),
      mustYield(pinned, false, need(1, true), 60),
    ],
    [false, true, false, true, false],
  );
});

test("a client that holds the pooler's reserve server connection must give it back before any statement other than a brief one such as SET NAMES", () => {
  const reserved = holder(undefined, { slot: { account: 'a', isReserved: true } });
  assert.deepEqual(
    [true, false].map((isControl) => mustYield(reserved, isControl, need(0), 10)),
    [false, true],
  );
});
