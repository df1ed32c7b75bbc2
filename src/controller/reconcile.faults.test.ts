/**
 * Tests that a Mysql reports Kubernetes API writes that are refused, and still converges when reconciles
 * crash, time out or run concurrently.
 */
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { aConvergedStage, aStage, isWrite, REF, type Stage } from '../../test/support/stage.ts';
import { reconcile } from './reconcile.ts';

describe('a write that is refused for good', () => {
  const refusing = (stage: Stage, message: () => string) => {
    stage.intercept = (sent) =>
      isWrite(sent) && sent.path.includes('/poddisruptionbudgets')
        ? { status: 403, body: { message: message() } }
        : undefined;
  };

  test("an API write that a quota refuses is reported in the status and in one Event, and the reconcile's other writes go on", async () => {
    await using stage = await aStage();
    refusing(stage, () => 'exceeded quota: budgets');
    stage.apply();
    const result = await stage.converged();
    assert.deepEqual([result.state, result.failure?.name], ['Healthy', 'Permanent']);
    const [ready, , , degraded] = stage.live('Mysql').status.conditions;
    assert.deepEqual([ready.status, ready.reason], ['False', 'Healthy']);
    assert.match(degraded.message, /exceeded quota: budgets/);
    const { api } = stage.cluster;
    const events = api.list(api.kindOf('v1', 'Event'), REF.namespace);
    assert.equal(events.filter(({ reason }) => reason === 'Refused').length, 1);
  });

  test('a repeatedly refused API write causes no new status update when the error messages differ only in their request id', async () => {
    await using stage = await aConvergedStage();
    let requests = 0;
    refusing(stage, () => {
      requests += 1;
      return `denied, request 00000000-0000-4000-8000-${`${requests}`.padStart(12, '0')}`;
    });
    const { api } = stage.cluster;
    api.delete(api.kindOf('policy/v1', 'PodDisruptionBudget'), REF.namespace, 'db');
    assert.ok((await stage.reconcile()).writes > 0);
    for (let reconciles = 0; reconciles < 3; reconciles += 1)
      assert.equal((await stage.reconcile()).writes, 0);
    assert.equal(requests, 4);
  });

  test('the Ready condition returns to True once the API server accepts a write that it had refused', async () => {
    await using stage = await aConvergedStage();
    refusing(stage, () => 'not today');
    const { api } = stage.cluster;
    api.delete(api.kindOf('policy/v1', 'PodDisruptionBudget'), REF.namespace, 'db');
    await stage.reconcile();
    assert.equal(stage.live('Mysql').status.conditions[0].status, 'False');
    stage.intercept = undefined;
    await stage.converged();
    assert.equal(stage.live('Mysql').status.conditions[0].status, 'True');
  });
});

describe('a cluster ends as it should after', () => {
  async function undisturbed(): Promise<string[]> {
    await using stage = await aConvergedStage();
    return stage.objects();
  }

  test('a new Mysql converges to the same objects no matter at which API write the reconciler crashes', async () => {
    const expected = await undisturbed();
    let death = 0;
    for (let reached = true; reached && death < 100;) {
      death += 1;
      await using stage = await aStage();
      stage.apply();
      let writes = 0;
      let dead = false;
      stage.intercept = (sent) => {
        if (isWrite(sent)) writes += 1;
        dead ||= writes === death;
        return dead ? 'drop' : undefined;
      };
      for (let reconciles = 0; reconciles < 100 && !dead && (await stage.reconcile()).again; reconciles += 1)
        stage.advance(500);
      reached = dead;
      stage.intercept = undefined;
      stage.cluster.settle();
      assert.equal((await stage.converged()).state, 'Healthy', `write ${death}`);
      assert.deepEqual(stage.objects(), expected, `write ${death}`);
      assert.deepEqual(stage.cluster.model.violations, []);
    }
    assert.ok(death > 20, `only ${death} writes`);
  });

  test('a new Mysql converges to the usual objects when two reconciles always run concurrently', async () => {
    await using stage = await aStage();
    stage.apply();
    for (let rounds = 0; rounds < 30; rounds += 1) {
      await Promise.all([stage.reconcile(), stage.reconcile()]);
      stage.advance(500);
    }
    assert.equal((await stage.converged()).state, 'Healthy');
    assert.deepEqual(stage.objects(), await undisturbed());
    assert.deepEqual(stage.cluster.model.violations, []);
  });

  test('a reconcile that times out fails as retryable, and later reconciles make the Mysql Healthy', async () => {
    await using stage = await aStage();
    stage.apply();
    const over = new AbortController();
    stage.intercept = (sent) => {
      if (isWrite(sent) && sent.path.endsWith('/services/db-nodes')) over.abort();
      return undefined;
    };
    const result = await reconcile(REF, stage.ports, over.signal);
    assert.equal(result.failure?.name, 'Retryable');
    stage.intercept = undefined;
    assert.equal((await stage.converged()).state, 'Healthy');
  });
});
