/**
 * Checks the health that Flux and Argo CD compute from each successive status of a Mysql and a MysqlDatabase.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { parse } from 'yaml';
import type { MysqlDatabase } from '../../src/api/database.ts';
import { conditionOf, type Mysql } from '../../src/api/mysql.ts';
import type { DatabaseReason } from '../../src/api/reasons.ts';
import type { MysqlSource } from '../../src/api/source.ts';
import { sourceStatus } from '../../src/controller/sources/status.ts';
import { writeStatus } from '../../src/controller/tenants/status.ts';
import { aDatabase } from '../support/databases.ts';
import { goBuild } from '../support/go.ts';
import { requires } from '../support/requires.ts';
import { aSource } from '../support/sources.ts';
import { aStage, signal } from '../support/stage.ts';

const { data } = parse(readFileSync(new URL('../../knative/argocd/health.yaml', import.meta.url), 'utf8'));

async function healthCheck(kind: string): Promise<(all: readonly object[]) => string[]> {
  const program = await goBuild(new URL('health', import.meta.url), 'gitops-health');
  return (all) =>
    execFileSync(program, [data[`resource.customizations.health.example.com_${kind}`]], {
      input: all.map((one) => JSON.stringify(one)).join('\n'),
      encoding: 'utf8',
    })
      .trim()
      .split('\n');
}

test('Flux (kstatus) and Argo CD consider a Mysql healthy only while it is Ready for the current generation of its spec', {
  skip: requires('go', 'version'),
}, async () => {
  const healthOf = await healthCheck('Mysql');
  await using stage = await aStage();
  const versions: Mysql[] = [];
  stage.cluster.api.onChange(({ stored: { object } }) => {
    if (object.kind === 'Mysql') versions.push(object as unknown as Mysql);
  });

  for (const [spec, end] of [
    [{}, 'Current Healthy'],
    [{ image: 'mysql:8.4.5' }, 'Current Healthy'],
    [{ image: 'mysql:8.4.5', config: { server_id: 1 } }, 'InProgress Degraded'],
    [{ image: 'mysql:8.4.5', paused: true }, 'InProgress Suspended'],
    [{ image: 'mysql:8.4.5', size: 0 }, 'Current Healthy'],
  ] as const) {
    versions.length = 0;
    stage.apply(spec);
    await stage.converged();
    const isReady = ({ metadata, status }: Mysql) =>
      status?.observedGeneration === metadata.generation && conditionOf(status, 'Ready')?.status === 'True';
    const expected = versions.map((one, index) =>
      isReady(one) || index === versions.length - 1 ? end : 'InProgress Progressing',
    );
    assert.equal(expected[0], 'InProgress Progressing');
    assert.deepEqual(healthOf(versions), expected, JSON.stringify(spec));
  }

  // Flux's kstatus would consider a Mysql without a status healthy (Current). That is why the CRD gives the
  // status a default.
  assert.deepEqual(healthOf([{ ...versions[0], status: undefined }]), ['Current Progressing']);
});

test('Flux (kstatus) and Argo CD consider a MysqlDatabase healthy only once it is Ready or Dropped for the current generation of its spec', {
  skip: requires('go', 'version'),
}, async () => {
  const healthOf = await healthCheck('MysqlDatabase');
  await using stage = await aStage();
  const versions: MysqlDatabase[] = [];
  stage.cluster.api.onChange(({ stored: { object } }) => {
    if (object.kind === 'MysqlDatabase') versions.push(object as unknown as MysqlDatabase);
  });
  const [healthy, waiting, failed] = ['Current Healthy', 'InProgress Progressing', 'InProgress Degraded'];
  const expected: Readonly<Record<DatabaseReason, string>> = {
    Ready: healthy,
    Dropped: healthy,
    NotShared: waiting,
    PasswordMissing: waiting,
    Pending: waiting,
    Unavailable: waiting,
    NotChecked: waiting,
    NameTaken: failed,
    DropRefused: failed,
    DefinerMissing: failed,
    UserLocked: failed,
    QuotaExceeded: failed,
    SecretFailed: failed,
    Refused: failed,
  };
  for (const reason of Object.keys(expected) as DatabaseReason[]) {
    versions.length = 0;
    // Changing the spec creates a new generation of the MysqlDatabase, which still has the status of the
    // previous one.
    stage.cluster.applyAll([aDatabase('default/shop', { users: [{ name: reason.toLowerCase() }] })]);
    await writeStatus(versions[0] ?? assert.fail(), { reason, message: 'Why.' }, stage.ports, signal());
    assert.deepEqual(healthOf(versions), [waiting, expected[reason]], reason);
  }
});

test('Flux (kstatus) and Argo CD consider a MysqlSource healthy only while it is Ready, and degraded once it has stopped', {
  skip: requires('go', 'version'),
}, async () => {
  const healthOf = await healthCheck('MysqlSource');
  const source = {
    ...aSource(),
    metadata: { namespace: 'default', name: 'orders', generation: 1 },
  } as MysqlSource;
  const versions = (['Streaming', 'Asleep', 'SinkNotFound', 'LogPurged'] as const).map((reason) => ({
    ...source,
    status: sourceStatus(source, { reason, message: 'Why.' }, { sink: { url: '' } }, undefined, new Date()),
  }));
  assert.deepEqual(healthOf(versions), [
    'Current Healthy',
    'Current Healthy',
    'InProgress Progressing',
    'InProgress Degraded',
  ]);
});
