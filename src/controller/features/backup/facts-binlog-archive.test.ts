import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { aCluster, gtids, secondsAgo, TIMELINE } from '../../../../test/support/cluster.ts';
import type { MysqlSpec, MysqlStatus } from '../../../api/mysql.ts';
import type { ArchiverStatus } from '../../../backup/status/archiver-status.ts';
import { factsOf } from '../../facts/facts.ts';

const MINUTE = 60;
const HOUR = 60 * MINUTE;
const store = { bucket: 'backups' };

/** Returns an archiver status which says that the archive was complete `seconds` ago. */
const archived = (seconds: number, more: Partial<ArchiverStatus> = {}): ArchiverStatus => ({
  history: TIMELINE,
  since: secondsAgo(24 * HOUR),
  last: secondsAgo(seconds),
  gtids: gtids('1-10'),
  at: secondsAgo(seconds),
  ...more,
});

const good = (started: number) => {
  const time = secondsAgo(started);
  return { name: `${time.replace(/[-:]/g, '')}-ab12`, time, bytes: 1_000, seconds: 60 };
};

/**
 * Returns the facts of a group that started yesterday, has the GTID set `executed`, and was backed up an hour
 * ago.
 */
function facts(
  archiverStatus: ArchiverStatus | undefined,
  executed = gtids('1-10'),
  reported: MysqlStatus['backup'] = {},
  spec: Partial<MysqlSpec> = {},
  status: MysqlStatus = {},
) {
  const cluster = aCluster({ backup: { store }, ...spec })
    .replicas(3)
    .online(0, executed)
    .status({
      bootstrap: { member: 'db-0', executed: '', at: secondsAgo(24 * HOUR) },
      backup: { lastSuccessfulBackup: good(HOUR), ...reported },
      ...status,
    });
  return factsOf((archiverStatus ? cluster.archived(archiverStatus) : cluster).observed());
}
const reasonOf = (...args: Parameters<typeof facts>) => facts(...args).protection.reason;
const NEWER = gtids('1-11');

describe('an archive that follows its clients', () => {
  test('is no trouble, although it always lacks the newest transactions', () => {
    const { protection } = facts(archived(MINUTE), NEWER);
    assert.deepEqual([protection.reason, protection.status?.behindSince], ['Fresh', undefined]);
  });

  test('moves the status every ten minutes at most, and not because the status has moved', () => {
    const point = (archiverStatus: number, reported: number) =>
      facts(archived(archiverStatus), NEWER, { lastRecoverabilityPoint: secondsAgo(reported) }).protection
        .status?.lastRecoverabilityPoint;
    assert.equal(point(MINUTE, 9 * MINUTE), secondsAgo(9 * MINUTE));
    assert.equal(point(MINUTE, 10 * MINUTE), secondsAgo(MINUTE));
    assert.equal(facts(archived(MINUTE)).protection.status?.lastRecoverabilityPoint, secondsAgo(MINUTE));
  });
});

describe('an archive that stands still', () => {
  test('is late some minutes after the first reconcile that missed something', () => {
    // Writes have resumed after a long pause, perhaps only a second ago, so the archive is not late yet.
    const first = facts(archived(11 * MINUTE), NEWER).protection;
    assert.deepEqual([first.reason, first.status?.behindSince], ['Fresh', secondsAgo(0)]);
    const later = (seconds: number) =>
      facts(archived(3 * HOUR), NEWER, { behindSince: secondsAgo(seconds) }).protection;
    assert.deepEqual([later(60).reason, later(60).status?.behindSince], ['Fresh', secondsAgo(60)]);
    assert.equal(later(5 * MINUTE).reason, 'ArchiveLate');
  });

  test('is late also when the archive function was never heard of, but not while the group is new', () => {
    assert.equal(reasonOf(undefined, NEWER, { behindSince: secondsAgo(HOUR) }), 'ArchiveLate');
    const bootstrap = { member: 'db-0', executed: '', at: secondsAgo(MINUTE) };
    const young = aCluster({ backup: { store } }).online().status({ bootstrap });
    assert.equal(factsOf(young.observed()).archive?.behindSince, undefined);
  });

  test('is late at once when the agent of the primary has waited for three minutes', () => {
    const reasonAfter = (seconds: number) => {
      const observed = facts(archived(seconds), NEWER).observed;
      const reports = observed.reports.map((report) => ({ ...report, agent: { archive: 'late' } }));
      return factsOf({ ...observed, reports }).protection.reason;
    };
    assert.deepEqual([reasonAfter(4 * MINUTE), reasonAfter(MINUTE)], ['ArchiveLate', 'Fresh']);
  });

  test('is not late by what it has caught up with since', () => {
    const { protection } = facts(archived(20 * MINUTE), NEWER, { behindSince: secondsAgo(HOUR) });
    assert.deepEqual([protection.reason, protection.status?.behindSince], ['Fresh', secondsAgo(0)]);
  });

  test('says why when it knows: a refusal at once, and anything else when it lasts', () => {
    const said = (reason: 'StoreRefused' | 'ArchiveFailed', seconds: number) =>
      facts(archived(MINUTE, { failed: { reason, message: 'The bucket is full', at: secondsAgo(seconds) } }))
        .protection;
    assert.equal(
      said('StoreRefused', 5).message,
      `The binary log is not archived: The bucket is full. Writes after ${secondsAgo(MINUTE)} may be missing from the bucket.`,
    );
    assert.equal(said('ArchiveFailed', MINUTE).reason, 'Fresh');
    assert.equal(said('ArchiveFailed', 5 * MINUTE).reason, 'ArchiveFailed');
  });
});

describe('a gap in the archive', () => {
  test('lasts until the next backup that has begun after it', () => {
    const since = secondsAgo(30 * MINUTE);
    assert.equal(reasonOf(archived(MINUTE, { since })), 'Gap');
    assert.equal(
      reasonOf(archived(MINUTE, { since }), undefined, { lastSuccessfulBackup: good(20 * MINUTE) }),
      'Fresh',
    );
  });

  test('begins with a new timeline, before the archiver has noted that', () => {
    const later = '019b7cc6-6934-7971-be3c-ba320e521d01';
    const { protection } = facts(archived(MINUTE), `${gtids('1-10')},${later}:1`);
    assert.deepEqual([protection.holds, protection.reason], [false, 'Gap']);
    assert.match(protection.message, /^A new timeline began at 2026-01-02T03:35:36Z\./);
  });
});

describe('without continuous archiving', () => {
  test('nothing is said of an archive', () => {
    const backup = { store, continuous: false, schedule: '0 12 * * *' };
    const [continuousSince, lastRecoverabilityPoint, behindSince] = [3, 2, 1].map((hours) =>
      secondsAgo(hours * HOUR),
    );
    const reported = { continuousSince, lastRecoverabilityPoint, behindSince } as MysqlStatus['backup'];
    const { archive, protection } = facts(undefined, NEWER, reported, { backup });
    assert.deepEqual([archive, protection.reason], [undefined, 'Fresh']);
    assert.deepEqual(Object.keys(protection.status ?? {}), ['lastSuccessfulBackup', 'due']);
  });
});

describe('an archiver status that somebody has edited', () => {
  test('counts as none', () => {
    for (const edit of [{ gtids: 'all' }, { since: 'today' }, { at: 'now' }])
      assert.equal(facts(archived(MINUTE, edit)).archive?.archiverStatus, undefined);
  });
});
