import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { aCluster, type ClusterBuilder, settings, steps, uuidOf } from '../../../../test/support/cluster.ts';
import { ANNOTATION } from '../../../api/object-names-labels-and-ports.ts';
import {
  type AgentEvidence,
  type ComparisonVerdict,
  comparisonRequest,
} from '../../../mysql/agent-protocol/unlogged-writes-codecs.ts';
import type { SuccessfulReport } from '../../../mysql/members-interface.ts';
import { decide } from '../../decide/decide.ts';
import { configDigest } from '../../desired/config-digest.ts';
import { factsOf } from '../../facts/facts.ts';
import { statusOf } from '../../report/status.ts';

interface Says {
  /** The evidence that the reconciler reads directly from the server. */
  readonly read?: SuccessfulReport['unlogged'];
  /**
   * The evidence that the agent publishes. Null stands for an agent of an earlier release, which publishes
   * none.
   */
  readonly agent?: AgentEvidence | null;
  readonly report?: { readonly id: string | undefined; readonly verdict: ComparisonVerdict };
  readonly skips?: boolean;
  readonly blocker?: SuccessfulReport['blocker'];
}

const SET = { marks: { set: '1' } };
const EQUAL = { different: [] };
const DIFFERENT = { different: [{ uuid: uuidOf(2), count: 7, tables: ['app.t'] }] };
const ACCEPTED = { [ANNOTATION.acceptUnloggedWrites]: 'true' };
const OLD = { agent: null };

const reconcile = (cluster: ClusterBuilder, ...says: readonly Says[]) => reconcileAt(0, cluster, ...says);

function reconcileAt(minutes: number, cluster: ClusterBuilder, ...says: readonly Says[]) {
  const observed = cluster.observed();
  const reports = observed.reports.map((one, ordinal) => {
    const { read = { marks: {} }, agent = { marks: {} }, report, skips, blocker } = says[ordinal] ?? {};
    const texts = {
      config: `${configDigest(observed.mysql.spec)} applied`,
      unlogged: agent ? JSON.stringify(agent) : '',
      member_comparison: report ? JSON.stringify(report) : '',
    };
    const running = skips ? { replica_exec_mode: 'IDEMPOTENT' } : {};
    return {
      ...one,
      ...(blocker && { blocker }),
      unlogged: read,
      agent: texts,
      settings: { running, persisted: {}, binlog: undefined },
    };
  });
  const facts = factsOf({ ...observed, reports, at: new Date(observed.at.getTime() + 60_000 * minutes) });
  const decision = decide(facts, settings);
  const status = statusOf(facts, decision, []);
  cluster.status({ unloggedWrites: status.unloggedWrites ?? {}, settings: status.settings ?? {} });
  const request = comparisonRequest.read(status.unloggedWrites?.request ?? '');
  const moves = steps(decision).filter((step) => /setPrimary|delete Pod|leave/.test(step));
  return { ...decision, status, request, id: request?.id, moves };
}
const switching = () => aCluster({ primary: 1 }).online();

