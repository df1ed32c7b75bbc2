import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { withRun } from '../full-run.ts';
import { Results } from '../results.ts';
import { temporaryFolder } from '../support/folder.ts';

test("when npm run test:all is interrupted and resumed, its summary shows each step's latest outcome, its total time and the commits at which it ran", () => {
  using folder = temporaryFolder();
  const step = { script: 'test:mysqld', on: '8.4.2' } as const;
  const [first, second] = [new Results(folder.path, 'aaa'), new Results(folder.path, 'bbb')];
  assert.match(
    first.lineOf({ ...step, missing: ['a server'] }),
    /^not run +test:mysqld 8.4.2; needs a server$/,
  );
  first.record(step, { outcome: 'unfinished', seconds: 5, missing: [] });
  writeFileSync(first.checkpointOf(step), 'a\nb\n');
  assert.match(first.lineOf(step), /^unfinished +5 s .*; 2 of its parts passed$/);
  first.record(step, { outcome: 'failed', seconds: 0, missing: [], failed: ['c.test.ts:3 adds: 1 !== 2'] });
  assert.match(first.lineOf(step), /^failed .*\n +✖ c.test.ts:3 adds: 1 !== 2$/);
  second.record(step, { outcome: 'passed', seconds: 7, missing: [] });
  assert.match(second.lineOf(step), /^passed +12 s .*; ran at aaa, bbb$/);
  assert.equal(second.of({ ...step, on: '9.7.4' }), undefined);
  second.forget(step);
  assert.match(second.lineOf(step), /^not run +test:mysqld 8.4.2$/);
});

test('a full run is recorded as passed only if every step has passed on one unmodified commit', () => {
  using folder = temporaryFolder();
  const steps = [{ script: 'plans' }, { script: 'soak' }] as const;
  const before = { passedAt: 'old', last: null };
  const sitting = (commit: string, step: (typeof steps)[number], outcome: 'passed' | 'failed') => {
    const results = new Results(folder.path, commit);
    results.record(step, { outcome, seconds: 60, missing: [] });
    const { passedAt, last } = withRun(before, steps, results);
    assert.equal(last?.commit, commit);
    return [passedAt, last?.outcome, last?.notPassed];
  };
  assert.deepEqual(sitting('aaa', steps[0], 'passed'), ['old', 'unfinished', ['soak']]);
  assert.deepEqual(sitting('aaa', steps[1], 'failed'), ['old', 'failed', ['soak']]);
  assert.deepEqual(sitting('aaa', steps[1], 'passed'), ['aaa', 'passed', []]);
  assert.deepEqual(sitting('bbb', steps[1], 'passed'), ['old', 'unfinished', ['plans', 'soak']]);
  for (const step of steps) new Results(folder.path, '').forget(step);
  sitting('bbb-dirty', steps[0], 'passed');
  assert.deepEqual(sitting('bbb-dirty', steps[1], 'passed'), ['old', 'unfinished', ['plans', 'soak']]);
});
