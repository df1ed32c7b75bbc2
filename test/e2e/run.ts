/**
 * `npm run test:cluster` and `npm run test:mysql`: installs the operator on a real cluster with Knative, tells the stories, and takes it
 * away again.
 */
import { spawn } from 'node:child_process';
import { globSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { command, Misused, type Values, wholeNumber } from '../../src/tools/command.ts';
import { commitOf } from '../support/release.ts';
import { collectLog } from './support/function-log.ts';
import { eventually, KubectlFailed, kubectl } from './support/kubectl.ts';
import { NAMESPACE, type Suite, TEST_LABEL } from './support/names.ts';
import { buildImage, install, writeOverlay } from './support/operator.ts';

const helpOf = (suite: string): string => `npm run test:${suite} -- [options]

Runs the end-to-end stories on a cluster with Knative Serving and Eventing. Installs the operator into the namespace ${NAMESPACE}, uses
namespaces of its own for everything else, and removes both at the end.

  --kubeconfig FILE     the cluster (KUBECONFIG)
  --image NAME          image of the function that the nodes can get; without it one is built and loaded by the command in
                        CLUSTER_LOAD, which gets the archive as its argument (for example: kind load image-archive)
  --mysql-image NAME    image with MySQL that the nodes can get (mysql:8.4)
  --next-mysql-image NAME
                        another one, for the story of an upgrade
  --s3-image NAME       image with the S3 server versitygw; stories about backups are skipped without it
  --prometheus-image NAME, --state-metrics-image NAME
                        what the suite monitoring watches the operator with (the projects' own images)
  --from REF            tag, branch or commit from which the suite upgrade comes, and to which it goes back (HEAD~1)
  --only NAME           stories of one file, for example wake; of the suite mysql, stories whose name begins so
  --suite NAME          cluster: the operator and Knative; mysql: faults of real MySQL servers; monitoring: what Prometheus
                        sees; upgrade: from another release and back (cluster)
  --rounds N            how often the suite mysql kills a primary (1); its story register has five rounds at least. For how many
                        minutes the suite monitoring scrapes everything; from 10 on, its alerts are as patient as they should be
  --at-once N           of how many clusters at the same moment (4)
  --retries N           tell a file with a failure up to N times more: machines are noisy, stories have deadlines (0)
  --keep                leave the operator installed, also over one that is there
  --help                this text

Faults that kubectl has no word for are done by commands of yours; stories that need one are skipped without it:
  CLUSTER_CUT, CLUSTER_HEAL   cut NAMESPACE/POD (the last argument) off from all other pods, and undo it
  CLUSTER_NODE                run its arguments as a command on the node, as root (a cluster of one node)`;

const root = fileURLToPath(new URL('../..', import.meta.url));
/** Tests that run on the embedded API too. */
const ANYWHERE = [
  'test/contract/crd.test.ts',
  'test/integration/kubectl.test.ts',
  ...['api', 'statefulset', 'schema', 'refusals'].map((name) => `test/contract/${name}.test.ts`),
];
const work = join(root, '.cache/cluster-suite');

const FOLDERS: Readonly<Record<string, string>> = {
  cluster: 'operator',
  mysql: 'faults',
  monitoring: 'monitoring',
  upgrade: 'upgrade',
};
const SUITES = Object.keys(FOLDERS);
const OPTIONS = {
  kubeconfig: { type: 'string' },
  image: { type: 'string' },
  'mysql-image': { type: 'string', default: 'mysql:8.4' },
  'next-mysql-image': { type: 'string' },
  's3-image': { type: 'string' },
  'prometheus-image': { type: 'string', default: 'prom/prometheus:v3.5.0' },
  'state-metrics-image': {
    type: 'string',
    default: 'registry.k8s.io/kube-state-metrics/kube-state-metrics:v2.17.0',
  },
  from: { type: 'string', default: 'HEAD~1' },
  only: { type: 'string', default: '*' },
  suite: { type: 'string', default: 'cluster' },
  rounds: { type: 'string', default: '1' },
  'at-once': { type: 'string', default: '4' },
  retries: { type: 'string', default: '0' },
  keep: { type: 'boolean', default: false },
} as const;

async function main(values: Values<typeof OPTIONS>): Promise<number> {
  if (!SUITES.includes(values.suite))
    throw new Misused(`--suite is one of ${SUITES.join(', ')}, not ${values.suite}`);
  if (values.suite === 'upgrade') commitOf(values.from);
  const telling = {
    rounds: wholeNumber('rounds', values.rounds),
    atOnce: wholeNumber('at-once', values['at-once']),
    retries: wholeNumber('retries', values.retries, 0),
  };
  if (values.kubeconfig) process.env.KUBECONFIG = resolve(values.kubeconfig);
  const named = values.suite === 'mysql' && values.only !== '*' ? values.only : undefined;
  const pattern = `test/e2e/${FOLDERS[values.suite]}/${named === undefined ? values.only : '*'}.test.ts`;
  const files = globSync(pattern, { cwd: root })
    .filter((file) => named === undefined || hasStory(file, named))
    .sort();
  if (values.only === '*' && values.suite === 'cluster') files.push(...ANYWHERE);
  if (files.length === 0) throw new Misused(`--only: there are no stories called ${values.only}`);
  await assertUsable(values.keep);
  mkdirSync(work, { recursive: true });
  const image = values.image ?? buildImage(work);
  const suite: Suite = {
    image,
    mysqlImage: values['mysql-image'],
    nextMysqlImage: values['next-mysql-image'],
    s3Image: values['s3-image'],
    prometheusImage: values['prometheus-image'],
    stateMetricsImage: values['state-metrics-image'],
    from: values.from,
    log: join(work, 'function.log'),
    overlay: writeOverlay(join(work, 'overlay'), image),
    dumps: join(work, 'failed'),
  };
  rmSync(suite.dumps, { recursive: true, force: true });
  progress(`installing ${image}`);
  await install(suite.overlay);
  const log = collectLog(suite.log);
  try {
    progress(`telling ${files.length} files of stories`);
    return await tell(files, suite, {
      ...telling,
      ...(named !== undefined && { named }),
    });
  } finally {
    await log.stop();
    await cleanUp(suite, values.keep);
  }
}

/** Whether the name of a story there begins so. The end of a name may be computed, as in create-3. */
const hasStory = (file: string, begin: string): boolean =>
  Array.from(
    readFileSync(join(root, file), 'utf8').matchAll(/\bstory\(\s*['`]([^'`$]+)/g),
    ([, name = '']) => name,
  ).some((name) => name.startsWith(begin) || begin.startsWith(name));

const started = performance.now();
const progress = (text: string): void =>
  console.log(`[${Math.round((performance.now() - started) / 1_000)}s] ${text}`);

async function assertUsable(keep: boolean): Promise<void> {
  const kinds = ['services.serving.knative.dev', 'apiserversources.sources.knative.dev'];
  await kubectl('get', 'crd', '-o', 'name', ...kinds);
  const active = ['get', 'namespace', '-l', TEST_LABEL, '--field-selector=status.phase=Active', '-o', 'name'];
  if ((await kubectl(...active)) !== '') {
    throw new Misused(
      `another run is under way here, or ended halfway: then kubectl delete namespace -l ${TEST_LABEL}`,
    );
  }
  const foreign = await kubectl('get', 'mysql', '-A', '-o', 'name').catch(() => '');
  if (foreign !== '' && !keep) {
    throw new Misused(
      'this cluster has Mysqls already, and taking the operator away would delete them: say --keep',
    );
  }
}

interface Telling {
  /** Only stories whose name begins with this. */
  readonly named?: string;
  readonly rounds: number;
  readonly atOnce: number;
  /** How often a file with a failure is run again. */
  readonly retries: number;
}

/** Somebody has ended this run: no other file is told, and the cluster is cleaned up. */
let isEnded = false;

/** One file after the other: they disturb the operator that they share. 0 when all of them passed in the end. */
async function tell(files: readonly string[], suite: Suite, telling: Telling): Promise<number> {
  const failed: string[] = [];
  for (const file of files) {
    for (let told = 0; (await tellFile(file, suite, telling)) !== 0; told += 1) {
      if (isEnded || told === telling.retries) {
        failed.push(file);
        break;
      }
      progress(`${file} failed: telling it once more`);
    }
    if (isEnded) break;
  }
  progress(
    `${files.length - failed.length} of ${files.length} files passed${failed.length > 0 ? `; failed: ${failed.join(', ')}` : ''}`,
  );
  return failed.length > 0 ? 1 : 0;
}

function tellFile(file: string, suite: Suite, { named, rounds, atOnce }: Telling): Promise<number> {
  const chosen = named ? [`--test-name-pattern=^${named}`] : [];
  const args = ['--test', '--test-reporter=spec', ...chosen, file];
  const env = {
    ...process.env,
    CLUSTER_SUITE: JSON.stringify(suite),
    ROUNDS: `${rounds}`,
    AT_ONCE: `${atOnce}`,
    CONTRACT_KUBECONFIG: process.env.KUBECONFIG,
  };
  const child = spawn(process.execPath, args, { cwd: root, env, stdio: 'inherit' });
  const stop = () => {
    isEnded = true;
    child.kill();
  };
  process.once('SIGINT', stop);
  process.once('SIGTERM', stop);
  // also when this process crashes
  process.once('exit', stop);
  return new Promise((resolved) =>
    child.once('close', (code) => {
      for (const signal of ['SIGINT', 'SIGTERM', 'exit']) process.off(signal, stop);
      resolved(code ?? 1);
    }),
  );
}

async function cleanUp({ overlay }: Suite, keep: boolean): Promise<void> {
  progress('cleaning up');
  await kubectl('delete', 'namespace', '-l', TEST_LABEL, '--wait=false');
  const left = () => kubectl('get', 'namespace', '-l', TEST_LABEL, '-o', 'name');
  await eventually('the namespaces of the stories are gone', 300, async () => (await left()) === '');
  if (!keep)
    for (const folder of [overlay, 'crds'])
      await kubectl('delete', '-k', folder, '--ignore-not-found', '--timeout=120s');
  progress('done');
}

await command({
  help: ({ suite }) => helpOf(suite),
  options: OPTIONS,
  main: (values) =>
    main(values).catch((error: unknown) => {
      if (!(error instanceof KubectlFailed)) throw error;
      console.error(error.message);
      return 1;
    }),
});
