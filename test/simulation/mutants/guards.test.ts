/** The list of guards stays true: each quoted line is still in the source, and without it the source is still a program. */
import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { stripTypeScriptTypes } from 'node:module';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { guards } from './guards.ts';
import { SCENARIOS, without } from './mutate.ts';
import { SAMPLE } from './sample.ts';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));

describe('the list of guards', () => {
  for (const guard of guards) {
    test(`quotes ${guard.name} as it is in the source`, () => {
      const source = readFileSync(join(ROOT, guard.file), 'utf8');
      const mutated = without(guard, source);
      assert.notEqual(mutated, source);
      if (guard.file.endsWith('.ts')) stripTypeScriptTypes(mutated);
      for (const killer of guard.killers)
        assert.ok(killer.startsWith(SCENARIOS) || existsSync(join(ROOT, killer)), `there is no ${killer}`);
    });
  }

  // Node passes a file of which it runs no test
  test('has patterns of which each alternative stands in the killers', () => {
    for (const { name, killers, testPattern } of guards)
      for (const part of testPattern?.split('|') ?? []) {
        const files = killers.filter((killer) => !killer.startsWith(SCENARIOS));
        const isFound = files.some((file) => new RegExp(part).test(readFileSync(join(ROOT, file), 'utf8')));
        assert.ok(isFound, `${name}: no killer has a test that matches "${part}"`);
      }
  });

  test('has each guard of the sample, with tests that need only Node', () => {
    for (const name of SAMPLE) {
      const { killers } = guards.find((guard) => guard.name === name) ?? assert.fail(`there is no ${name}`);
      assert.doesNotMatch(killers.join(), /test\/(mysqld|integration)\//, name);
    }
  });

  test('has a name of its own for each guard', () => {
    assert.equal(new Set(guards.map(({ name }) => name)).size, guards.length);
    assert.ok(guards.length >= 25);
  });
});
