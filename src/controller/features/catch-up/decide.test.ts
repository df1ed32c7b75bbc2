import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { reconcile } from '../../../../test/support/agent-values.ts';
import { aCluster, NOW, ownGtids, secondsAgo, steps, uuidOf } from '../../../../test/support/cluster.ts';
import { ANNOTATION } from '../../../api/object-names-labels-and-ports.ts';
import { writeValue } from '../../../mysql/agent-protocol/agent-published-values.ts';
import type { MemberState, SuccessfulReport } from '../../../mysql/members-interface.ts';
import type { CatchUp } from './facts.ts';

const group = aCluster().online().observed().access?.groupName;
const upTo = (last: number) => `${group}:1-${last}`;
const CHANNEL = { donor: uuidOf(1), received: '', isReceiving: true, isApplying: true };
const ALL = 100_000_000;

/** Builds a group of db-0 and db-1, beside db-2, which lacks `missing` transactions. */
const behind = (missing: number, report: Partial<SuccessfulReport> = {}, purged = '', spec = {}) =>
  aCluster(spec)
    .inView('v', [0, 1], { primary: 0, executed: upTo(ALL), purged })
    .offline(2, upTo(ALL - missing), report);

interface Progress extends Partial<CatchUp> {
  readonly missing: number;
  readonly seconds: number;
  readonly cloned?: true;
}

/** Returns the status of db-2 after a catch-up of `seconds`, whose last sample is current. */
function statusWith({ seconds, cloned, missing, ...more }: Progress) {
  const times = { since: secondsAgo(seconds), time: NOW.toISOString() };
  const catchUp = { ...times, missing, missingAtStart: missing, applied: ALL - missing, ...more };
  return { members: [{ name: 'db-2', state: 'OFFLINE', catchUp, ...(cloned && { cloned }) }] };
}
const catchingUp = (progress: Progress, spec = {}) =>
  behind(progress.missing, { catchUp: CHANNEL }, '', spec).status(statusWith(progress));
const perSecond = (applied: number, written: number) => ({
  appliedPerMinute: 60 * applied,
  writtenPerMinute: 60 * written,
});

/** Reconciles with 100 GB of data, whose clone takes about 1,000 s. */
const reconciled = (cluster: ReturnType<typeof aCluster>, agents = {}) => {
  const storage = writeValue('storage', { bytes: 2e11, usedPercent: 60, binlogPercent: 10 });
  return reconcile(cluster, { 0: { blocker: 'none', storage }, ...agents });
};
/** Describes what is done to db-2. */
function actOn(cluster: ReturnType<typeof aCluster>, agents = {}): string {
  const acts = reconciled(cluster, agents).actions.flatMap((action) => {
    if (action.do === 'rebuild') return `rebuild from ${action.donor.name}`;
    if (action.do !== 'join') return action.do === 'leave' ? 'leave' : [];
    const { recovery } = action.member;
    return recovery ? `${recovery.by} from ${recovery.donors.join(' or ')}` : 'enter';
  });
  return acts.join(', ');
}

const BY_ITSELF = { hasRejoinedByItself: true } as const;

/** Builds a group in which db-2 is RECOVERING and lacks `missing` transactions, and db-1 is `other`. */
function recovering(missing: number, more: Partial<SuccessfulReport>, other: MemberState = 'ONLINE') {
  const sees = { 0: 'ONLINE', 1: other, 2: 'RECOVERING' } as const;
  const cluster = aCluster()
    .inView('v', [0, 1], { primary: 0, executed: upTo(ALL), sees })
    .inView('v', [2], { primary: 0, sees });
  const own = cluster.observed().reports[2];
  return cluster.offline(2, '', { ...own, answered: true, executed: upTo(ALL - missing), ...more });
}

