import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { aProtectedStage, condition, STORE, until, write } from '../../test/support/protected.ts';
import { doubtOf } from '../../test/support/resync-reason.ts';
import { aConvergedStage, aStage, isWrite, REF, type Stage } from '../../test/support/stage.ts';
import { deleteObject } from '../../test/support/user-actions.ts';
import { agentStatusOf } from '../api/agent-image-annotations.ts';
import { agentContainerOf } from '../api/find-agent-container.ts';
import { ANNOTATION } from '../api/object-names-labels-and-ports.ts';
import { endpointsOf } from '../dev/fakes/kubernetes/index.ts';
import type { Texts } from '../mysql/agent-protocol/agent-published-values.ts';

const MINUTE = 60_000;
const OLD = 'operator:1';
const NEW = 'operator:2';
const UNPULLABLE = 'operator:missing';
const CRASHING = 'operator:crash';

const podsOf = ({ cluster: { api } }: Stage) =>
  api.list(api.kindOf('v1', 'Pod')).filter((pod) => agentContainerOf(pod.spec as never));
const imagesOf = (stage: Stage) => podsOf(stage).map((pod) => agentContainerOf(pod.spec as never)?.image);
const uidsOf = (stage: Stage) => podsOf(stage).map((pod) => (pod.metadata as { uid: string }).uid);
const readersOf = ({ cluster }: Stage) => endpointsOf(cluster.api, REF.namespace, 'db-read');
const publishesUnready = (stage: Stage) =>
  stage.live('Service', 'db-read').spec.publishNotReadyAddresses === true;
const warningsOf = ({ cluster: { api } }: Stage) =>
  api.list(api.kindOf('v1', 'Event')).flatMap(({ type, reason }) => (type === 'Warning' ? [reason] : []));

/**
 * Simulates an operator upgrade: a second later, a new reconciler process with the given image takes over.
 */
function install(stage: Stage, image: string) {
  stage.advance(1_000);
  const process = { ownImage: async () => image, operator: { startedAt: stage.ports.clock(), build: image } };
  Object.assign(stage.ports, process);
  return process;
}

/** Lets a new operator version take over the Mysql, and has the old version run the next reconciles. */
async function switchToSupersededOperator(stage: Stage) {
  const earlier = install(stage, OLD);
  install(stage, NEW);
  await stage.reconcile();
  Object.assign(stage.ports, earlier);
}

/** Records each replacement of an agent, and the fewest endpoints that the read Service has from then on. */
function watch(stage: Stage) {
  const seen = { replaced: [] as string[], at: [] as number[], fewestReaders: Number.POSITIVE_INFINITY };
  const { cluster } = stage.ports;
  const setImage = cluster.setImage.bind(cluster);
  cluster.setImage = async (pod, patch, signal) => {
    assert.ok(isPublishedSince < stage.ports.clock().getTime(), 'the read Service goes first');
    await setImage(pod, patch, signal);
    seen.replaced.push(pod.name);
    seen.at.push(stage.ports.clock().getTime());
  };
  let isPublishedSince = Number.POSITIVE_INFINITY;
  stage.cluster.api.onChange(() => {
    seen.fewestReaders = Math.min(seen.fewestReaders, readersOf(stage).length);
    isPublishedSince = publishesUnready(stage)
      ? Math.min(isPublishedSince, stage.ports.clock().getTime())
      : Number.POSITIVE_INFINITY;
  });
  return seen;
}

/**
 * Reconciles every four seconds until a reconcile neither writes nor requeues. Returns the successive states
 * of the Mysql.
 */
async function rollOut(stage: Stage) {
  const states: string[] = [];
  for (let reconciles = 0; reconciles < 100; reconciles += 1) {
    const { state, again, writes, failure } = await stage.reconcile();
    assert.ifError(failure);
    if (states.at(-1) !== state) states.push(state);
    if (!again && writes === 0) return states;
    stage.advance(4_000);
  }
  return assert.fail('it does not converge');
}

/** Makes the given pod's agent report no status to the reconciler for as long as it runs the given image. */
function silence(stage: Stage, pod: string, image: string) {
  const { members } = stage.cluster;
  const report = members.report.bind(members);
  members.report = async (...args) =>
    (await report(...args)).map((one) =>
      one.name === pod && agentContainerOf(stage.live('Pod', pod).spec)?.image === image
        ? { ...one, agent: {} }
        : one,
    );
}

