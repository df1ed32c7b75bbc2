import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import type { ServerResponse } from 'node:http';
import { test } from 'node:test';
import { serve } from '../../test/support/http.ts';
import { aSink, aWatchedObject, until } from '../../test/support/watcher.ts';
import { EmbeddedCluster } from '../dev/fakes/embedded-cluster.ts';
import { type Api, handlerFor } from '../dev/fakes/kubernetes/index.ts';
import type { Kind } from '../kubernetes/client-interface.ts';
import { apiVersionOf } from '../kubernetes/resource-paths.ts';
import { createLog } from '../runtime/log.ts';
import { LIMITS, type Limits } from './limits.ts';
import { startWatcher } from './watcher.ts';

const QUICK: Limits = { ...LIMITS, firstRetryMs: 10, maxReconnectMs: 40, pageSize: 2 };
const CRDS = ['mysql', 'mysqldatabase', 'mysqlsource'].map((name) =>
  readFileSync(new URL(`../../crds/${name}.yaml`, import.meta.url), 'utf8'),
);

/** Returns an embedded Kubernetes API, with no controllers running, that holds the Mysql `db` and its pod. */
function anApi(): Api {
  const cluster = new EmbeddedCluster();
  for (const crd of CRDS) cluster.applyYaml(crd);
  create(cluster.api, 'Mysql', 'db');
  create(cluster.api, 'Pod', 'db-0');
  return cluster.api;
}

const create = (api: Api, kind: Kind, name: string) =>
  api.create(api.kindOf(apiVersionOf(kind), kind), 'default', aWatchedObject(kind, name));

/**
 * Serves a Kubernetes API whose requests a test can intercept, and a fake reconciler (the sink) that records
 * the watcher's events.
 */
async function aSetup() {
  const stack = new AsyncDisposableStack();
  const sink = stack.use(await aSink());
  const logs: { level: string; msg: string; kind?: string }[] = [];
  const requests: string[] = [];
  const { url, server } = stack.use(
    await serve((request, response) => {
      requests.push(request.url ?? '');
      if (!setup.intercept(request.url ?? '', response)) handlerFor(setup.api)(request, response);
    }),
  );
  const setup = {
    api: anApi(),
    sink,
    logs,
    requests,
    /** Lets a test answer a request to the Kubernetes API itself, by returning a truthy value. */
    intercept: (_url: string, _response: ServerResponse): unknown => false,
    disconnect: () => server.closeAllConnections(),
    sweepsOf: (kind: Kind) => logs.filter((line) => line.msg === 'swept' && line.kind === kind).length,
    /** Starts a watcher, and waits until its initial listing has reported the Mysql `db`. */
    start: async (limits: Partial<Limits> = {}) => {
      const watcher = startWatcher({
        credentials: { server: new URL(url), options: async () => ({}) },
        sink: new URL(sink.url),
        log: createLog('info', { write: (line) => logs.push(JSON.parse(line)) }),
        limits: { ...QUICK, ...limits },
      });
      stack.defer(watcher.stop);
      await sink.receives('Mysql db');
      return watcher;
    },
    [Symbol.asyncDispose]: () => stack.disposeAsync(),
  };
  return setup;
}

test('at startup, the Kubernetes watcher sends the reconciler one event for each existing Mysql and MysqlDatabase, even across list pages, and none for other existing objects', async () => {
  await using setup = await aSetup();
  const { api, sink } = setup;
  for (const name of ['a', 'b', 'z']) create(api, 'Mysql', name);
  create(api, 'MysqlDatabase', 'app');
  await setup.start();
  await sink.receives('', 5);
  create(api, 'Pod', 'db-1');
  await sink.receives('Pod db-1');
  assert.deepEqual(sink.events.map(({ summary }) => summary).sort(), [
    'add Pod db-1',
    'update Mysql a',
    'update Mysql b',
    'update Mysql db',
    'update Mysql z',
    'update MysqlDatabase app',
  ]);
});

test('the Kubernetes watcher resumes a broken watch from its last resourceVersion, without reporting all Mysqls again', async () => {
  await using setup = await aSetup();
  await setup.start();
  setup.disconnect();
  create(setup.api, 'Pod', 'db-1');
  await setup.sink.receives('add Pod db-1');
  assert.equal(setup.sweepsOf('Mysql'), 1);
});

test('the Kubernetes watcher uses bookmarks to advance the resourceVersion of a kind that has no changes', async () => {
  await using setup = await aSetup();
  await setup.start({ watchSeconds: 0.1 });
  create(setup.api, 'Pod', 'db-1');
  const renewal = `/jobs?watch=true&resourceVersion=${setup.api.store.version}&`;
  await until('the watch is renewed', () => setup.requests.some((url) => url.includes(renewal)));
});

