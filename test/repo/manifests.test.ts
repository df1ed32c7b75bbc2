/** Checks that the values which appear in both the manifests and the code agree. */

import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { describe, test } from 'node:test';
import { parse, parseAllDocuments } from 'yaml';
import { ARCHIVE_TIMING } from '../../src/agent/tasks/storage/call-archiver.ts';
import { readArchiveConfig, readConfig, readResyncConfig } from '../../src/runtime/config.ts';
import { WATCHED } from '../../src/runtime/event/watched-kinds.ts';

// biome-ignore lint/suspicious/noExplicitAny: manifests of many kinds, looked into by assertions only
type Manifest = any;

const root = new URL('../..', import.meta.url).pathname;
const read = (file: string): string => readFileSync(`${root}${file}`, 'utf8');
const all: Manifest[] = globSync('knative/base/*.yaml', { cwd: root }).flatMap((file) =>
  parseAllDocuments(read(file)).map((document) => document.toJS()),
);
const one = (kind: string, name?: string): Manifest =>
  all.find((manifest) => manifest.kind === kind && (!name || manifest.metadata.name === name)) ??
  assert.fail(`${kind} ${name}`);

const service = one('Service', 'mysql-operator');
const archive = one('Service', 'mysql-operator-archive');
const source = one('ApiServerSource');
const cronJob = one('CronJob');
const job = cronJob.spec.jobTemplate.spec;
const container = service.spec.template.spec.containers[0];
const resyncContainer = job.template.spec.containers[0];
const archiveContainer = archive.spec.template.spec.containers[0];
const addressOf = ({ metadata }: Manifest) => `http://${metadata.name}.${metadata.namespace}.svc/`;
const address = addressOf(service);

/** Returns the seconds without a request after which Knative stops the pod. */
const windowOf = ({ annotations }: Manifest): number =>
  Number.parseInt(annotations['autoscaling.knative.dev/window'], 10);

const resourcesOf = (folder: string): string[] => parse(read(`${folder}/kustomization.yaml`)).resources;

describe('the kustomization', () => {
  test('the kustomization of knative/base lists every manifest in that folder', () => {
    const files = globSync('*.yaml', { cwd: `${root}knative/base` });
    assert.deepEqual([...resourcesOf('knative/base'), 'kustomization.yaml'].sort(), files.sort());
  });

  test("the operator's kustomizations omit the CRDs, so that deleting them deletes no Mysql", () => {
    assert.deepEqual(resourcesOf('knative'), ['base']);
    assert.deepEqual(resourcesOf('knative/overlays/example'), ['../../base']);
    assert.deepEqual(resourcesOf('knative/overlays/chosen-namespaces'), ['../../base', 'bindings.yaml']);
  });
});

describe('the source, the resync and the members', () => {
  test("the event source, the resync, the archiver and the members post to the addresses of the operator's Knative Services", () => {
    assert.equal(readConfig({}, undefined).notifyUrl, address);
    assert.equal(
      readConfig({ K_SERVICE: service.metadata.name }, service.metadata.namespace).notifyUrl,
      address,
    );
    const sink = (wanted: string) =>
      resyncContainer.env.find(({ name }: { name: string }) => name === wanted).value;
    assert.deepEqual([sink('K_SINK'), sink('ARCHIVE_SINK')], [address, addressOf(archive)]);
    assert.equal(readConfig({}, undefined).archiveUrl, addressOf(archive));
    assert.equal(readArchiveConfig({}, undefined).notifyUrl.href, address);
    const { ref } = source.spec.sink;
    assert.deepEqual(
      [ref.kind, ref.name, ref.namespace],
      ['Service', service.metadata.name, service.metadata.namespace],
    );
  });
});

test('the ApiServerSource watches exactly the owned kinds whose events the reconciler handles', () => {
  const named = ({ apiVersion, kind }: Manifest) => `${apiVersion} ${kind}`;
  const ours = source.spec.resources.filter(
    ({ selector }: Manifest) => selector?.matchLabels['app.kubernetes.io/managed-by'],
  );
  assert.deepEqual(ours.map(named), ['batch/v1 Job', ...WATCHED.map(named)]);
});

