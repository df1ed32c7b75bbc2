/**
 * Checks the events of every sender with the CloudEvents SDK in strict mode. The senders build their events
 * by hand, because the SDK takes too much memory.
 */
import assert from 'node:assert/strict';
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { test } from 'node:test';
import { CloudEvent, HTTP } from 'cloudevents';
import { notifyPort } from '../../../src/agent/adapters/post-cloudevent.ts';
import { settingsFrom as agentSettingsFrom } from '../../../src/agent/adapters/settings-from-env.ts';
import type { PodContext } from '../../../src/agent/adapters/shared-dependencies.ts';
import { archivePort } from '../../../src/agent/adapters/storage/call-archiver.ts';
import { startArchiverServer } from '../../../src/backup/archiver/start-server.ts';
import { startReconciler } from '../../../src/controller/reconciler.ts';
import { simulatedArchiverPorts } from '../../../src/dev/fakes/archiver-binlog-source.ts';
import { handlerFor } from '../../../src/dev/fakes/kubernetes/index.ts';
import { modelledTenants } from '../../../src/dev/fakes/mysql/index.ts';
import { startDoorbell } from '../../../src/doorbell/wake-on-connect-proxy.ts';
import { runSource } from '../../../src/event-source/run.ts';
import { settingsFrom as sourceSettingsFrom } from '../../../src/event-source/settings-from-env.ts';
import { reconcilerNotifier } from '../../../src/pooler/notify-reconciler.ts';
import { settingsFrom as poolerSettingsFrom } from '../../../src/pooler/settings-from-env.ts';
import { readArchiveConfig, readConfig } from '../../../src/runtime/config.ts';
import { NOTIFICATION, RESYNC } from '../../../src/runtime/event/route-to-mysql.ts';
import { createLog } from '../../../src/runtime/log.ts';
import { startWatcher } from '../../../src/watcher/watcher.ts';
import { temporaryFolder } from '../../support/folder.ts';
import { serve } from '../../support/http.ts';
import { aProtectedStage, STORE } from '../../support/protected.ts';
import { aConvergedStage, aStage, signal } from '../../support/stage.ts';
import { aSink, aWatchedObject, type ReceivedEvent, type Sink, until } from '../../support/watcher.ts';
import { runFunction } from './child.ts';
import { aServer, converged, notify, send } from './server.ts';

const host = '127.0.0.1';
const log = createLog('silent');
const backup = { store: STORE };

/** Parses a request with the SDK, and throws unless it is a valid CloudEvent 1.0. */
function strictlyParsed({ headers, body }: ReceivedEvent) {
  const event = HTTP.toEvent({ headers, body: body || undefined });
  assert.ok(event instanceof CloudEvent);
  // The SDK's parser is lenient and fills in an id, a version and a time, so the headers are checked as sent.
  assert.ok(headers['ce-id']);
  assert.equal(headers['ce-specversion'], '1.0');
  return new CloudEvent({ ...event, time: String(headers['ce-time'] ?? event.time) }, true);
}

/** Waits for an event, validates all that the sink has, and returns their distinct types and origins. */
async function validEventsIn(sink: Sink) {
  await until('an event arrives', () => sink.events.length > 0);
  const events = sink.events.map(strictlyParsed);
  return [...new Set(events.map(({ type, source, subject }) => `${type} from ${source} about ${subject}`))];
}

test("the agent's notifications and archive requests are valid CloudEvents that name its pod", async () => {
  await using reconciler = await aSink();
  await using archiver = await aSink();
  using config = temporaryFolder();
  writeFileSync(join(config.path, 'nudge-url'), reconciler.url);
  writeFileSync(join(config.path, 'archive-url'), archiver.url);
  const env = { POD_NAMESPACE: 'default', CLUSTER: 'db', POD_NAME: 'db-0', CONFIG: config.path };
  const settings = agentSettingsFrom(env);
  await notifyPort(settings).notifyOperator(30_000, signal());
  await archivePort(settings as PodContext).callArchiver(30_000, signal());
  for (const sink of [reconciler, archiver])
    assert.deepEqual(await validEventsIn(sink), [
      `${NOTIFICATION} from /mysql/default/db/db-0 about default/db`,
    ]);
});

