/**
 * Implements `npm run test:changed`, which runs `npm test` and the slower tests that the changed files need.
 */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { relative, resolve } from 'node:path';
import { Misused, runScriptCli, type Values } from '../../src/tools/script-cli-runner.ts';
import { gateSteps } from '../gate.ts';
import { changedFiles } from '../plan/git.ts';
import { rowsSelectedBy } from '../plan/select.ts';
import { ROWS, type Row, withoutRepeats } from '../plan/table.ts';
import { installedServers, resultsIn, runSteps, serversIn } from '../run-steps.ts';
import { nameOf, needsCluster, type Step, secondsFor } from '../steps.ts';
import { ROOT, TOOL_IS_MISSING } from '../support/run-files.ts';

const HELP = `npm run test:changed -- [options]

Runs npm test, and then the tests that test/levels.md lists for the changed files.
Exits with 1 if a test fails, and with ${TOOL_IS_MISSING} if a server or tool is missing. It never uses a cluster.

  --base REF            compare the working tree with the commit at which it branched off REF (main)
  --paths PATH,...      treat these files or folders as changed, instead of asking git
  --mysqld FOLDER,...   real servers (those of test/env/mysql.sh)
  --dry-run             print the plan, and run nothing
  --help                this text`;

const OPTIONS = {
  base: { type: 'string', default: 'main' },
  paths: { type: 'string' },
  mysqld: { type: 'string' },
  'dry-run': { type: 'boolean', default: false },
} as const;

const NPM_TEST_SECONDS = 120;

function pathFromRoot(path: string): string {
  const fromRoot = relative(ROOT, resolve(ROOT, path));
  if (fromRoot === '' || fromRoot.startsWith('..') || !existsSync(resolve(ROOT, path)))
    throw new Misused(`--paths: "${path}" is not a file or folder inside the repository`);
  return fromRoot;
}

function printList(title: string, lines: readonly string[]): void {
  if (lines.length > 0) console.log([`\n${title}:`, ...lines].join('\n  '));
}

function printOmissions(omitted: readonly Row[], steps: readonly Step[]): void {
  const testsOf = (onCluster: boolean) => [
    ...new Set(omitted.filter((row) => needsCluster(row) === onCluster).map(({ test }) => test)),
  ];
  const blocked = steps.filter(({ missing }) => missing?.length);
  printList('Related, but only in the full run (name one in --paths to run it)', testsOf(false));
  printList('Related, but only run on a cluster', testsOf(true));
  printList(
    'Cannot run on this machine',
    blocked.map((step) => `${nameOf(step)} needs ${step.missing?.join(', ')}`),
  );
}

/** Runs `npm test` and then these steps, and returns the exit code. */
async function run(steps: readonly Step[]): Promise<number> {
  if (spawnSync('npm', ['test'], { cwd: ROOT, stdio: 'inherit' }).status !== 0) {
    printList(
      'Not run, because npm test failed',
      steps.map((step) => nameOf(step)),
    );
    return 1;
  }
  const results = resultsIn('.cache/changed');
  for (const step of steps) results.forget(step);
  const isInterrupted = await runSteps(steps, results, undefined);
  printList(
    'Results',
    steps.map((step) => results.lineOf(step)),
  );
  const outcomes = steps.map((step) => results.of(step)?.outcome);
  if (isInterrupted || outcomes.includes('failed')) return 1;
  return outcomes.every((outcome) => outcome === 'passed') ? 0 : TOOL_IS_MISSING;
}

async function main({ base, paths, mysqld, 'dry-run': isDryRun }: Values<typeof OPTIONS>): Promise<number> {
  const changed = paths?.split(',').map(pathFromRoot) ?? changedFiles(ROOT, base);
  const selected = rowsSelectedBy(changed);
  const runs = (row: Row) => !needsCluster(row) && (row.level !== 'full' || changed.includes(row.test));
  const rows = withoutRepeats(ROWS.filter((row) => selected.includes(row) && runs(row)));
  const servers = serversIn(mysqld?.split(',') ?? installedServers());
  const steps = gateSteps(rows, { servers, images: [], cluster: undefined });
  const minutes = Math.ceil((NPM_TEST_SECONDS + secondsFor(rows)) / 60);
  const runnable = steps.filter(({ missing }) => !missing?.length);
  if (changed.length === 0)
    console.log(`No file differs from ${base}. Use --base to name an earlier commit.`);
  printList('Changed', changed);
  printList(`Plan (about ${minutes} minutes on two cores)`, [
    'npm test',
    ...steps.map((step) => nameOf(step)),
  ]);
  const code = isDryRun ? 0 : await run(runnable);
  printOmissions(
    selected.filter((row) => !runs(row)),
    steps,
  );
  return code === 0 && !isDryRun && runnable.length < steps.length ? TOOL_IS_MISSING : code;
}

await runScriptCli({ help: HELP, options: OPTIONS, main });
