/**
 * Tests how the reconciler handles a Job whose pod is stuck in Terminating on a lost node. The test cluster
 * has no nodes, so the tests fake the API server's list responses.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { aCluster, NOW, secondsAgo, settings } from '../../test/support/cluster.ts';
import { aRun } from '../../test/support/jobs.ts';
import { doubtOf } from '../../test/support/resync-reason.ts';
import { aConvergedStage, REF, signal } from '../../test/support/stage.ts';
import type { MysqlSpec } from '../api/mysql.ts';
import { jobSelector, LABEL } from '../api/object-names-labels-and-ports.ts';
import type { Cluster } from '../kubernetes/client-interface.ts';
import { decide } from './decide/decide.ts';
import type { JobKind } from './desired/job-step-types.ts';
import { factsOf } from './facts/facts.ts';
import { runningPods } from './facts/finished-job-outcomes.ts';
import { restoreJob } from './features/backup/desired-restore.ts';
import { findStalledJobs } from './observe/find-stalled-jobs.ts';

const backup = { store: { bucket: 'backups' } };
const withoutEvents = { events: async () => [] } as unknown as Cluster;
const PAST_DEADLINE = [{ type: 'FailureTarget', status: 'True' }];

/** Returns a Job's deleted pod that still runs `seconds` after the end of its grace period. */
function lostPod(job: Exclude<JobKind, 'history' | 'undo'>, seconds: number) {
  const { metadata } = aRun({ job, ended: 1, owner: 'job' });
  return { metadata: { ...metadata, deletionTimestamp: secondsAgo(seconds) }, status: { phase: 'Running' } };
}

async function outcome(
  kind: Exclude<JobKind, 'history' | 'undo'>,
  seconds: number,
  conditions: typeof PAST_DEADLINE = [],
  spec: Partial<MysqlSpec> = {},
) {
  const observed = aCluster({ backup, ...spec })
    .online()
    .observed();
  const job = {
    ...restoreJob(observed.mysql, {}, 'operator:1'),
    metadata: { namespace: 'shop', name: 'run', uid: 'job', resourceVersion: '1' },
    status: { startTime: secondsAgo(9_000), conditions },
  };
  const pods = [lostPod(kind, seconds)];
  const idle = await findStalledJobs([job], pods, withoutEvents, NOW, signal());
  const facts = factsOf({ ...observed, jobs: { ...observed.jobs, pods, idle } });
  return {
    message: facts.pendingJobs[0]?.message ?? '',
    isDeleted: decide(facts, settings).actions.some(
      (one) => one.do === 'delete' && one.target.name === 'run',
    ),
  };
}

for (const kind of ['backup', 'verify'] as const)
  test(`a ${kind} Job whose pod is stuck terminating on a lost node is deleted after five minutes, unless the Mysql is paused`, async () => {
    assert.equal((await outcome(kind, 290)).isDeleted, false);
    assert.equal((await outcome(kind, 310)).isDeleted, true);
    assert.equal((await outcome(kind, 310, PAST_DEADLINE)).isDeleted, true);
    assert.equal((await outcome(kind, 310, [], { paused: true })).isDeleted, false);
  });

test('a restore Job whose pod is stuck terminating on a lost node is reported but never deleted, even past its deadline', async () => {
  for (const conditions of [[], PAST_DEADLINE]) {
    const { message, isDeleted } = await outcome('restore', 8_000, conditions);
    assert.match(message, /cannot replace its pod/);
    assert.equal(isDeleted, false);
  }
});

test('a terminating backup pod does not count as a running backup', () => {
  assert.deepEqual(runningPods([lostPod('backup', 60)], 'backup'), []);
});

test("the periodic resync triggers a reconcile when a Job's pod has been stuck in Terminating for five minutes, and no longer does so an hour later", async () => {
  await using stage = await aConvergedStage({ size: 1 });
  const pod = lostPod('verify', 0);
  const metadata = {
    ...pod.metadata,
    namespace: REF.namespace,
    labels: { ...jobSelector(REF.name), [LABEL.job]: 'verify' },
    deletionTimestamp: stage.ports.clock().toISOString(),
  };
  const doubtAfter = (minutes: number) => {
    stage.advance(minutes * 60_000);
    return doubtOf(stage, undefined, [{ ...pod, metadata }]);
  };
  assert.deepEqual([doubtAfter(5), doubtAfter(60)], ['the pod of a Job does not end', undefined]);
});
