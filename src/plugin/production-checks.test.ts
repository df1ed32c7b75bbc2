import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { parseAllDocuments } from 'yaml';
import { NO_DEFAULT_CLASS } from '../api/missing-storage-class.ts';
import type { Mysql } from '../api/mysql.ts';
import { AGENT_CONTAINER, AGENT_TOKEN_VOLUME } from '../api/object-names-labels-and-ports.ts';
import type { ProductionFacts } from './production-check-inputs.ts';
import { exitStatusOf, runProductionChecks } from './production-checks.ts';

type Change = Partial<ProductionFacts>;

const read = (path: string): string => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');
const shipped = (path: string) => parseAllDocuments(read(`knative/${path}`)).map((each) => each.toJS());
const [policy, binding] = shipped('policy/member-agent.yaml');
const day = (number: number): string => `2026-12-0${number}T00:00:00Z`;
const backup = { store: { bucket: 'backups' }, verify: '0 5 * * 0', compareRows: true };
const lastVerified = { name: 'first', time: day(2), place: 'here' };
const resources = { limits: { cpu: '1', memory: '2Gi' } };
const sleep = { afterIdle: '30m' };
/** A time at which the test restore that was scheduled for Sunday the 6th is overdue. */
const late = { now: new Date(day(8)) };
const HEALTHY = { type: 'Ready', status: 'True', reason: 'Healthy' };
const protection = (status: string) => ({ conditions: [HEALTHY, { type: 'Protected', status }] });
const shop = (spec: object = {}, status: object = {}) => ({
  mysql: {
    metadata: { name: 'shop', generation: 2 },
    spec: { size: 3, resources: { limits: { cpu: 1, memory: '2Gi' } }, backup, ...spec },
    status: {
      observedGeneration: 2,
      bootstrap: {},
      ...protection('True'),
      backup: { lastVerified },
      ...status,
    },
  } as unknown as Mysql,
});
const failedOn = (number: number): Change =>
  shop({}, { backup: { lastVerified, lastFailedVerification: { time: day(number) } } });
const afterBackup = (good: object, spec: object = {}): Change =>
  shop(spec, { backup: { lastVerified, lastSuccessfulBackup: good } });
/**
 * Returns a Mysql whose status does not say in which bucket the last test restore ran, as earlier releases of
 * the operator wrote it. `newest` is the name of its newest backup.
 */
const withoutStore = (newest: string): Change =>
  shop(
    {},
    {
      backup: {
        lastVerified: { name: 'first', time: day(2) },
        lastSuccessfulBackup: { name: newest, place: 'here' },
      },
    },
  );
const STREAMING = { type: 'Ready', status: 'True' };
const withSource = (status: object) =>
  ({
    sources: [
      {
        metadata: { name: 'orders', generation: 1 },
        status: { observedGeneration: 1, conditions: [STREAMING], ...status },
      },
    ],
  }) as unknown as Change;
const agent = { name: AGENT_CONTAINER, volumeMounts: [{ name: AGENT_TOKEN_VOLUME, mountPath: '/' }] };
const onNodes = (...nodes: number[]) => ({
  members: nodes.map((node) => ({
    spec: { nodeName: `n${node}`, containers: [{ name: 'mysqld', resources }, agent] },
  })),
});
const inZones = (...zones: string[]) => ({
  nodes: zones.map((zone, node) => ({
    metadata: { name: `n${node}`, labels: { 'topology.kubernetes.io/zone': zone } },
  })),
});
const aDefaultClass = (name: string, reclaimPolicy: string, created: number) => ({
  metadata: {
    name,
    creationTimestamp: day(created),
    annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' },
  },
  provisioner: 'any',
  reclaimPolicy,
});

const READY: ProductionFacts = {
  ...shop(),
  now: new Date(day(4)),
  ...onNodes(0, 1, 2),
  ...inZones('a', 'b', 'c'),
  sources: [],
  classes: [aDefaultClass('kept', 'Retain', 1), aDefaultClass('plain', 'Delete', 2)],
  rules: shipped('monitoring/alerts.yaml'),
  policies: [policy],
  bindings: [binding],
};
const judged = (change: Change) => runProductionChecks({ ...READY, ...change }, (command) => command);
const forbidden = { unreadable: 'you may not' };
const storage = { storageClassName: 'kept' };
const sqlLayerKeys = { foreignKeys: { handledBy: 'SQL', childTables: ['app.c'] } };
const unstarted = { bootstrap: undefined };
const noDefault = { classes: [{ metadata: { name: 'kept' }, provisioner: 'any' }] };

