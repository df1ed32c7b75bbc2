import assert from 'node:assert/strict';
import { test } from 'node:test';
import { aMysql } from '../../../test/support/settings.ts';
import type { Mysql } from '../../api/mysql.ts';
import type { UndoRequest } from '../../api/undo.ts';
import { type JobWork, undoJob } from './build-job.ts';

const mysql = aMysql({ size: 2, backup: { store: { bucket: 'backups' } } });
const request = { gtids: 'a:5', excluded: [{ database: 'shop', table: '$(HOME)$$' }] };
const RESTORE: JobWork = { job: 'restore', why: 'of $(HOME)' };
const jobOf = (of: Mysql, asked: UndoRequest = request, isDryRun = false, work: JobWork = RESTORE) =>
  undoJob(of, [], { image: 'operator:1' }, asked, { isDryRun, work });

test('the Job of an undo runs its program beside a private server, with the request, the members, the bucket and their certificate', () => {
  const { backoffLimit, podFailurePolicy, template } = jobOf(mysql).spec ?? assert.fail();
  const [undo, server] = template.spec?.containers ?? [];
  assert.deepEqual(
    [undo?.command?.at(-1), server?.command?.at(-1)],
    ['undo', '/etc/mysql-operator/serve.sh'],
  );
  assert.deepEqual([backoffLimit, podFailurePolicy?.rules[0]?.action], [0, 'Ignore']);
  const env = Object.fromEntries(undo?.env?.map(({ name, value }) => [name, value]) ?? []);
  assert.doesNotMatch(`${env.UNDO_REQUEST}`, /\$/);
  assert.deepEqual(
    [JSON.parse(`${env.UNDO_REQUEST}`), env.DONORS, env.PRIMARY, env.STORE_BUCKET],
    [request, 'db-0.db-nodes.shop.svc:3306,db-1.db-nodes.shop.svc:3306', 'db.shop.svc:3306', 'backups'],
  );
  assert.equal(env.UNDO_RESTORE_REASON, 'of $$(HOME)');
  assert.ok(undo?.volumeMounts?.some(({ name }) => name === 'trust'));
});

test('the name of the Job of an undo depends only on the request, differs for a dry run, and fits a label', () => {
  const long = { ...mysql, metadata: { ...mysql.metadata, name: 'x'.repeat(40) } };
  const [name, again, other, dry] = [
    jobOf(long),
    jobOf(long),
    jobOf(long, { ...request, excluded: [] }),
    jobOf(long, request, true),
  ].map(({ metadata }) => metadata.name);
  assert.equal(name, again);
  assert.equal(new Set([name, other, dry]).size, 3);
  for (const one of [name, dry]) assert.match(`${one}`, /^[a-z\d-]{1,63}$/);
});

test("the scratch volume of an undo that restores has the size of a verification's, plus twice that of the data", () => {
  const sizeFor = (dataBytes?: number) =>
    jobOf({ ...mysql, status: { backup: { lastSuccessfulBackup: { dataBytes } } } } as Mysql).spec?.template
      .spec?.volumes?.[0]?.ephemeral?.volumeClaimTemplate?.spec.resources?.requests?.storage;
  assert.deepEqual([sizeFor(3 * 2 ** 30), sizeFor()], ['16Gi', '20Gi']);
});

test('the Job that reads the log has the name of the one that restores, and a volume that does not grow with the data', () => {
  const large = {
    ...mysql,
    spec: { ...mysql.spec, storage: { ...mysql.spec.storage, size: '2Ti' } },
  } as Mysql;
  const described = (work: JobWork) => {
    const { metadata, spec } = jobOf(large, request, false, work);
    const { containers: [undo] = [], volumes: [data] = [] } = spec?.template.spec ?? {};
    const env = Object.fromEntries(undo?.env?.map(({ name, value }) => [name, value]) ?? []);
    const size = data?.ephemeral?.volumeClaimTemplate?.spec.resources?.requests?.storage;
    return [
      metadata.name,
      undo?.command?.at(-1),
      size,
      Number(env.UNDO_VOLUME_BYTES) / 2 ** 30,
      env.UNDO_RESTORABLE_FROM,
    ];
  };
  const { name } = jobOf(large).metadata;
  assert.deepEqual(described({ job: 'log' }), [name, 'undo-log', '4Gi', 4, 'never']);
  assert.deepEqual(described({ job: 'log', volumeBytes: 6.5 * 2 ** 30 }), [
    name,
    'undo-log',
    '7Gi',
    7,
    'never',
  ]);
});

test('the Job of an undo is deleted with its Mysql', () => {
  assert.deepEqual(
    jobOf(mysql).metadata.ownerReferences?.map(({ uid }) => uid),
    [mysql.metadata.uid],
  );
});