describe('a sign of unlogged writes', () => {
  test('holds a switchover, a rollout and a scale-down before any agent has noticed it', () => {
    const planned = () => [
      switching(),
      aCluster().online().pod(0, { outdated: true }),
      aCluster().online().spec({ size: 1 }),
    ];
    for (const cluster of planned()) assert.equal(reconcile(cluster).moves.length, 1);
    for (const cluster of planned()) {
      const { state, moves } = reconcile(cluster, {}, { read: SET });
      assert.deepEqual([state, moves], ['Comparing', []]);
    }
  });

  test('stays when the server has forgotten it, and counts once', () => {
    const cluster = switching();
    const { id } = reconcile(cluster, { read: SET });
    assert.equal(reconcile(cluster).state, 'Comparing');
    assert.equal(reconcile(cluster, { read: SET, report: { id, verdict: EQUAL } }).moves.length, 1);
    assert.equal(reconcile(cluster, { read: SET }).state, 'SwitchingOver');
  });

  test('is not disproved by a comparison from before the next one', () => {
    const cluster = switching();
    const { id } = reconcile(cluster, { read: SET });
    const later = { marks: { set: '2' } };
    assert.equal(reconcile(cluster, { read: later, report: { id, verdict: EQUAL } }).state, 'Comparing');
  });

  test('leads to no comparison while a session has the log off, or a member is away', () => {
    for (const open of ['client', 'local'] as const) {
      const { request, message } = reconcile(switching(), { read: { ...SET, open } });
      assert.equal(request, undefined);
      assert.match(message, /once no session on db-0 has/);
    }
    const { state, request } = reconcile(switching().silent(2), { read: SET });
    assert.deepEqual([state, request], ['Joining', undefined]);
  });

  test('is not disproved while a member may have a newer one', () => {
    const cluster = switching();
    const { id } = reconcile(cluster, { read: SET });
    assert.equal(reconcile(cluster, { report: { id, verdict: EQUAL } }, { read: 'late' }).state, 'Comparing');
  });

  test('names the way on where the primary is alone, or cannot write', () => {
    const alone = reconcile(aCluster({ size: 1 }).online().replicas(2).withoutPod(1), { read: SET });
    assert.match(alone.message, /No other member is ONLINE.*accept-unlogged-writes/);
    const { state, message, moves } = reconcile(switching(), { read: SET, blocker: 'DiskFull' });
    assert.deepEqual([state, moves], ['NotWritable', []]);
    assert.match(message, /switchovers, rollouts and scaling wait.*accept-unlogged-writes/);
  });

  test('is also the end of a setting that skips writes', () => {
    const cluster = aCluster().online();
    assert.equal(reconcile(cluster, {}, { skips: true }).state, 'Unsafe');
    assert.match(reconcile(cluster).message, /let a member skip writes.*db-0 compares/);
  });

  test('is also the end of a setting that kept writes out of the log, although the user has let the primary move', () => {
    const cluster = aCluster()
      .online()
      .annotated(ACCEPTED)
      .status({ settings: { membersMayDiffer: 'binlog_ignore_db' } });
    const { id } = reconcile(cluster);
    assert.match(reconcile(cluster).message, /a setting kept writes out of it.*db-0 compares/);
    assert.equal(reconcile(cluster, { report: { id, verdict: DIFFERENT } }).state, 'TablesDiffer');
  });

  test('is not what the scripts of this or an earlier release do', () => {
    const read = { marks: { setSession: '1' }, open: 'local' } as const;
    for (const agent of [null, { marks: {} }]) {
      const { state, status } = reconcile(aCluster().online(), { read, agent });
      assert.deepEqual([state, status.unloggedWrites], ['Healthy', undefined]);
    }
    assert.equal(
      reconcile(aCluster().online(), { read, agent: { marks: {}, hasOwnSpelling: true } }).state,
      'Comparing',
    );
  });
});

describe('a client that keeps setting sql_log_bin', () => {
  const setAt = (minutes: number) => ({ read: { marks: { set: `${minutes}` } } });
  /**
   * Reconciles with a new indicator at each of these minutes. Every requested comparison finds the members
   * equal.
   */
  const signsAt = (cluster: ClusterBuilder, minutes: readonly number[]) =>
    minutes.map((minute) => {
      const { id } = reconcileAt(minute, cluster, setAt(minute));
      return { ...reconcileAt(minute, cluster, { ...setAt(minute), report: { id, verdict: EQUAL } }), id };
    });
  const every = (minutes: number) => Array.from({ length: 20 }, (_, at) => at * minutes);

  test('causes five comparisons, of which the last does not vouch for later writes', () => {
    for (const minutes of [1, 15, 60]) {
      const results = signsAt(switching(), every(minutes));
      assert.equal(new Set(results.map(({ id }) => id)).size, 5);
      for (const { state, message, moves, transitional } of results.slice(4)) {
        assert.deepEqual([state, moves, transitional], ['Unsafe', [], false]);
        assert.match(message, /keep coming.*write ON.*accept-unlogged-writes/);
      }
    }
  });

  test('is not a load with many threads, nor one every night', () => {
    for (const minutes of [0.1, 1_440])
      assert.equal(signsAt(aCluster().online(), every(minutes)).at(-1)?.state, 'Healthy');
  });

  test('is one that voids each comparison, however rarely', () => {
    const cluster = aCluster().online();
    const states = every(180).map((minute) => reconcileAt(minute, cluster, setAt(minute)).state);
    assert.deepEqual(states.slice(3, 5), ['Comparing', 'Unsafe']);
  });

  test('changes the status once a minute, and restarts no comparison by its sessions', () => {
    const cluster = aCluster().online();
    const last = signsAt(cluster, every(1)).at(-1);
    const open = { read: { marks: { set: 'later' }, open: 'client' } } as const;
    const soon = reconcileAt(19.5, cluster, { read: { marks: open.read.marks } });
    assert.deepEqual(soon.status.unloggedWrites, last?.status.unloggedWrites);
    assert.equal(reconcileAt(20, cluster, open).id, last?.id);
  });

  test('hides no difference, and holds nothing while the user accepts it', () => {
    const cluster = switching();
    const id = signsAt(cluster, every(1)).at(-1)?.id;
    const unknown = { report: { id, verdict: { ...EQUAL, unknown: 'locked' } } };
    const accepted = reconcileAt(19, cluster.annotated(ACCEPTED), unknown);
    assert.deepEqual([accepted.moves.length, accepted.id], [1, id]);
    const { status } = reconcileAt(19, cluster, { report: { id, verdict: DIFFERENT } });
    assert.equal(status.unloggedWrites?.differences?.[0]?.name, 'db-2');
  });

  test('is followed by a new comparison once it has stopped', () => {
    const cluster = aCluster().online();
    const earlier = { report: { id: signsAt(cluster, every(1)).at(-1)?.id, verdict: EQUAL } };
    assert.equal(reconcileAt(28, cluster, earlier).state, 'Unsafe');
    const { state, id } = reconcileAt(29, cluster, earlier);
    assert.equal(state, 'Comparing');
    assert.equal(reconcileAt(29, cluster, { report: { id, verdict: EQUAL } }).state, 'Healthy');
  });
});

