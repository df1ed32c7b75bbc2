/** What was released stays (CHANGELOG.md). released.json only ever grows. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import released from './released.json' with { type: 'json' };
import { surface } from './surface.ts';

const now = await surface();
const onlyIn = (one: typeof now, other: typeof now) =>
  Object.entries(one).flatMap(([kind, names]) =>
    names.filter((name) => !other[kind]?.includes(name)).map((name) => `${kind}: ${name}`),
  );

test('no released name has disappeared', () => assert.deepEqual(onlyIn(released, now), []));

test('each new name is listed in released.json, and so is kept from now on', () =>
  assert.deepEqual(onlyIn(now, released), []));
