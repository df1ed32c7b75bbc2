import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { test } from 'node:test';
import type { Pod } from 'kubernetes-types/core/v1.d.ts';
import { aCluster } from '../../test/support/cluster.ts';
import { aMysql } from '../../test/support/settings.ts';
import { aConvergedStage, aStage, isWrite, REF, type Stage, signal } from '../../test/support/stage.ts';
import { deleteObject, editObject } from '../../test/support/user-actions.ts';
import type { MysqlSpec } from '../api/mysql.ts';
import { ANNOTATION, API_VERSION, FIELD_MANAGER, KIND } from '../api/object-names-labels-and-ports.ts';
import { MysqlMembers } from '../mysql/client/members-client.ts';
import type { Access, Member, Members } from '../mysql/members-interface.ts';
import { issueTlsCertificate } from './certificate-issuer.ts';
import { podTemplate } from './desired/pod-template.ts';
import { isAdminPortOpen } from './observe/check-admin-port-reachable.ts';

const INJECT = 'sidecar.istio.io/inject';
const OPAQUE = 'config.linkerd.io/opaque-ports';
const PODS = ['db-0', 'db-1', 'db-2'];
/** A deleted pod is gone within this many milliseconds. */
const HANDOVER = 8_000;

const deletePod = (stage: Stage, name: string) => deleteObject(stage.cluster, 'v1', 'Pod', { ...REF, name });

/**
 * Imitates Istio for the named members, unless their pod has opted out: the operator sees a proxy in the pod,
 * and the member's report is changed by `outcome`. By default, the member is silent.
 */
function injectIstio(
  stage: Stage,
  meshed: readonly string[],
  list: 'initContainers' | 'containers' = 'initContainers',
  outcome: (name: string) => object | undefined = () => ({}),
): void {
  const { cluster, members } = stage.ports;
  const hasProxy = (name = '') =>
    meshed.includes(name) && stage.live('Pod', name)?.metadata.labels[INJECT] !== 'false';
  const [listObjects, report] = [cluster.list.bind(cluster), members.report.bind(members)];
  const injected = (pod: Pod) =>
    hasProxy(pod.metadata?.name)
      ? { ...pod, spec: { ...pod.spec, [list]: [...(pod.spec?.[list] ?? []), { name: 'istio-proxy' }] } }
      : pod;
  Object.assign(cluster, {
    list: async (...args: Parameters<typeof listObjects>) =>
      ((await listObjects(...args)) as Pod[]).map(injected),
  });
  members.report = async (...args) =>
    (await report(...args)).map((one) => {
      const failure = hasProxy(one.name) && outcome(one.name);
      return failure ? { answered: false, name: one.name, why: 'does not answer in time', ...failure } : one;
    });
}

async function messageAfter(stage: Stage, reconciles: number): Promise<string> {
  for (let count = 0; count < reconciles; count += 1) {
    await stage.reconcile();
    await stage.pass(2_000);
  }
  return (await stage.reconcile()).message;
}

function applyPatchIn(stage: Stage, text: string): void {
  const [, patch] = /kubectl patch mysql db .*--type merge -p '(.*?)'/.exec(text) ?? assert.fail(text);
  editObject(stage.cluster, API_VERSION, KIND, REF, JSON.parse(patch ?? ''));
}