const withConditions = (...conditions: object[]): Change =>
  shop({}, { conditions: [...conditions, { type: 'Protected', status: 'True' }] });
const inState = (reason: string): Change => withConditions({ type: 'Ready', status: 'False', reason });
const withEstimate = (estimate: object): Change =>
  shop(
    { backup: { ...backup, recoveryTimeObjective: '1h' } },
    { backup: { lastVerified, restoreEstimate: { seconds: 600, ...estimate } } },
  );
const UNAPPLIED =
  'unknown memory-limit, unknown requests, unknown backup, unknown restore, unknown compare-rows, unknown scratch-class, unknown compression';

const CASES: readonly (readonly [string, Change, string])[] = [
  ['everything in place', {}, ''],
  ['a recovery time objective that is kept', withEstimate({ basis: 'Verification' }), ''],
  ['an objective and assumed rates', withEstimate({ basis: 'Assumed' }), 'unknown recovery-time'],
  [
    'an objective that cannot be kept',
    withEstimate({ basis: 'Assumed', warning: 'Raise it.' }),
    'no recovery-time',
  ],
  ['no resources', shop({ resources: undefined }), 'no memory-limit, no requests'],
  ['only a memory limit', shop({ resources: { limits: { memory: '2Gi' } } }), 'no requests'],
  [
    'a CPU request of 0',
    shop({ resources: { limits: { cpu: 1, memory: '2Gi' }, requests: { cpu: '0m' } } }),
    'no requests',
  ],
  [
    'a member that awaits a restart',
    shop({}, { members: [{ state: 'ONLINE', awaitsRestart: ['AdminInterface'] }] }),
    'no restart',
  ],
  ['a member that does not answer', shop({}, { members: [{ state: 'Unanswering' }] }), 'unknown restart'],
  ['two members', shop({ size: 2 }), 'no nodes, no zones'],
  ['two of three members on one node', onNodes(0, 1, 1), 'no nodes, no zones'],
  ['two of four members on one node', { ...shop({ size: 4 }), ...onNodes(0, 1, 2, 2) }, 'no nodes, no zones'],
  ['two of five members on one node', { ...shop({ size: 5 }), ...onNodes(0, 1, 1, 2, 2) }, ''],
  ['two zones', inZones('a', 'b', 'a'), 'no zones'],
  ['a node without a zone', inZones('a', 'b'), 'unknown zones'],
  ['no running members', onNodes(), 'unknown nodes, unknown zones'],
  ['no backups', shop({ backup: undefined }), 'no backup, no restore, no compare-rows'],
  ['no compareRows', shop({ backup: { ...backup, compareRows: false } }), 'no compare-rows'],
  [
    'a verification that compared no rows',
    shop({}, { backup: { lastVerified, notCompared: { message: 'locked' } } }),
    'no compare-rows',
  ],
  ['no standing comparison', shop({ rowComparison: { timePercent: 0 } }), 'no equal-members'],
  [
    'a table that cannot be compared',
    shop({}, { rowComparison: { notCompared: 'app.t: it is locked' } }),
    'no equal-members',
  ],
  [
    'members that differ',
    shop({}, { rowComparison: { differences: [{ name: 'shop-1', tables: 'app.t' }] } }),
    'no equal-members',
  ],
  ["InnoDB's foreign keys", shop({}, { foreignKeys: { handledBy: 'InnoDB' } }), ''],
  ['foreign keys of the SQL layer', shop({}, sqlLayerKeys), 'no foreign-keys'],
  [
    'chosen foreign keys of the SQL layer',
    shop({ config: { 'skip-innodb-native-foreign-keys': true } }, sqlLayerKeys),
    '',
  ],
  ['no foreign key for the SQL layer to handle', shop({}, { foreignKeys: { handledBy: 'SQL' } }), ''],
  [
    'members that differ in their foreign keys',
    shop({}, { foreignKeys: { handledBy: 'Mixed' } }),
    'no foreign-keys',
  ],
  [
    "cascade triggers with InnoDB's foreign keys",
    shop({ config: { enable_cascade_triggers: 'ON' } }, { foreignKeys: { handledBy: 'InnoDB' } }),
    'no foreign-keys',
  ],
  [
    'no report on the foreign keys of 9.7',
    shop({}, { members: [{ state: 'ONLINE', version: '9.7.4' }] }),
    'unknown foreign-keys',
  ],
  ['Protected=False', shop({}, protection('False')), 'no backup'],
  ['Protected=Unknown', shop({}, protection('Unknown')), 'unknown backup'],
  ['a stale status', shop({}, { observedGeneration: 1 }), `unknown ready, ${UNAPPLIED}`],
  ...['Paused', 'Invalid', 'NameConflict'].map(
    (state) => [state, inState(state), `no ready, ${UNAPPLIED}`] as const,
  ),
  ['the state Joining', inState('Joining'), 'no ready'],
  [
    'a Ready condition of an earlier generation',
    withConditions({ ...HEALTHY, reason: 'Waking', observedGeneration: 1 }),
    'unknown ready',
  ],
  ['the state Asleep', withConditions({ ...HEALTHY, reason: 'Asleep' }), ''],
  ['backups that were never verified', shop({}, { backup: {} }), 'no restore'],
  ['a failed verification after the last good one', failedOn(3), 'no restore'],
  ['a failed verification before the last good one', failedOn(1), ''],
  ['a verification that may still run', { now: new Date(day(7)) }, ''],
  ['a missed verification', { ...late, ...afterBackup({ name: 'first' }) }, 'no restore'],
  ['a verification missed during sleep', { ...late, ...afterBackup({ name: 'first' }, { sleep }) }, ''],
  [
    'a verification missed during sleep and a newer backup',
    { ...late, ...afterBackup({ name: 'second' }, { sleep }) },
    'no restore',
  ],
  [
    'a verification missed during hibernation',
    { ...late, ...afterBackup({ name: 'first' }, { size: 0 }) },
    'no nodes, no zones',
  ],
  [
    'an invalid verification schedule',
    shop({ backup: { ...backup, verify: '99 * * * *' } }),
    'unknown restore',
  ],
  ['a verification in this store', afterBackup({ name: 'second', place: 'here' }), ''],
  ['a verification in an earlier store', afterBackup({ name: 'second', place: 'there' }), 'no restore'],
  ['a verification that names no store', withoutStore('second'), 'unknown restore'],
  ['a verification of the newest backup that names no store', withoutStore('first'), ''],
  [
    'Protected=True but an overdue backup',
    shop({}, { backup: { lastVerified, due: day(3) } }),
    'unknown backup',
  ],
  [
    'a pod that predates spec.resources',
    { members: [...onNodes(0, 1).members, { spec: { nodeName: 'n2', containers: [{ name: 'mysqld' }] } }] },
    'no memory-limit, no requests, no restart',
  ],
  [
    'a test restore that differs from the live data',
    shop({}, { backup: { lastVerified, difference: {} } }),
    'no restore',
  ],
  ['scratch volumes on a StorageClass that retains them', shop({ storage }), 'no scratch-class'],
  [
    'a separate StorageClass for scratch volumes',
    shop({ storage, backup: { ...backup, storage: { storageClassName: 'plain' } } }),
    '',
  ],
  ['sharing without limits', shop({ sharing: { namespaceSelector: {} } }), 'no sharing-limits'],
  [
    'sharing with one limit',
    shop({ sharing: { namespaces: ['a'], perNamespace: { maxDatabases: 1 } } }),
    'no sharing-limits',
  ],
  [
    'sharing with both limits',
    shop({ sharing: { namespaces: ['a'], perNamespace: { maxDatabases: 0, maxConnections: 9 } } }),
    '',
  ],
  [
    'binlog compression',
    shop({ config: { 'loose-binlog-transaction-compression': 'on' } }),
    'no compression',
  ],
  ['binlog compression turned off', shop({ config: { binlog_transaction_compression: 'OFF' } }), ''],
  [
    'binlog compression on a standalone member',
    shop({ size: 1, config: { binlog_transaction_compression: true } }, { bootstrap: { standalone: true } }),
    'no nodes, no zones',
  ],
  ['no StorageClass', { classes: [] }, 'no scratch-class'],
  ['a new Mysql', shop({}, unstarted), ''],
  [
    'a new Mysql without a default class',
    { ...shop({}, unstarted), ...noDefault },
    'no storage-class, no scratch-class',
  ],
  ['a new Mysql that names its StorageClass', { ...shop({ storage }, unstarted), ...noDefault }, ''],
  [
    'inherited claims that have no StorageClass',
    { ...shop({ storage }, { members: [{ state: 'NotReady', message: NO_DEFAULT_CLASS }] }), ...noDefault },
    'no storage-class, unknown restart',
  ],
  [
    'a new Mysql and no right to read StorageClasses',
    { ...shop({}, unstarted), classes: forbidden },
    'unknown storage-class, unknown scratch-class',
  ],
  [
    'only unrelated alert rules',
    { rules: [{ spec: { groups: [{ rules: [{ alert: 'Other' }] }] } }] },
    'no alerts',
  ],
  ['a source that streams', withSource({}), ''],
  [
    'a source that has stopped',
    withSource({ conditions: [{ type: 'Ready', status: 'False' }] }),
    'no sources',
  ],
  ['a source with a warning', withSource({ warnings: ['An entry matches no column.'] }), 'no sources'],
  [
    'a backfill that may not read',
    withSource({ conditions: [STREAMING, { type: 'Backfilled', reason: 'NotPermitted' }] }),
    'no sources',
  ],
  ['no right to list sources', { sources: forbidden }, 'unknown sources'],
  ['no admission policy', { policies: [] }, 'no admission-policy'],
  [
    'an admission policy binding that only warns',
    { bindings: [{ spec: { ...binding.spec, validationActions: ['Warn'] } }] },
    'no admission-policy',
  ],
  [
    'no right to read pods',
    { members: forbidden },
    'unknown memory-limit, unknown requests, unknown nodes, unknown zones, unknown restart',
  ],
  ['no right to read admission policy bindings', { bindings: forbidden }, 'unknown admission-policy'],
  [
    'rights in only one namespace',
    { nodes: forbidden, classes: forbidden, rules: forbidden, policies: forbidden },
    'unknown zones, unknown scratch-class, unknown alerts, unknown admission-policy',
  ],
];

