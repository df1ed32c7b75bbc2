/** Checks that the core, which runs at every commit, has a test for each guarantee about data. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join, matchesGlob } from 'node:path';
import { test } from 'node:test';
import { CORE } from '../gate.ts';
import { ROWS, type Row } from '../plan/table.ts';
import { guards } from '../simulation/mutants/guards.ts';
import { filesOf } from '../suites.ts';
import { ROOT } from '../support/run-files.ts';

/**
 * The rows of the failure model that concern only availability, capacity or the status's wording. Their tests
 * run when a change selects them.
 */
const NOT_ABOUT_DATA = [
  'The installation switches to or from Knative',
  'A group has pods of two releases',
  'A firewall closes port 33062 between members',
  'A bootstrap or join fails, also after its reconcile',
  "A standalone member's buffer pool holds memory that its group will need",
  'Applications take all connections of all members',
  "A transaction is too large for the members' memory",
  'The donor is busy or fails',
  '200 clusters call at once',
  'Clients flood the pool, stop reading, or leave during a statement',
  'The primary changes as planned',
  'A member is to join while the channel has several workers',
  'A member joins without waiting, as by auto-rejoin, and deadlocks with the workers',
  'Install and remove components, and restart mysqld for them',
  'Hold pooled statements, and drop the connections to a former primary',
  'Lock all tables of a member for a snapshot',
  'Rotate the slow and the general log, or send them to files',
];

/** The guarantees, each with its cited files. A citation can name the tests that show it, by their titles. */
const GUARANTEES = readFileSync(join(ROOT, 'docs/design/failure-model.md'), 'utf8')
  .split('\n')
  .filter((line) => /^\|(?!-| Fault | Request | Act )/.test(line))
  .map((line) => line.split('|').map((cell) => cell.trim()))
  .map((cells) => ({
    fault: cells[1],
    tests: Array.from(cells.at(-2)?.matchAll(/`([^`]+\.test\.ts)`(?: \((.+?")\))?/g) ?? [], (found) => ({
      file: found[1] ?? '',
      titles: found[2]?.match(/(?<=^"|, ")[^"]+/g) ?? [],
    })),
  }));

const UNIT = filesOf('unit');

/** Returns whether `npm test` or these rows run the tests with these titles, or without titles the file. */
function runs(rows: readonly Row[], file: string, titles: readonly string[]): boolean {
  const isFile = (other: string) => (file.includes('*') ? matchesGlob(other, file) : other === file);
  const hasTitles = (row: Row) =>
    titles.length > 0 && titles.every((title) => row.titles.some((part) => title.includes(part)));
  return (
    UNIT.some(isFile) || rows.some((row) => isFile(row.test) && (row.titles.length === 0 || hasTitles(row)))
  );
}

const faultsOutside = (rows: readonly Row[]) =>
  GUARANTEES.filter(({ tests }) => !tests.some(({ file, titles }) => runs(rows, file, titles))).map(
    ({ fault }) => fault,
  );

test('each guarantee in failure-model.md about lost, wrong or leaked data cites a test of the core', () =>
  assert.deepEqual(faultsOutside(CORE), NOT_ABOUT_DATA));

test('each other guarantee cites a test that the gate runs after a change, except one about capacity', () =>
  assert.deepEqual(faultsOutside(ROWS.filter(({ level }) => level !== 'full')), [
    '200 clusters call at once',
  ]));

test('a guarantee is reported when the core loses its file, or the test that it cites in a short form', () => {
  const isJobs = ({ test: file }: Row) => file === 'test/mysqld/backup/jobs.test.ts';
  assert.ok(faultsOutside(CORE.filter((row) => !isJobs(row))).includes('Concurrent writes'));
  const others = CORE.map((row) => (isJobs(row) ? { ...row, titles: ['another test'] } : row));
  assert.ok(faultsOutside(others).includes('Concurrent writes'));
});

test('the core has a test that catches the mutant of each guard', () => {
  // A short form with variables may omit what a mutant needs.
  const whole = CORE.filter(({ variables }) => Object.keys(variables).length === 0);
  const uncaught = guards.filter(
    ({ killers, testPattern }) => !killers.some((file) => runs(whole, file, testPattern?.split('|') ?? [])),
  );
  assert.deepEqual(
    uncaught.map(({ name }) => name),
    [],
  );
});

test('the core has each oracle, the upgrade from the last release, and a failover on a real cluster', () => {
  for (const file of [
    'test/bench/tools.test.ts',
    'test/e2e/faults/failover.test.ts',
    'test/e2e/upgrade/compatibility.test.ts',
    'test/mysqld/accounts/tenants-history.test.ts',
    'test/mysqld/accounts/true-status.test.ts',
    'test/mysqld/backup/history-oracle.test.ts',
    'test/mysqld/group/workload.test.ts',
    'test/mysqld/pooler/differential.test.ts',
    'test/mysqld/routine/non-interference.test.ts',
    'test/mysqld/rows/same-rows.test.ts',
    'test/mysqld/source/source.test.ts',
    'test/mysqld/undo/undo-oracle.test.ts',
    'test/simulation/pairs/pairs.test.ts',
    'test/simulation/runner/scenarios.test.ts',
  ])
    assert.ok(
      CORE.some((row) => row.test === file && !row.from),
      file,
    );
});
