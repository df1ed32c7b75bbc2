/** Checks that `npm run test:changed` and the gate find the changed files, and select their tests. */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { changedFiles, commitIn, filesByCommit, isAncestor } from '../plan/git.ts';
import { rowsSelectedBy } from '../plan/select.ts';
import { temporaryFolder } from '../support/folder.ts';
import { requires } from '../support/requires.ts';
import { ROOT } from '../support/run-files.ts';

const testsOf = (...changed: string[]) => rowsSelectedBy(changed).map((row) => row.test);

test('a changed source file selects the tests of its nearest folder first, and then those of the parents', () => {
  const [nearest, ...others] = testsOf('src/mysql/full-text/new/a.ts');
  assert.equal(nearest, 'test/mysqld/backup/full-text.test.ts');
  assert.deepEqual(others, testsOf('src/mysql/a.ts'));
  assert.deepEqual(testsOf('src/mysql/full-text-2/a.ts'), testsOf('src/mysql/a.ts'));
});

test('a change of the undo selects its tests on real servers, and the mutants', () =>
  assert.deepEqual(testsOf('src/undo/apply/send-rows.ts').sort(), [
    'mutants --sample',
    ...['undo-failover', 'undo-oracle', 'undo'].map((name) => `test/mysqld/undo/${name}.test.ts`),
  ]));

test('npm run test:changed selects a changed test file even if only the full run has it, and ignores a deleted test file', () => {
  const file = 'test/mysqld/backup/archive-many.test.ts';
  assert.deepEqual(testsOf(file, 'src/pooler/deleted.test.ts'), [file]);
  assert.match(dryRun(file).stdout, /Plan .*\n {2}npm test\n {2}test:mysqld .*--only=archive-many\n/);
});

test('test:changed selects the tests that import a changed support file, even indirectly', () => {
  const files = testsOf('test/mysqld/support/template.ts');
  assert.ok(files.includes('test/mysqld/accounts/tls.test.ts'));
  assert.ok(!files.includes('test/integration/help.test.ts'));
});

test('test:changed and the gate count moved, uncommitted and untracked files as changed', {
  skip: requires('git', '--version'),
}, () => {
  using folder = temporaryFolder();
  const git = (args: string) =>
    execFileSync('git', `-c user.name=test -c user.email=test@example.com ${args}`.split(' '), {
      cwd: folder.path,
      env: { PATH: process.env.PATH },
      stdio: 'ignore',
    });
  for (const name of ['edited', 'from', 'same']) writeFileSync(join(folder.path, name), name);
  for (const args of [
    'init -b main',
    'add .',
    'commit -m one',
    'switch -c work',
    'mv from to',
    'commit -m two',
  ])
    git(args);
  for (const name of ['edited', 'new ü']) writeFileSync(join(folder.path, name), 'changed');
  assert.deepEqual(changedFiles(folder.path, 'main'), ['edited', 'from', 'to', 'new ü']);
  assert.throws(() => changedFiles(folder.path, 'absent'), /Cannot compare with absent/);

  git('commit -m three edited');
  assert.deepEqual(filesByCommit(folder.path, 'main'), [['new ü'], ['edited'], ['from', 'to']]);
  assert.throws(() => filesByCommit(folder.path, 'absent'), /git fetch --unshallow/);
  assert.deepEqual([isAncestor(folder.path, 'main'), isAncestor(folder.path, 'absent')], [true, false]);
  assert.match(commitIn(folder.path, 'new ü'), /^\w{8}$/);
  assert.match(commitIn(folder.path, 'another'), /^\w{8}-dirty$/);
});

function dryRun(paths: string) {
  using noTools = temporaryFolder();
  const env = { ...process.env, TEST_TOOLS: noTools.path };
  return spawnSync(process.execPath, ['test/changed/main.ts', '--dry-run', '--paths', paths], {
    cwd: ROOT,
    env,
    encoding: 'utf8',
  });
}

test('test:changed --dry-run prints its plan, and each related test that would not run', () => {
  const { status, stdout } = dryRun('src/doorbell/,src/backup/store');
  assert.equal(status, 0);
  assert.match(stdout, /Plan \(about \d+ minutes.*\n {2}npm test\n( {2}.*\n)* {2}test:mysqld .*start-sleep/);
  assert.match(stdout, /only in the full run.*\n {2}test\/mysqld\/backup\/archive-memory/);
  assert.match(stdout, /on a cluster:\n( {2}.*\n)* {2}test\/e2e\/faults\/sleep\.test\.ts/);
  assert.match(stdout, /Cannot run on this machine:\n.* needs MySQL 8\.4/);
});

test('test:changed exits with 2 for a path that does not exist', () =>
  assert.equal(dryRun('src/misspelled').status, 2));
