/**
 * Loses the primary's node while an application writes and the operator is unavailable. The tests need a
 * second node.
 */
import assert from 'node:assert/strict';
import { type E2eTest, e2eTest } from '../support/e2e.ts';
import { kubectl, kubectlWith, pollCluster } from '../support/kubectl.ts';
import { primaryOf, routesItself, switchTo } from '../support/members.ts';
import { FUNCTION_PODS, NAMESPACE, suite } from '../support/names.ts';
import { firstNode, memberNodes, onlyOn } from '../support/nodes.ts';
import { functionPods, install } from '../support/operator.ts';
import { realMysql } from '../support/samples.ts';
import { power } from '../support/tools.ts';
import { APP, clientsOf } from './clients.ts';
import { loadsOn, pooledMysql, untilPooled } from './pooler/burst.ts';
import { startWriters, writesGoOn } from './pooler/writers.ts';

const ROUNDS = Number(process.env.ROUNDS ?? 1);
const TERMS = { minutes: 15 + 5 * ROUNDS, skip: power.missing };
const SERVING = ['-n', 'knative-serving'];
const FUNCTION = ['-n', NAMESPACE, '-l', FUNCTION_PODS];
const ACTIVATOR = [...SERVING, '-l', 'app=activator'];
const FAULTS = { power: ['off', 'on'], cable: ['cut', 'heal'] } as const;

/** Creates a Mysql of three members with m-2 alone on a node, and returns that node's name. */
async function aMysqlApart(
  at: E2eTest,
  mysqlOf = (size: number) => realMysql('m', { ...APP, size }),
): Promise<string> {
  const nodes = await memberNodes();
  const victim = nodes.pop() ?? '';
  assert.notEqual(victim, await firstNode(), 'the cluster needs a second node');
  for (const [size, places] of [
    [2, nodes],
    [3, [victim]],
  ] as const) {
    await using _ = await onlyOn(places);
    await at.apply(mysqlOf(size));
    await at.until('m', 'Healthy', 240);
  }
  await routesItself(at, 'm');
  return victim;
}

const wake = (at: E2eTest) => at.kubectl('annotate', '--overwrite', 'mysql/m', `woken=${Date.now()}`);

/**
 * Moves the selected pods to the node by deleting those that run elsewhere. The other nodes must be cordoned.
 */
const moveTo = (at: E2eTest, node: string, pods: readonly string[]) =>
  pollCluster(`${pods.at(-1)} runs on ${node}`, 240, async () => {
    await kubectl(
      'delete',
      'pod',
      ...pods,
      `--field-selector=spec.nodeName!=${node},spec.nodeName!=`,
      '--grace-period=1',
    );
    await wake(at);
    return kubectl('wait', 'pod', ...pods, '--for=condition=Ready', '--timeout=10s');
  });

async function loseNode(at: E2eTest, fault: keyof typeof FAULTS, knative: 'on that node' | 'scaled to 0') {
  const victim = await aMysqlApart(at);
  using clients = await clientsOf(at, ['plain']);
  const home = await firstNode();
  await using cleanup = new AsyncDisposableStack();
  cleanup.use(await onlyOn([home]));
  cleanup.defer(async () => {
    for (const pods of [ACTIVATOR, FUNCTION]) await moveTo(at, home, pods);
  });
  const place = knative === 'on that node' ? victim : home;
  cleanup.use(await onlyOn([place]));
  for (let round = 0; round < ROUNDS; round += 1) {
    for (const pods of [ACTIVATOR, FUNCTION]) await moveTo(at, place, pods);
    await switchTo(at, 'm', 2);
    await at.until('m', 'Healthy', 240);
    {
      await using undo = new AsyncDisposableStack();
      if (knative === 'scaled to 0') await stopKnative(undo);
      const [lose, regain] = FAULTS[fault];
      undo.defer(async () => void (await power.run(regain, victim)));
      await clients.across(`${fault}, Knative ${knative}`, () => power.run(lose, victim));
      assert.equal(await primaryOf(at, 'm'), 'm-2', 'no function has seen the failover');
    }
    await pollCluster('the status tells of the failover', 300, async () => {
      await wake(at);
      return (await primaryOf(at, 'm')) !== 'm-2';
    });
    await at.until('m', 'Healthy', 300);
  }
  await clients.conclude();
}