describe('each function', () => {
  for (const [name, { spec }, config] of [
    ['reconcile', service, readConfig({}, undefined)],
    ['archive', archive, readArchiveConfig({}, undefined)],
  ] as const)
    test(`a function listens on its manifest's port, and has time to drain before Knative stops it: ${name}`, () => {
      const { metadata, spec: pod } = spec.template;
      assert.equal(pod.containers[0].ports[0].containerPort, config.port);
      assert.ok(pod.timeoutSeconds * 1_000 > config.drainDeadline);
      assert.ok(pod.timeoutSeconds * 1_000 > config.replyBudget);
      assert.ok(windowOf(metadata) * 1_000 > 10 * config.requeueAfter);
    });

  test('Knative waits longer before scaling the binlog archiver to zero than a busy primary waits between its calls to the archiver', () => {
    assert.ok(windowOf(archive.spec.template.metadata) * 1_000 > ARCHIVE_TIMING.every);
  });
});

describe('the resync', () => {
  test("the resync CronJob's schedule matches its configured period, and the resync times out before its Job does", () => {
    const config = readResyncConfig(
      Object.fromEntries(
        resyncContainer.env.map(({ name, value }: { name: string; value: string }) => [name, value]),
      ),
    );
    assert.equal(cronJob.spec.schedule, `*/${config.period} * * * *`);
    assert.ok(job.activeDeadlineSeconds * 1_000 > config.deadline);
    assert.ok(job.activeDeadlineSeconds < config.period * 60);
    assert.equal(cronJob.spec.concurrencyPolicy, 'Forbid');
  });
});

describe('all functions', () => {
  test('the reconciler, archiver and resync containers meet the restricted Pod Security Standard and have no CPU limit', () => {
    // Only memory is limited, so that the containers start as fast as the node allows.
    for (const { securityContext, resources, image } of [container, archiveContainer, resyncContainer]) {
      assert.deepEqual(securityContext, {
        allowPrivilegeEscalation: false,
        readOnlyRootFilesystem: true,
        runAsNonRoot: true,
        capabilities: { drop: ['ALL'] },
        seccompProfile: { type: 'RuntimeDefault' },
      });
      assert.deepEqual(Object.keys(resources.limits), ['memory']);
      assert.deepEqual(Object.keys(resources.requests).sort(), ['cpu', 'memory']);
      assert.equal(image, container.image);
    }
  });

  test("the Node heap limit of the reconciler, the archiver and the resync fits within the container's memory limit", () => {
    for (const { env, resources } of [container, archiveContainer, resyncContainer]) {
      const options = env.find(({ name }: { name: string }) => name === 'NODE_OPTIONS').value;
      const heap = Number(/--max-old-space-size=(\d+)/.exec(options)?.[1]);
      const limit = Number(/^(\d+)Mi$/.exec(resources.limits.memory)?.[1]);
      // Leave 44 MiB beside the heap limit. That is the measured memory of an empty Node server, of which a
      // fifth is heap.
      assert.ok(heap + 44 <= limit, `${heap} of ${limit}`);
    }
  });
});

describe('the Knative Services', () => {
  test('the Knative Services scale to zero, and have no startup probe or concurrency limit that would delay the first event', () => {
    for (const { metadata, spec } of [service, archive].map((one) => one.spec.template)) {
      assert.deepEqual(spec.containers[0].readinessProbe, { httpGet: { path: '/healthz' } });
      assert.equal(spec.containers[0].startupProbe, undefined);
      assert.equal(spec.containerConcurrency, 0);
      assert.equal(metadata.annotations['autoscaling.knative.dev/min-scale'], '0');
    }
  });
});

describe('the ServiceAccounts', () => {
  test('the manifests define exactly the ServiceAccounts that their workloads use', () => {
    const there = all.filter(({ kind }) => kind === 'ServiceAccount').map(({ metadata }) => metadata.name);
    const used = [
      service.spec.template.spec.serviceAccountName,
      archive.spec.template.spec.serviceAccountName,
      job.template.spec.serviceAccountName,
      source.spec.serviceAccountName,
    ];
    assert.deepEqual(used.sort(), there.sort());
  });
});

test('no key of a CRD lacks its value, as the text after an unquoted comma in a flow mapping does', () => {
  const keysWithoutValue = (node: unknown): string[] =>
    Object.entries(typeof node === 'object' && node ? node : {}).flatMap(([key, value]) =>
      value === null ? key : keysWithoutValue(value),
    );
  const crds = globSync(`${import.meta.dirname}/../../crds/*.yaml`);
  assert.ok(crds.length > 0);
  assert.deepEqual(keysWithoutValue(crds.map((file) => parse(readFileSync(file, 'utf8')))), []);
  assert.deepEqual(keysWithoutValue(parse('{ description: One, two }')), ['two']);
});