/** Falsifies the agent status that the reconciler reads from each member, by passing it through `shown`. */
function showPublished(stage: Stage, shown: (published: Texts, pod: string) => Texts) {
  const { members } = stage.cluster;
  const report = members.report.bind(members);
  members.report = async (...args) =>
    (await report(...args)).map((one) =>
      one.answered ? { ...one, agent: shown(one.agent ?? {}, one.name) } : one,
    );
}

const withFullVolume = (stage: Stage, name: string) =>
  showPublished(stage, (published, pod) =>
    pod === name && published.blocker ? { ...published, blocker: 'DiskFull' } : published,
  );

describe('an upgrade of the operator', () => {
  for (const [spec, order] of [
    [{ size: 3, primary: 2 }, ['db-1', 'db-0', 'db-2']],
    [{ size: 1 }, ['db-0']],
  ] as const)
    test(`an operator upgrade replaces the agent containers of a Mysql of size ${spec.size} in place, one at a time and the primary's last`, async () => {
      await using stage = await aConvergedStage(spec);
      const uids = uidsOf(stage);
      const readers = readersOf(stage);
      const seen = watch(stage);
      install(stage, NEW);
      assert.equal(doubtOf(stage, NEW), 'the operator was upgraded');

      // The Mysql is RollingOut at first, because the new agent image changes the pod template.
      assert.deepEqual(await rollOut(stage), ['RollingOut', 'Healthy']);
      assert.deepEqual(seen.replaced, order);
      assert.ok(seen.at.slice(1).every((at, index) => at - (seen.at[index] ?? 0) >= 10_000));
      assert.deepEqual(new Set(imagesOf(stage)), new Set([NEW]));
      assert.deepEqual([uidsOf(stage), seen.fewestReaders], [uids, readers.length]);
      assert.deepEqual(
        [publishesUnready(stage), warningsOf(stage), doubtOf(stage, NEW)],
        [false, [], undefined],
      );

      stage.requests.length = 0;
      install(stage, NEW);
      await stage.reconcile();
      assert.deepEqual(stage.requests.filter(isWrite), []);
    });

  test('while agents are being replaced, the Progressing condition names the pod and the periodic resync triggers a reconcile', async () => {
    await using stage = await aConvergedStage();
    install(stage, NEW);
    await until(stage, () => imagesOf(stage).includes(NEW));
    assert.partialDeepStrictEqual(condition(stage, 'Progressing'), {
      status: 'True',
      reason: 'ReplacingAgents',
      message: 'Replacing the agent of db-2.',
    });
    assert.equal(doubtOf(stage, NEW), 'something is under way');
  });

  for (const [image, cause] of [
    [UNPULLABLE, /^The agent of db-\d cannot pull the image operator:missing\./],
    [CRASHING, /^The agent of db-\d crashes with exit code 1 \(Error\)\./],
  ] as const)
    for (const size of [1, 3])
      test(`an operator upgrade to the broken image ${image} stops after one agent of a Mysql of size ${size}, and an upgrade to a good image repairs that agent first`, async () => {
        await using stage = await aConvergedStage({ size });
        const uids = uidsOf(stage);
        const readers = readersOf(stage);
        const seen = watch(stage);
        const first = `db-${size - 1}`;
        install(stage, image);
        assert.deepEqual((await rollOut(stage)).slice(-2), ['Healthy', 'AgentFailing']);
        stage.advance(10 * MINUTE);
        assert.deepEqual(await rollOut(stage), ['AgentFailing']);
        assert.deepEqual([seen.replaced, warningsOf(stage)], [[first], ['AgentFailing']]);
        assert.match(condition(stage, 'Degraded')?.message ?? '', cause);
        assert.equal(condition(stage, 'Available')?.status, 'True');

        install(stage, NEW);
        assert.equal((await rollOut(stage)).at(-1), 'Healthy');
        assert.deepEqual(seen.replaced, size === 1 ? [first, first] : [first, first, 'db-1', 'db-0']);
        assert.deepEqual(
          [uidsOf(stage), seen.fewestReaders, publishesUnready(stage)],
          [uids, readers.length, false],
        );
      });

  test('an operator upgrade replaces no further agent while the replaced agent runs but publishes no status', async () => {
    await using stage = await aConvergedStage();
    silence(stage, 'db-2', NEW);
    install(stage, NEW);
    await until(stage, () => imagesOf(stage).includes(NEW));
    stage.advance(MINUTE);
    await stage.reconcile();
    assert.deepEqual(imagesOf(stage), [OLD, OLD, NEW]);
    assert.equal(condition(stage, 'Progressing')?.message, 'Waiting for the agent of db-2 to come up.');
  });

  test('an operator upgrade replaces all agents, a minute apart, when performance_schema is off and their status cannot be read', async () => {
    await using stage = await aConvergedStage();
    showPublished(stage, () => ({}));
    const seen = watch(stage);
    install(stage, NEW);
    await rollOut(stage);
    assert.deepEqual([imagesOf(stage), publishesUnready(stage)], [[NEW, NEW, NEW], false]);
    assert.ok(seen.at.slice(1).every((at, index) => at - (seen.at[index] ?? 0) >= MINUTE));
  });

  test('an operator upgrade replaces no agent while the volume of a member is full', async () => {
    await using stage = await aConvergedStage();
    withFullVolume(stage, 'db-2');
    install(stage, NEW);
    assert.deepEqual((await rollOut(stage)).slice(-1), ['StorageDegraded']);
    assert.deepEqual(imagesOf(stage), [OLD, OLD, OLD]);
  });

  test('an operator upgrade replaces no agent of a paused Mysql, not even a crashing agent', async () => {
    await using stage = await aConvergedStage();
    install(stage, CRASHING);
    await rollOut(stage);
    stage.apply({ paused: true });
    install(stage, NEW);
    assert.deepEqual(await rollOut(stage), ['Paused']);
    assert.deepEqual([imagesOf(stage), publishesUnready(stage)], [[OLD, OLD, CRASHING], true]);
  });

  test('an operator upgrade replaces no agent while a member is unresponsive', async () => {
    await using stage = await aConvergedStage();
    stage.server(1).hangs = true;
    install(stage, NEW);
    for (let reconciles = 0; reconciles < 5; reconciles += 1) await stage.reconcile();
    assert.deepEqual([imagesOf(stage), publishesUnready(stage)], [[OLD, OLD, OLD], false]);
  });

  test('while two operator versions run side by side, each agent is updated once instead of flapping, and if only the older version remains, the agents return to its image', async () => {
    await using stage = await aConvergedStage();
    const earlier = install(stage, OLD);
    const later = install(stage, NEW);
    const seen = watch(stage);
    for (let round = 0; round < 6; round += 1) {
      Object.assign(stage.ports, round % 2 ? earlier : later);
      for (let reconciles = 0; reconciles < 5; reconciles += 1) {
        await stage.reconcile();
        stage.advance(4_000);
      }
    }
    Object.assign(stage.ports, later);
    await rollOut(stage);
    assert.deepEqual(
      [seen.replaced, imagesOf(stage)],
      [
        ['db-2', 'db-1', 'db-0'],
        [NEW, NEW, NEW],
      ],
    );

    stage.advance(5 * MINUTE);
    Object.assign(stage.ports, earlier);
    await rollOut(stage);
    assert.deepEqual(imagesOf(stage), [OLD, OLD, OLD]);
  });

  test('an operator that a later version has superseded stops its requeues, instead of overwriting the pod template again and again', async () => {
    await using stage = await aConvergedStage();
    await switchToSupersededOperator(stage);
    const { writes, again } = await stage.reconcile();
    assert.ok(writes > 0, 'the earlier operator has put its template back');
    assert.equal(again, false);
  });

  test('a superseded operator goes on with its requeues while the group needs repair', async () => {
    await using stage = await aConvergedStage();
    await switchToSupersededOperator(stage);
    deleteObject(stage.cluster, 'v1', 'Pod', { ...REF, name: 'db-1' });
    assert.equal((await stage.reconcile()).again, true);
  });

  test('the replacement of agents finishes when an admission webhook rewrites their image to a mirror', async () => {
    await using stage = await aConvergedStage();
    const { cluster } = stage.ports;
    const setImage = cluster.setImage.bind(cluster);
    cluster.setImage = (pod, patch, signal) =>
      setImage(pod, { ...patch, image: `mirror/${patch.image}` }, signal);
    install(stage, NEW);
    await rollOut(stage);
    assert.deepEqual(
      [new Set(imagesOf(stage)), doubtOf(stage, NEW)],
      [new Set([`mirror/${NEW}`]), undefined],
    );
  });

  test('an agent whose image an admission webhook rewrote at pod creation is not replaced', async () => {
    await using stage = await aStage();
    const { api } = stage.cluster;
    const create = api.create.bind(api);
    api.create = (kind, namespace, object, options) => {
      const mirrored = JSON.stringify(object).replaceAll(`"image":"${OLD}"`, `"image":"mirror/${OLD}"`);
      return create(kind, namespace, kind.kind === 'Pod' ? JSON.parse(mirrored) : object, options);
    };
    stage.apply();
    await stage.converged();
    await rollOut(stage);
    assert.deepEqual([new Set(imagesOf(stage)), doubtOf(stage)], [new Set([`mirror/${OLD}`]), undefined]);
  });

  test('an operator upgrade does not wake a sleeping Mysql, whose members get the new agent image when a client wakes it', async () => {
    await using stage = await aConvergedStage({ sleep: { afterIdle: '1m' } });
    stage.advance(MINUTE);
    await stage.converged();
    install(stage, NEW);
    assert.deepEqual([await rollOut(stage), podsOf(stage)], [['Asleep'], []]);
    const client = stage.cluster.clients.connect(REF, 'app', undefined, 'db');
    await until(stage, () => client.state === 'served');
    await rollOut(stage);
    assert.deepEqual(imagesOf(stage), [NEW, NEW, NEW]);
  });
});

