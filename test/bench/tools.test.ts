/** Each tool that injects faults runs at its smallest size. */
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { noChecker } from '../linearizability/checker.ts';
import { noMysqld } from '../mysqld/support/installation.ts';
import { lastLineOf } from '../support/npm.ts';

// the soak mostly waits
describe('tools', { concurrency: 2 }, () => {
  test('npm run soak reports', async () => {
    const { mysqls, violations } = JSON.parse(await lastLineOf('soak', '--minutes 0 --mysqls 1 --json'));
    assert.deepEqual({ mysqls, violations }, { mysqls: 1, violations: [] });
  });

  test('npm run plans counts its plans', async () => {
    assert.match(await lastLineOf('plans', '--only create --limit 2 --threads 1'), /^2 plans, 0 divergences/);
  });

  test('npm run mutants counts its survivors', async () => {
    assert.match(await lastLineOf('mutants', '--only sts-of-installer'), /^1 guards, 0 survivors/);
  });

  test('npm run register counts its violations', { skip: noMysqld || noChecker }, async () => {
    assert.match(
      await lastLineOf('register', '--rounds 1'),
      /^1 rounds, [1-9]\d* operations .* 0 violations$/,
    );
  });
});
