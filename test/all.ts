/** Implements `npm run test:all`, which runs the tests of test/levels.md: all, the gate, or its core. */
import { spawnSync } from 'node:child_process';
import { Misused, runScriptCli, type Values } from '../src/tools/script-cli-runner.ts';
import { baseOfGate, recordFullRun } from './full-run.ts';
import { CORE, gateSteps, planGate } from './gate.ts';
import { recordGateTimes } from './gate-times.ts';
import { filesByCommit } from './plan/git.ts';
import { ROWS, type Row, withoutRepeats } from './plan/table.ts';
import type { Results } from './results.ts';
import { installedServers, resultsIn, runSteps, serversIn } from './run-steps.ts';
import { inOneQueue, nameOf, type Step, secondsFor, shardOf, stepsFor } from './steps.ts';
import { ROOT } from './support/run-files.ts';

const HELP = `npm run test:all -- [options]

Runs every test of test/levels.md on each of its MySQL versions, which takes hours. It ends with what has and has not run, and
writes its commit and result into test/full-run.json. With CI set, a step that lacks a tool is a failure. It installs nothing, unlike .ci/run.

  --core                      only what every commit runs after npm test
  --gate                      only the core and, within a budget, the tests of what has changed since the last full run
  --only PART                 only the suites on fakes, on servers or on a cluster; local is the first two.
                              Of the fakes, timed are those with timeouts on the real clock, and untimed the others
  --shard I/N                 only the Ith of every N steps, to spread them over N machines; --only chooses among those
  --resume                    leave out the steps, files, plans and mutants that have passed since the last run without it
  --status                    print what has and has not run, and run nothing; fails unless all have passed
  --list                      print the steps, and run none
  --record-result             write test/full-run.json also after --only or --status, from all steps that have run so far
  --record                    copy the times of the gate's last run into test/levels.md and test/gate-times.json, and run nothing; use .ci/run --record
  --mysqld FOLDER,...         real servers (those of test/env/mysql.sh)
  --kubeconfig FILE           a cluster with Knative that the tests may disturb; see npm run test:cluster -- --help
  --image NAME                of the function; without it one is built, and loaded by CLUSTER_LOAD
  --mysql-images NAME,...     one of 8.4 and one of 9.7, in that order (mysql:8.4,mysql:9.7)
  --s3-image NAME             (versity/versitygw:v1.8.0)
  --exporter-image NAME, --prometheus-image NAME, --state-metrics-image NAME
  --pooler-image NAME         MySQL Router, for the upgrade from a release that ran it
  --help                      this text`;

const OPTIONS = {
  core: { type: 'boolean', default: false },
  gate: { type: 'boolean', default: false },
  only: { type: 'string' },
  shard: { type: 'string', default: '1/1' },
  resume: { type: 'boolean', default: false },
  status: { type: 'boolean', default: false },
  list: { type: 'boolean', default: false },
  record: { type: 'boolean', default: false },
  'record-result': { type: 'boolean', default: false },
  mysqld: { type: 'string' },
  image: { type: 'string' },
  kubeconfig: { type: 'string' },
  'mysql-images': { type: 'string', default: 'mysql:8.4,mysql:9.7' },
  's3-image': { type: 'string', default: 'versity/versitygw:v1.8.0' },
  'exporter-image': { type: 'string' },
  'pooler-image': { type: 'string' },
  'prometheus-image': { type: 'string' },
  'state-metrics-image': { type: 'string' },
} as const;

type Options = Values<typeof OPTIONS>;

const isFull = ({ core, gate }: Options): boolean => !core && !gate;

/**
 * Maps each value of `test:all --only` to the steps that it selects, by what they need: an idle CPU, a MySQL
 * server, a cluster, or nothing (undefined).
 */
const PARTS = new Map<string | undefined, readonly Step['needs'][]>([
  ['timed', ['cpu']],
  ['untimed', [undefined]],
  ['fakes', [undefined, 'cpu']],
  ['servers', ['server']],
  ['local', [undefined, 'cpu', 'server']],
  ['cluster', ['cluster']],
  [undefined, [undefined, 'cpu', 'server', 'cluster']],
]);

