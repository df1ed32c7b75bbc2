/** `npm run test:all`: one suite after the other, on each server and image that there is. */
import { fork, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { globSync } from 'node:fs';
import { join } from 'node:path';
import project from '../package.json' with { type: 'json' };
import { command, Misused, type Values } from '../src/tools/command.ts';
import { everything, gate, type Step } from './steps.ts';
import { ROOT, TOOL_IS_MISSING } from './support/run-files.ts';

const HELP = `npm run test:all -- [options]

Runs every suite, which takes hours. The last line lists what was left out for lack of a tool; with CI set, that is a failure.

  --gate                      only the fixed set that CI runs after npm test
  --only local|cluster        only the suites without a cluster, or those with one
  --mysqld FOLDER,...         real servers, oldest first (those of test/env/mysql.sh)
  --kubeconfig FILE           a cluster with Knative that the tests may disturb; see npm run test:cluster -- --help
  --mysql-images NAME,...     oldest first (mysql:8.4,mysql:9.7)
  --s3-image NAME             (versity/versitygw:v1.8.0)
  --exporter-image NAME, --prometheus-image NAME, --state-metrics-image NAME
  --help                      this text`;

const OPTIONS = {
  gate: { type: 'boolean', default: false },
  only: { type: 'string' },
  mysqld: { type: 'string' },
  kubeconfig: { type: 'string' },
  'mysql-images': { type: 'string', default: 'mysql:8.4,mysql:9.7' },
  's3-image': { type: 'string', default: 'versity/versitygw:v1.8.0' },
  'exporter-image': { type: 'string' },
  'prometheus-image': { type: 'string' },
  'state-metrics-image': { type: 'string' },
} as const;

async function main(values: Values<typeof OPTIONS>): Promise<number> {
  const { gate: isGate, only, mysqld, 'mysql-images': images, ...ofCluster } = values;
  if (only && only !== 'local' && only !== 'cluster')
    throw new Misused(`--only is local or cluster, not ${only}`);
  const fetched = process.env.TEST_TOOLS ?? join(ROOT, '.cache/env');
  process.env.PATH += `:${fetched}/tools/bin`;
  const parts = {
    servers: mysqld?.split(',') ?? globSync(`${fetched}/[0-9]*/bin`).sort(),
    images: values.kubeconfig ? images.split(',') : [],
    cluster: Object.entries(ofCluster).map(([name, value]) => `--${name}=${value}`),
  };
  const leftOut = new Set<string>();
  if (only !== 'cluster' && parts.servers.length === 0) leftOut.add('real servers (test/env/mysql.sh)');
  if (only !== 'local' && parts.images.length === 0)
    leftOut.add('a cluster (test/env/kind.sh, --kubeconfig)');
  if (!isGate && spawnSync('npm', ['run', 'check'], { stdio: 'inherit' }).status !== 0) return 1;
  const lines: string[] = [];
  let hasFailed = false;
  for (const step of (isGate ? gate : everything)(parts)) {
    if (only && only !== (step.needsCluster ? 'cluster' : 'local')) continue;
    const name = `${step.script} ${step.on ?? ''}`;
    console.log(`\n=== ${name}`);
    const began = performance.now();
    const hasPassed = await run(step, leftOut);
    hasFailed ||= !hasPassed;
    lines.push(
      `${hasPassed ? '✔' : '✖'} ${((performance.now() - began) / 1_000).toFixed().padStart(5)} s  ${name}`,
    );
  }
  console.log(`\n${lines.join('\n')}`);
  console.log(leftOut.size > 0 ? `Left out: what needs ${[...leftOut].join(', ')}` : 'Nothing was left out');
  return hasFailed || (process.env.CI && leftOut.size > 0) ? 1 : 0;
}

async function run({ script, args = [], env }: Step, leftOut: Set<string>): Promise<boolean> {
  const [, file = '', ...own] = project.scripts[script].split(' ');
  const child = fork(file, [...own, ...args], { cwd: ROOT, env: { ...process.env, ...env } });
  child.on('message', (tools: string[]) => {
    for (const tool of tools) leftOut.add(tool);
  });
  const [code] = await once(child, 'close');
  if (code === TOOL_IS_MISSING && leftOut.size === 0) leftOut.add(`a tool of ${script}`);
  return code === 0 || code === TOOL_IS_MISSING;
}

await command({ help: HELP, options: OPTIONS, main });
