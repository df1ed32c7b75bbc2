/** Checks that the roles in knative/base allow exactly the requests that the operator really sends. */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, before, describe, test } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { parseAllDocuments } from 'yaml';
import { ADMIN_PORT, PROGRESS_PORT } from '../../src/api/object-names-labels-and-ports.ts';
import { isCrossNamespacePrefix } from '../../src/backup/archiver/detect-cross-namespace-prefix.ts';
import { issueTlsCertificate } from '../../src/controller/certificate-issuer.ts';
import { podTemplate } from '../../src/controller/desired/pod-template.ts';
import { reconcile } from '../../src/controller/reconcile.ts';
import { newPassword } from '../../src/controller/reconciler.ts';
import { enqueueMissedEdits } from '../../src/controller/resync/missed-events.ts';
import { resync } from '../../src/controller/resync/resync.ts';
import { reconcileSource } from '../../src/controller/sources/reconcile.ts';
import { enqueueMysqlsWithChangedTenants } from '../../src/controller/tenants/enqueue-mysqls-with-changed-tenants.ts';
import { EmbeddedCluster } from '../../src/dev/fakes/embedded-cluster.ts';
import { type ApiServer, type JsonObject, serveApi } from '../../src/dev/fakes/kubernetes/index.ts';
import { modelledTenants } from '../../src/dev/fakes/mysql/index.ts';
import { KubernetesClient } from '../../src/kubernetes/client.ts';
import { type Request, type Send, sender, toFailure } from '../../src/kubernetes/request.ts';
import {
  COMPARED_KINDS,
  compareVersions,
  mergeVersions,
  versionEntry,
} from '../../src/kubernetes/track-unwatched-object-versions.ts';
import { mysqlYaml } from '../integration/function/world.ts';
import { ArchiveBench } from '../support/archive-bench.ts';
import { aDatabase, aNamespace } from '../support/databases.ts';
import { aMysql } from '../support/settings.ts';
import { aSource, PREPARED } from '../support/sources.ts';
import { aStage, signal } from '../support/stage.ts';

interface Manifest {
  readonly kind: string;
  readonly rules?: readonly {
    readonly apiGroups: readonly string[];
    readonly resources: readonly string[];
    readonly verbs: readonly string[];
  }[];
  readonly spec?: { readonly resources?: readonly { readonly apiVersion: string; readonly kind: string }[] };
}

const manifests = (file: string): Manifest[] =>
  parseAllDocuments(readFileSync(new URL(`../../knative/base/${file}`, import.meta.url), 'utf8')).map(
    (document) => document.toJS() as Manifest,
  );

/** Returns each permission that the roles in a file grant, as `group/resource verb`. */
const allowed = (file: string): string[] => rightsOf(manifests(file));
const rightsOf = (roles: readonly Manifest[]): string[] =>
  roles
    .flatMap(({ rules = [] }) => rules)
    .flatMap(({ apiGroups, resources, verbs }) =>
      apiGroups.flatMap((group) =>
        resources.flatMap((resource) => verbs.map((verb) => `${group}/${resource} ${verb}`)),
      ),
    )
    .sort();

const PATH =
  /^\/apis?\/(?:(?<group>[^/]+)\/)?v\w+(?:\/namespaces\/[^/]+)?\/(?<resource>[^/]+)(?:\/(?<name>[^/]+))?(?<sub>\/\w+)?$/;

/** Returns the RBAC permissions that the API server's authorizer checks for one request. */
function needed({ method, path, body }: Request): string[] {
  const { group = '', resource, name, sub = '' } = PATH.exec(path)?.groups ?? {};
  const what = `${group}/${resource}${sub}`;
  switch (method) {
    case 'GET':
      return [`${what} ${name ? 'get' : 'list'}`];
    case 'POST':
      return [`${what} create`];
    case 'DELETE':
      return [`${what} delete`];
    case 'PATCH': {
      const { metadata } = body as { readonly metadata?: { readonly uid?: string } };
      // Applying an object that does not exist yet also needs the create verb.
      return metadata?.uid ? [`${what} patch`] : [`${what} patch`, `${what} create`];
    }
    default:
      return method satisfies never;
  }
}

