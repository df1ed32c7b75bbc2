import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { describe, test } from 'node:test';
import { condition, until, write } from '../../test/support/protected.ts';
import { doubtOf } from '../../test/support/resync-reason.ts';
import { aStage, isWrite, REF, type Stage, signal } from '../../test/support/stage.ts';
import { deleteObject, editObject } from '../../test/support/user-actions.ts';
import type { MysqlSpec } from '../api/mysql.ts';
import { ANNOTATION, API_VERSION, jobSelector, KIND, LABEL } from '../api/object-names-labels-and-ports.ts';
import { archive } from '../backup/archiver/run.ts';
import { archiverStatusOn } from '../backup/status/archiver-status.ts';
import { simulatedArchiverPorts } from '../dev/fakes/archiver-binlog-source.ts';
import { identityOf } from '../kubernetes/client-interface.ts';
import { formatGtidSet } from '../mysql/gtid.ts';
import { issueTlsCertificate } from './certificate-issuer.ts';

const sleep = { afterIdle: '1m', ignoreUsers: ['monitor'] };
const MINUTE = 60_000;
const DAY = 86_400_000;
const stateOf = (stage: Stage) => condition(stage, 'Ready')?.reason;
const keptAwakeBy = (stage: Stage) => stage.live('Mysql').status.sleep.keptAwakeBy;
const replicas = (stage: Stage) => stage.live('StatefulSet').spec.replicas;
const isRouted = (stage: Stage) =>
  ['db', 'db-read'].map((name) => LABEL.doorbell in stage.live('Service', name).spec.selector);
const connect = (stage: Stage, user = 'app', service = 'db') =>
  stage.cluster.clients.connect(REF, user, undefined, service);
const eventsOf = ({ cluster: { api } }: Stage) =>
  api.list(api.kindOf('v1', 'Event')).map(({ type, reason }) => `${type} ${reason}`);

async function awake(spec: Partial<MysqlSpec> = {}): Promise<Stage> {
  const stage = await aStage();
  Object.assign(stage.ports, { ownImage: async () => 'operator:1' });
  stage.apply({ sleep, ...spec });
  await stage.converged();
  return stage;
}

/** Lets the idle timeout pass, and returns the state that the Mysql then converges to. */
async function rest(stage: Stage) {
  stage.advance(MINUTE);
  return (await stage.converged()).state;
}

async function asleep(spec: Partial<MysqlSpec> = {}): Promise<Stage> {
  const stage = await awake(spec);
  write(stage);
  assert.equal(await rest(stage), 'Asleep');
  return stage;
}

for (const size of [1, 3])
  test(`an idle Mysql of size ${size} sleeps without a change of its spec, and one wake-up serves fifty clients of both Services`, async () => {
    await using stage = await asleep({ size });
    assert.deepEqual([replicas(stage), isRouted(stage)], [0, [true, true]]);
    assert.deepEqual(
      ['Ready', 'Available', 'Degraded', 'Progressing'].map((type) => condition(stage, type)?.status),
      ['True', 'False', 'False', 'False'],
    );
    assert.equal(doubtOf(stage), undefined);
    stage.apply({ size, sleep });
    stage.requests.length = 0;
    assert.equal((await stage.reconcile()).state, 'Asleep', 'a notification without a client wakes nothing');
    assert.deepEqual(stage.requests.filter(isWrite), []);
    assert.equal(stage.live('Mysql').metadata.generation, 1);

    const clients = Array.from({ length: 50 }, (_, index) =>
      connect(stage, 'app', index % 2 ? 'db' : 'db-read'),
    );
    const states = await until(stage, () => {
      assert.deepEqual(
        [condition(stage, 'Ready')?.status, condition(stage, 'Degraded')?.status],
        ['True', 'False'],
      );
      return stateOf(stage) === 'Healthy';
    });
    assert.deepEqual(states, ['Waking', 'Healthy']);
    assert.deepEqual(new Set(clients.map(({ state }) => state)), new Set(['served']));
    assert.deepEqual([replicas(stage), isRouted(stage)], [size, [false, false]]);
    assert.equal(stage.server(0).view?.standalone === true, size === 1);
    assert.equal(stage.cluster.model.lostWrites(REF.namespace, REF.name), '');
    assert.deepEqual(
      eventsOf(stage).filter((event) => event.startsWith('Warning')),
      [],
    );
  });