async function stopKnative(undo: AsyncDisposableStack): Promise<void> {
  const scale = (replicas: number) =>
    kubectl('scale', 'deployment', ...SERVING, 'activator', 'autoscaler', `--replicas=${replicas}`);
  undo.defer(async () => void (await scale(1)));
  await scale(0);
  await kubectl('delete', 'pod', ...SERVING, '-l', 'app in (activator,autoscaler)', '--grace-period=1');
  await kubectl('scale', 'deployment', ...FUNCTION, '--replicas=0');
  await kubectl('delete', 'pod', ...FUNCTION, '--grace-period=1');
  assert.deepEqual(await functionPods(), []);
}

e2eTest(
  'node-power: writes resume after a power loss of the node that runs the primary, the operator and the Knative activator',
  (at) => loseNode(at, 'power', 'on that node'),
  TERMS,
);
e2eTest(
  'node-cable: writes resume after a network loss of the node that runs the primary, the operator and the Knative activator',
  (at) => loseNode(at, 'cable', 'on that node'),
  TERMS,
);
e2eTest(
  'no-knative-power: writes resume after the node of the primary loses power while Knative itself is stopped',
  (at) => loseNode(at, 'power', 'scaled to 0'),
  TERMS,
);
e2eTest(
  'no-knative-cable: writes resume after the node of the primary loses its network while Knative itself is stopped',
  (at) => loseNode(at, 'cable', 'scaled to 0'),
  TERMS,
);

e2eTest(
  'pooled-power: the pooler drops its connections to a primary whose node lost power, and sends clients to the new primary',
  async (at) => {
    const load = await loadsOn(at);
    const victim = await aMysqlApart(at, (size) => pooledMysql('m', { size }));
    await using _ = await onlyOn([await firstNode()]);
    const uri = await untilPooled(at, 'm');
    await switchTo(at, 'm', 2);
    await at.until('m', 'Healthy', 240);
    // There are more clients than pooled connections, so that every connection is in use at the power loss.
    const stopBusy = await startWriters(at, load, 'busy', uri, 40);
    const stopNewcomers = await startWriters(at, load, 'newcomers', uri);
    await using undo = new AsyncDisposableStack();
    undo.defer(async () => void (await power.run('on', victim)));

    await power.run('off', victim);

    await pollCluster('the status tells of the failover', 300, async () => {
      await wake(at);
      return (await primaryOf(at, 'm')) !== 'm-2';
    });
    await writesGoOn(at, 200);
    // These calls also prove that no client hangs on the dead primary, because they return only when all
    // clients have ended.
    for (const { errors, lost } of [await stopBusy(), await stopNewcomers()]) {
      console.log(errors);
      assert.equal(lost, 0);
      for (const error of Object.keys(errors))
        assert.match(error, /PROTOCOL_CONNECTION_LOST|ETIMEDOUT|closed state/);
    }
  },
  TERMS,
);

e2eTest(
  'node-dead: with the node-loss overlay, the operator leaves a node that lost power, and the out-of-service taint that the Mysql status suggests frees the pod of the member there',
  async (at) => {
    await using undo = new AsyncDisposableStack();
    const feature = JSON.stringify({ data: { 'kubernetes.podspec-tolerations': 'enabled' } });
    await kubectl('patch', 'configmap', ...SERVING, 'config-features', '-p', feature);
    const overlay = (await kubectl('kustomize', 'knative/overlays/node-loss')).replaceAll(
      /(?<=image: ).+/g,
      suite().image,
    );
    undo.defer(() => install(suite().overlay));
    await pollCluster('Knative takes tolerations', 30, () => kubectlWith(overlay, 'apply', '-f', '-'));
    const victim = await aMysqlApart(at);
    {
      await using _ = await onlyOn([victim]);
      await moveTo(at, victim, FUNCTION);
    }
    // Wait for the pod to be Ready, because the operator detects a lost node by the change of that condition.
    // The kubelet may run the first readiness probe up to 30 s after the member is ONLINE.
    await at.kubectl('wait', 'pod/m-2', '--for=condition=Ready', '--timeout=60s');
    undo.defer(async () => void (await power.run('on', victim)));
    const began = performance.now();
    await power.run('off', victim);
    const { status } = await at.until('m', 'WaitingForPods', 280, /kubectl taint/);
    console.log(
      `the function reports the lost node after ${Math.round((performance.now() - began) / 1_000)} s`,
    );
    const taint = `taint node ${victim} node.kubernetes.io/out-of-service=nodeshutdown:NoExecute`;
    assert.ok(status?.members?.[2]?.message?.endsWith(`kubectl ${taint}`));
    await kubectl(...taint.split(' '));
    undo.defer(async () => void (await kubectl(...`${taint}-`.split(' '))));
    await pollCluster(
      'the member has a new pod',
      120,
      async () => (await at.get('pod', 'm-2')).spec.nodeName !== victim,
    );
  },
  TERMS,
);