for (const [name, change, expected] of CASES)
  test(`for a Mysql with ${name}, the plugin's production readiness checks give these results: ${expected || 'ok'}`, () => {
    const open = judged(change).filter(({ result }) => result !== 'ok');
    assert.equal(open.map(({ result, check }) => `${result} ${check}`).join(', '), expected);
    assert.ok(open.every(({ remedy }) => remedy));
  });

test('the production check exits with 0 when all is ok, 3 when a result is unknown, and 1 when any check fails', () => {
  assert.equal(exitStatusOf(judged({})), 0);
  assert.equal(exitStatusOf(judged({ nodes: forbidden })), 3);
  assert.equal(exitStatusOf(judged({ nodes: forbidden, rules: [] })), 1);
});

test('the first row of the production check names a user that cannot log in, and a refused change', () => {
  const drift = { type: 'Degraded', status: 'True', reason: 'AccountDrift', message: 'app is locked.' };
  assert.deepEqual(judged(withConditions(HEALTHY, drift))[0], {
    check: 'ready',
    result: 'no',
    message: 'Degraded (AccountDrift): app is locked.',
    remedy: 'See: kubectl mysql status shop',
  });
  const refused = { ...HEALTHY, status: 'False', message: 'A change is not applied.' };
  assert.equal(
    judged(withConditions(refused))[0]?.message,
    'Healthy, but not Ready: A change is not applied.',
  );
});