test('a client that connects at any moment while an idle Mysql is falling asleep reaches a writable primary and keeps the Mysql awake', async () => {
  for (const reconciles of [0, 1, 2, 3, 4, 21, 22, 23, 24, 25]) {
    await using stage = await awake();
    stage.advance(MINUTE);
    for (let round = 0; round < reconciles; round += 1) {
      await stage.reconcile();
      stage.advance(500);
    }
    const client = connect(stage);
    await until(stage, () => client.state !== 'held');
    assert.equal((await stage.converged()).state, 'Healthy');
    assert.ok(client.server?.believesWritable, `after ${reconciles} passes`);
    assert.deepEqual([isRouted(stage), keptAwakeBy(stage)], [[false, false], ['user app']]);
  }
});

test('a Mysql stops falling asleep when a client still reaches a member directly, as through a slow kube-proxy', async () => {
  await using stage = await awake();
  stage.advance(MINUTE);
  await until(stage, () => isRouted(stage)[0]);
  for (let round = 0; round < 16; round += 1) {
    await stage.reconcile();
    stage.advance(500);
  }
  const client = connect(stage, 'app', 'db-nodes');
  assert.deepEqual([replicas(stage), client.state], [3, 'served']);
  assert.equal((await stage.converged()).state, 'Healthy');
  assert.ok(client.server?.isResponsive);
});

test('a connection to a secondary or a brief login keeps a Mysql from sleeping, and the status names the user, unless that user is in sleep.ignoreUsers', async () => {
  await using stage = await awake();
  connect(stage, 'monitor');
  const reader = connect(stage, 'reports', 'db-read');
  assert.equal(reader.server?.role, 'SECONDARY');
  assert.deepEqual([await rest(stage), keptAwakeBy(stage)], ['Healthy', ['user reports']]);
  reader.close();
  stage.advance(MINUTE - 1_000);
  connect(stage, 'cron').close();
  stage.advance(MINUTE - 1_000);
  assert.deepEqual([(await stage.converged()).state, keptAwakeBy(stage)], ['Healthy', ['user cron']]);
  assert.equal(await rest(stage), 'Asleep');
});

test('an idle Mysql stays awake, and says why, while a NetworkPolicy blocks the doorbell pod that would wake it', async () => {
  await using stage = await awake();
  for (const [blocked, why] of [
    ['primary', /db-doorbell cannot reach the primary/],
    ['function', /db-doorbell cannot reach the operator/],
    ['status', /the operator cannot reach db-doorbell/],
  ] as const) {
    stage.cluster.clients.blocked = blocked;
    assert.equal(await rest(stage), 'Healthy');
    assert.match(keptAwakeBy(stage).join(), why);
    assert.equal(doubtOf(stage), 'it is idle and awake');
  }
});

test('a broken image that is set while a Mysql sleeps takes down only one member after it wakes, and clients are served', async () => {
  await using stage = await asleep();
  stage.apply({ sleep, image: 'bad:8.4' });
  const client = connect(stage);
  await stage.converged();
  assert.ok(client.server?.believesWritable);
  assert.equal(stage.live('Mysql').status.nodes.length, 2);
});

test('when a member cannot start during a wake-up, the waiting client gets an error and the Ready condition names the member', async () => {
  await using stage = await asleep();
  const client = connect(stage);
  await until(stage, () => replicas(stage) === 3);
  stage.cluster.model.hang(stage.server(1));
  await until(stage, () => condition(stage, 'Ready')?.status === 'False');
  assert.equal(client.state, 'failed');
  assert.match(condition(stage, 'Ready')?.message ?? '', /db-1/);
  stage.cluster.model.hang(stage.server(1), false);
  assert.equal((await stage.converged()).state, 'Healthy');
});

