/**
 * Checks that the gate, the set of tests that CI requires, covers the guarantees in
 * docs/design/failure-model.md on the MySQL versions named there.
 */
import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { basename, join, matchesGlob } from 'node:path';
import { test } from 'node:test';
import { clusterFilesOf, shortNamesIn } from '../e2e/files.ts';
import { gate, inOneQueue, ON_9_7, UNTIMED } from '../gate.ts';
import { EXCLUDED_FAULTS, EXCLUDED_FILES } from '../gate-exclusions.ts';
import { durationsIn } from '../gate-times.ts';
import { nameOf, type Step } from '../steps.ts';
import { filesOf } from '../suites.ts';
import { ROOT } from '../support/run-files.ts';

/**
 * The faults that need no gating test, because they concern status wording or capacity, not data or access.
 */
const EXEMPT = ['A bootstrap or join fails, also after its reconcile', '200 clusters call at once'];

const gateWith = (...versions: string[]) =>
  gate({
    servers: versions.map((version) => ({ version, folder: `/${version}` })),
    images: ['mysql:8.0', 'mysql:8.4', 'mysql:9.7'],
    cluster: [],
  });
const STEPS = gateWith('8.0.33', '8.4.2', '9.6.0', '9.7.4');

function filesIn({ script, args = [], needs }: Step): readonly string[] {
  const suite = script.replace('test:', '');
  const all = filesOf(suite);
  const names = args
    .find((arg) => arg.startsWith('--only='))
    ?.slice('--only='.length)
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

const GUARANTEES = readFileSync(join(ROOT, 'docs/design/failure-model.md'), 'utf8')
  .split('\n')
  .filter((line) => /^\|(?!-| Fault | Request | Act )/.test(line))
  .map((line) => line.split('|').map((cell) => cell.trim()))
  .map((cells) => ({ fault: cells[1], tests: cells.at(-2)?.match(/[^`]+\.test\.ts/g) ?? [] }));

function faultsOutside(steps: readonly Step[]) {
  const gated = [...filesOf('unit'), ...steps.flatMap(filesIn)];
  const isGated = (cited: string) =>
    cited.includes('*') ? gated.some((file) => matchesGlob(file, cited)) : gated.includes(cited);
  return GUARANTEES.filter(({ tests }) => !tests.some(isGated)).map(({ fault }) => fault);
}

test('each guarantee about data or access in failure-model.md cites a test that the CI gate runs', () => {
  assert.deepEqual(faultsOutside(STEPS), EXEMPT);
});

const ALL_FILES = new Set(globSync('{src,functions,test}/**/*.test.ts', { cwd: ROOT }));
const filesOutside = (steps: readonly Step[]) =>
  ALL_FILES.difference(new Set([...filesOf('unit'), ...steps.flatMap(filesIn)]));

test('the CI gate runs each test file that is not excluded, and each excluded file exists', () => {
  assert.deepEqual([...filesOutside(STEPS)].sort(), EXCLUDED_FILES.flatMap(({ files }) => files).sort());
});

test('with its exclusions turned off, the CI gate runs every test file of every suite', () => {
  assert.deepEqual([...filesOutside(gate({ servers: [], images: [], cluster: [] }, () => true))], []);
});

test("the CI gate's lists of tests to run on MySQL 9.7, to run at low priority and to leave out name only tests that exist", () => {
  for (const file of [...ON_9_7, ...UNTIMED]) assert.ok(ALL_FILES.has(file), file);
  const faults = clusterFilesOf('mysql', '*').flatMap(shortNamesIn);
  for (const name of Object.keys(EXCLUDED_FAULTS)) assert.ok(faults.includes(name), name);
});

test('the CI gate runs each integration test once', () => {
  const gated = STEPS.filter(({ script }) => script === 'test:integration').flatMap(filesIn);
  assert.deepEqual(gated.sort(), filesOf('integration').toSorted());
});

test('the check that CI covers each guarantee in failure-model.md reports a guarantee when the test that it cites is removed from CI', () => {
  assert.ok(
    faultsOutside(STEPS.filter(({ script }) => script !== 'test:mysqld')).includes('Concurrent writes'),
  );
});

test('the CI gate runs the API contract tests against both the embedded and a real API server', () => {
  const real = STEPS.filter(({ needs }) => needs === 'cluster').flatMap(filesIn);
  const embedded = [...filesOf('unit'), ...STEPS.filter(({ needs }) => needs !== 'cluster').flatMap(filesIn)];
  const contracts = clusterFilesOf('cluster', 'contract');
  assert.ok(contracts.includes('test/contract/api.test.ts'));
  for (const file of contracts) assert.ok(real.includes(file) && embedded.includes(file), file);
});

test('CI runs the real-server tests on MySQL 8.4 and 9.7, each with the previous series as the older server to migrate from, and runs no Kubernetes test on an 8.0 image', () => {
  assert.deepEqual(
    STEPS.filter(({ script }) => script === 'test:mysqld').map(({ env }) => env),
    [
      { MYSQLD_DIR: '/8.4.2', MYSQLD_BEFORE_DIR: '/8.0.33' },
      { MYSQLD_DIR: '/9.7.4', MYSQLD_BEFORE_DIR: '/8.4.2' },
    ],
  );
  assert.doesNotMatch(STEPS.map(nameOf).join(), /mysql:8\.0/);
});

test('the real-server tests share one queue, in which each file keeps its MySQL version', () => {
  const isOnServers = ({ script }: Step) => script === 'test:mysqld';
  const [joined = assert.fail(), ...others] = inOneQueue(STEPS).filter(isOnServers);
  assert.deepEqual(others, []);
  assert.deepEqual(filesIn(joined), STEPS.filter(isOnServers).flatMap(filesIn));
  const onNext = filesIn({ ...joined, args: [`${joined.args?.[1]?.replace('--on-next', '--only')}`] });
  assert.deepEqual(onNext.toSorted(), ON_9_7.toSorted());
  assert.deepEqual(joined.env, {
    MYSQLD_BEFORE_DIR: '/8.0.33',
    MYSQLD_DIR: '/8.4.2',
    MYSQLD_NEXT_DIR: '/9.7.4',
  });
});

test('a missing MySQL version does not keep the tests on the other one from running', () => {
  const steps = gateWith('8.0.33', '8.4.2');
  assert.deepEqual(inOneQueue(steps), steps);
});

test('the recorded time of a file is that of its first run, and failed files and unit tests get none', () => {
  const passed = { kind: 'file', outcome: 'passed' } as const;
  const durations = durationsIn([
    { ...passed, name: 'test/repo/gate.test.ts', seconds: 1 },
    { ...passed, name: 'test/integration/crd.test.ts', seconds: 2 },
    { ...passed, name: 'test/integration/help.test.ts', seconds: 3, outcome: 'failed' },
    { ...passed, name: 'test/e2e/faults/token.test.ts', seconds: 4 },
    { ...passed, name: 'test/integration/crd.test.ts', seconds: 5 },
  ]);
  assert.deepEqual(durations, { 'test/integration/crd.test.ts': 2, 'test/e2e/faults/token.test.ts': 4 });
});

test('when MySQL 8.0 is not installed, the CI gate reports it as missing instead of running the 8.0-to-8.4 migration tests from 8.4', () => {
  assert.deepEqual(
    gateWith('8.4.2', '9.7.4').flatMap(({ missing = [] }) => missing),
    ['MySQL 8.0.33 (test/env/mysql.sh 8.0)'],
  );
});

test('when no given image is tagged with a MySQL series that the CI gate needs, the gate reports that image as missing instead of using mysql:latest', () => {
  const steps = gate({ servers: [], images: ['mysql:8.4-oracle@sha256:9a', 'mysql:latest'], cluster: [] });
  assert.deepEqual(
    steps.flatMap(({ needs, missing = [] }) => (needs === 'cluster' ? missing : [])),
    ['an image with the tag 9 (--mysql-images)'],
  );
});
