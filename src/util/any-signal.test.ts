import assert from 'node:assert/strict';
import { once } from 'node:events';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { anySignal } from './any-signal.ts';

setFlagsFromString('--expose-gc');
const collectGarbage: () => void = runInNewContext('gc');

test('a combined signal aborts with the reason of the first original, also through another combined one', () => {
  const [first, second] = [new AbortController(), new AbortController()];
  const outer = anySignal([second.signal, anySignal([first.signal])]);
  assert.equal(outer.aborted, false);
  first.abort('first');
  assert.deepEqual([outer.reason, anySignal([second.signal, outer]).reason], ['first', 'first']);
});

test('a timeout still fires after a garbage collection, when only the combined signal is kept', async () => {
  const outer = anySignal([anySignal([AbortSignal.timeout(50)])]);
  await pause(0);
  collectGarbage();
  // The timer of a timeout does not keep the process running.
  using _ = setTimeout(() => undefined, 60_000);
  if (!outer.aborted) await once(outer, 'abort');
  assert.equal(outer.reason.name, 'TimeoutError');
});

test('a signal that is combined from a timeout, and a timeout that has fired, are freed after being combined', async () => {
  async function combine() {
    const [nested, fired] = [anySignal([AbortSignal.timeout(1)]), AbortSignal.timeout(1)];
    anySignal([nested]);
    while (!fired.aborted) await pause(1);
    anySignal([fired]);
    return [new WeakRef(nested), new WeakRef(fired)];
  }
  const references = await combine();
  for (let round = 0; round < 3; round += 1) {
    await pause(0);
    collectGarbage();
  }
  assert.deepEqual(
    references.map((reference) => reference.deref()),
    [undefined, undefined],
  );
});

test('the product combines signals only with anySignal', () => {
  const cwd = join(import.meta.dirname, '../..');
  const combines = (file: string) => readFileSync(join(cwd, file), 'utf8').includes('AbortSignal.any(');
  const product = globSync('{src,functions}/**/*.ts', { cwd }).filter((file) => !file.endsWith('.test.ts'));
  assert.deepEqual(product.filter(combines), ['src/util/any-signal.ts']);
});