let cluster: EmbeddedCluster;
let api: ApiServer;
before(async () => {
  cluster = new EmbeddedCluster({ speed: 200 });
  cluster.installCrd();
  api = await serveApi(cluster.api);
});
after(() => api.close());

const clock = () => new Date();

/** Returns an API client, and the set of permissions that its requests have needed so far. */
function aClient() {
  const used = new Set<string>();
  const plain = sender({ server: new URL(api.url), options: async () => ({}) });
  const send: Send = (request, signal) => {
    for (const one of needed(request)) used.add(one);
    // RBAC lets a client grant only permissions that it holds itself.
    if (request.body) for (const one of rightsOf([request.body as Manifest])) used.add(one);
    return plain(request, signal);
  };
  return { used, client: new KubernetesClient({ send, clock, instance: 'test' }) };
}

/**
 * Applies a MysqlDatabase that the Mysql's spec.sharing excludes by a namespaceSelector, so that the operator
 * must read the namespace's labels to refuse it.
 */
function applyRefusedDatabase(): void {
  cluster.applyYaml(
    mysqlYaml(
      'db',
      '{ size: 1, image: "mysql:8.4", sharing: { namespaceSelector: { matchLabels: { a: b } } } }',
    ),
  );
  cluster.applyAll([aNamespace('team'), aDatabase('team/shop')]);
}

describe('the role of the function', () => {
  test("the reconciler's role allows exactly the requests that it sends over the life of a cluster", async () => {
    const { used, client } = aClient();
    const settings = {
      notifyUrl: 'http://function/',
      archiveUrl: 'http://archive/',
      scripts: {},
      memberRouting: true,
      newPassword,
    };
    const deadline = AbortSignal.timeout(60_000);
    const pooler = async () => ({ is: 'served' }) as const;
    const ports = {
      cluster: client,
      members: cluster.members,
      clock,
      issue: issueTlsCertificate,
      pooler,
      settings,
    };
    const reconcileOnce = async (name: string) => {
      const ref = { namespace: 'default', name };
      const done = await reconcile(ref, { ...ports, ownImage: async () => 'operator:1' }, deadline);
      cluster.settle();
      return done;
    };
    const converge = async (name = 'a') => {
      for (;;) {
        const { state, again } = await reconcileOnce(name);
        if (state === 'Healthy' && !again) return;
        deadline.throwIfAborted();
        await pause(5);
      }
    };
    const change = async (spec: string) => {
      cluster.applyYaml(mysqlYaml('a', spec));
      cluster.settle();
      await converge();
    };
    await change('{ size: 3, image: "mysql:8.4" }');
    // A rollout deletes pods, and a larger volume patches each claim.
    await change('{ size: 3, image: "mysql:9.0", storage: { size: 20Gi } }');
    const merge = (apiVersion: string, kind: string, name: string, body: JsonObject) =>
      cluster.api.patch(cluster.api.kindOf(apiVersion, kind), 'default', name, 'merge', body, {
        manager: 'kubectl',
      });
    // The reconciler patches the Mysql to remove an annotation that it has handled.
    merge('example.com/v1alpha1', 'Mysql', 'a', {
      metadata: { annotations: { 'mysql.example.com/rebuild': 'a-0' } },
    });
    // The reconciler patches a Secret to restore a missing key.
    merge('v1', 'Secret', 'a-credentials', { data: { 'root-password': null } });
    // The reconciler lists a StatefulSet's Events to learn why a pod is missing.
    cluster.api.delete(cluster.api.kindOf('v1', 'Pod'), 'default', 'a-2', { gracePeriodSeconds: 0 });
    await converge();
    // CronJobs are created, changed and deleted along with spec.backup.
    const backup = '{ store: { bucket: backups }';
    await change(`{ size: 3, image: "mysql:9.0", storage: { size: 20Gi }, backup: ${backup} } }`);
    await change(
      `{ size: 3, image: "mysql:9.0", storage: { size: 20Gi }, backup: ${backup}, schedule: "@daily" } }`,
    );
    await change('{ size: 3, image: "mysql:9.0", storage: { size: 20Gi } }');
    // The doorbell, the pooler and the NetworkPolicies are created and deleted along with their spec fields.
    await change(
      '{ size: 3, image: "mysql:9.0", storage: { size: 20Gi }, sleep: { afterIdle: 1h }, pooler: {}, networkPolicy: {} }',
    );
    await change('{ size: 3, image: "mysql:9.0", storage: { size: 20Gi } }');
    // Changing the spec of a restore replaces the Job that already exists.
    cluster.applyYaml(
      '{ apiVersion: v1, kind: Secret, metadata: { name: old }, stringData: { username: me, password: x } }',
    );
    for (const host of ['nobody.default.svc', 'a.default.svc']) {
      const restore = `{ server: { host: ${host}, credentialsSecret: old } }`;
      cluster.applyYaml(mysqlYaml('c', `{ size: 1, image: "mysql:9.0", restore: ${restore} }`));
      await reconcileOnce('c');
      await reconcileOnce('c');
    }
    await converge('c');
    // The reconciler lists the sources of a Mysql that has their user, and reconciles each by itself.
    await change(JSON.stringify({ size: 3, image: 'mysql:9.0', storage: { size: '20Gi' }, ...PREPARED }));
    cluster.applyAll([aSource({ mysql: { name: 'a' } })]);
    const source = { namespace: 'default', name: 'orders' };
    await reconcileSource(source, { ...ports, ownImage: async () => 'operator:1' }, deadline);
    assert.deepEqual([...used].sort(), allowed('function-rbac.yaml'));
  });
});

