import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { aCluster, secondsAgo } from '../../../../test/support/cluster.ts';
import { aRun } from '../../../../test/support/jobs.ts';
import type { MysqlSpec, MysqlStatus } from '../../../api/mysql.ts';
import type { TerminationMessage } from '../../../backup/status/termination-message.ts';
import { destinationDigest } from '../../desired/job-template.ts';
import { factsOf } from '../../facts/facts.ts';

const store = { bucket: 'backups' };
const NIGHTLY = { store, schedule: '0 3 * * *' };
const HOUR = 3_600;
const DAY = 24 * HOUR;

/**
 * Computes the Protected condition and backup status of a healthy Mysql from the given Job runs and its
 * previous backup status.
 */
function protection(
  backup: MysqlSpec['backup'],
  runs: Parameters<typeof aRun>[0][] = [],
  reported?: MysqlStatus['backup'],
  made = 0,
) {
  const observed = aCluster(backup ? { backup } : {})
    .online()
    .jobs({ pods: runs.map(aRun) })
    .observed();
  const { backupJob } = observed.children;
  if (backupJob) Object.assign(backupJob.metadata, { creationTimestamp: secondsAgo(made) });
  const { mysql } = observed;
  return factsOf({
    ...observed,
    mysql: reported ? { ...mysql, status: { ...mysql.status, backup: reported } } : mysql,
  }).protection;
}

const aBackup = (ago: number, name = 'a'): TerminationMessage => ({
  backup: { name, time: secondsAgo(ago), bytes: 1_000, seconds: 60 },
  first: secondsAgo(ago + DAY),
});
const refused: TerminationMessage = { failed: { reason: 'StoreRefused', message: 'The bucket is full.' } };

describe('a Mysql is protected', () => {
  test("a successful backup makes the Protected condition True, also after the backup's pod is gone", () => {
    const fresh = protection(NIGHTLY, [{ job: 'backup', ended: HOUR, outcome: aBackup(HOUR) }]);
    assert.deepEqual([fresh.holds, fresh.reason], [true, 'Fresh']);
    assert.equal(fresh.status?.lastSuccessfulBackup?.time, secondsAgo(HOUR));
    assert.equal(fresh.status?.firstRecoverabilityPoint, secondsAgo(HOUR + DAY));
    const later = protection(NIGHTLY, [], fresh.status);
    assert.deepEqual(later, fresh);
  });

  test("the status estimates the time of a restore, first at assumed rates and then at a verification's", () => {
    const backup = { name: 'a', time: secondsAgo(HOUR), bytes: 1, seconds: 60, dataBytes: 80e9 };
    const assumed = protection(NIGHTLY, [
      { job: 'backup', ended: HOUR, outcome: { backup, first: backup.time } },
    ]);
    assert.deepEqual(assumed.status?.restoreEstimate, { seconds: 1_030, basis: 'Assumed' });

    const timing = {
      dataBytes: 80e9,
      dataMillis: 2e6,
      logBytes: 0,
      logTransactions: 0,
      logMillis: 0,
      otherMillis: 5_000,
    };
    const outcome = { verified: { name: 'a', time: backup.time, timing } };
    const { status } = protection(NIGHTLY, [{ job: 'verify', ended: 60, outcome }], assumed.status);
    assert.deepEqual(status?.restoreEstimate, { seconds: 2_005, basis: 'Verification' });
    assert.deepEqual(protection(NIGHTLY, [], status).status, status);

    const strict = protection({ ...NIGHTLY, recoveryTimeObjective: '30m' }, [], status);
    assert.match(strict.status?.restoreEstimate?.warning ?? '', /of 30m cannot be kept/);
    assert.equal(protection(undefined, [], status).status?.restoreEstimate, undefined);
  });

  test('the Protected condition is True when a successful backup follows a failed one', () => {
    const { holds, status } = protection(NIGHTLY, [
      { job: 'backup', ended: 2 * HOUR, outcome: refused },
      { job: 'backup', ended: HOUR, outcome: aBackup(HOUR) },
    ]);
    assert.ok(holds);
    assert.equal(status?.lastFailedBackup?.reason, 'StoreRefused');
  });
});