describe('how a member gets what it lacks', () => {
  test('a member enters at once if it lacks little, and otherwise catches up from a secondary, however much it lacks', () => {
    assert.deepEqual(
      [99, 100, ALL - 1].map((missing) => actOn(behind(missing))),
      ['enter', 'catchUp from db-1', 'catchUp from db-1'],
    );
  });

  test('the primary is the donor if the secondary lags, has purged the logs or is newer', () => {
    assert.equal(
      actOn(behind(500), { 1: { lag: writeValue('lag', { seconds: 60, isLagging: true }) } }),
      'catchUp from db-0',
    );
    const purged = behind(500).inView('v', [1], {
      primary: 0,
      executed: upTo(ALL),
      purged: upTo(ALL),
      sees: { 0: 'ONLINE' },
    });
    assert.equal(actOn(purged), 'catchUp from db-0');
    assert.equal(actOn(behind(500).version(1, '9.7.4')), 'catchUp from db-0');
  });

  test('a member on MySQL before 8.0.27 recovers inside the group', () => {
    assert.equal(actOn(behind(500).version(2, '8.0.26')), 'enter');
  });

  test('a member is cloned if all others have purged what it lacks, unless that is in its relay log', () => {
    assert.equal(actOn(behind(500, {}, upTo(ALL - 100))), 'clone from db-1 or db-0');
    const catchUp = { ...CHANNEL, received: upTo(ALL - 100) };
    assert.equal(actOn(behind(500, { catchUp }, upTo(ALL - 100))), 'catchUp from db-1');
  });

  test('a member is not erased while an ONLINE member that may have the logs does not respond', () => {
    const five = aCluster({ size: 4 })
      .inView('v', [0, 1, 3], { primary: 0, executed: upTo(ALL), purged: upTo(ALL) })
      .offline(2, upTo(5));
    assert.match(actOn(five), /^clone/);
    assert.equal(actOn(five.silent(1)), '');
  });

  test('a member that has rejoined by itself far behind leaves again, but not one that the operator has joined', () => {
    const clusters = [recovering(10_000, BY_ITSELF), recovering(9_999, BY_ITSELF), recovering(1e6, {})];
    assert.deepEqual(
      clusters.map((cluster) => actOn(cluster)),
      ['leave', '', ''],
    );
  });

  test('a member that has rejoined by itself stays while the majority may depend on it', () => {
    assert.equal(actOn(recovering(1e6, BY_ITSELF, 'UNREACHABLE').silent(1)), '');
    assert.equal(actOn(recovering(1e6, BY_ITSELF).silent(1)), '');
    assert.equal(actOn(recovering(1e6, BY_ITSELF, 'RECOVERING')), 'leave');
  });
});

describe('a member that catches up', () => {
  test('the status gives the rates between two samples and the time left, and the ConfigMap keeps the logs', () => {
    const last = {
      missing: 1_240_000,
      seconds: 60,
      time: new Date(NOW.getTime() - 60_000).toISOString(),
      applied: ALL - 1_300_000,
    };
    const cluster = behind(1_000_000, { catchUp: CHANNEL }).status(statusWith(last));
    const { status, message } = reconciled(cluster);
    const { appliedPerMinute, writtenPerMinute } = status.members?.[2]?.catchUp ?? {};
    assert.deepEqual([appliedPerMinute, writtenPerMinute], [300_000, 60_000]);
    assert.match(
      message,
      /db-2 is OFFLINE \(.* has no vote .* 1000000 transactions to apply, about 4 minutes left\)/,
    );
    const keeps = (one: typeof cluster) => one.observed().children.configMap?.data?.['keep-binlogs'];
    assert.deepEqual([keeps(cluster), keeps(behind(500))], ['on', undefined]);
  });

  test('the status does not change between two samples, and a working channel gets no command while it is far behind', () => {
    const progress = { missing: 1e6, seconds: 60, ...perSecond(2_000, 1_000) };
    const cluster = catchingUp(progress).offline(2, upTo(ALL - 9e5), { catchUp: CHANNEL });
    assert.deepEqual(
      reconciled(cluster).status.members?.[2]?.catchUp,
      statusWith(progress).members[0]?.catchUp,
    );
    assert.equal(actOn(cluster), '');
    assert.equal(
      actOn(cluster.offline(2, upTo(ALL - 9e5), { catchUp: { ...CHANNEL, isReceiving: false } })),
      'catchUp from db-1',
    );
    assert.equal(actOn(cluster.offline(2, upTo(ALL - 9), { catchUp: CHANNEL })), 'catchUp from db-1');
  });

  test('an interrupted catch-up keeps the logs for an hour, and its rates start over', () => {
    const progress = { missing: 500, seconds: 9_000, ...perSecond(1, 9) };
    const recordOf = (cluster: ReturnType<typeof aCluster>) =>
      reconciled(cluster).status.members?.[2]?.catchUp;
    assert.equal(recordOf(behind(500).status(statusWith(progress)))?.interrupted, true);
    assert.equal(
      recordOf(
        behind(500)
          .silent(2)
          .status(statusWith({ ...progress, time: secondsAgo(3_601) })),
      ),
      undefined,
    );
    const resumed = recordOf(catchingUp({ ...progress, interrupted: true }));
    assert.deepEqual([resumed?.since, resumed?.appliedPerMinute], [NOW.toISOString(), undefined]);
  });

  test('a member that is ahead of the reports of the others is errant only once its catch-up is over', () => {
    const ahead = (more: Partial<SuccessfulReport>) => behind(-1, more);
    const before = { missing: 0, seconds: 5 };
    assert.equal(reconciled(ahead({ catchUp: CHANNEL })).state, 'Joining');
    assert.equal(reconciled(ahead({}).status(statusWith(before))).state, 'Joining');
    assert.equal(reconciled(ahead({}).status(statusWith({ ...before, interrupted: true }))).state, 'Errant');
  });

  test('a member that is as fast as the primary enters after a minute, but not one that is much slower or far behind', () => {
    const level = { missing: 30_000, seconds: 60, ...perSecond(1_000, 1_000) };
    assert.equal(actOn(catchingUp(level)), 'enter');
    for (const other of [
      { seconds: 59 },
      perSecond(1_000, 2_100),
      perSecond(1_000, 800),
      { missing: 301_000 },
    ])
      assert.notEqual(actOn(catchingUp({ ...level, ...other })), 'enter', JSON.stringify(other));
  });
});