describe('a sleeping Mysql', () => {
  const causes: Record<string, (stage: Stage) => void> = {
    'the wake annotation': ({ cluster }) =>
      editObject(cluster, API_VERSION, KIND, REF, {
        metadata: { annotations: { [ANNOTATION.wake]: 'true' } },
      }),
    'a doorbell that does not answer': ({ cluster }) => Object.assign(cluster.clients, { blocked: 'status' }),
    'a StatefulSet that is scaled by hand': ({ cluster }) =>
      editObject(cluster, 'apps/v1', 'StatefulSet', REF, { spec: { replicas: 1 } }),
    'a StatefulSet that is deleted': ({ cluster }) => deleteObject(cluster, 'apps/v1', 'StatefulSet', REF),
  };
  for (const [cause, act] of Object.entries(causes))
    test(`a sleeping Mysql is woken by ${cause}`, async () => {
      await using stage = await asleep();
      act(stage);
      assert.equal((await stage.converged()).state, 'Healthy');
      assert.deepEqual([replicas(stage), isRouted(stage)], [3, [false, false]]);
      assert.equal(stage.live('Mysql').metadata.annotations?.[ANNOTATION.wake], undefined);
      assert.ok(!eventsOf(stage).includes('Warning FullOutage'));
    });

  test('removing spec.sleep wakes a sleeping Mysql and deletes its doorbell objects and status.sleep', async () => {
    await using stage = await asleep();
    stage.apply();
    assert.equal((await stage.converged()).state, 'Healthy');
    assert.deepEqual(
      stage.objects().filter((name) => /doorbell|awake/.test(name)),
      [],
    );
    assert.equal(stage.live('Mysql').status.sleep, undefined);
  });

  test('a sleeping Mysql whose spec becomes invalid wakes, reports Invalid and serves clients', async () => {
    await using stage = await asleep();
    stage.apply({ sleep, config: { server_id: '7' } });
    assert.equal((await stage.converged()).state, 'Invalid');
    assert.equal(connect(stage).state, 'served');
  });

  test('a connection does not wake a sleeping Mysql while it is paused', async () => {
    await using stage = await asleep();
    stage.apply({ sleep, paused: true });
    connect(stage);
    assert.match((await stage.converged()).message, /no connection wakes it/);
    assert.equal(replicas(stage), 0);
  });

  test('a sleeping Mysql hibernates without starting a pod, and remembers how many members it had', async () => {
    await using stage = await asleep();
    stage.apply({ sleep, size: 0 });
    assert.match((await stage.converged()).message, /the data of 3 members is kept/);
    assert.deepEqual(
      stage.objects().filter((name) => name.startsWith('Pod ')),
      [],
    );
    stage.apply({ sleep });
    assert.equal((await stage.converged()).state, 'Healthy');
    assert.equal(stage.live('StatefulSet').metadata.annotations[ANNOTATION.members], undefined);
  });
});

test('pausing a Mysql while it falls asleep routes clients to its members again', async () => {
  await using stage = await awake();
  stage.advance(MINUTE);
  await until(stage, () => isRouted(stage)[0]);
  stage.apply({ sleep, paused: true });
  assert.equal((await stage.converged()).state, 'Paused');
  assert.equal(connect(stage).state, 'served');
});

test('a Mysql with backups sleeps only once its last write is archived, and after 100 days is still Protected and has a valid certificate', async () => {
  await using stage = await aStage();
  Object.assign(stage.ports, { ownImage: async () => 'operator:1', issue: issueTlsCertificate });
  const stringData = { AWS_ACCESS_KEY_ID: 'me', AWS_SECRET_ACCESS_KEY: 'secret' };
  stage.cluster.applyYaml(
    JSON.stringify({ apiVersion: 'v1', kind: 'Secret', metadata: { name: 's3' }, stringData }),
  );
  stage.apply({
    sleep,
    backup: { store: { bucket: 'backups', credentialsSecret: 's3' }, schedule: '0 3 * * *' },
  });
  await stage.converged();
  assert.deepEqual(
    [await rest(stage), keptAwakeBy(stage)],
    ['Healthy', ['Protected is False (FirstBackup)']],
  );
  const bringLog = () =>
    archive(
      REF,
      {
        ...simulatedArchiverPorts(stage.cluster),
        cluster: stage.ports.cluster,
        clock: stage.ports.clock,
        notify: async () => undefined,
      } as never,
      signal(),
    );
  await bringLog();
  await until(stage, () => stateOf(stage) === 'FallingAsleep');
  write(stage);
  const executed = formatGtidSet(stage.server(0).volume.executed);
  await until(
    stage,
    () => /last writes are archived/.test(condition(stage, 'Ready')?.message ?? '') || replicas(stage) === 0,
  );
  assert.equal(replicas(stage), 3);
  await bringLog();
  assert.equal((await stage.converged()).state, 'Asleep');
  assert.equal(archiverStatusOn(stage.live('CronJob', 'db-backup'))?.gtids, executed);
  assert.equal((await bringLog()).failure, undefined);

  const last = () => stage.live('Mysql').status.backup.lastSuccessfulBackup.name;
  const first = last();
  stage.advance(DAY);
  await until(stage, () => last() !== first);
  assert.equal(await rest(stage), 'Asleep');
  const before = last();
  for (let days = 0; days < 100; days += 10) {
    stage.advance(10 * DAY);
    assert.equal((await stage.converged()).state, 'Asleep');
  }
  assert.deepEqual(
    [condition(stage, 'Protected')?.status, last(), doubtOf(stage)],
    ['True', before, undefined],
  );
  const { validToDate } = new X509Certificate(
    Buffer.from(stage.live('Secret', 'db-certificate').data['tls.crt'], 'base64'),
  );
  assert.ok(validToDate > stage.ports.clock());

  connect(stage);
  await until(stage, () => last() !== before);
  assert.deepEqual(
    eventsOf(stage).filter((event) => event.includes('BackupLate')),
    [],
  );
});

