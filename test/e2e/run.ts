/**
 * Implements `npm run test:cluster` and `npm run test:mysql`. It installs the operator on a real cluster,
 * runs the tests, and removes the operator again.
 */

import { mkdirSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { Misused, runScriptCli, type Values, wholeNumber } from '../../src/tools/script-cli-runner.ts';
import { commitOf, RELEASED } from '../support/release.ts';
import { conclude, runFiles, type Tally } from '../support/run-files.ts';
import { clusterFilesOf, FOLDERS, selectsTests } from './files.ts';
import { collectLog } from './support/function-log.ts';
import { KubectlFailed, kubectl, pollCluster } from './support/kubectl.ts';
import { NAMESPACE, type Suite, TEST_LABEL } from './support/names.ts';
import { buildImage, install, WORK, writeOverlay } from './support/operator.ts';

const helpOf = (suite: string): string => `npm run test:${suite} -- [options]

Runs the end-to-end tests on a cluster with Knative Serving and Eventing. Installs the operator into the namespace ${NAMESPACE}, uses
namespaces of its own for everything else, and removes both at the end.

  --kubeconfig FILE     the cluster (KUBECONFIG)
  --image NAME          image of the function that the nodes can get; without it one is built and loaded by the command in
                        CLUSTER_LOAD, which gets the archive as its argument (for example: kind load image-archive)
  --mysql-image NAME    image with MySQL that the nodes can get (mysql:8.4)
  --next-mysql-image NAME
                        another one, for the test of an upgrade
  --s3-image NAME       image with the S3 server versitygw, for the tests of backups
  --exporter-image NAME mysqld_exporter, for the test of spec.metrics (the operator's default)
  --pooler-image NAME   MySQL Router, for the pooler that the suite upgrade comes from (that release's default)
  --prometheus-image NAME, --state-metrics-image NAME
                        what the suite monitoring watches the operator with (the projects' own images)
  --from REF            tag, branch or commit from which the suite upgrade comes, and to which it goes back (${RELEASED})
  --only NAME,...       these files, for example wake, or contract; of the suite mysql, tests whose name begins so
  --suite NAME          cluster: the operator and Knative; mysql: faults of real MySQL servers; monitoring: what Prometheus
                        sees; upgrade: from another release and back (cluster)
  --rounds N            how often the suite mysql kills a primary (1); its test register has five rounds at least. For how many
                        minutes the suite monitoring scrapes everything; from 10 on, its alerts are as patient as they should be
  --at-once N           of how many clusters at the same moment (4)
  --without-knative     install the operator without Knative, which the cluster then need not have. Use --only to leave out
                        the tests of Knative and of scaling to zero
  --keep                leave the operator installed, also over one that is there
  --no-wait             with --keep, do not wait at the end until the pods of the tests are gone
  --help                this text

Faults that kubectl has no word for are done by commands of yours; a test that lacks one fails the run:
  CLUSTER_CUT, CLUSTER_HEAL   cut NAMESPACE/POD (the last argument) off from all other pods, and undo it
  CLUSTER_NODE                run its arguments as a command on the first node, as root. Keep the other nodes cordoned
  CLUSTER_POWER               takes off, on, cut or heal, and a node other than the first: its power, or its network cable

The test policies needs a cluster that enforces NetworkPolicies.
With HIKARI_IMAGE, built from test/e2e/faults/hikari, the tests pool-… write through HikariCP too.`;

const SUITES = Object.keys(FOLDERS);
const OPTIONS = {
  kubeconfig: { type: 'string' },
  image: { type: 'string' },
  'mysql-image': { type: 'string', default: 'mysql:8.4' },
  'next-mysql-image': { type: 'string' },
  's3-image': { type: 'string' },
  'exporter-image': { type: 'string' },
  'pooler-image': { type: 'string' },
  'prometheus-image': { type: 'string', default: 'prom/prometheus:v3.5.0' },
  'state-metrics-image': {
    type: 'string',
    default: 'registry.k8s.io/kube-state-metrics/kube-state-metrics:v2.17.0',
  },
  from: { type: 'string', default: RELEASED },
  only: { type: 'string', default: '*' },
  suite: { type: 'string', default: 'cluster' },
  rounds: { type: 'string', default: '1' },
  'at-once': { type: 'string', default: '4' },
  retries: { type: 'string', default: '0' },
  'without-knative': { type: 'boolean', default: false },
  keep: { type: 'boolean', default: false },
  'no-wait': { type: 'boolean', default: false },
} as const;

async function main(values: Values<typeof OPTIONS>): Promise<number> {
  if (!SUITES.includes(values.suite))
    throw new Misused(`--suite is one of ${SUITES.join(', ')}, not ${values.suite}`);
  if (values.suite === 'upgrade') commitOf(values.from);
  process.env.ROUNDS = `${wholeNumber('rounds', values.rounds)}`;
  process.env.AT_ONCE = `${wholeNumber('at-once', values['at-once'])}`;
  if (wholeNumber('retries', values.retries, 0) > 0)
    console.error('--retries has no effect: each test runs once');
  if (values.kubeconfig) process.env.KUBECONFIG = resolve(values.kubeconfig);
  const names = values.only.split(',');
  const files = names.flatMap((name) => {
    const found = clusterFilesOf(values.suite, name);
    if (found.length === 0) throw new Misused(`--only: there are no tests called ${name}`);
    return found;
  });
  await assertUsable(values);
  mkdirSync(WORK, { recursive: true });
  const image = values.image ?? buildImage(WORK);
  const suite: Suite = {
    image,
    mysqlImage: values['mysql-image'],
    nextMysqlImage: values['next-mysql-image'],
    s3Image: values['s3-image'],
    exporterImage: values['exporter-image'],
    poolerImage: values['pooler-image'],
    prometheusImage: values['prometheus-image'],
    stateMetricsImage: values['state-metrics-image'],
    from: values.from,
    log: join(WORK, 'function.log'),
    overlay: writeOverlay(
      join(WORK, 'overlay'),
      image,
      values['without-knative'] ? 'base-without-knative' : 'base',
    ),
    dumps: join(WORK, 'failed'),
  };
  rmSync(suite.dumps, { recursive: true, force: true });
  progress(`installing ${image}`);
  await install(suite.overlay);
  const isContract = values.only === 'contract';
  // Remove the event source: the contract tests need only the API, and the operator would start pods for each
  // of their many Mysqls.
  if (isContract)
    await kubectl('delete', 'apiserversource', '-n', NAMESPACE, '--all', '--cascade=foreground');
  const log = collectLog(suite.log);
  process.env.CLUSTER_SUITE = JSON.stringify(suite);
  if (process.env.KUBECONFIG) process.env.CONTRACT_KUBECONFIG = process.env.KUBECONFIG;
  let tally: Tally;
  try {
    const pattern = selectsTests(values.suite, values.only) ? `^(${names.join('|')})` : undefined;
    // Only the contract tests can run in parallel, because the others disturb the operator that they share.
    const concurrency = isContract ? 3 : 1;
    tally = await runFiles({
      files: [...new Set(files)],
      concurrency,
      patternOf: () => pattern,
      isVerbose: true,
    });
  } finally {
    await log.stop();
    if (isContract) await kubectl('apply', '-k', suite.overlay);
    await cleanUp(suite, values);
  }
  return conclude(tally);
}

const started = performance.now();
const progress = (text: string): void =>
  console.log(`[${Math.round((performance.now() - started) / 1_000)}s] ${text}`);

async function assertUsable({
  keep,
  'without-knative': withoutKnative,
}: Values<typeof OPTIONS>): Promise<void> {
  const kinds = ['services.serving.knative.dev', 'apiserversources.sources.knative.dev'];
  if (!withoutKnative) await kubectl('get', 'crd', '-o', 'name', ...kinds);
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

async function cleanUp(
  { overlay }: Suite,
  { keep, 'no-wait': noWait }: Values<typeof OPTIONS>,
): Promise<void> {
  progress('cleaning up');
  await kubectl('delete', 'namespace', '-l', TEST_LABEL, '--wait=false');
  if (keep && noWait) return;
  const left = () => kubectl('get', 'namespace', '-l', TEST_LABEL, '-o', 'name');
  await pollCluster('the namespaces of the tests are gone', 300, async () => {
    for (const namespace of (await left()).match(/(?<=\/).+/g) ?? []) {
      // With --keep, treat a namespace without pods and volume claims as deleted. Kubernetes would remove the
      // namespace itself only after half of its pods' grace period.
      if (!keep || (await kubectl('get', 'pod,pvc', '-n', namespace, '-o', 'name')) !== '') return false;
    }
    return true;
  });
  if (!keep)
    for (const folder of [overlay, 'crds'])
      await kubectl('delete', '-k', folder, '--ignore-not-found', '--timeout=120s');
  progress('done');
}

await runScriptCli({
  help: ({ suite }) => helpOf(suite),
  options: OPTIONS,
  main: (values) =>
    main(values).catch((error: unknown) => {
      if (!(error instanceof KubectlFailed)) throw error;
      console.error(error.message);
      return 1;
    }),
});
