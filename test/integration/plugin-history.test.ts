/**
 * Tests the Job with which `kubectl mysql history` searches the binlogs, and `kubectl mysql restore
 * --before`, with real kubectl and simulated pods.
 */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, type TestContext, test } from 'node:test';
import type { Job } from 'kubernetes-types/batch/v1.d.ts';
import { stringify } from 'yaml';
import type { MysqlSpec } from '../../src/api/mysql.ts';
import { ANNOTATION, API_VERSION, LABEL } from '../../src/api/object-names-labels-and-ports.ts';
import { formatArchiverStatus } from '../../src/backup/status/archiver-status.ts';
import { readJobs } from '../../src/controller/observe/jobs.ts';
import { WorkloadSummaries } from '../../src/controller/resync/workload-summary.ts';
import { nameOf, serveApi, textAt } from '../../src/dev/fakes/kubernetes/index.ts';
import { eventually } from '../support/eventually.ts';
import { temporaryFolder } from '../support/folder.ts';
import { exits, runPlugin } from '../support/plugin.ts';
import { requiresKubectl } from '../support/requires.ts';
import { aStage, REF, signal } from '../support/stage.ts';
import { editObject } from '../support/user-actions.ts';

const UUID = '3e11fa47-71ca-11e1-9e33-c80aa9429562';
const backup = { store: { bucket: 'backups', credentialsSecret: 's3' } };
const SECRET = {
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { name: 's3' },
  stringData: { AWS_ACCESS_KEY_ID: 'id', AWS_SECRET_ACCESS_KEY: 'key' },
};

/** Serves a cluster whose operator leaves user IDs to the platform. Without `spec`, it has no Mysql. */
async function aServedStage(context: TestContext, spec?: Partial<MysqlSpec>) {
  const stack = new AsyncDisposableStack();
  context.after(() => stack.disposeAsync());
  const stage = stack.use(await aStage());
  const { cluster } = stage;
  const put = (object: object) => cluster.applyYaml(JSON.stringify(object));
  Object.assign(stage.ports.settings, { podDefaults: { platformIds: true, imagePullSecrets: ['pull'] } });
  put(SECRET);
  if (spec) {
    stage.apply({ size: 1, ...spec });
    await stage.converged();
  }
  const paths: string[] = [];
  const { kubeconfig, close } = await serveApi(cluster.api, {
    intercept: ({ path }) => {
      paths.push(path);
      cluster.settle();
      return undefined;
    },
  });
  stack.defer(close);
  const searches = (version: string, kind: string) => {
    cluster.settle();
    return cluster.api
      .list(cluster.api.kindOf(version, kind), REF.namespace)
      .filter((one) => textAt(one, 'metadata', 'labels', LABEL.job) === 'history');
  };
  const plugin = (...args: string[]) =>
    stack.adopt(
      runPlugin([`--kubeconfig=${kubeconfig}`, ...args], ''),
      ({ child }) => void child.kill('SIGKILL'),
    );
  /**
   * Starts a history search, and checks that its Job has the operator's image and pod settings. The search
   * runs until the test advances the clock.
   */
  const search = async (...args: string[]) => {
    const run = plugin('history', 'db', ...args);
    const pod = await eventually(
      'the search runs',
      60,
      async () => searches('v1', 'Pod').find((one) => textAt(one, 'status', 'phase') === 'Running') ?? false,
    );
    const {
      containers: [container],
      initContainers = [],
      imagePullSecrets,
      securityContext,
    } = (searches('batch/v1', 'Job')[0] as Job).spec?.template.spec ?? assert.fail();
    assert.deepEqual(
      [container?.image, imagePullSecrets, securityContext?.runAsUser, initContainers],
      ['operator:1', [{ name: 'pull' }], undefined, []],
    );
    const env = Object.fromEntries(container?.env?.map(({ name, value }) => [name, value]) ?? []);
    return { run, env, pod: nameOf(pod), mounts: container?.volumeMounts?.map(({ name }) => name) };
  };
  const assertClean = () => {
    assert.deepEqual([...searches('batch/v1', 'Job'), ...searches('v1', 'Pod')], []);
    assert.doesNotMatch(paths.join(), /secrets|exec/);
  };
  return { stage, paths, put, plugin, search, assertClean };
}