test("the doorbell's request to wake a Mysql is a valid CloudEvent that names the doorbell", async () => {
  await using sink = await aSink();
  await using asleep = await serve(() => undefined);
  asleep.server.on('connection', (socket) => socket.destroy());
  const primary = { host, port: Number(new URL(asleep.url).port) };
  await using doorbell = await startDoorbell(
    { mysql: 'default/db', notifyUrl: sink.url, primary, host, sqlPort: 0, statusPort: 0 },
    () => undefined,
  );
  connect(doorbell.sqlPort, host)
    .on('error', () => undefined)
    .resume();
  assert.deepEqual(await validEventsIn(sink), [
    `${NOTIFICATION} from /mysql/default/db/doorbell about default/db`,
  ]);
});

test("the pooler's notification is a valid CloudEvent that names the pooler", async () => {
  await using sink = await aSink();
  const sizes = { SERVER_CONNECTIONS: '1', PODS: '1', GRACE_SECONDS: '1' };
  const env = { DATABASE: 'default/db', PRIMARY: `${host}:3306`, NUDGE_URL: sink.url, ...sizes };
  reconcilerNotifier(poolerSettingsFrom(env))('a missing password');
  assert.deepEqual(await validEventsIn(sink), [
    `${NOTIFICATION} from /mysql/default/db/pooler about default/db`,
  ]);
});

test("a pooler's notification starts a reconcile, also with the doorbell's source that older poolers send", async () => {
  const reconciled: string[] = [];
  await using server = await aServer(async ({ name }) => {
    reconciled.push(name);
    return converged;
  });
  await server.post(notify('default/new', { 'ce-source': '/mysql/default/new/pooler' }));
  await server.post(notify('default/old', { 'ce-source': '/mysql/default/old/doorbell' }));
  await until('both Mysqls are reconciled', () => reconciled.length === 2);
  assert.deepEqual(reconciled, ['new', 'old']);
});

test("a source's notification is a valid CloudEvent that names the MysqlSource", async () => {
  await using sink = await aSink();
  await using primary = await serve(() => undefined);
  primary.server.on('connection', (socket) => socket.destroy());
  const settings = sourceSettingsFrom({
    SOURCE_SETTINGS: JSON.stringify({ namespace: 'default', name: 'orders', sink: { url: sink.url } }),
    PRIMARY: new URL(primary.url).host,
    POD_NAME: 'pod',
    NUDGE_URL: sink.url,
    LISTEN_HOST: host,
    STATUS_PORT: '0',
  });
  const ending = new AbortController();
  const api = async () => ({ metadata: {} });
  const running = runSource({ settings, api, log: () => undefined, signal: ending.signal });
  await using stack = new AsyncDisposableStack();
  stack.defer(() => running);
  stack.defer(() => ending.abort());
  assert.deepEqual(await validEventsIn(sink), [
    `${NOTIFICATION} from /apis/example.com/v1alpha1/namespaces/default/mysqlsources/orders about default/orders.mysqlsource`,
  ]);
});

test("the watcher's events about an added, a changed and a deleted object are valid CloudEvents", async () => {
  await using sink = await aSink();
  await using stage = await aStage();
  const { api } = stage.cluster;
  await using served = await serve(handlerFor(api));
  const server = new URL(served.url);
  const watcher = startWatcher({
    credentials: { server, options: async () => ({}) },
    sink: new URL(sink.url),
    log,
  });
  using _ = { [Symbol.dispose]: watcher.stop };
  await until('the watches are established', watcher.isReady);
  const pods = api.kindOf('v1', 'Pod');
  api.create(pods, 'default', aWatchedObject('Pod', 'db-0'));
  await sink.receives('add Pod db-0');
  api.patch(pods, 'default', 'db-0', 'merge', { metadata: { labels: { a: 'b' } } }, { manager: 'test' });
  await sink.receives('update Pod db-0');
  api.delete(pods, 'default', 'db-0', { gracePeriodSeconds: 0 });
  await sink.receives('delete Pod db-0');
  assert.deepEqual(
    await validEventsIn(sink),
    ['add', 'update', 'delete'].map(
      (verb) =>
        `dev.knative.apiserver.ref.${verb} from ${server.origin} about /apis/v1/namespaces/default/pods/db-0`,
    ),
  );
});

