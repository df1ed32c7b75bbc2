/** Tests the writes, status and Events that follow from the agents' volume usage and the claims' state. */
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { PersistentVolumeClaimStatus } from 'kubernetes-types/core/v1.d.ts';
import { aCluster, secondsAgo, settings } from '../../test/support/cluster.ts';
import type { MysqlSpec, MysqlStatus } from '../api/mysql.ts';
import { decide } from './decide/decide.ts';
import { planObjectChanges } from './desired/plan-changes.ts';
import { factsOf } from './facts/facts.ts';
import { kubernetesEventsOf } from './report/kubernetes-events.ts';
import { statusOf } from './report/status.ts';

const GIB = 2 ** 30;

interface Volume {
  /** The used percentage of the volume. If absent, the agent publishes no usage. */
  readonly used?: number;
  readonly held?: string;
  /** The requested size in GiB. `capacity` defaults to it, and `measured` defaults to `capacity`. */
  readonly request?: number;
  readonly capacity?: number;
  readonly measured?: number;
  readonly status?: PersistentVolumeClaimStatus;
}

/** Decides once for a cluster of two members. A third volume belongs to a member that was scaled down. */
function decideOnce(
  volumes: readonly Volume[],
  storage: MysqlSpec['storage'] = {},
  reported?: MysqlStatus['storage'],
) {
  const base = aCluster({ size: 2, storage: { size: '10Gi', ...storage } })
    .online()
    .claims(volumes.length)
    .status(reported ? { storage: reported } : {})
    .observed();
  const volume = (ordinal: number) => {
    const { request = 10, capacity = request, measured = capacity, ...rest } = volumes[ordinal] ?? {};
    return { request, capacity, measured, ...rest };
  };
  const facts = factsOf({
    ...base,
    claims: base.claims.map((claim, ordinal) => {
      const { request, capacity, status } = volume(ordinal);
      return {
        ...claim,
        spec: { resources: { requests: { storage: `${request}Gi` } } },
        status: { phase: 'Bound', capacity: { storage: `${capacity}Gi` }, ...status },
      };
    }),
    reports: base.reports.map((report, ordinal) => {
      const { used, measured, held = '' } = volume(ordinal);
      return used
        ? { ...report, agent: { storage: `${measured * GIB} ${used} 20`, binlog_held: held } }
        : report;
    }),
  });
  const decision = decide(facts, settings);
  const status = statusOf(facts, decision, []);
  return {
    decision,
    status: status.storage,
    sizes:
      JSON.stringify(planObjectChanges(facts.observed, facts.membership, settings)).match(/\d+Gi/g) ?? [],
    events: kubernetesEventsOf(facts, decision, status).filter(({ reason }) => reason === 'Storage'),
  };
}

describe('volumes', () => {
  const growing = { maxSize: '100Gi' };

  test('all grow by half when one is nearly full, up to maxSize', () => {
    assert.deepEqual(decideOnce([{ used: 75 }, {}], growing).sizes, []);
    assert.deepEqual(decideOnce([{ used: 80 }, {}], growing).sizes, ['15Gi', '15Gi']);
    assert.deepEqual(decideOnce([{ used: 80 }, {}], { maxSize: '12Gi' }).sizes, ['12Gi', '12Gi']);
  });

  test('do not grow without maxSize, even after one was expanded by hand', () => {
    assert.deepEqual(decideOnce([{ used: 95 }, { request: 50 }]).sizes, []);
  });

  test('do not grow while an expansion is pending, unless no pod runs on that claim', () => {
    const full = { used: 90, request: 15 };
    const pending = { request: 15, capacity: 10 };
    assert.deepEqual(decideOnce([full, pending], growing).sizes, []);
    assert.equal(decideOnce([full, full, pending], growing).sizes[0], '23Gi');
  });

  test('do not grow twice for one measurement', () => {
    assert.deepEqual(
      decideOnce([{ used: 90, request: 15, measured: 10 }, { request: 15 }], growing).sizes,
      [],
    );
  });

  test('that have grown set the size for new members, the scratch volume and the share', () => {
    assert.deepEqual(decideOnce([{ request: 15 }, {}], growing).sizes, ['15Gi']);
    const { status: storage = {} } = decideOnce([{ request: 15 }, {}], growing);
    const { children } = aCluster({ storage: growing, backup: { store: { bucket: 'b' } } })
      .status({ storage })
      .observed();
    assert.match(JSON.stringify(children.backupJob), /"storage":"15Gi"/);
    assert.equal(children.configMap?.data?.storage, `${15 * GIB} 25 default auto auto`);
  });

  test('with settings that cannot be make the spec Invalid', () => {
    assert.match(
      decideOnce([], { maxSize: '5Gi' }).decision.message,
      /maxSize must be at least spec.storage.size/,
    );
    assert.match(decideOnce([], { binlogPercent: 0 }).decision.message, /binlogPercent must be .* 1 to 80/);
  });
});

describe('status.storage', () => {
  test('warns once, with the cause and the way out, and stays while the agent says nothing', () => {
    const { status, events } = decideOnce([{ used: 50 }, { used: 85, held: 'archive' }]);
    assert.match(events[0]?.note ?? '', /db-1 is 85% full.*not archived yet.*Raise spec.storage.size/);
    const next = decideOnce([{}, {}], {}, status);
    assert.deepEqual([next.status, next.events], [status, []]);
    assert.equal(decideOnce([{}, { used: 75 }], {}, status).status?.warning, undefined);
  });

  test('tells a failed expansion at once, a stuck one after ten minutes, and forgets a finished one', () => {
    const after = (seconds: number, status: PersistentVolumeClaimStatus) =>
      decideOnce([{ request: 20, capacity: 10, status }], {}, { expandingSince: secondsAgo(seconds) }).status
        ?.warning ?? '';
    const is = (type: string) => ({ conditions: [{ type, status: 'True' }] });
    assert.match(after(1, is('ControllerResizeError')), /data-db-0 to 20Gi has failed/);
    assert.match(after(1, { allocatedResourceStatuses: { storage: 'NodeResizeInfeasible' } }), /has failed/);
    assert.equal(after(60, is('FileSystemResizePending')), '');
    assert.match(after(700, is('FileSystemResizePending')), /delete its pod/);
    assert.match(after(700, {}), /has not finished/);
    assert.equal(decideOnce([{}], {}, { expandingSince: secondsAgo(700) }).status, undefined);
  });
});