test('the production check tells running members on a cluster without nodes from members that wait for one', () => {
  const nodes = (change: Change) => judged(change).find(({ check }) => check === 'nodes')?.message;
  assert.equal(
    nodes({ members: [0, 1, 2].map(() => ({ status: { phase: 'Running' } })) }),
    'the members run, but this cluster has no nodes',
  );
  assert.equal(nodes(onNodes(0)), '1 of 3 members is on a node');
});

test('the production manifest and the remedy for members that share a zone both require three zones with minDomains', () => {
  const [, manifest = ''] = /```yaml\n(.*?)```/s.exec(read('docs/user/production.md')) ?? [];
  const [constraint] =
    parseAllDocuments(manifest)[0]?.toJS().spec.podTemplate.topologySpreadConstraints ?? [];
  assert.deepEqual([constraint.minDomains, constraint.whenUnsatisfiable], [3, 'DoNotSchedule']);
  const zones = judged(inZones('a', 'b', 'a')).find(({ check }) => check === 'zones');
  assert.match(JSON.stringify(zones), /minDomains: 3 .*stays Pending until it gets a new volume/);
});

test('the checklist in docs/user/production.md lists the same checks that the plugin runs', () => {
  const listed = read('docs/user/production.md').match(/(?<=^\| `)[a-z-]+(?=` \|)/gm);
  assert.deepEqual(
    listed,
    judged({}).map(({ check }) => check),
  );
});
