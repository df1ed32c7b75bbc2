import assert from 'node:assert/strict';
import { test } from 'node:test';
import { aCluster } from '../../../test/support/cluster.ts';
import type { MysqlSpec } from '../../api/mysql.ts';
import { selectorLabels } from '../../api/object-names-labels-and-ports.ts';
import { backupJob, verifyJob } from '../features/backup/desired-cronjobs.ts';
import { restoreJob } from '../features/backup/desired-restore.ts';

test("a backup's pod prefers nodes without a MySQL member, but its anti-affinity does not require one", () => {
  const backup = { store: { bucket: 'backups' } };
  const { mysql } = aCluster({ backup }).observed();
  const { affinity } = backupJob(mysql, backup, 'operator:1').spec?.jobTemplate.spec?.template.spec ?? {};
  const { preferredDuringSchedulingIgnoredDuringExecution: preferred, ...required } =
    affinity?.podAntiAffinity ?? {};
  assert.deepEqual(preferred?.[0]?.podAffinityTerm.labelSelector?.matchLabels, selectorLabels('db'));
  assert.deepEqual(required, {});
});

test('the mysqld of a restore Job gets the same memory limit as a member, because it opens as many tables', () => {
  const limitWith = (limits: Record<string, string>) => {
    const { mysql } = aCluster({ resources: { limits } }).observed();
    const [adopt] = restoreJob(mysql, {}, 'operator:1').spec?.template.spec?.containers ?? [];
    return adopt?.resources?.limits?.memory;
  };
  assert.equal(limitWith({ memory: '8Gi' }), '8Gi');
  assert.equal(limitWith({ cpu: '2' }), undefined);
});

test('the mysqld of a Job gets the time zone of the members, and none of their other environment variables and volumes', () => {
  const zone = { name: 'TZ', valueFrom: { configMapKeyRef: { name: 'site', key: 'zone' } } };
  const podTemplate = {
    env: [zone, { name: 'LD_PRELOAD', value: '/own/malloc.so' }],
    volumes: [
      { name: 'keys', hostPath: { path: '/etc/localtime' } },
      { name: 'own', emptyDir: {} },
    ],
    volumeMounts: [
      { name: 'keys', mountPath: '/etc/localtime' },
      { name: 'own', mountPath: '/usr/share/zoneinfo' },
    ],
  };
  const pod = restoreJob(aCluster({ podTemplate }).observed().mysql, {}, 'operator:1').spec?.template.spec;
  const { env = [], volumeMounts = [] } = pod?.containers[0] ?? {};
  assert.deepEqual(
    env.filter(({ name }) => ['TZ', 'LD_PRELOAD'].includes(name)),
    [zone],
  );
  assert.deepEqual(volumeMounts.at(-1), { name: 'zone-0', mountPath: '/etc/localtime' });
  assert.deepEqual(
    pod?.volumes?.filter(({ name }) => /^(zone-|keys|own)/.test(name)),
    [{ name: 'zone-0', hostPath: { path: '/etc/localtime' } }],
  );
});

test("when podTemplate sets TMPDIR, the mysqld of a Job keeps its temporary files on the Job's own volume", () => {
  const folderWith = (name: string): string | undefined => {
    const { mysql } = aCluster({ podTemplate: { env: [{ name, value: '/own' }] } }).observed();
    const [adopt] = restoreJob(mysql, {}, 'operator:1').spec?.template.spec?.containers ?? [];
    return adopt?.env?.find((one) => one.name === 'TMPDIR')?.value;
  };
  assert.equal(folderWith('TMPDIR'), '/var/lib/mysql/job');
  assert.equal(folderWith('OTHER'), undefined);
});