test("the reconciler's cluster-wide RBAC role allows exactly the list requests with which it finds missed edits, and the status update of a refused MysqlDatabase", async () => {
  const { used, client } = aClient();
  applyRefusedDatabase();
  await enqueueMissedEdits(client, () => undefined, signal());
  await enqueueMysqlsWithChangedTenants({ cluster: client, clock }, () => undefined, signal());
  assert.deepEqual([...used].sort(), allowed('list-rbac.yaml'));
});

test('the Role for a tenant namespace grants exactly the extra permissions that a reconcile needs to serve a MysqlDatabase there', async () => {
  await using stage = await aStage();
  Object.assign(stage.ports, { tenants: modelledTenants() });
  const users = [{ name: 'made' }, { name: 'given', passwordSecret: { name: 'vault' } }];
  stage.cluster.applyAll([aNamespace('team'), aDatabase('team/shop', { users })]);
  stage.apply({ size: 1, sharing: { namespaceSelector: {} } });
  await stage.converged();
  const used = stage.requests
    .filter(({ path }) => !path.includes('/namespaces/default/'))
    // Count a status patch as a patch of an existing object, and the other applies, which write Secrets, as
    // also needing the create verb.
    .flatMap((sent) =>
      needed({
        ...(sent as Request),
        body: sent.path.endsWith('/status') ? { metadata: { uid: 'live' } } : {},
      }),
    );
  assert.deepEqual(
    new Set(used).difference(new Set(allowed('list-rbac.yaml'))),
    new Set(allowed('../overlays/chosen-namespaces/tenants.yaml')),
  );
});

describe('the role of the archive function', () => {
  test("the binlog archiver's role allows exactly its reads and the patch that records its progress", async () => {
    await using bench = await ArchiveBench.create();
    // Drop notifications, so that the reconciler's requests are not counted for the archiver.
    bench.losesNotifications = true;
    const { requests } = bench.stage;
    requests.length = 0;
    await bench.reconcile();
    await isCrossNamespacePrefix(
      'default',
      { bucket: 'b', prefix: 'prod' },
      bench.stage.ports.cluster,
      AbortSignal.timeout(10_000),
    );
    // The archiver patches only existing objects, so it needs no create verb.
    const body = { metadata: { uid: 'live' } };
    const used = new Set(requests.flatMap((sent) => needed({ ...(sent as Request), body })));
    assert.deepEqual([...used].sort(), allowed('archive-rbac.yaml'));
  });
});