test('the API server rejects a sleep.afterIdle below one minute, and an entry of sleep.ignoreUsers with a host part', async () => {
  await using stage = await aStage();
  for (const afterIdle of ['30s', '0m', '1d'])
    assert.throws(() => stage.apply({ sleep: { afterIdle } }), /at least 1m/);
  for (const user of ['app@%', "'app'@'localhost'"])
    assert.throws(() => stage.apply({ sleep: { afterIdle: '1m', ignoreUsers: [user] } }), /without its host/);
  stage.apply({ sleep: { afterIdle: '1h30m', ignoreUsers: ['kim@example.com'] } });
});

test('when a user in sleep.ignoreUsers connects while a Mysql is falling asleep, the Mysql wakes and then goes to sleep again without an outside event', async () => {
  await using stage = await awake();
  stage.advance(MINUTE);
  await until(stage, () => isRouted(stage)[0]);
  connect(stage, 'monitor');
  await stage.reconcile();
  await stage.reconcile();
  assert.partialDeepStrictEqual(await stage.reconcile(), { state: 'Healthy', again: true });
  assert.equal((await stage.converged()).state, 'Asleep');
});

test("a Mysql that is falling asleep keeps its pods and reports TablesDiffer when a write that bypassed the binlog makes the members' tables differ", async () => {
  await using stage = await awake({ size: 3 });
  stage.advance(MINUTE);
  await until(stage, () => stateOf(stage) === 'FallingAsleep', 1_000);
  stage.cluster.model.writeUnlogged(stage.server(0), 'app.t')();
  await until(stage, () => ['TablesDiffer', 'Asleep'].includes(stateOf(stage) ?? ''), 3_000);
  assert.deepEqual([stateOf(stage), replicas(stage)], ['TablesDiffer', 3]);
});

test('an idle Mysql falls asleep even though its Protected condition reports that the last backup left out a table', async () => {
  await using stage = await aStage();
  const stringData = { AWS_ACCESS_KEY_ID: 'me', AWS_SECRET_ACCESS_KEY: 'secret' };
  stage.cluster.applyYaml(
    JSON.stringify({ apiVersion: 'v1', kind: 'Secret', metadata: { name: 's3' }, stringData }),
  );
  stage.apply({
    sleep,
    backup: { store: { bucket: 'backups', credentialsSecret: 's3' }, continuous: false },
  });
  await until(stage, () => condition(stage, 'Protected')?.status === 'True');
  const { status, ...mysql } = structuredClone(stage.live('Mysql'));
  status.backup.lastSuccessfulBackup.tablesLeftOut = 1;
  // Mark the backup Job as already seen, so that the reconciler does not overwrite the edited status with the
  // Job's real outcome.
  status.backup.seenUntil = new Date(Date.parse(status.backup.seenUntil) + 1_000).toISOString();
  await stage.ports.cluster.applyStatus(identityOf('Mysql', mysql), status, signal());
  assert.equal(await rest(stage), 'Asleep');
  assert.deepEqual([condition(stage, 'Protected')?.reason, doubtOf(stage)], ['TablesLeftOut', undefined]);
});

test('an idle Mysql stays awake while an undo has a pod, whose logins do not count as a client', async () => {
  await using stage = await aStage();
  const apply = (object: object) => stage.cluster.applyYaml(JSON.stringify({ apiVersion: 'v1', ...object }));
  apply({
    kind: 'Secret',
    metadata: { name: 's3' },
    stringData: { AWS_ACCESS_KEY_ID: 'me', AWS_SECRET_ACCESS_KEY: 'secret' },
  });
  stage.apply({
    sleep,
    backup: { store: { bucket: 'backups', credentialsSecret: 's3' }, continuous: false },
  });
  await until(stage, () => condition(stage, 'Protected')?.status === 'True');
  const metadata = { ...REF, name: 'undo', labels: { ...jobSelector(REF.name), [LABEL.job]: 'undo' } };
  apply({ kind: 'Pod', metadata, spec: { containers: [{ name: 'undo', image: 'operator:1' }] } });
  assert.deepEqual([await rest(stage), keptAwakeBy(stage)], ['Healthy', ['an undo is running']]);
  deleteObject(stage.cluster, 'v1', 'Pod', metadata, 0);
  assert.equal(await rest(stage), 'Asleep');
});