describe('a Mysql is not protected', () => {
  test("a backup that leaves out a table's rows makes the Protected condition False, without hiding a later failure", () => {
    const time = secondsAgo(HOUR);
    const backup = { name: 'a', time, bytes: 1, seconds: 1, tablesLeftOut: 1 };
    const outcome = { backup, first: time, warning: 'Backups lack the rows of a.b' };
    const { holds, reason, message, status } = protection(NIGHTLY, [{ job: 'backup', ended: HOUR, outcome }]);
    assert.deepEqual([holds, reason], [false, 'TablesLeftOut']);
    assert.match(message, /last good backup.*a\.b/);
    const next = (outcome: TerminationMessage) =>
      protection(NIGHTLY, [{ job: 'backup', ended: 1, outcome }], status).reason;
    assert.deepEqual([next(refused), next(aBackup(1, 'b'))], ['StoreRefused', 'Fresh']);
  });

  test('without spec.backup, the Protected condition has the reason NotConfigured, or Removing while the CronJobs still exist', () => {
    const { holds, reason } = protection(undefined);
    assert.deepEqual([holds, reason], [false, 'NotConfigured']);
    const observed = aCluster({ backup: NIGHTLY }).online().observed();
    const { backup: _, ...spec } = observed.mysql.spec;
    const facts = factsOf({ ...observed, mysql: { ...observed.mysql, spec } });
    assert.equal(facts.protection.reason, 'Removing');
  });

  test('before the first backup has finished, the Protected condition has the reason FirstBackup', () => {
    const { reason, message } = protection({ store });
    assert.deepEqual(
      [reason, message],
      ['FirstBackup', 'The first backup has not finished. It starts once all members are ONLINE.'],
    );
  });

  test("when the last backup failed, the Protected condition has that backup's reason and message", () => {
    const { reason, message } = protection(NIGHTLY, [
      { job: 'backup', ended: 2 * HOUR, outcome: aBackup(2 * HOUR) },
      { job: 'backup', ended: HOUR, outcome: refused },
    ]);
    assert.equal(reason, 'StoreRefused');
    assert.match(message, /^The bucket is full\. The last good backup is of /);
  });

  test('backups to a previous store, whether successful or failed, do not count for the Protected condition', () => {
    const place = destinationDigest({ store: { bucket: 'another' } });
    for (const outcome of [aBackup(HOUR), refused]) {
      const moved = protection(NIGHTLY, [{ job: 'backup', ended: HOUR, outcome, place }]);
      assert.deepEqual([moved.holds, moved.reason], [false, 'FirstBackup']);
      const here = protection(NIGHTLY, [
        { job: 'backup', ended: HOUR, outcome, place: destinationDigest({ store }) },
      ]);
      assert.notEqual(here.reason, 'FirstBackup');
    }
  });

  test('the Protected condition has the reason BackupLate when a scheduled backup is overdue', () => {
    const silent = (ago: number) => protection(NIGHTLY, [], { lastSuccessfulBackup: goodOne(ago) }, 9 * DAY);
    assert.equal(silent(HOUR).reason, 'Fresh');
    assert.equal(silent(3 * DAY).reason, 'BackupLate');
    assert.equal(protection(NIGHTLY, [], undefined, 3 * DAY).reason, 'BackupLate', 'there never was one');
    assert.equal(protection({ store }, [], { lastSuccessfulBackup: goodOne(99 * DAY) }).reason, 'Fresh');
  });

  test('the Protected condition has the reason VerifyFailed when the test restore of the newest backup failed', () => {
    const { reason } = protection(NIGHTLY, [
      { job: 'backup', ended: 2 * HOUR, outcome: aBackup(2 * HOUR) },
      { job: 'verify', ended: HOUR, exitCode: 1, message: 'mysqld does not start on the copy' },
    ]);
    assert.equal(reason, 'VerifyFailed');
  });
});

describe('a run without an outcome', () => {
  test("a backup pod that ends without a result is reported with its exit code and Kubernetes' reason", () => {
    const { message } = protection(NIGHTLY, [
      { job: 'backup', ended: HOUR, exitCode: 137, reason: 'OOMKilled' },
    ]);
    assert.match(message, /^upload ended with 137 \(OOMKilled\)/);
  });
});

const goodOne = (ago: number) => ({ name: 'a', time: secondsAgo(ago), bytes: 1_000, seconds: 60 });
