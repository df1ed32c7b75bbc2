import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { stillHeld } from '../../test/support/garbage.ts';
import { aConvergedStage, isWrite, REF, type Stage, signal } from '../../test/support/stage.ts';
import { LABEL } from '../api/object-names-labels-and-ports.ts';
import { ObjectCache } from './observe/object-cache.ts';
import { reconcile } from './reconcile.ts';

/** Simulates one reconciler process with its own object cache. */
function processOf(stage: Stage) {
  const ports = { ...stage.ports, cache: new ObjectCache() };
  return async () => {
    stage.requests.length = 0;
    const result = await reconcile(REF, ports, signal());
    stage.cluster.settle();
    const reads = stage.requests.filter((sent) => !isWrite(sent)).length;
    return { ...result, reads };
  };
}

/** Returns a test cluster on which the primary was killed and one reconcile has run since. */
async function aFailover() {
  const stage = await aConvergedStage({}, { usesSockets: true });
  const reconcile = processOf(stage);
  stage.cluster.model.kill(stage.server(0));
  assert.equal((await reconcile()).reads, 9);
  return { stage, reconcile };
}

describe('reconciles that follow a change', () => {
  test('during a failover, each reconcile after the first uses cached objects, reads only the Mysql and its pods from the API server, and still labels the new primary', async () => {
    const { stage, reconcile } = await aFailover();
    await using _ = stage;
    assert.equal((await reconcile()).reads, 2);
    // The group elects a new primary after 6.5 s.
    stage.advance(7_000);
    assert.equal((await reconcile()).reads, 2);
    const primaries = [0, 1, 2].filter(
      (ordinal) => stage.live('Pod', `db-${ordinal}`).metadata.labels[LABEL.role] === 'primary',
    );
    assert.equal(primaries.length, 1);
    assert.notEqual(primaries[0], 0);
  });

  test('a reconcile bypasses the object cache when the spec has changed', async () => {
    const { stage, reconcile } = await aFailover();
    await using _ = stage;
    stage.apply({ config: { max_connections: '500' } });
    const { reads, writes } = await reconcile();
    assert.equal(reads, 9);
    assert.ok(writes > 0);
    assert.equal((await reconcile()).reads, 9, 'what was read is no longer so');
  });

  test('a reconcile rereads all cached objects from the API server before it bootstraps a group', async () => {
    const { stage, reconcile } = await aFailover();
    await using _ = stage;
    stage.advance(3_000);
    // With all members down, the reconciler must record a bootstrap member and then start a group.
    for (const ordinal of [0, 1, 2]) stage.cluster.model.leave(stage.server(ordinal));
    await reconcile();
    const { reads } = await reconcile();
    assert.ok(reads >= 2 + 9, `${reads} reads`);
    assert.ok(
      [0, 1, 2].some((ordinal) => stage.server(ordinal).view),
      'a group was started',
    );
  });

  test('a reconcile that has reread the cached objects queries the members again if their reports then contradict each other', async (t) => {
    const { stage, reconcile } = await aFailover();
    await using _ = stage;
    stage.advance(7_000);
    const { members } = stage.ports;
    const report = members.report.bind(members);
    let observations = 0;
    t.mock.method(members, 'report', async (...args: Parameters<typeof report>) => {
      observations += 1;
      const now = await report(...args);
      // First db-0 seems to be in another group. Making it leave needs objects that are not from the cache.
      if (observations === 1)
        return now.map((one, ordinal) => (ordinal === 0 ? { ...one, state: 'ONLINE', viewId: '0:1' } : one));
      // The view then changes while the members are queried.
      return observations === 2 ? now.map((one, ordinal) => ({ ...one, viewId: `1:${ordinal}` })) : now;
    });
    const { state, reads } = await reconcile();
    assert.deepEqual([state, observations, reads], ['Joining', 3, 2 + 9 + 9]);
  });

  test('a reconcile bypasses the object cache when another reconciler process has written the status', async () => {
    const { stage, reconcile } = await aFailover();
    await using _ = stage;
    const another = processOf(stage);
    stage.advance(7_000);
    assert.ok((await another()).writes > 0);
    assert.equal((await reconcile()).reads, 9);
  });

  test('the last reconcile of a failover bypasses the object cache, and so recreates a Service that was deleted while the cache was in use', async () => {
    const { stage, reconcile } = await aFailover();
    await using _ = stage;
    stage.advance(7_000);
    let last = await reconcile();
    const { api } = stage.cluster;
    api.delete(api.kindOf('v1', 'Service'), REF.namespace, 'db-read');
    for (; last.again; last = await reconcile()) stage.advance(500);
    assert.equal(last.state, 'Healthy');
    assert.ok(stage.live('Service', 'db-read'));
  });

  test('while the reconciler polls the MySQL servers for the end of a failover, the Kubernetes objects that it has read can be garbage-collected', async () => {
    const { stage, reconcile } = await aFailover();
    await using _ = stage;
    const { cluster } = stage.ports;
    const read: WeakRef<object>[] = [];
    const get = cluster.get.bind(cluster);
    const list = cluster.list.bind(cluster);
    const noted = <Read>(answer: Read): Read => {
      for (const object of [answer].flat()) if (object) read.push(new WeakRef(object));
      return answer;
    };
    cluster.get = (...args) => get(...args).then(noted);
    cluster.list = (...args) => list(...args).then(noted);
    const { pollForChanges = assert.fail('it does not wait for the members alone') } = await reconcile();
    assert.ok(read.length > 3);
    assert.deepEqual(await stillHeld(read), []);
    assert.equal(await pollForChanges(signal()), false);
  });

  test('nothing is cached for a converged Mysql, so each reconcile reads all its objects from the API server', async () => {
    await using stage = await aConvergedStage();
    const reconcile = processOf(stage);
    assert.equal((await reconcile()).reads, 9);
    assert.equal((await reconcile()).reads, 9);
  });
});
