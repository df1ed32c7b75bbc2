import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { aConvergedStage, aStage, isWrite, REF, type Stage } from '../../test/support/stage.ts';
import { editObject } from '../../test/support/user-actions.ts';

/**
 * Returns a test cluster in which the agents may move the pods' role labels. `published` holds, by pod name,
 * what each agent reports about its ability to do so.
 */
async function aRoutedStage(published: Record<string, string | undefined> = {}) {
  const stage = await aStage();
  Object.assign(stage.ports.settings, { memberRouting: true });
  const { members } = stage.cluster;
  const report = members.report.bind(members);
  members.report = async (...args) =>
    (await report(...args)).map((one) => {
      if (!one.answered) return one;
      return { ...one, agent: { ...one.agent, routing: published[one.name] ?? '' } };
    });
  return stage;
}
const AGENT = 'db.mysql-agent';
const roleIn = ({ cluster: { api } }: Stage) =>
  api.find(api.kindOf('rbac.authorization.k8s.io/v1', 'Role'), REF.namespace, AGENT);
async function routingOf(stage: Stage) {
  await stage.converged();
  return stage.live('Mysql').status.routing;
}

describe('member routing', () => {
  test('a Mysql with two or more members gets a Role that lets its agents patch only the member pods', async () => {
    await using stage = await aRoutedStage();
    stage.apply({ size: 1 });
    assert.deepEqual([await routingOf(stage), roleIn(stage)], [undefined, undefined]);
    stage.apply({ size: 2 });
    await stage.converged();
    assert.deepEqual(roleIn(stage)?.rules, [
      { apiGroups: [''], resources: ['pods'], resourceNames: ['db-0', 'db-1'], verbs: ['get', 'patch'] },
      { apiGroups: ['example.com'], resources: ['mysqls'], resourceNames: ['db'], verbs: ['get'] },
    ]);
    stage.requests.length = 0;
    await stage.reconcile();
    assert.deepEqual([stage.requests.length, stage.requests.filter(isWrite)], [13, []]);
  });

  test('status.routing.mode is Member (agents relabel pods on failover) once every agent confirms that it can, and is not if one cannot or MEMBER_ROUTING is off', async () => {
    const published: Record<string, string | undefined> = { 'db-0': 'ok', 'db-1': 'ok' };
    await using stage = await aRoutedStage(published);
    stage.apply();
    assert.match((await routingOf(stage)).message, /^Not every member/);
    for (const said of ['ok', undefined]) {
      published['db-2'] = said;
      assert.deepEqual(await routingOf(stage), { mode: 'Member' });
    }
    published['db-2'] = 'has no token yet';
    assert.deepEqual(await routingOf(stage), { mode: 'Function', message: 'db-2 has no token yet.' });
    Object.assign(stage.ports.settings, { memberRouting: false });
    stage.requests.length = 0;
    assert.match((await routingOf(stage)).message, /^This installation does not let the members move/);
    assert.deepEqual(
      stage.requests.filter(({ path }) => path.includes(AGENT)),
      [],
    );
  });

  test('when an agent gets HTTP 401 from the API server, the reconciler empties the ServiceAccount token Secret to have it reissued, at most once in 15 minutes', async () => {
    const published: Record<string, string> = {};
    await using stage = await aRoutedStage(published);
    stage.apply();
    await stage.converged();
    const isEmptiedAfter = async (status: number) => {
      editObject(stage.cluster, 'v1', 'Secret', { ...REF, name: AGENT }, { data: { token: 'dG9rZW4=' } });
      published['db-1'] = `gets HTTP ${status} from the API server: see its log`;
      await stage.converged();
      return !stage.live('Secret', AGENT).data?.token;
    };
    assert.deepEqual(
      [await isEmptiedAfter(403), await isEmptiedAfter(401), await isEmptiedAfter(401)],
      [false, true, false],
    );
    stage.advance(900_000);
    assert.ok(await isEmptiedAfter(401));
  });

  test("a Mysql is Ready, and leaves relabelling to the reconciler, when the agents' ServiceAccount cannot be created", async () => {
    await using stage = await aRoutedStage();
    stage.intercept = (sent) =>
      isWrite(sent) && sent.path.includes('/serviceaccounts/') ? { status: 403 } : undefined;
    stage.apply();
    assert.match((await routingOf(stage)).message, /^There is no ServiceAccount db.mysql-agent/);
    assert.equal(stage.live('Mysql').status.conditions[0].status, 'True');
    assert.equal(stage.live('Secret', AGENT), undefined);
  });

  test("if somebody else's ServiceAccount has the name meant for the agents, the reconciler reports NameConflict and creates no token Secret for it", async () => {
    await using stage = await aRoutedStage();
    stage.cluster.applyYaml(`{ apiVersion: v1, kind: ServiceAccount, metadata: { name: ${AGENT} } }`);
    stage.apply();
    assert.equal((await stage.converged()).state, 'NameConflict');
    assert.equal(stage.live('Secret', AGENT), undefined);
  });
});

test("the reconcile that performs a switchover also updates the pods' role labels, on the new primary first and then on the old primary", async () => {
  await using stage = await aConvergedStage();
  const { members } = stage.cluster;
  const setPrimary = members.setPrimary.bind(members);
  // A real server responds only when the switchover is complete.
  members.setPrimary = (...args) => setPrimary(...args).then(() => stage.advance(1_000));
  stage.apply({ primary: 2 });
  await stage.reconcile();
  assert.deepEqual(
    stage.requests.filter(isWrite).flatMap(({ path }) => /pods\/(db-\d)/.exec(path)?.[1] ?? []),
    ['db-2', 'db-0'],
  );
  assert.equal(stage.live('Pod', 'db-2').metadata.labels['mysql.example.com/role'], 'primary');
});
