/** Tests the estimated time of a restore, and the backups that keep a recovery time objective. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { aMysql } from '../../../test/support/settings.ts';
import type { Mysql, MysqlSpec } from '../../api/mysql.ts';
import { timestamp } from '../../api/timestamp.ts';
import { shouldNotifyOfRestore } from '../archiver/status-update.ts';
import { newName } from '../repository/backup-object-names.ts';
import type { ArchiverStatus } from './archiver-status.ts';
import { growthBackupDueAt } from './backup-due-by-binlog-growth.ts';
import { type RestoreTiming, restoreTimeOf, timingAfter } from './estimate-restore-time.ts';
import { restoreEstimateOf } from './reported-restore-estimate.ts';

const SOURCE = 'aaaaaaaa-0000-4000-8000-000000000000';
const START = Date.parse('2026-03-01T00:00:00Z');
const MYSQL = aMysql();
const HOUR = 3_600;
const DATA_BYTES = 2e12;
const BYTES_PER_COMMIT = 500;
/** A verification that took 7 hours for the data, and replayed 4,000 commits a second. */
const TIMING: RestoreTiming = {
  ...{ dataBytes: DATA_BYTES, dataMillis: 7 * HOUR * 1_000, otherMillis: 0 },
  ...{ logTransactions: 4e6, logBytes: 4e6 * BYTES_PER_COMMIT, logMillis: 1e6 },
};
/** A backup clones for 4 hours, and then uploads for 7. */
const [CLONE_SECONDS, BACKUP_SECONDS] = [4 * HOUR, 11 * HOUR];

const at = (second: number): Date => new Date(START + second * 1_000);
type Settings = Partial<NonNullable<MysqlSpec['backup']>>;

/** Returns the state at the second `now`, after a backup that started at `started`, under steady writes. */
function stateAt(now: number, started: number, commitsPerSecond: number, settings: Settings = {}) {
  const gtidsAt = (second: number): string => `${SOURCE}:1-${1 + second * commitsPerSecond}`;
  const taken = started + CLONE_SECONDS;
  const name = newName(at(started));
  const good = {
    name,
    time: timestamp(at(taken)),
    bytes: 1,
    seconds: BACKUP_SECONDS,
    gtidExecuted: gtidsAt(taken),
  };
  const logBytes = (now - taken) * commitsPerSecond * BYTES_PER_COMMIT;
  const archive: ArchiverStatus = {
    ...{ history: '', since: '', last: '', at: '', gtids: gtidsAt(now) },
    recovery: { backup: name, server: '8.4.2', dataBytes: DATA_BYTES, logBytes },
  };
  const backup = { lastSuccessfulBackup: good, restoreTiming: TIMING };
  const spec = { storage: { size: '100Ti' }, backup: { store: { bucket: 'b' }, ...settings } };
  const mysql: Mysql = { ...MYSQL, spec: { ...MYSQL.spec, ...spec }, status: { backup } };
  return { mysql, backup, archive };
}

/** Runs ten days of steady writes without a schedule, and takes each backup that is due. */
function tenDays(commitsPerSecond: number, settings: Settings) {
  let started = 0;
  let running: number | undefined;
  const result = { backups: 0, worstHours: 0, warning: '' };
  for (let now = BACKUP_SECONDS; now < 10 * 24 * HOUR; now += 600) {
    if (running !== undefined && now >= running + BACKUP_SECONDS) [started, running] = [running, undefined];
    const { mysql, backup, archive } = stateAt(now, started, commitsPerSecond, settings);
    const { seconds, warning } =
      restoreEstimateOf(mysql.spec.backup, backup, archive, at(now)) ?? assert.fail();
    result.worstHours = Math.max(result.worstHours, seconds / HOUR);
    result.warning = warning ?? result.warning;
    const isDue = (growthBackupDueAt(mysql, archive, at(now)) ?? Infinity) <= at(now).getTime();
    if (running !== undefined || !isDue) continue;
    running = now;
    result.backups += 1;
  }
  return result;
}