describe('members whose agents fail from the start', () => {
  async function withoutAgents(spec: Parameters<Stage['apply']>[0] = {}) {
    const stage = await aStage();
    install(stage, UNPULLABLE);
    stage.apply(spec);
    assert.equal((await stage.converged()).state, 'AgentFailing');
    return stage;
  }

  test('members whose agent image cannot be pulled still bootstrap, serve and fail over, and a good operator image repairs the agents without replacing the pods', async () => {
    await using stage = await withoutAgents();
    assert.deepEqual([Boolean(write(stage)), readersOf(stage).length], [true, 2]);
    deleteObject(stage.cluster, 'v1', 'Pod', { ...REF, name: 'db-0' });
    assert.equal((await stage.converged()).state, 'AgentFailing');
    assert.deepEqual([Boolean(write(stage)), readersOf(stage).length], [true, 2]);

    const uids = uidsOf(stage);
    install(stage, NEW);
    assert.equal((await stage.converged()).state, 'Healthy');
    assert.deepEqual([uidsOf(stage), imagesOf(stage)], [uids, [NEW, NEW, NEW]]);
  });

  test('a spec.config change replaces no pod while the agents, which must check the change first, have never started', async () => {
    await using stage = await withoutAgents();
    const uids = uidsOf(stage);
    stage.apply({ config: { max_connections: 500 } });
    assert.deepEqual([(await stage.converged()).state, uidsOf(stage)], ['AgentFailing', uids]);
  });

  test('when mysqld hangs in a pod that is Pending only because its agent cannot start, the status reports an outage rather than a member that is starting', async () => {
    await using stage = await withoutAgents({ size: 1 });
    stage.server(0).hangs = true;
    await stage.reconcile();
    stage.advance(10 * MINUTE);
    assert.match((await stage.reconcile()).message, /If db-0 will not come back/);
  });

  test('an idle Mysql does not fall asleep while its agents are failing', async () => {
    await using stage = await withoutAgents({ sleep: { afterIdle: '1m' } });
    stage.advance(10 * MINUTE);
    assert.equal((await stage.converged()).state, 'AgentFailing');
    assert.deepEqual(stage.live('Mysql').status.sleep, { keptAwakeBy: ['it is AgentFailing'] });
  });
});