test('no planned change begins before the signs are read, unless the user says so', () => {
  assert.deepEqual(reconcile(switching(), { read: 'late' }).moves, []);
  assert.equal(reconcile(switching().annotated(ACCEPTED), { read: 'late' }).moves.length, 1);
  assert.equal(reconcile(aCluster().online(), { read: 'late' }).state, 'Healthy');
});

test('full digests are named, and the Mysql stays Healthy', () => {
  const { state, message } = reconcile(aCluster().online(), { read: { marks: {}, isIncomplete: true } });
  assert.equal(state, 'Healthy');
  assert.match(message, /digests of db-0 are full or off/);
});

test('a difference stays until a complete comparison disproves it, whatever is accepted', () => {
  const cluster = aCluster().online();
  const { id } = reconcile(cluster, { read: SET });
  const { message } = reconcile(cluster, { report: { id, verdict: DIFFERENT } });
  assert.match(message, /db-2 differs from db-0 in app\.t and 6 more\..*rebuild: db-2\.$/);
  cluster.annotated(ACCEPTED);
  assert.equal(reconcile(cluster).state, 'TablesDiffer');
  assert.equal(
    reconcile(cluster, { report: { id, verdict: { ...EQUAL, unknown: 'locked' } } }).state,
    'TablesDiffer',
  );
  assert.equal(reconcile(cluster, { report: { id, verdict: EQUAL } }).state, 'Healthy');
});

describe('members that cannot be compared', () => {
  test('say so, and go on once the user accepts that', () => {
    const cluster = switching();
    const report = {
      id: reconcile(cluster, { read: SET }).id,
      verdict: { ...EQUAL, unknown: 'app.t: locked' },
    };
    const { state, message } = reconcile(cluster, { report });
    assert.equal(state, 'Unsafe');
    assert.match(message, /\(app\.t: locked\).*accept-unlogged-writes/);
    const accepted = reconcile(cluster.annotated(ACCEPTED), { report });
    assert.deepEqual([accepted.moves.length, accepted.status.unloggedWrites?.signs], [1, undefined]);
  });

  test('have a secondary compare where the primary is of an earlier release', () => {
    assert.equal(reconcile(switching(), { ...OLD, read: SET }, OLD).request?.by, 'db-2');
  });

  test('get a new agent by the rollout of a secondary, but keep their primary', () => {
    const cluster = aCluster().online().pod(0, { outdated: true }).pod(2, { outdated: true });
    const says = [{ ...OLD, read: SET }, OLD, OLD];
    assert.deepEqual(reconcile(cluster, ...says).moves, ['delete Pod/db-2']);
    const { state, moves } = reconcile(cluster.pod(2, { outdated: false }), ...says);
    assert.deepEqual([state, moves], ['Unsafe', []]);
  });
});