test("when Istio's proxy silences the members of a new Mysql, the status names the mesh, and its patch brings up the group and reaches the pooler, the doorbell and the Jobs", async () => {
  await using stage = await aStage();
  Object.assign(stage.ports, { issue: issueTlsCertificate });
  injectIstio(stage, PODS);
  stage.apply({
    podTemplate: { labels: { team: 'red' } },
    pooler: {},
    databases: [{ name: 'shop' }],
    users: [{ name: 'app', owner: ['shop'] }],
    sleep: { afterIdle: '30m' },
    backup: { store: { bucket: 'backups' }, schedule: '0 3 * * *' },
  });
  const message = await messageAfter(stage, 5);
  assert.match(message, /Istio's proxy may keep the operator from db-0, db-1 and db-2/);
  assert.doesNotMatch(message, /delete/);
  assert.equal(stage.live('StatefulSet').spec.template.metadata.labels[INJECT], undefined);
  applyPatchIn(stage, message);
  await messageAfter(stage, 5);
  assert.equal((await stage.converged()).state, 'Healthy');
  const workloads = {
    members: stage.live('StatefulSet'),
    pooler: stage.live('Deployment', 'db-pooler'),
    doorbell: stage.live('Deployment', 'db-doorbell'),
    backup: stage.live('CronJob', 'db-backup').spec.jobTemplate,
  };
  for (const [name, workload] of Object.entries(workloads)) {
    const labels = workload?.spec.template.metadata.labels ?? {};
    assert.deepEqual([labels[INJECT], labels.team], ['false', 'red'], name);
  }
});

test("when one member of a group restarts with Istio's proxy and is silent, the status names it, and the patch in the docs brings it back", async () => {
  await using stage = await aConvergedStage();
  injectIstio(stage, ['db-2'], 'containers');
  deletePod(stage, 'db-2');
  assert.match(await messageAfter(stage, 6), /Istio's proxy may keep the operator from db-2\./);
  const page = readFileSync(new URL('../../docs/user/service-meshes.md', import.meta.url), 'utf8');
  applyPatchIn(stage, page.replace('mysql shop', 'mysql db'));
  await messageAfter(stage, 5);
  assert.equal((await stage.converged()).state, 'Healthy');
});

test("when all members restart with Istio's proxy and are silent, the status also says to delete their pods, which ends the outage", async () => {
  await using stage = await aConvergedStage();
  injectIstio(stage, PODS);
  for (const name of PODS) deletePod(stage, name);
  const message = await messageAfter(stage, 6);
  assert.match(message, /Then delete these pods/);
  applyPatchIn(stage, message);
  assert.match(await messageAfter(stage, 5), /Then delete these pods/);
  for (const name of PODS) deletePod(stage, name);
  await messageAfter(stage, 6);
  assert.equal((await stage.converged()).state, 'Healthy');
});

test('the status does not blame Istio for a silent member without its proxy, or while another member replies through the proxy', async () => {
  const cases: [string[], (name: string) => object | undefined][] = [
    [[], () => ({})],
    [PODS, (name) => (name === 'db-0' ? undefined : {})],
    [PODS, (name) => (name === 'db-0' ? { slow: true } : {})],
  ];
  for (const [meshed, outcome] of cases) {
    await using stage = await aConvergedStage();
    injectIstio(stage, meshed, 'initContainers', outcome);
    for (const ordinal of [1, 2]) stage.cluster.model.pause(stage.server(ordinal));
    const message = await messageAfter(stage, 4);
    assert.ok(stage.live('Mysql').status.members.some(({ state }: { state: string }) => state !== 'ONLINE'));
    assert.doesNotMatch(message, /Istio/);
  }
});

/** Returns the real client's report on a port that treats each connection with `accept`, or is closed. */
async function reportFrom(accept: ((socket: Socket) => void) | undefined, deadline = 20_000) {
  await using server = createServer(accept).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  if (!accept) server.close();
  const client = new MysqlMembers({ portOf: () => port, deadline });
  const member = { name: 'db-0', ordinal: 0, address: '127.0.0.1', host: 'db-0' };
  const access = { operator: { user: 'o', password: 'p' } } as Access;
  return (await client.report([member], access, signal()))[0];
}

test("the status blames Istio if a connection to the only member hangs, but not if it is closed or refused, as during mysqld's crash recovery", async () => {
  const cases = [
    [await reportFrom((socket) => socket.resume(), 100), true],
    [await reportFrom((socket) => socket.end()), false],
    [await reportFrom((socket) => socket.resetAndDestroy()), false],
    [await reportFrom(undefined), false],
  ] as const;
  for (const [report, isBlamed] of cases) {
    await using stage = await aStage();
    stage.apply({ size: 1 });
    await stage.converged();
    injectIstio(stage, ['db-0'], 'initContainers', () => report);
    const message = await messageAfter(stage, 2);
    assert.equal(/Istio/.test(message), isBlamed, message);
  }
});

test("members declare the SQL and admin ports opaque to Linkerd, unless the user sets that annotation or has sidecars that may need Linkerd's own list", () => {
  const portsWith = (own: NonNullable<MysqlSpec['podTemplate']>) =>
    podTemplate(aMysql({ podTemplate: own }), 'operator:1').metadata?.annotations?.[OPAQUE];
  const cache = { name: 'cache', image: 'cache:1' };
  assert.equal(portsWith({}), '3306,33062');
  assert.equal(portsWith({ initContainers: [cache] }), '3306,33062');
  assert.equal(portsWith({ annotations: { [OPAQUE]: '3306' } }), '3306');
  assert.equal(portsWith({ containers: [cache] }), undefined);
  assert.equal(portsWith({ initContainers: [{ ...cache, restartPolicy: 'Always' }] }), undefined);
});

test("an operator upgrade adds Linkerd's opaque ports to the members' template without replacing a pod, and a member gets them at its next restart", async () => {
  await using stage = await aConvergedStage();
  const { api } = stage.cluster;
  const { apiVersion, kind, metadata, spec } = structuredClone(stage.live('StatefulSet'));
  const { name, labels, annotations, ownerReferences } = metadata;
  delete spec.template.metadata.annotations[OPAQUE];
  const record = JSON.parse(annotations[ANNOTATION.revisions]);
  annotations[ANNOTATION.revisions] = JSON.stringify({ ...record, template: 'released' });
  const released = { apiVersion, kind, metadata: { name, labels, annotations, ownerReferences }, spec };
  const options = { manager: FIELD_MANAGER, force: true };
  api.patch(api.kindOf(apiVersion, kind), REF.namespace, name, 'apply', released, options);
  stage.cluster.settle();
  for (const pod of PODS) deletePod(stage, pod);
  await stage.pass(HANDOVER);
  const pods = () => PODS.map((pod) => stage.live('Pod', pod).metadata);
  const before = pods().map(({ uid }) => [uid, undefined]);

  assert.equal((await stage.converged()).state, 'Healthy');
  assert.deepEqual(
    pods().map((pod) => [pod.uid, pod.annotations[OPAQUE]]),
    before,
  );
  deletePod(stage, 'db-2');
  await stage.pass(HANDOVER);
  await stage.converged();
  assert.deepEqual(
    pods().map((pod) => pod.annotations[OPAQUE]),
    [undefined, undefined, '3306,33062'],
  );
  stage.requests.length = 0;
  await stage.reconcile();
  assert.deepEqual(stage.requests.filter(isWrite), []);
});

test("in a group that replicates on the admin port, a joining member's port is still probed if its Linkerd proxy does not treat that port as opaque", async () => {
  const isOpen = (proxy: string, ports: string) => {
    const observed = aCluster().online().offline(2).observed();
    const pods = observed.pods.map((pod) => ({
      ...pod,
      metadata: {
        ...pod.metadata,
        annotations: { [OPAQUE]: pod.metadata.name === 'db-2' ? ports : '33062' },
      },
      spec: { containers: [], ...pod.spec, initContainers: [{ name: proxy }] },
    }));
    const members = { probeAdminPort: async () => false } as unknown as Members;
    const cluster = { list: async () => [] } as never;
    return isAdminPortOpen({ name: 'db-2' } as Member, { ...observed, pods }, { cluster, members }, signal());
  };
  assert.equal(await isOpen('linkerd-proxy', '3306'), false);
  assert.equal(await isOpen('linkerd-proxy', '3306, 33062'), true);
  assert.equal(await isOpen('other', '3306'), true);
});