/** Returns the rows to run. For the gate, `notes` says what it has selected and left out. */
function planOf({ core, gate }: Options): { rows: readonly Row[]; notes: readonly string[] } {
  if (core && gate) throw new Misused('--core and --gate exclude each other');
  if (!gate) return { rows: withoutRepeats(core ? CORE : ROWS), notes: [] };
  const base = baseOfGate();
  const { rows, overBudget, onlyInFullRun } = planGate(filesByCommit(ROOT, base));
  const minutes = Math.round((secondsFor(rows) - secondsFor(CORE)) / 60);
  const list = (title: string, left: readonly Row[]) =>
    left.length > 0 ? [[`${title}:`, ...new Set(left.map(({ test }) => test))].join('\n  ')] : [];
  const notes = [
    `The changes since ${base} add about ${minutes} minutes to the core.`,
    ...list("They also select these tests, which do not fit the gate's budget", overBudget),
    ...list('They also select these tests, which only the full run has', onlyInFullRun),
  ];
  return { rows, notes };
}

function stepsOf(rows: readonly Row[], options: Options): readonly Step[] {
  const folders = options.mysqld?.split(',') ?? installedServers();
  const before = process.env.MYSQLD_BEFORE_DIR;
  const ofCluster = Object.entries(options).filter(([name]) => /^kubeconfig$|-image$/.test(name));
  const parts = {
    servers: serversIn(before ? [before, ...folders] : folders),
    images: options['mysql-images'].split(','),
    cluster: options.kubeconfig ? ofCluster.map(([name, value]) => `--${name}=${value}`) : undefined,
  };
  return isFull(options) ? stepsFor(rows, parts, 'full') : gateSteps(rows, parts);
}

/** Returns the steps that --shard and --only choose. */
function shareOf(all: readonly Step[], options: Options): readonly Step[] {
  const { only, shard } = options;
  const kinds = PARTS.get(only);
  if (!kinds) throw new Misused(`--only is fakes, timed, untimed, servers, local or cluster, not ${only}`);
  const [index = 0, count = 0] = /^\d+\/\d+$/.test(shard) ? shard.split('/').map(Number) : [];
  if (index < 1 || index > count) throw new Misused(`--shard is one of several, such as 2/3, not ${shard}`);
  const share = shardOf(all, index, count).filter(({ needs }) => kinds.includes(needs));
  return isFull(options) ? share : inOneQueue(share);
}

/** Runs the steps that are due, and returns the exit code. */
async function run(steps: readonly Step[], results: Results, options: Options): Promise<number> {
  const checks = isFull(options) && (options.only ?? 'local') === 'local';
  if (checks && spawnSync('npm', ['run', 'check'], { stdio: 'inherit' }).status !== 0) return 1;
  if (!options.resume) for (const step of steps) results.forget(step);
  const due = steps.filter((step) => !step.missing?.length && results.of(step)?.outcome !== 'passed');
  const isInterrupted = await runSteps(due, results, options.image);
  return summarize(steps, results, isInterrupted || Boolean(process.env.CI));
}

async function main(options: Options): Promise<number> {
  if (options.record) {
    recordGateTimes(process.env.TEST_TIMES);
    return 0;
  }
  const { rows, notes } = planOf(options);
  const all = stepsOf(rows, options);
  const steps = shareOf(all, options);
  if (options.only === undefined) for (const note of notes) console.log(`${note}\n`);
  if (options.list) {
    console.log(steps.map((step) => nameOf(step)).join('\n'));
    return 0;
  }
  // The full run has a folder of its own, so that it can be resumed after a run of the gate.
  const results = resultsIn(isFull(options) ? '.cache/results' : '.cache/gate');
  const code = options.status ? summarize(steps, results, true) : await run(steps, results, options);
  const isWhole = !options.status && steps.length === all.length;
  if (isFull(options) && options.shard === '1/1' && (isWhole || options['record-result']))
    recordFullRun(all, results);
  return code;
}

/** Prints each step's result, and returns the exit code. With `needsAll`, an unfinished step is a failure. */
function summarize(steps: readonly Step[], results: Results, needsAll: boolean): number {
  console.log(`\n${steps.map((step) => results.lineOf(step)).join('\n')}`);
  const open = steps.map((step) => results.of(step)?.outcome).filter((outcome) => outcome !== 'passed');
  console.log(
    open.length > 0
      ? `${open.length} of ${steps.length} steps have not passed; --resume runs only those`
      : 'All steps have passed',
  );
  return open.includes('failed') || (needsAll && open.length > 0) ? 1 : 0;
}

await runScriptCli({ help: HELP, options: OPTIONS, main });
