/** Checks the plan of the gate, and the steps into which the gate and the full run turn their rows. */
import assert from 'node:assert/strict';
import { globSync } from 'node:fs';
import { basename } from 'node:path';
import { test } from 'node:test';
import { clusterFilesOf } from '../e2e/files.ts';
import { BUDGET_SECONDS, CORE, gateSteps, planGate } from '../gate.ts';
import { isFile, isShortForm, ROWS, type Row, rowOf, withoutRepeats } from '../plan/table.ts';
import { inOneQueue, nameOf, type Step, secondsFor, stepsFor } from '../steps.ts';
import { filesOf } from '../suites.ts';
import { ROOT } from '../support/run-files.ts';

const partsWith = (...versions: string[]) => ({
  servers: versions.map((version) => ({ version, folder: `/${version}` })),
  images: ['mysql:8.0', 'mysql:8.4', 'mysql:9.7'],
  cluster: [],
});
const PARTS = partsWith('8.0.33', '8.4.2', '9.6.0', '9.7.4');
const EVERYTHING = ['crds', 'docs', 'functions', 'knative', 'package.json', 'src', 'test'];
/** All that the gate can run, as after a change of everything and with an unlimited budget. */
const GATED = planGate([EVERYTHING], Number.POSITIVE_INFINITY).rows;
const STEPS = gateSteps(GATED, PARTS);

function filesIn({ script, args = [], needs }: Step, option = '--only='): readonly string[] {
  const suite = script.replace('test:', '');
  const all = needs === 'cluster' ? clusterFilesOf(suite, '*') : filesOf(suite);
  const names = args
    .find((arg) => arg.startsWith(option))
    ?.slice(option.length)
    .split(',');
  if (!names) return all;
  return names.flatMap((name) => {
    const files =
      needs === 'cluster'
        ? clusterFilesOf(suite, name)
        : all.filter((file) => basename(file) === `${name}.test.ts`);
    assert.notEqual(files.length, 0, `${script} has no ${name}`);
    return files;
  });
}
const filesOfAll = (steps: readonly Step[]) => steps.flatMap((step) => filesIn(step));
const testsIn = (rows: readonly Row[]) => rows.filter(isFile).map((row) => row.test);
const addedBy = (rows: readonly Row[]) => testsIn(rows.filter((row) => !CORE.includes(row)));

test('without a change, the gate is the core', () =>
  assert.deepEqual(planGate([[]]), { rows: CORE, overBudget: [], onlyInFullRun: [] }));

test('after a change of the undo, the gate runs its whole files in place of their short forms', () => {
  const { rows, overBudget } = planGate([['src/undo/apply/send-rows.ts']]);
  const files = ['undo-failover', 'undo-oracle', 'undo'].map((name) => `test/mysqld/undo/${name}.test.ts`);
  assert.deepEqual([addedBy(rows), overBudget], [files, []]);
  assert.deepEqual(testsIn(CORE.filter((row) => !rows.includes(row))), files);
});

test('after a change of everything, the gate keeps its budget and the core, and names each test that it leaves out', () => {
  const { rows, overBudget, onlyInFullRun } = planGate([EVERYTHING]);
  const added = secondsFor(rows) - secondsFor(CORE);
  assert.ok(added <= BUDGET_SECONDS && added > BUDGET_SECONDS - 60, `${added}`);
  for (const row of CORE)
    assert.ok(rows.includes(row) || (isShortForm(row) && rows.some((one) => one === rowOf(row.test, false))));
  assert.deepEqual(new Set(testsIn([...rows, ...overBudget, ...onlyInFullRun])), new Set(testsIn(ROWS)));
});

test('the order of the files in a commit does not change the plan', () =>
  assert.deepEqual(planGate([EVERYTHING.toReversed()]), planGate([EVERYTHING])));

test('a commit that selects many tests leaves room for those of an earlier one', () => {
  const { rows, overBudget } = planGate([['src'], ['README.md'], ['src/undo/a.ts']]);
  assert.ok(overBudget.length > 0);
  assert.ok(addedBy(rows).includes('test/mysqld/undo/undo.test.ts'));
  assert.ok(!addedBy(planGate([['src']]).rows).includes('test/mysqld/undo/undo.test.ts'));
});

test('the CI gate can run each test file that has the level core or change, and no other', () => {
  const contracts = clusterFilesOf('cluster', 'contract').filter((file) => file.startsWith('test/contract/'));
  assert.deepEqual(
    new Set(filesOfAll(STEPS)),
    new Set([...testsIn(ROWS.filter(({ level }) => level !== 'full')), ...contracts]),
  );
});