test('a restore and a seed have no deadline, and that of a backup or verification grows with its volume', () => {
  const backup = { store: { bucket: 'backups' } };
  const daysWith = (size: string): readonly number[] => {
    const { mysql } = aCluster({ backup, storage: { size } }).observed();
    return [backupJob, verifyJob].map(
      (build) =>
        (build(mysql, backup, 'operator:1').spec?.jobTemplate.spec?.activeDeadlineSeconds ?? 0) / 86_400,
    );
  };
  assert.deepEqual(daysWith('10Gi'), [1, 1]);
  assert.deepEqual(daysWith('3Ti'), [3, 13]);
  assert.equal(daysWith('64Ti')[0], 14);
  for (const spec of [{ restore: {} }, { follow: { host: 'old', credentialsSecret: 'old' } }]) {
    const job = restoreJob(aCluster(spec).observed().mysql, {}, 'operator:1');
    assert.equal(job.spec?.activeDeadlineSeconds, undefined);
  }
});

test("a backup's deadline leaves time for a clone whose speed is limited", () => {
  const backup = { store: { bucket: 'backups' }, cloneMiBPerSecond: 10 };
  const { mysql } = aCluster({ backup, storage: { size: '2Ti' } }).observed();
  assert.equal(
    backupJob(mysql, backup, 'operator:1').spec?.jobTemplate.spec?.activeDeadlineSeconds,
    5 * 86_400,
  );
});

test('the mysqld of a backup or verification requests the memory for the buffer pool that it gets', () => {
  const backup = { store: { bucket: 'backups' } };
  const sizesWith = (memory: string, size: string): readonly string[] => {
    const { mysql } = aCluster({ backup, resources: { limits: { memory } }, storage: { size } }).observed();
    return [backupJob, verifyJob].map((build) => {
      const steps = build(mysql, backup, 'operator:1').spec?.jobTemplate.spec?.template.spec?.initContainers;
      const { env, resources } = steps?.find(({ name }) => /clone|adopt/.test(name)) ?? {};
      return `${env?.find(({ name }) => name === 'MYSQL_POOL_MIB')?.value} in ${resources?.requests?.memory}`;
    });
  };
  assert.deepEqual(sizesWith('400Mi', '10Gi'), ['72 in 321Mi', '72 in 400Mi']);
  assert.deepEqual(sizesWith('2Gi', '10Gi'), ['128 in 384Mi', '896 in 1348Mi']);
  assert.deepEqual(sizesWith('64Gi', '10Gi'), ['4096 in 4848Mi', '10240 in 11860Mi']);
  assert.deepEqual(sizesWith('64Gi', '2Ti'), ['4096 in 4848Mi', '32640 in 37060Mi']);
});

test('a restore goes on from an earlier download after a change of its resources, but not of its target or of the Mysql', () => {
  const idOf = (uid: string, spec: Partial<MysqlSpec>): string | undefined => {
    const { mysql } = aCluster({ restore: {}, ...spec }).observed();
    const job = restoreJob({ ...mysql, metadata: { ...mysql.metadata, uid } }, {}, 'operator:1');
    const fetch = job.spec?.template.spec?.initContainers?.find(({ name }) => name === 'fetch');
    return fetch?.env?.find(({ name }) => name === 'RESTORE_ID')?.value;
  };
  assert.equal(idOf('a', { resources: { limits: { memory: '8Gi' } } }), idOf('a', {}));
  assert.notEqual(idOf('a', { restore: { backup: 'other' } }), idOf('a', {}));
  assert.notEqual(idOf('b', {}), idOf('a', {}));
});

test("without a memory limit in the spec, a verification fits a LimitRange's default limit of 512Mi, and sizes its buffer pool from that limit", () => {
  const backup = { store: { bucket: 'backups' } };
  const { mysql } = aCluster({ backup, resources: { requests: { memory: '512Mi' } } }).observed();
  const { initContainers } =
    verifyJob(mysql, backup, 'operator:1').spec?.jobTemplate.spec?.template.spec ?? {};
  const { env, resources } = initContainers?.find(({ name }) => name === 'adopt') ?? {};
  assert.equal(resources?.requests?.memory, '384Mi');
  assert.ok(env?.every(({ name }) => name !== 'MYSQL_POOL_MIB'));
});
