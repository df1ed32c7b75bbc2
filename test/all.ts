/** Implements `npm run test:all`, which runs every suite in turn on each available MySQL server and image. */
import { spawnSync } from 'node:child_process';
import { Misused, runScriptCli, type Values } from '../src/tools/script-cli-runner.ts';
import { gate, inOneQueue } from './gate.ts';
import { recordGateTimes } from './gate-times.ts';
import type { Results } from './results.ts';
import { installedServers, resultsIn, runSteps, serversIn } from './run-steps.ts';
import { everything, nameOf, type Step, shardOf } from './steps.ts';

const HELP = `npm run test:all -- [options]

Runs every suite, which takes hours, and ends with what has and has not run. With CI set, a step that lacks a tool is a failure.

  --gate                      only the fixed set that CI runs after npm test
  --only PART                 only the suites on fakes, on servers or on a cluster; local is the first two.
                              Of the gate's fakes, timed are those with timeouts on the real clock, and untimed the others
  --shard I/N                 only the Ith of every N steps, to spread them over N machines
  --resume                    leave out the steps, files, plans and mutants that have passed since the last run without it
  --status                    print what has and has not run, and run nothing; fails unless all have passed
  --list                      print the steps, and run none
  --record                    copy the times of the gate's last run into test/*.json, and run nothing; use .ci/run --record
  --mysqld FOLDER,...         real servers (those of test/env/mysql.sh)
  --kubeconfig FILE           a cluster with Knative that the tests may disturb; see npm run test:cluster -- --help
  --image NAME                of the function; without it one is built, and loaded by CLUSTER_LOAD
  --mysql-images NAME,...     oldest first (mysql:8.4,mysql:9.7)
  --s3-image NAME             (versity/versitygw:v1.8.0)
  --exporter-image NAME, --prometheus-image NAME, --state-metrics-image NAME
  --pooler-image NAME         MySQL Router, for the upgrade from a release that ran it
  --help                      this text`;

const OPTIONS = {
  gate: { type: 'boolean', default: false },
  only: { type: 'string' },
  shard: { type: 'string', default: '1/1' },
  resume: { type: 'boolean', default: false },
  status: { type: 'boolean', default: false },
  list: { type: 'boolean', default: false },
  record: { type: 'boolean', default: false },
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

function stepsOf(options: Options): readonly Step[] {
  const { gate: isGate, only, shard, mysqld, kubeconfig } = options;
  const kinds = PARTS.get(only);
  if (!kinds) throw new Misused(`--only is fakes, timed, untimed, servers, local or cluster, not ${only}`);
  const [index = 0, count = 0] = /^\d+\/\d+$/.test(shard) ? shard.split('/').map(Number) : [];
  if (index < 1 || index > count) throw new Misused(`--shard is one of several, such as 2/3, not ${shard}`);
  const folders = mysqld?.split(',') ?? installedServers();
  const before = isGate && process.env.MYSQLD_BEFORE_DIR;
  const ofCluster = Object.entries(options).filter(([name]) => /^kubeconfig$|-image$/.test(name));
  const steps = (isGate ? gate : everything)({
    servers: serversIn(before ? [before, ...folders] : folders),
    images: options['mysql-images'].split(','),
    cluster: kubeconfig ? ofCluster.map(([name, value]) => `--${name}=${value}`) : undefined,
  });
  const wanted = steps.filter(({ needs }) => kinds.includes(needs));
  const share = shardOf(wanted, index, count);
  return isGate ? inOneQueue(share) : share;
}

async function main(options: Options): Promise<number> {
  if (options.record) {
    recordGateTimes(process.env.TEST_TIMES);
    return 0;
  }
  const steps = stepsOf(options);
  if (options.list) {
    console.log(steps.map(nameOf).join('\n'));
    return 0;
  }
  const results = resultsIn('.cache/results');
  if (options.status) return summarize(steps, results, true);
  if (!options.gate && spawnSync('npm', ['run', 'check'], { stdio: 'inherit' }).status !== 0) return 1;
  if (!options.resume) for (const step of steps) results.forget(step);
  const due = steps.filter((step) => !step.missing?.length && results.of(step)?.outcome !== 'passed');
  const isInterrupted = await runSteps(due, results, options.image);
  return summarize(steps, results, isInterrupted || Boolean(process.env.CI));
}

/** Prints each step's result, and returns the exit code. With `needsAll`, an unfinished step is a failure. */
function summarize(steps: readonly Step[], results: Results, needsAll: boolean): number {
  console.log(`\n${steps.map((step) => results.lineOf(step)).join('\n')}`);
  const open = steps.map((step) => results.of(step)?.outcome).filter((outcome) => outcome !== 'passed');
  console.log(
    open.length > 0
      ? `${open.length} of ${steps.length} steps have not passed; --resume runs only those`
      : 'Nothing was left out',
  );
  return open.includes('failed') || (needsAll && open.length > 0) ? 1 : 0;
}

await runScriptCli({ help: HELP, options: OPTIONS, main });
