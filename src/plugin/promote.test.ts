import assert from 'node:assert/strict';
import { beforeEach, mock, test } from 'node:test';
import { requestId } from '../api/consent-annotations.ts';
import type { Mysql } from '../api/mysql.ts';
import { ANNOTATION } from '../api/object-names-labels-and-ports.ts';
import { promote } from './promote.ts';
import { obstacleInComparison, obstacleInState } from './promote-obstacles.ts';

const ID = '0123456789ab';
const HELD = {
  state: 'Different',
  id: ID,
  differenceCount: 12,
  differences: [{ kind: 'table', name: 'app.t', detail: 'its rows differ' }],
};

function aMysql(
  reason: string,
  follow: object,
  more: { degraded?: boolean; annotations?: object } = {},
): Mysql {
  const conditions = [
    { type: 'Ready', reason, message: 'The message.' },
    { type: 'Degraded', status: more.degraded ? 'True' : 'False' },
    { type: 'Available', reason: reason === 'Healthy' ? 'PrimaryWritable' : 'ReadOnly' },
  ];
  return {
    metadata: { name: 'db', generation: 2, annotations: more.annotations },
    spec: { size: 1, follow: { host: 'old', promote: true } },
    status: { observedGeneration: 2, primary: 'db-0', conditions, follow },
  } as unknown as Mysql;
}

/** Returns a fake kubectl that serves the Mysql `before` until it is patched, and then `after`. */
function aCluster(before: Mysql, after = before) {
  const patches: unknown[] = [];
  return {
    patches,
    typed: (command: string) => `${command} -n shop`,
    json: async <Value>() => (patches.length > 0 ? after : before) as Value,
    text: async (args: readonly string[]) => `${patches.push(JSON.parse(args.at(-1) ?? ''))}`,
  };
}

beforeEach(() => void mock.method(console, 'error', () => undefined));

test('`kubectl mysql promote` fails when the follower differs from its source, and prints the differences and the command to accept them', async () => {
  await assert.rejects(
    promote(aCluster(aMysql('Following', {}), aMysql('Promoting', { comparison: HELD })), 'db'),
    /table app\.t: its rows differ\n {2}and 11 more.*kubectl mysql promote db --accept 0123456789ab -n shop$/s,
  );
});

test("`kubectl mysql promote --accept` accepts a follower's differences from its source only with the ID that the status gives them, and puts that ID in an annotation", async () => {
  const promoted = aMysql('Healthy', { promotedAt: 'now', comparison: { ...HELD, state: 'Accepted' } });
  const cluster = aCluster(aMysql('Promoting', { comparison: HELD }), promoted);
  for (const accept of ['ba9876543210', ''])
    await assert.rejects(promote(cluster, 'db', { accept }), /does not name/);
  assert.match(await promote(cluster, 'db', { accept: ID }), /is promoted.*table app\.t and 11 more/);
  assert.deepEqual(cluster.patches, [
    {
      metadata: { annotations: { [ANNOTATION.acceptDifferences]: ID } },
      spec: { follow: { promote: true } },
    },
  ]);
});

test('`kubectl mysql promote --accept` appends "@2" to the ID in its annotation when the operator has already ignored that ID, so that it counts as a new request', async () => {
  const annotation = ANNOTATION.acceptDifferences;
  const held = aMysql('Promoting', { comparison: HELD }, { annotations: { [annotation]: ID } });
  const id = requestId(annotation, ID);
  const requests = { present: [{ annotation, id, state: 'Ignored' as const, since: '' }], used: [id] };
  const cluster = aCluster(
    { ...held, status: { ...held.status, requests } },
    aMysql('Healthy', { promotedAt: 'now' }),
  );
  await promote(cluster, 'db', { accept: ID });
  assert.match(JSON.stringify(cluster.patches), new RegExp(`"${ID}@2"`));
});

test('`kubectl mysql promote --writers-stopped` accepts only a whole number of seconds from 1 to 3600', async () => {
  const cluster = aCluster(aMysql('Following', {}), aMysql('Healthy', { promotedAt: 'now' }));
  for (const writersStopped of ['', '0', '1e1', '10s', '3601'])
    await assert.rejects(promote(cluster, 'db', { writersStopped }), /takes seconds/);
  await promote(cluster, 'db', { writersStopped: '10' });
  assert.deepEqual(cluster.patches, [{ spec: { follow: { promote: true, writersStoppedSeconds: 10 } } }]);
});