test('a change of spec.config restarts no member while an agent has not published its status yet', async () => {
  await using stage = await aConvergedStage();
  const uids = uidsOf(stage);
  silence(stage, 'db-2', OLD);
  stage.apply({ config: { max_connections: 500 } });
  for (let reconciles = 0; reconciles < 4; reconciles += 1) {
    await stage.reconcile();
    stage.advance(10_000);
  }
  assert.deepEqual(uidsOf(stage), uids);
  assert.equal(condition(stage, 'Ready')?.message, 'Waiting for db-2 to apply spec.config.');
});

test("the Available condition keeps reporting the primary's full volume while its agent is being replaced", async () => {
  await using stage = await aConvergedStage({ size: 1 });
  withFullVolume(stage, 'db-0');
  assert.equal((await stage.converged()).state, 'NotWritable');
  const { api } = stage.cluster;
  const patch = { spec: { containers: [{ name: 'mysqld-agent', image: NEW }] } };
  const replacement = { image: NEW, at: stage.ports.clock(), previousImage: OLD, previousContainer: 'a' };
  const metadata = { annotations: { [ANNOTATION.agentReplaced]: JSON.stringify(replacement) } };
  api.patch(
    api.kindOf('v1', 'Pod'),
    REF.namespace,
    'db-0',
    'strategic',
    { metadata, ...patch },
    { manager: 'kubectl' },
  );
  stage.cluster.settle();
  showPublished(stage, () => ({}));
  await stage.reconcile();
  assert.partialDeepStrictEqual(condition(stage, 'Available'), { status: 'False', reason: 'DiskFull' });
});