describe('the role of the resync', () => {
  test("the resync's role allows exactly the list requests that the resync sends", async () => {
    const { used, client } = aClient();
    cluster.applyYaml(mysqlYaml('b'));
    applyRefusedDatabase();
    const options = { period: 5, concurrency: 1, all: true, onUndelivered: () => assert.fail() };
    const post = async () => undefined;
    await resync({ ...options, cluster: client, clock, post }, AbortSignal.timeout(10_000));
    assert.deepEqual([...used].sort(), allowed('resync-rbac.yaml'));
  });
});

test('versions-rbac.yaml allows exactly the metadata-only GETs with which the resync detects changes to Secrets and other unwatched kinds', async () => {
  const sent: Request[] = [];
  const send: Send = async (request) => {
    sent.push(request);
    throw toFailure('GET', 404, '');
  };
  const missing = mergeVersions(COMPARED_KINDS.map((kind) => versionEntry(kind, 'a', undefined)));
  await compareVersions(
    'default',
    missing,
    new KubernetesClient({ send, clock, instance: 'test' }),
    signal(),
  );
  assert.deepEqual(sent.flatMap(needed).sort(), allowed('versions-rbac.yaml'));
  assert.ok(sent.every(({ accept }) => accept?.includes('as=PartialObjectMetadata')));
});

describe('the role of the source', () => {
  test("the event source's role allows get, list and watch on the kinds that it forwards, and nothing else", () => {
    const [source] = manifests('source.yaml');
    const verbs = ['get', 'list', 'watch'];
    const kinds = source?.spec?.resources ?? assert.fail();
    const wanted = kinds.flatMap(({ apiVersion, kind }) => {
      const group = apiVersion.includes('/') ? apiVersion.split('/')[0] : '';
      return verbs.map((verb) => `${group}/${kind.toLowerCase().replace(/y$/, 'ie')}s ${verb}`);
    });
    assert.deepEqual(allowed('source-rbac.yaml'), [...new Set(wanted)].sort());
  });
});

const page = readFileSync(new URL('../../docs/security.md', import.meta.url), 'utf8');

test("docs/security.md lists exactly the permissions that the operator's roles grant", () => {
  const reported = Array.from(
    page.matchAll(/^\| `(mysql-operator[\w-]*)` \| `([\w/]+)`(?: of ([\w.]+))? \| ([\w, ]+) \|/gm),
    ([, role, resource, group = '', verbs = '']) =>
      verbs.split(', ').map((verb) => `${role} ${group}/${resource} ${verb}`),
  ).flat();
  const files = {
    '': 'function',
    '-list': 'list',
    '-archive': 'archive',
    '-resync': 'resync',
    '-versions': 'versions',
    '-source': 'source',
  };
  const granted = Object.entries(files).flatMap(([suffix, file]) =>
    allowed(`${file}-rbac.yaml`).map((right) => `mysql-operator${suffix} ${right}`),
  );
  assert.deepEqual(reported.sort(), granted.sort());
});

test('docs/security.md lists every port that a pod listens on, and those of DNS, the API server, the gateway and the store', () => {
  const [, table = ''] = page.split('\n## Network traffic\n');
  const reported = Array.from(table.matchAll(/^\|[^|]+\|[^|]+\| ([\d, ]+) \|/gm), ([, ports = '']) =>
    ports.split(', ').map(Number),
  ).flat();
  const members =
    podTemplate(aMysql({ metrics: {} }), 'operator:1').spec?.containers.flatMap(({ ports = [] }) => ports) ??
    [];
  const listening = [...members.map(({ containerPort }) => containerPort), ADMIN_PORT, PROGRESS_PORT];
  assert.deepEqual(new Set(reported), new Set([...listening, 53, 80, 443, 6443, 8080]));
});
