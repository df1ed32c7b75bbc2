/** Histories whose decision a person can see. */
import assert from 'node:assert/strict';
import { before, describe, test } from 'node:test';
import { Random } from '../support/random.ts';
import { aChecker, type Checker, noChecker } from './checker.ts';
import { contradictions, type Operation, resolved } from './history.ts';

/** `[called, returned]` and what it did. */
const operation = (
  [called, returned]: readonly [number, number | null],
  did: { readonly saw?: number; readonly put?: number },
): Operation => ({ client: called, register: 7, called, returned, saw: null, put: null, ...did });

describe('the checker', { skip: noChecker }, () => {
  let checker: Checker;
  before(async () => {
    checker = await aChecker();
  });
  const accepts = async (...history: Operation[]) => assert.deepEqual(await checker.violated(history), []);
  const refuses = async (...history: Operation[]) => assert.deepEqual(await checker.violated(history), [7]);

  test('accepts reads that see the last write, and either value while a write is under way', async () => {
    await accepts(operation([1, 2], { put: 1 }), operation([3, 4], { saw: 1 }));
    await accepts(
      operation([1, 9], { put: 1 }),
      operation([2, 3], { saw: 0 }),
      operation([4, 5], { saw: 1 }),
    );
  });

  test('refuses a lost write, a stale read, and a value that goes away again', async () => {
    await refuses(operation([1, 2], { put: 1 }), operation([3, 4], { saw: 0 }));
    await refuses(
      operation([1, 2], { put: 1 }),
      operation([3, 4], { put: 2 }),
      operation([5, 6], { saw: 1 }),
    );
    await refuses(
      operation([1, 9], { put: 1 }),
      operation([2, 3], { saw: 1 }),
      operation([4, 5], { saw: 0 }),
    );
  });

  test('refuses two compare-and-sets that both found the same value', async () => {
    await refuses(operation([1, 3], { saw: 0, put: 1 }), operation([2, 4], { saw: 0, put: 2 }));
  });

  test('accepts a write with an unknown outcome that took effect late or never, but not one that came and went', async () => {
    const unknown = operation([1, null], { put: 1 });
    await accepts(unknown, operation([2, 3], { saw: 0 }));
    await accepts(unknown, operation([2, 3], { saw: 0 }), operation([4, 5], { saw: 1 }));
    await refuses(
      unknown,
      operation([2, 3], { saw: 0 }),
      operation([4, 5], { saw: 1 }),
      operation([6, 7], { saw: 0 }),
    );
    const compared = operation([1, null], { saw: 0, put: 1 });
    await accepts(compared, operation([2, 3], { put: 2 }), operation([4, 5], { saw: 2 }));
    await accepts(compared, operation([2, 3], { saw: 0 }), operation([4, 5], { saw: 1 }));
    await refuses(
      compared,
      operation([2, 3], { put: 2 }),
      operation([4, 5], { saw: 2 }),
      operation([6, 7], { saw: 1 }),
    );
  });
});

describe('a history without its unknown outcomes', { skip: noChecker }, () => {
  test('gets the same decision as before, in 5,000 random histories', async () => {
    const random = new Random('unknown outcomes');
    const history = Array.from({ length: 5_000 }, (_, register) => randomHistory(register, random)).flat();
    const checker = await aChecker();
    const violated = await checker.violated(history);
    assert.deepEqual((await checker.violated(resolved(history))).sort(), violated.sort());
    assert.ok(violated.length > 500, `only ${violated.length} are violated`);
  });
});

/** What a real register could have told some clients, with one value changed in half of the histories. */
function randomHistory(register: number, random: Random): Operation[] {
  // no other history writes these values
  const values = Array.from({ length: 9 }, (_, index) => (index === 0 ? 0 : register * 10 + index));
  const calls = Array.from({ length: 3 + random.below(6) }, (_, client) => {
    const called = random.below(30);
    const returned = random.chance(0.4) ? null : called + 1 + random.below(15);
    const effect = called + random.fraction() * ((returned ?? 60) - called);
    return {
      client,
      called,
      returned,
      effect,
      put: random.chance(0.7) || returned === null ? (values[client + 1] ?? null) : null,
    };
  });
  let value = 0;
  const operations = calls
    .sort((a, b) => a.effect - b.effect)
    .map(({ effect: _, ...call }): Operation => {
      const saw = call.put === null || random.chance(0.5) ? value : null;
      // a connection that is lost early may have done nothing
      if (call.returned !== null || random.chance(0.7)) value = call.put ?? value;
      return { ...call, register, saw };
    });
  const changed = random.chance(0.5) ? random.below(operations.length) : undefined;
  return operations.map((one, index) =>
    index === changed && one.saw !== null ? { ...one, saw: random.pick(values) } : one,
  );
}

describe('what plain reads see', () => {
  const sight = (connection: number, version: number, value: number) => ({
    connection,
    register: 7,
    version,
    value,
  });

  test('may be old, but is one history', () => {
    assert.deepEqual(contradictions([sight(1, 3, 30), sight(2, 2, 20), sight(1, 3, 30)]), []);
    assert.deepEqual(contradictions([sight(1, 3, 30), sight(2, 3, 31)]), [
      'version 3 of register 7 was seen as 30 and as 31',
    ]);
  });

  test('never goes back on one connection', () => {
    assert.deepEqual(contradictions([sight(1, 3, 30), sight(1, 2, 20)]), [
      'version 2 of register 7 was seen after version 3 on the same connection',
    ]);
  });
});