test('after a single crash of an agent, the Mysql goes from AgentFailing back to Healthy through requeued reconciles, with no outside event', async () => {
  await using stage = await aConvergedStage({ size: 1 });
  const { cluster } = stage.ports;
  const list = cluster.list.bind(cluster);
  const now = stage.ports.clock().toISOString();
  const crashed = {
    state: { running: { startedAt: now } },
    lastState: { terminated: { exitCode: 137, startedAt: now, finishedAt: now } },
  };
  cluster.list = async (...args) => {
    const found = await list(...args);
    for (const pod of args[0] === 'Pod' ? found : [])
      Object.assign(agentStatusOf(pod as never) ?? {}, crashed);
    return found;
  };
  assert.deepEqual(await rollOut(stage), ['AgentFailing', 'Healthy']);
});

test('a rolling update stops at the first new pod whose agent fails', async () => {
  await using stage = await aConvergedStage();
  install(stage, CRASHING);
  stage.apply({ podTemplate: { labels: { team: 'shop' } } });
  assert.equal((await stage.converged()).state, 'AgentFailing');
  assert.deepEqual(imagesOf(stage), [OLD, OLD, CRASHING]);
});

test('when a sleeping Mysql wakes with crashing agents, the read Service points at the members again within a minute', async () => {
  await using stage = await aConvergedStage({ sleep: { afterIdle: '1m' } });
  stage.advance(MINUTE);
  await stage.converged();
  install(stage, CRASHING);
  stage.cluster.api.patch(
    stage.cluster.api.kindOf('apps/v1', 'StatefulSet'),
    REF.namespace,
    REF.name,
    'strategic',
    { spec: { template: { spec: { containers: [{ name: 'mysqld-agent', image: CRASHING }] } } } },
    { manager: 'kubectl' },
  );
  const start = stage.ports.clock().getTime();
  const client = stage.cluster.clients.connect(REF, 'app', undefined, 'db-read');
  await until(stage, () => !('mysql.example.com/doorbell' in stage.live('Service', 'db-read').spec.selector));
  assert.ok(stage.ports.clock().getTime() - start < MINUTE);
  assert.deepEqual([client.state, readersOf(stage).length], ['served', 2]);
});

test('the Protected condition is Unknown while the agent that triggers binlog archiving is crashing', async () => {
  await using stage = await aProtectedStage({ size: 1, backup: { store: STORE } });
  install(stage, CRASHING);
  await rollOut(stage);
  assert.partialDeepStrictEqual(condition(stage, 'Protected'), { status: 'Unknown', reason: 'NotCompared' });
  write(stage);
  await stage.reconcile();
  assert.ok(stage.live('Mysql').status.backup.behindSince, 'so the resync calls the archiver');
});