test('a recovery time objective starts each backup early enough to be complete before the objective is exceeded', () => {
  const unbounded = tenDays(1_000, {});
  assert.ok(unbounded.backups === 0 && unbounded.worstHours > 60);
  const { backups, worstHours, warning } = tenDays(1_000, { recoveryTimeObjective: '16h' });
  assert.ok(worstHours > 14 && worstHours <= 16, `${worstHours}`);
  assert.ok(backups <= 10, `${backups}`);
  assert.equal(warning, '');
});

test('an objective that cannot be kept starts no backup, and the status says why', () => {
  for (const [settings, why] of [
    [{ recoveryTimeObjective: '6h' }, /of 6h cannot be kept.*even without any log/],
    [{ recoveryTimeObjective: '10h' }, /of 10h cannot be kept.*rate of writes/],
    [{ recoveryTimeObjective: '16h', onLogGrowth: { minInterval: '48h' } }, /lower .*minInterval/],
    [{ recoveryTimeObjective: '16h', onLogGrowth: { enabled: false } }, /enabled is false/],
  ] as const) {
    const { backups, warning } = tenDays(1_000, settings);
    assert.equal(backups, 0);
    assert.match(warning, why);
  }
});

test('an objective that the data alone nearly reach starts no backup without writes', () => {
  assert.deepEqual(tenDays(0, { recoveryTimeObjective: '7h1m' }), { backups: 0, worstHours: 7, warning: '' });
});

test('after a burst of writes, the objective starts a backup once the rate since the last one has fallen', () => {
  const { mysql, backup, archive } = stateAt(12 * HOUR, 0, 5_000, { recoveryTimeObjective: '16h' });
  assert.equal(growthBackupDueAt(mysql, archive, at(12 * HOUR)), undefined);
  assert.ok(growthBackupDueAt(mysql, archive, at(30 * HOUR)));
  const { warning = '' } = restoreEstimateOf(mysql.spec.backup, backup, archive, at(30 * HOUR)) ?? {};
  assert.match(warning, /until the next backup is complete/);
});

test('the estimate uses the rates of the last verification, and says when it has to assume one', () => {
  const { backup, archive } = stateAt(CLONE_SECONDS + 24 * HOUR, 0, 1_000);
  const hoursWith = (restoreTiming: RestoreTiming | undefined) => {
    const { lastSuccessfulBackup } = backup;
    const time = restoreTimeOf({ lastSuccessfulBackup, ...(restoreTiming && { restoreTiming }) }, archive);
    return time && [Math.round(time.dataSeconds / HOUR), Math.round(time.logSeconds / HOUR), time.isMeasured];
  };
  const quiet = { ...TIMING, dataBytes: DATA_BYTES / 2, logBytes: 500, logTransactions: 1, logMillis: 2_000 };
  assert.deepEqual(hoursWith(TIMING), [7, 6, true]);
  assert.deepEqual(hoursWith(undefined), [7, 9, false]);
  assert.deepEqual(hoursWith(quiet), [14, 9, false]);
  assert.deepEqual(hoursWith(timingAfter(quiet, TIMING)), [14, 6, true]);
});

test('a verification of a few huge transactions does not make many small ones seem endless', () => {
  const { backup, archive } = stateAt(CLONE_SECONDS + 24 * HOUR, 0, 1_000);
  const restoreTiming = { ...TIMING, logBytes: 1e9, logTransactions: 10, logMillis: 100_000 };
  assert.ok((restoreTimeOf({ ...backup, restoreTiming }, archive)?.logSeconds ?? Infinity) < 10 * HOUR);
});

test('the reported estimate follows the log in steps of a tenth, and the archiver asks for each of them once', () => {
  let restoreEstimate: ReturnType<typeof restoreEstimateOf>;
  let reconciles = 0;
  for (let now = BACKUP_SECONDS; now < BACKUP_SECONDS + 24 * HOUR; now += 60) {
    const { mysql, backup, archive } = stateAt(now, 0, 1_000);
    const status = { backup: { ...backup, ...(restoreEstimate && { restoreEstimate }) } };
    if (restoreEstimate && !shouldNotifyOfRestore(archive, { ...mysql, status }, at(now))) continue;
    restoreEstimate = restoreEstimateOf(mysql.spec.backup, status.backup, archive, at(now));
    reconciles += 1;
  }
  assert.equal(reconciles, 6);
});