test("the resync's events to the reconciler and the archiver are valid CloudEvents, also with a SinkBinding's extensions", async () => {
  await using reconciler = await aSink();
  await using archiver = await aSink();
  await using stage = await aStage();
  stage.apply({ size: 1, backup });
  await using api = await serve(handlerFor(stage.cluster.api));
  await using child = runFunction('resync', {
    args: ['--all'],
    api: new URL(api.url).origin,
    env: {
      K_SINK: reconciler.url,
      ARCHIVE_SINK: archiver.url,
      K_CE_OVERRIDES: '{"extensions":{"costCentre":7}}',
    },
  });
  assert.equal(await child.ended, 0, child.output());
  for (const sink of [reconciler, archiver])
    assert.deepEqual(await validEventsIn(sink), [`${RESYNC} from mysql-operator/resync about default/db`]);
  assert.equal(reconciler.events.map(strictlyParsed)[0]?.costcentre, '7');
});

test("the archiver's notification of a new archive is a valid CloudEvent", async () => {
  await using sink = await aSink();
  await using stage = await aConvergedStage({ size: 1, backup });
  const stringData = { AWS_ACCESS_KEY_ID: 'me', AWS_SECRET_ACCESS_KEY: 'secret' };
  stage.cluster.applyYaml(
    JSON.stringify({ apiVersion: 'v1', kind: 'Secret', metadata: { name: 's3' }, stringData }),
  );
  const { cluster, clock } = stage.ports;
  const config = { ...readArchiveConfig({ NUDGE_URL: sink.url }, undefined), port: 0 };
  const server = await startArchiverServer({
    ...simulatedArchiverPorts(stage.cluster),
    config,
    cluster,
    clock,
    log,
    host,
  });
  await using _ = { [Symbol.asyncDispose]: async () => void (await server.close()) };
  await send(server.port, notify('default/db'));
  assert.deepEqual(await validEventsIn(sink), [
    `${NOTIFICATION} from mysql-operator/archive about default/db`,
  ]);
});

test("the reconciler's request to the archiver before a hibernation is a valid CloudEvent", async () => {
  await using itself = await aSink();
  await using archiver = await aSink();
  await using stage = await aProtectedStage({ size: 1, backup });
  stage.apply({ size: 0, backup });
  const { cluster, members, clock } = stage.ports;
  const env = { PORT: '0', OPERATOR_IMAGE: 'operator:1', LOOK_AGAIN_MS: '20' };
  const config = { ...readConfig(env, undefined), notifyUrl: itself.url, archiveUrl: archiver.url };
  const onReconcile = () => stage.advance(500);
  const server = await startReconciler({
    config,
    cluster,
    members,
    tenants: modelledTenants(),
    clock,
    log,
    host,
    onReconcile,
  });
  await using _ = { [Symbol.asyncDispose]: async () => void (await server.close()) };
  await send(server.port, notify('default/db'));
  assert.deepEqual(await validEventsIn(archiver), [
    `${NOTIFICATION} from mysql-operator/reconcile about default/db`,
  ]);
});

test('the CloudEvents tests in this file cover every place where a deployed program builds an event', () => {
  const cwd = join(import.meta.dirname, '../../..');
  const builds = /(?<!function )\b(?:eventHeaders|referenceEvent|cloudEventPoster)\(|ce-specversion/gi;
  const places = globSync('{src,functions}/**/*.{ts,sh}', { cwd })
    .filter((file) => !/^src\/(dev|tools)\/|\.test\.ts$/.test(file))
    .flatMap(
      (file) =>
        readFileSync(join(cwd, file), 'utf8')
          .match(builds)
          ?.map(() => file) ?? [],
    );
  // Before you add a sender to this list, add a test of its events above.
  assert.deepEqual(places.sort(), [
    'functions/resync/main.ts',
    'functions/resync/main.ts',
    'src/agent/adapters/post-cloudevent.ts',
    'src/backup/archiver/start-server.ts',
    'src/controller/reconciler.ts',
    'src/doorbell/notify-reconciler.ts',
    'src/event-source/notifier.ts',
    'src/runtime/event/post.ts',
    'src/runtime/event/reference-event.ts',
    'src/watcher/watcher.ts',
  ]);
});