describe('kubectl mysql history', { skip: requiresKubectl(), concurrency: 2 }, () => {
  test('kubectl mysql history reads the binlogs from the members when a Mysql has no backups, and deletes its search Job after Ctrl-C', async (context) => {
    const { search, assertClean } = await aServedStage(context, {});
    const { run, env, mounts } = await search('--table=a$$b');
    assert.deepEqual([env.DONORS, env.STORE_BUCKET], ['db-0.db-nodes.default.svc:3306', undefined]);
    assert.equal(env.HISTORY_QUERY, '{"tables":["a\\u0024\\u0024b"],"limit":50}');
    assert.ok(mounts?.includes('trust'));
    run.child.kill('SIGINT');
    assert.equal((await run).code, 130);
    assertClean();
  });

  test('the Job of kubectl mysql history is ignored by the reconciler and the resync, and is deleted after it fails', async (context) => {
    const { stage, search, assertClean } = await aServedStage(context, { backup });
    const { run, pod } = await search();
    const { cluster, clock } = stage.ports;
    const seen = await readJobs(stage.live('Mysql'), cluster, {}, clock(), signal());
    assert.doesNotMatch(JSON.stringify(seen), /db-history/);
    const summaries = new WorkloadSummaries();
    summaries.addPod(stage.live('Pod', pod));
    assert.equal(summaries.get('default/db'), undefined);
    stage.advance(1_000);
    await exits(1, run, /ended with exit code 1/);
    assertClean();
  });

  test('for a sleeping Mysql, kubectl mysql history reads only the binlogs archived in the bucket, and does not wake the Mysql', async (context) => {
    const { stage, search, plugin, assertClean } = await aServedStage(context, {
      sleep: { afterIdle: '1m' },
    });
    stage.advance(60_000);
    await stage.converged();
    await exits(1, plugin('history', 'db'), /no running member and no spec.backup.*Wake it first/);
    stage.apply({ size: 1, sleep: { afterIdle: '1m' }, backup: { ...backup, continuous: false } });
    await eventually(
      'it sleeps with backups',
      60,
      async () => {
        await stage.pass(20_000);
        return (await stage.converged()).state === 'Asleep';
      },
      { pauseMs: () => 0 },
    );
    const { run, env } = await search();
    assert.deepEqual([env.DONORS || '', env.STORE_BUCKET], ['', 'backups']);
    const { state, writes } = await stage.reconcile();
    assert.deepEqual([state, writes], ['Asleep', 0]);
    run.child.kill('SIGTERM');
    assert.equal((await run).code, 143);
    assertClean();
  });

  test('kubectl mysql history and restore accept the saved manifest of a deleted Mysql with -f', async (context) => {
    const { stage, put, plugin, search, assertClean } = await aServedStage(context);
    using folder = temporaryFolder();
    const file = join(folder.path, 'db.yaml');
    const spec = {
      size: 3,
      image: 'mysql:8.4',
      credentialsSecret: 'gone',
      backup,
      components: ['query_attributes'],
    };
    const metadata = { name: 'db', uid: 'old', resourceVersion: '7' };
    const saved = { apiVersion: API_VERSION, kind: 'Mysql', metadata, spec, status: { nodes: ['db-0'] } };
    writeFileSync(
      file,
      `${stringify(SECRET)}---\n${stringify({ apiVersion: 'v1', kind: 'List', items: [saved] })}`,
    );
    await exits(1, plugin('history', 'db', '-f', file), /pass it with --image/);
    const env = [
      { name: 'PLATFORM_IDS', value: 'true' },
      { name: 'POD_IMAGE_PULL_SECRETS', value: 'pull' },
    ];
    const labels = { app: 'operator' };
    const template = {
      metadata: { labels },
      spec: { containers: [{ name: 'function', image: 'operator:1', env }] },
    };
    const name = 'mysql-operator';
    put({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } });
    put({
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata: { name, namespace: name },
      spec: { selector: { matchLabels: labels }, template },
    });
    const { run } = await search('-f', file);
    run.child.kill('SIGHUP');
    await run;
    assertClean();
    void plugin('restore', 'db', 'copy', '-f', file, '--before', `${UUID}:5`);
    const copy = await eventually('the copy exists', 60, async () => stage.live('Mysql', 'copy') ?? false);
    assert.deepEqual(copy.spec.restore, { name: 'db', store: backup.store, beforeGtid: `${UUID}:5` });
    assert.deepEqual(copy.spec.components, spec.components);
  });

  test('kubectl mysql history deletes its Job when the pipe that reads its progress is closed', async (context) => {
    const { plugin, paths, assertClean } = await aServedStage(context, {});
    const run = plugin('history', 'db');
    run.catch(() => undefined);
    run.child.stderr.destroy();
    assert.deepEqual(await once(run.child, 'exit'), [141, null]);
    assert.match(paths.join(), /jobs\/db-history/);
    assertClean();
  });

  test('kubectl mysql history reports an image pull failure or an exceeded quota that keeps its pod from starting', async (context) => {
    const { put, plugin, assertClean } = await aServedStage(context, {});
    await exits(1, plugin('history', 'db', '--image=missing:1'), /cannot start \(ImagePullBackOff\)/);
    put({
      apiVersion: 'v1',
      kind: 'ResourceQuota',
      metadata: { name: 'few' },
      spec: { hard: { pods: '1' } },
    });
    await exits(1, plugin('history', 'db'), /cannot be created: .*exceeded quota: few/);
    assertClean();
  });

  test('kubectl mysql restore --before waits until the given transaction is archived before it creates the copy', async (context) => {
    const config = { 'event-scheduler': 'ON', max_connections: '90' };
    const { stage, paths, plugin } = await aServedStage(context, { backup, config });
    await exits(1, plugin('restore', 'db', 'copy', '--before='), /GTID of one transaction/);
    await exits(1, plugin('restore', 'db', 'copy', `--before=${UUID}:5`, '--at=now'), /only one/);
    await exits(1, plugin('restore', 'db', 'copy', '--skip=5'), /takes a GTID set/);
    await exits(1, plugin('history', 'db', `--before=${UUID}:5`), /takes no --before/);
    const archiveUpTo = (last: number) => {
      const status = formatArchiverStatus({
        history: '',
        since: '',
        last: '',
        at: '',
        gtids: `${UUID}:1-${last}`,
      });
      editObject(
        stage.cluster,
        'batch/v1',
        'CronJob',
        { ...REF, name: 'db-backup' },
        { metadata: { annotations: { [ANNOTATION.archived]: status } } },
      );
    };
    archiveUpTo(4);
    void plugin(
      'restore',
      'db',
      'copy',
      `--before=${UUID.toUpperCase()}:5`,
      '--events-off',
      `--skip=${UUID}:3:2`,
    );
    await eventually(
      'it asks again',
      60,
      async () => paths.filter((path) => path.includes('cronjobs/db-backup')).length > 1,
    );
    assert.equal(stage.live('Mysql', 'copy'), undefined);
    archiveUpTo(5);
    const copy = await eventually('the copy exists', 60, async () => stage.live('Mysql', 'copy') ?? false);
    assert.equal(copy.spec.restore.beforeGtid, `${UUID}:5`);
    assert.equal(copy.spec.restore.skipGtids, `${UUID}:2-3`);
    assert.deepEqual(copy.spec.config, { event_scheduler: 'OFF', max_connections: '90' });
  });
});