test('the Kubernetes watcher abandons a watch that stays silent past its deadline, and resumes it', async () => {
  await using setup = await aSetup();
  setup.intercept = (url, response) => {
    if (!url.includes('/pods?watch')) return false;
    response.flushHeaders();
    return true;
  };
  await setup.start({ watchSeconds: 0.2, watchDeadlineMs: 500 });
  create(setup.api, 'Pod', 'db-1');
  setup.intercept = () => false;
  await setup.sink.receives('add Pod db-1');
});

test('when its watches expire after a compaction, the Kubernetes watcher sends an event for every Mysql again, but for other objects only if they have changed', async () => {
  await using setup = await aSetup();
  const { api, sink } = setup;
  await setup.start();
  setup.disconnect();
  create(api, 'Pod', 'db-1');
  api.store.compact();
  await sink.receives('Pod db-1');
  await sink.receives('Mysql db', 2);
  assert.equal(sink.count('Pod db-0'), 0);
});

test('at startup, the Kubernetes watcher waits until a failing watch of Jobs is established, so that it has to list all Mysqls only once', async () => {
  await using setup = await aSetup();
  let refusals = 0;
  setup.intercept = (url, response) =>
    url.includes('/jobs') && ++refusals < 8 && response.writeHead(503).end();
  assert.ok((await setup.start()).isReady());
  assert.equal(setup.sweepsOf('Mysql'), 1);
});

test('a forbidden watch is logged once and makes the watcher unready, but the watcher still reports all Mysqls', async () => {
  await using setup = await aSetup();
  setup.intercept = (url, response) => url.includes('/jobs') && response.writeHead(403).end();
  const watcher = await setup.start({ maxSweepDelayMs: 50 });
  await until('three attempts', () => setup.requests.filter((url) => url.includes('/jobs')).length >= 3);
  assert.equal(watcher.isReady(), false);
  assert.equal(setup.logs.filter(({ level }) => level === 'warn').length, 1);
  setup.intercept = () => false;
  await until('the watcher is ready', watcher.isReady);
});

test('the Kubernetes watcher reports all Mysqls again after etcd is restored to an earlier resourceVersion', async () => {
  await using setup = await aSetup();
  create(setup.api, 'Pod', 'db-1');
  await setup.start();
  setup.api = anApi();
  setup.disconnect();
  await setup.sink.receives('Mysql db', 2);
});

test('the Kubernetes watcher repeats its listing of all Mysqls when the list request fails', async () => {
  await using setup = await aSetup();
  let lists = 0;
  setup.intercept = (url, response) =>
    /mysqls\?.*continue/.test(url) && ++lists < 3 && response.writeHead(500).end();
  await setup.start();
  assert.equal(lists, 3);
});

test('the Kubernetes watcher does not warn of a missing optional CRD, and watches it once it appears', async () => {
  await using setup = await aSetup();
  setup.intercept = (url, response) => url.includes('/mysqldatabases') && response.writeHead(404).end();
  assert.ok((await setup.start({ maxSweepDelayMs: 60_000 })).isReady());
  await until('the sweep has tried it', () =>
    setup.requests.some((url) => /mysqldatabases.*continue/.test(url)),
  );
  create(setup.api, 'MysqlDatabase', 'app');
  setup.intercept = () => false;
  await setup.sink.receives('MysqlDatabase app');
  assert.deepEqual(
    setup.logs.filter(({ level }) => level !== 'info'),
    [],
  );
});

test("when changes overflow the Kubernetes watcher's event queue, it makes up for the dropped ones by sending an event for every Mysql", async () => {
  await using setup = await aSetup();
  const { api, sink, requests } = setup;
  const watcher = await setup.start({ maxPending: 4 });
  sink.respond = () => 503;
  for (let ordinal = 1; ordinal <= 6; ordinal += 1) create(api, 'Pod', `db-${ordinal}`);
  await until('a second sweep', () => requests.filter((url) => /mysqls\?.*continue/.test(url)).length >= 2);
  assert.ok(watcher.isReady());
  sink.respond = () => 204;
  await sink.receives('Mysql db', 2);
});

test('the Kubernetes watcher repeats an event delivery that gets no response, on a new connection', async () => {
  await using setup = await aSetup();
  const { api, sink } = setup;
  await setup.start({ deliveryTimeoutMs: 200 });
  sink.respond = () => new Promise(() => undefined);
  create(api, 'Pod', 'db-1');
  await sink.receives('add Pod db-1', 2);
  assert.ok(sink.events.every(({ headers }) => headers.connection === 'close'));
});
