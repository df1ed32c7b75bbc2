/** Checks that test/levels.md, the table that says which test runs when, is complete and up to date. */
import assert from 'node:assert/strict';
import { existsSync, globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { shortNamesIn } from '../e2e/files.ts';
import VERSIONS from '../env/versions.json' with { type: 'json' };
import { durationsIn } from '../gate-times.ts';
import { withImported } from '../plan/importers.ts';
import { contains } from '../plan/select.ts';
import { EXCUSED_PATHS, isFile, isShortForm, parseRow, ROWS, rowOf, withDurations } from '../plan/table.ts';
import { needsCluster, scriptOf } from '../steps.ts';
import { filesOf } from '../suites.ts';
import { ROOT } from '../support/run-files.ts';

const read = (file: string) => readFileSync(join(ROOT, file), 'utf8');
const OUTSIDE_NPM_TEST = new Set(globSync('{src,functions,test}/**/*.test.ts', { cwd: ROOT })).difference(
  new Set(filesOf('unit')),
);

test('each test file outside npm test has a row in test/levels.md that runs all of it', () =>
  assert.deepEqual(
    [...OUTSIDE_NPM_TEST].filter((file) => !ROWS.some((row) => row.test === file && !isShortForm(row))),
    [],
  ));

test('each row of test/levels.md names a test outside npm test, and no row repeats another', () => {
  for (const row of ROWS)
    assert.ok(scriptOf(row) && (!isFile(row) || OUTSIDE_NPM_TEST.has(row.test)), row.test);
  const keys = ROWS.map((row) => `${row.test} ${row.from} ${isShortForm(row)}`);
  assert.deepEqual(
    keys.filter((key, index) => keys.indexOf(key) < index),
    [],
  );
});

test('each path in test/levels.md exists', () =>
  assert.deepEqual(
    [...ROWS.flatMap(({ selectedBy }) => selectedBy), ...EXCUSED_PATHS].filter(
      (path) => !existsSync(join(ROOT, path)),
    ),
    [],
  ));

test('each row of test/levels.md has what its level needs: known versions, a duration and folders', () => {
  for (const row of ROWS) {
    const { test: name, level, versions, seconds, selectedBy } = row;
    for (const version of versions) assert.ok(version in VERSIONS, `${name}: there is no MySQL ${version}`);
    if (needsCluster(row) || /^test\/(mysqld|apps)\//.test(name))
      assert.ok(versions.length > 0, `${name} needs a MySQL version`);
    if (level === 'full') continue;
    assert.ok(seconds, `${name} needs its seconds, which the gate's budget counts`);
    const isOnlyInCore = level === 'core' && isShortForm(row);
    assert.ok(selectedBy.length > 0 || isOnlyInCore, `${name} needs a folder that selects it`);
  }
});

// Node.js reports success if a pattern matches no title, so an outdated short form would go unnoticed.
test('each title and variable of a short form is in its file, and the whole file has the same first MySQL version', () => {
  for (const row of ROWS.filter(isShortForm)) {
    const text = needsCluster(row) ? shortNamesIn(row.test) : withImported(row.test).map(read).join();
    for (const title of row.titles) assert.ok(text.includes(title), `${row.test} has no test "${title}"`);
    for (const name of Object.keys(row.variables))
      assert.ok(text.includes(`env.${name}`), `${row.test} ${name}`);
    const whole = rowOf(row.test, false);
    if (whole?.level !== 'full') assert.equal(row.versions[0], whole?.versions[0], row.test);
  }
});

const ON_REAL_SERVERS = ROWS.filter((row) => isFile(row) && row.level !== 'full' && row.versions.length > 0);
const untested = (files: readonly string[]) => {
  const paths = [...ON_REAL_SERVERS.flatMap(({ selectedBy }) => selectedBy), ...EXCUSED_PATHS];
  return [...new Set(files.filter((file) => !paths.some((path) => contains(path, file))).map(dirname))];
};

test('each product folder selects a test of the gate on real servers, or test/levels.md says why not', () => {
  const files = globSync('{src,functions,crds,knative}/**/*.*', { cwd: ROOT, exclude: ['**/*.test.ts'] });
  assert.ok(files.length > 500);
  assert.deepEqual(untested(files), []);
  assert.deepEqual(untested(['src/new-feature/main.ts', 'functions/new/main.ts']), [
    'src/new-feature',
    'functions/new',
  ]);
});

test('a mistake in a row of test/levels.md is refused, with the row and what is expected', () => {
  for (const [line, why] of [
    ['| a.test.ts | nightly | | 1 | src | |', /the level is core, change, full, not "nightly".*\n\| a\.test/],
    ['| a.test.ts | core | 8.4, 9.7 | 1 | src | |', /series such as 8\.4/],
    ['| a.test.ts | core | | 1 min | src | |', /whole number/],
    ['| a.test.ts | core | | 1 | src | slow |', /an option is/],
    ['| a.test.ts | core | | 1 | src | "a|b" |', /six cells/],
  ] as const)
    assert.throws(() => parseRow(line), why);
});

test('the recorded time of a file is that of its first run, and failed files and unit tests get none', () => {
  const passed = { kind: 'file', outcome: 'passed' } as const;
  const page = read('test/levels.md');
  const recorded = withDurations(
    page,
    durationsIn([
      { ...passed, name: 'test/repo/gate.test.ts', seconds: 9001 },
      { ...passed, name: 'test/integration/crd.test.ts', seconds: 9002 },
      { ...passed, name: 'test/integration/help.test.ts', seconds: 9003, outcome: 'failed' },
      { ...passed, name: 'test/e2e/faults/token.test.ts', seconds: 9004, isShort: true },
      { ...passed, name: 'test/integration/crd.test.ts', seconds: 9005 },
      { ...passed, name: 'test/mysqld/undo/undo.test.ts', seconds: 9006, isShort: true },
    ]),
  );
  const changed = recorded.split('\n').filter((line, index) => line !== page.split('\n')[index]);
  assert.deepEqual(changed.map(parseRow), [
    { ...rowOf('test/integration/crd.test.ts', false), seconds: 9002 },
    { ...rowOf('test/mysqld/undo/undo.test.ts', true), seconds: 9006 },
    { ...rowOf('test/e2e/faults/token.test.ts', false), seconds: 9004 },
  ]);
});