test('`kubectl mysql promote` clears the --accept and --writers-stopped values left from an earlier attempt, but keeps them while that promotion is still pending', async () => {
  const patchesFor = async (isPending: boolean, options = {}) => {
    const mysql = aMysql(
      'Following',
      {},
      { annotations: { [ANNOTATION.acceptDifferences]: 'not-compared' } },
    );
    const follow = { host: 'old', credentialsSecret: 'old', promote: isPending, writersStoppedSeconds: 10 };
    const cluster = aCluster(
      { ...mysql, spec: { ...mysql.spec, follow } },
      aMysql('Healthy', { promotedAt: 'now' }),
    );
    await promote(cluster, 'db', options);
    return cluster.patches;
  };
  const patchWith = (accepted: string | null, writersStoppedSeconds: number | null) => ({
    metadata: { annotations: { [ANNOTATION.acceptDifferences]: accepted } },
    spec: { follow: { promote: true, writersStoppedSeconds } },
  });
  assert.deepEqual(await patchesFor(false), [patchWith(null, null)]);
  assert.deepEqual(await patchesFor(false, { accept: 'not-compared', writersStopped: '5' }), [
    patchWith('not-compared', 5),
  ]);
  assert.deepEqual(await patchesFor(true), [{ spec: { follow: { promote: true } } }]);
});

test("when differences from the source block `kubectl mysql promote --writers-stopped`, the plugin warns the user to call off the promotion before restarting the application's writers", () => {
  const held = aMysql('Promoting', { comparison: HELD });
  const follow = { host: 'old', credentialsSecret: 'old', promote: true, writersStoppedSeconds: 10 };
  const stopped = { ...held, spec: { ...held.spec, follow } };
  assert.match(obstacleInComparison(stopped, String) ?? '', /Before you start any writer again/);
});

test('`kubectl mysql promote` fails without patching the Mysql when the follower is in a state that waiting cannot fix', async () => {
  for (const [mysql, words] of [
    [aMysql('FollowBroken', { recovery: 'NewCopy' }), /needs a new copy.*The message/],
    [aMysql('FollowBroken', { recovery: 'Manual' }), /does not replicate/],
    [aMysql('Restoring', {}, { degraded: true }), /has no copy.*logs job\/db-restore/s],
    [aMysql('Invalid', {}), /cannot be promoted/],
  ] as const) {
    const cluster = aCluster(mysql);
    await assert.rejects(promote(cluster, 'db'), words);
    assert.deepEqual(cluster.patches, []);
  }
});

test('`kubectl mysql promote` fails when the agent is too old to compare the data, or when the promotion is called off', async () => {
  const following = aMysql('Following', {});
  const old = aMysql('Promoting', { comparison: { state: 'Unsupported' } });
  await assert.rejects(promote(aCluster(following, old), 'db'), /rollout restart.*--accept not-compared/s);
  const calledOff = {
    ...following,
    spec: { ...following.spec, follow: { host: 'old', credentialsSecret: 'old' } },
  };
  await assert.rejects(promote(aCluster(following, calledOff), 'db'), /was called off/);
});

test('`kubectl mysql promote` keeps waiting through transient states, and while the status does not reflect the latest spec or annotation', () => {
  const outdated = aMysql('Invalid', { comparison: HELD });
  for (const mysql of [
    aMysql('Restoring', {}),
    aMysql('FollowBroken', { recovery: 'Automatic' }),
    aMysql(
      'FollowBroken',
      { recovery: 'NewCopy' },
      { annotations: { [ANNOTATION.acceptDataLoss]: 'source' } },
    ),
    aMysql('Promoting', { comparison: { ...HELD, state: 'Comparing' } }),
    aMysql('Promoting', { comparison: HELD }, { annotations: { [ANNOTATION.acceptDifferences]: ID } }),
    { ...outdated, metadata: { ...outdated.metadata, generation: 3 } },
  ])
    assert.equal(obstacleInState(mysql, String) ?? obstacleInComparison(mysql, String), undefined);
});

test('`kubectl mysql promote` still waits for a comparison after a week', async (t) => {
  const comparing = aMysql('Promoting', { comparison: { state: 'Comparing', percent: 50 } });
  const replies = [comparing, comparing, aMysql('Healthy', { promotedAt: 'now' })];
  let now = 0;
  t.mock.method(performance, 'now', () => now);
  async function json<Value>(): Promise<Value> {
    now += 7 * 86_400_000;
    return replies.shift() as Value;
  }
  assert.match(await promote({ ...aCluster(comparing), json }, 'db'), /is promoted/);
});