describe('a catch-up that is slower than a clone', () => {
  const SLOW = { missing: 1e7, missingAtStart: 1.1e7, seconds: 1_000, ...perSecond(2_000, 1_000) };

  test('the member is cloned from a secondary, and gets no other command', () => {
    assert.equal(actOn(catchingUp(SLOW)), 'rebuild from db-1');
    const stopped = { catchUp: { ...CHANNEL, isReceiving: false } };
    assert.equal(actOn(catchingUp(SLOW).offline(2, upTo(ALL - 1e7), stopped)), 'rebuild from db-1');
  });

  test('it keeps its data until it has tried for as long as a clone takes, and while either rate is good enough', () => {
    for (const other of [{ seconds: 900 }, { missingAtStart: 2e7 }, perSecond(9_000, 1_000)])
      assert.equal(actOn(catchingUp({ ...SLOW, ...other })), '', JSON.stringify(other));
    assert.equal(actOn(catchingUp(SLOW, { config: { 'loose-clone_max_data_bandwidth': '10' } })), '');
    assert.equal(actOn(catchingUp(SLOW), { 0: { blocker: 'none' } }), '');
  });

  test('it is not erased twice in one absence', () => {
    assert.equal(actOn(catchingUp({ ...SLOW, cloned: true })), '');
    const justCloned = catchingUp(SLOW).offline(2, upTo(ALL - 1e7), { clonedAt: NOW.getTime() });
    const { cloned, catchUp } = reconciled(justCloned).status.members?.[2] ?? {};
    assert.deepEqual([cloned, catchUp], [true, undefined]);
    const back = aCluster()
      .online()
      .status(statusWith({ ...SLOW, cloned: true }));
    assert.equal(reconciled(back).status.members?.[2]?.cloned, undefined);
  });

  test('it is not erased while it has a transaction that the donor lacks, or while another member is away', () => {
    const errant = `${upTo(ALL - 1e7)},${ownGtids(2, '1')}`;
    assert.equal(actOn(catchingUp(SLOW).offline(2, errant, { catchUp: CHANNEL })), '');
    assert.equal(actOn(catchingUp(SLOW, { size: 4 }).silent(3)), '');
  });
});

describe('an outage while a member is outside the group', () => {
  const outage = (third: Partial<SuccessfulReport>) =>
    aCluster()
      .bootstrapped(0, upTo(9))
      .status({ volumes: { 'db-0': 'claim-0-uid', 'db-1': 'claim-1-uid' } })
      .offline(0, upTo(9))
      .offline(1, upTo(9))
      .offline(2, upTo(5), third);
  const without = (ordinal: number, cluster: ReturnType<typeof outage>) =>
    cluster.silent(ordinal).annotated({ [ANNOTATION.acceptDataLoss]: `db-${ordinal}` });

  test('a catch-up delays no bootstrap, but is stopped first if its donor is given up', () => {
    assert.match(steps(outage({ catchUp: CHANNEL }).decide().decision).join(), /^bootstrap db-0/);
    assert.deepEqual(steps(without(1, outage({ catchUp: CHANNEL })).decide().decision), ['leave db-2']);
  });

  test('a clone delays no bootstrap, unless its donor is given up', () => {
    const host = outage({}).decide().facts.members[1]?.member?.host ?? '';
    const cloning = () => outage({ cloning: true, cloneDonor: host, executed: ownGtids(2, '1') });
    assert.match(steps(cloning().decide().decision).join(), /^bootstrap db-0/);
    assert.doesNotMatch(without(0, cloning()).decide().decision.message, /a clone/);
    assert.match(without(1, cloning()).decide().decision.message, /^Waiting for db-2: a clone/);
  });
});