test('the full run runs every test file of every suite, and none in its short form', () => {
  const steps = stepsFor(withoutRepeats(ROWS), PARTS, 'full');
  const all = globSync('{src,functions,test}/**/*.test.ts', { cwd: ROOT });
  assert.deepEqual(new Set(filesOfAll(steps)), new Set(all));
  const names = steps.map((step) => nameOf(step));
  assert.doesNotMatch(names.join('\n'), /--short|^test:mysql .*--only/m);
  for (const version of ['8.0.33', '8.4.2', '9.7.4']) assert.ok(names.includes(`test:mysqld ${version}`));
  assert.equal(new Set(names).size, names.length);
});

test('the full run uses the servers and images that it is given, even without the usual versions', () => {
  const parts = { ...partsWith('8.4.2'), images: ['mirror:5000/db:old', 'mysql:latest'] };
  const runnable = stepsFor(withoutRepeats(ROWS), parts, 'full').filter(({ missing }) => !missing?.length);
  const names = runnable.map((step) => nameOf(step)).filter((name) => name.startsWith('test:mysql'));
  assert.deepEqual(names, ['test:mysqld 8.4.2', 'test:mysql mirror:5000/db:old', 'test:mysql mysql:latest']);
});

test('the CI gate runs each integration test once', () => {
  const gated = filesOfAll(STEPS.filter(({ script }) => script === 'test:integration'));
  assert.deepEqual(gated.sort(), filesOf('integration').toSorted());
});

test('the CI gate runs the API contract tests against both the embedded and a real API server', () => {
  const steps = gateSteps(planGate([['crds/mysql.yaml']]).rows, PARTS);
  const real = filesOfAll(steps.filter(({ needs }) => needs === 'cluster'));
  const embedded = [...filesOf('unit'), ...filesOfAll(steps.filter(({ needs }) => needs !== 'cluster'))];
  const contracts = clusterFilesOf('cluster', 'contract');
  assert.ok(contracts.includes('test/contract/api.test.ts'));
  for (const file of contracts) assert.ok(real.includes(file) && embedded.includes(file), file);
});

const isOnServers = ({ script }: Step) => script === 'test:mysqld';

test('CI runs the real-server tests on MySQL 8.4 and 9.7, each with the previous series as the older server to migrate from, and runs no Kubernetes test on an 8.0 image', () => {
  assert.deepEqual(
    new Set(STEPS.filter(isOnServers).map(({ env }) => env)),
    new Set([
      { MYSQLD_DIR: '/8.4.2', MYSQLD_BEFORE_DIR: '/8.0.33' },
      { MYSQLD_DIR: '/9.7.4', MYSQLD_BEFORE_DIR: '/8.4.2' },
    ]),
  );
  assert.doesNotMatch(STEPS.map((step) => nameOf(step)).join(), /mysql:8\.0/);
});

test('the real-server tests share one queue, in which each file keeps its MySQL version and its form', () => {
  const [joined = assert.fail(), ...others] = inOneQueue(gateSteps(CORE, PARTS)).filter(isOnServers);
  assert.deepEqual(others, []);
  const rows = CORE.filter((row) => row.test.startsWith('test/mysqld/'));
  for (const [option, expected] of [
    ['--only=', rows],
    ['--on-next=', rows.filter(({ versions }) => versions[0] === '9.7')],
    ['--short=', rows.filter(isShortForm)],
  ] as const)
    assert.deepEqual(filesIn(joined, option).toSorted(), testsIn(expected).sort(), option);
  assert.deepEqual(joined.env, {
    MYSQLD_BEFORE_DIR: '/8.0.33',
    MYSQLD_DIR: '/8.4.2',
    MYSQLD_NEXT_DIR: '/9.7.4',
  });
});

test('a missing MySQL version does not keep the tests on the other one from running', () => {
  const steps = gateSteps(GATED, partsWith('8.0.33', '8.4.2'));
  assert.deepEqual(inOneQueue(steps), steps);
});

test('when MySQL 8.0 is not installed, the CI gate reports it as missing instead of running the 8.0-to-8.4 migration tests from 8.4', () =>
  assert.deepEqual(
    new Set(gateSteps(GATED, partsWith('8.4.2', '9.7.4')).flatMap(({ missing = [] }) => missing)),
    new Set(['MySQL 8.0.33 (test/env/mysql.sh 8.0)']),
  ));

test('when no given image is tagged with a MySQL series that the CI gate needs, the gate reports that image as missing instead of using mysql:latest', () => {
  const images = ['mysql:8.4-oracle@sha256:9a', 'mysql:latest'];
  assert.deepEqual(
    gateSteps(GATED, { ...PARTS, images }).flatMap(({ missing = [] }) => missing),
    ['an image with the tag 9.7 (--mysql-images)'],
  );
});
