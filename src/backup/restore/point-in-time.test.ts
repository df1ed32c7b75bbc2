/**
 * Tests point-in-time restores with real files and a fake S3 store. The binlogs are minimal ones that no real
 * server could replay.
 */
import assert from 'node:assert/strict';
import { createReadStream, existsSync, readdirSync, rmSync } from 'node:fs';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { describe, test } from 'node:test';
import { BackupBench } from '../../../test/support/backup-job.ts';
import { binlogOf, queryOf, SOURCE, type Written } from '../../../test/support/binlog.ts';
import { archived } from '../../../test/support/log-segment.ts';
import { microsOf, microTimestamp } from '../../api/timestamp.ts';
import { filterTransactions } from '../../mysql/binlog/filter-transactions.ts';
import { newTimeline, UNMARKED } from '../../mysql/group/timeline-marker-gtids.ts';
import { formatGtidSet, parseGtidSet, union } from '../../mysql/gtid.ts';
import { upload } from '../full/upload.ts';
import { readChecksums, writeChecksums } from '../job/live-table-checksums-file.ts';
import { BinlogCatalogue } from '../repository/binlog-catalogue.ts';
import { newSegmentName } from '../repository/binlog-object-names.ts';
import { keyFrom } from '../repository/encryption.ts';
import type { Segment } from '../repository/index-of-one-segment.ts';
import { fetchBackup } from './fetch.ts';
import { planForChecksums } from './plan-restore-for-row-comparison.ts';

type Env = Readonly<Record<string, string>>;

const moment = (time: string): string => `2026-12-17T${time}Z`;
const to = (time: string): Env => ({ TARGET_TIME: moment(time) });
const before = (number: number): Env => ({ BEFORE_GTID: `${SOURCE}:${number}` });

/** Describes transaction `number` as committed at the given time. */
const written = (number: number, time: string): Written => ({
  number,
  committedAt: microsOf(moment(time)) ?? assert.fail(time),
});

/** Takes a backup that holds the transactions up to `last`, and returns its name. */
async function backUp(bench: BackupBench, time: string, last: number): Promise<string> {
  bench.write('copy/shop/orders.ibd', `data of ${time}`);
  bench.tell({ STARTED: moment(time), TIME: moment(time), GTID_EXECUTED: `${SOURCE}:1-${last}` });
  bench.now = new Date(moment(time));
  const outcome = await upload(bench.job());
  assert.ok('backup' in outcome);
  return outcome.backup.name;
}

/** Returns a function that uploads consecutive segments after transaction `last`, as the archiver would. */
function archiveAfter(bench: BackupBench, last: number, since: string) {
  let have = parseGtidSet(`${SOURCE}:1-${last}`);
  let newest: string | undefined;
  return async (
    transactions: readonly Written[],
    fields: Partial<Segment> = {},
    key?: string,
  ): Promise<Segment> => {
    const times = transactions.map(({ committedAt = 0 }) => committedAt);
    newest = newSegmentName(new Date(Math.max(...times) / 1_000), newest);
    const added = parseGtidSet(`${SOURCE}:${transactions.map(({ number }) => number).join(':')}`);
    const end = transactions.at(-1) ?? assert.fail();
    const about = {
      name: newest,
      history: UNMARKED,
      before: formatGtidSet(have),
      added: formatGtidSet(added),
      first: microTimestamp(Math.min(...times)),
      last: microTimestamp(Math.max(...times)),
      end: { gtid: `${SOURCE}:${end.number}`, committedAt: microTimestamp(end.committedAt ?? 0) },
      since: moment(since),
      ...fields,
    };
    have = union(have, added);
    return archived(
      bench.job(),
      binlogOf(...transactions),
      about,
      key ? keyFrom(Buffer.from(key)) : undefined,
    );
  };
}

/**
 * Stores a backup at 03:00 and four binlog segments of two transactions each. The transactions are numbered
 * from 10, and committed one a minute from 14:00.
 */
async function aDay(bench: BackupBench): Promise<readonly [Segment, Segment, Segment, Segment]> {
  await backUp(bench, '03:00:41', 9);
  const archive = archiveAfter(bench, 9, '03:00:41');
  const minutes = (...all: readonly number[]) =>
    archive(all.map((minute) => written(10 + minute, `14:0${minute}:00.000500`)));
  return [await minutes(0, 1), await minutes(2, 3), await minutes(4, 5), await minutes(6, 7)];
}

/**
 * Stores a backup and archived binlogs in which `statement` is transaction 11, at 14:01. As in an older
 * release's archive, the segments' indexes do not mark it as unsafe to replay.
 */
async function aDayWith(bench: BackupBench, statement: string, isAtomic = false): Promise<void> {
  await backUp(bench, '03:00:41', 9);
  const archive = archiveAfter(bench, 9, '03:00:41');
  await archive([
    written(10, '14:00:00'),
    { ...written(11, '14:01:00'), event: queryOf(statement, isAtomic) },
  ]);
  await archive([written(12, '14:02:00'), written(13, '14:03:00')]);
}

const indexOf = ({ name }: Segment): string => `shop/db/log/${UNMARKED}/${name}.json`;

/** Describes the files that `backup fetch` has prepared for adopt.sh, the restore Job's next step. */
interface Fetched {
  readonly table: string;
  /** The numbers of the transactions in the log, in their order. */
  readonly log: readonly number[];
  readonly promised: string;
  readonly message: string;
}

async function fetched(bench: BackupBench, env: Env = {}): Promise<Fetched> {
  bench.now = new Date(moment('23:59:59'));
  await fetchBackup(bench.job(env));
  const log: number[] = [];
  for (const file of readdirSync(bench.path('job/log')).sort()) {
    const content = filterTransactions(
      createReadStream(bench.path(`job/log/${file}`)),
      ({ number }) => log.push(number) > 0,
    );
    for await (const _ of content);
  }
  const { restored } = JSON.parse(bench.read('job/outcome'));
  return {
    table: bench.read('copy/shop/orders.ibd'),
    log,
    promised: bench.read('job/promised').trimEnd(),
    message: restored?.message,
  };
}

const refused = (bench: BackupBench, env: Env, message: RegExp | string): Promise<void> =>
  assert.rejects(fetched(bench, env), typeof message === 'string' ? { message } : message);

/**
 * True if a backup's data or a binlog was downloaded after the first `since` requests to the store. Listings,
 * manifests and index files do not count.
 */
const downloaded = ({ fake }: BackupBench, since: number): boolean =>
  fake.requests.slice(since).some(({ key }) => /data-|binlog/.test(key));

describe('a point-in-time restore', () => {
  test('a point-in-time restore fetches the preceding backup and the transactions up to the target time, to the microsecond', async () => {
    await using bench = await BackupBench.create();
    await aDay(bench);
    for (const [target, last] of [
      ['14:03:00.000499', 12],
      ['14:03:00.0005', 13],
      ['14:03:59', 13],
    ] as const) {
      const { table, log, promised, message } = await fetched(bench, to(target));
      assert.equal(table, 'data of 03:00:41');
      assert.equal(log.at(-1), last);
      assert.equal(promised, `${SOURCE}:1-${last}`);
      const end = `the binary log up to the commit of 2026-12-17T14:0${last - 10}:00.000500Z.`;
      assert.match(message, /^Restored backup \w+-\w+, of 2026-12-17T03:00:41Z, and /);
      assert.ok(message.endsWith(end), message);
    }
  });

  test('a restore fetches all binlogs that a backup from a donor with hours of lag needs, even when older backups are gone', async () => {
    await using bench = await BackupBench.create();
    const night = await backUp(bench, '03:00:41', 9);
    const archive = archiveAfter(bench, 9, '03:00:41');
    for (const hour of [4, 8, 12, 16]) await archive([written(6 + hour, `${hour}:00:00`.padStart(8, '0'))]);
    await backUp(bench, '16:30:00', 10);
    await bench.job().store.delete(`shop/db/backups/${night}/manifest.json`, bench.job().signal);
    await backUp(bench, '16:40:00', 10);
    assert.deepEqual((await fetched(bench)).log, [14, 18, 22]);
  });

  test('a restore to a time after the end of the archive fetches everything, and says that the bucket has nothing later', async () => {
    await using bench = await BackupBench.create();
    await backUp(bench, '01:00:00', 5);
    const { table, message } = await fetched(bench, to('02:00:00'));
    assert.equal(table, 'data of 01:00:00');
    assert.match(message, /, of 2026-12-17T01:00:00Z\. The bucket has nothing later\.$/);
    await aDay(bench);
    const all = await fetched(bench, to('23:00:00'));
    assert.deepEqual(all.log, [10, 11, 12, 13, 14, 15, 16, 17]);
    assert.match(all.message, /the commit of 2026-12-17T14:07:00\.000500Z\. The bucket has nothing later\.$/);
    const newest = await fetched(bench);
    assert.deepEqual(newest.log, all.log);
    assert.match(newest.message, /14:07:00\.000500Z\.$/);
  });

  test('a restore whose targetTime is in the future is refused with a hint to check the time zone, and a retry of the Job is refused even after that time has passed', async () => {
    await using bench = await BackupBench.create();
    await aDay(bench);
    const asked = bench.fake.requests.length;
    const restoreAt = (time: string, env: Env) => {
      bench.now = new Date(moment(time));
      return fetchBackup(bench.job(env));
    };
    const words =
      /^Permanent: spec\.restore\.targetTime \(2026-12-17T15:02:59\.000000Z\) is later than .* 2026-12-17T14:05:00Z: is the time zone right\?/;
    await assert.rejects(restoreAt('14:05:00', to('15:02:59')), words);
    await assert.rejects(restoreAt('15:05:00', to('15:02:59')), words);
    assert.equal(bench.fake.requests.length, asked);
    // A target time less than a minute in the future is accepted, because the user's clock may be ahead.
    await restoreAt('15:05:00', to('15:05:59'));
    await assert.rejects(restoreAt('15:05:00', to('15:06:01')), /is the time zone right/);
    await restoreAt('15:05:00', {});
  });

  test('a restore across a missing binlog segment is refused before any download, with the times that can be reached', async () => {
    await using bench = await BackupBench.create();
    const [, lost, next] = await aDay(bench);
    await bench.fake.storage.remove(indexOf(lost));
    const later = await backUp(bench, '16:00:00', 17);
    const asked = bench.fake.requests.length;
    await refused(
      bench,
      to('14:04:30'),
      `spec.restore.targetTime (2026-12-17T14:04:30.000000Z) cannot be reached: what comes before binlog segment ${next.name} is missing. ` +
        'You can set spec.restore.targetTime to a time from 2026-12-17T03:00:41Z to 2026-12-17T14:01:00.000500Z, ' +
        `or choose a time from 2026-12-17T16:00:00Z on, the time of backup ${later}`,
    );
    assert.ok(!downloaded(bench, asked));
    assert.deepEqual((await fetched(bench, to('14:01:00.0005'))).log, [10, 11]);
    await refused(bench, to('14:01:00.000501'), /cannot be reached/);
    assert.equal((await fetched(bench)).table, 'data of 16:00:00');
  });

  test('a restore is refused when its target time is before the start of the binlog archive or beyond a gap in it', async () => {
    await using bench = await BackupBench.create();
    const first = await backUp(bench, '01:00:00', 5);
    await aDay(bench);
    await archiveAfter(bench, 20, '15:00:00')([written(21, '15:01:00')]);
    await refused(
      bench,
      to('02:00:00'),
      new RegExp(`has a gap at .*03:00:41Z\\. You can take backup ${first} as it is, by spec`),
    );
    await refused(
      bench,
      to('15:02:00'),
      /has a gap at 2026-12-17T15:00:00Z\. You can .* to 2026-12-17T14:07:00\.000500Z$/,
    );
    await refused(bench, {}, /^Permanent: the newest data cannot be reached/);
    // A test restore replays up to the gap and does not fail, because the archiver reports the gap itself.
    assert.deepEqual((await fetched(bench, { ADOPT: 'verify' })).log.length, 8);
  });

  test('a restore to a time after the end of the binlog archive is refused if the next backup has transactions that were not archived', async () => {
    await using bench = await BackupBench.create();
    await aDay(bench);
    await backUp(bench, '20:00:00', 17);
    assert.equal((await fetched(bench, to('15:00:00'))).log.length, 8);
    const next = await backUp(bench, '22:00:00', 18);
    await refused(
      bench,
      to('21:00:00'),
      new RegExp(
        `: there is no log of that time\\. .* from 2026-12-17T22:00:00Z on, the time of backup ${next}$`,
      ),
    );
  });

  test('a point-in-time restore is refused when an earlier restore or an accepted data loss lies between the backup and the target time', async () => {
    await using bench = await BackupBench.create();
    await aDay(bench);
    const timeline = newTimeline(new Date(moment('14:30:00')), parseGtidSet(''), 'seed');
    await archived(bench.job(), binlogOf(), { history: timeline, since: moment('14:31:00') });
    await refused(
      bench,
      to('14:45:00'),
      /a new timeline began at 2026-12-17T14:30:00Z, by a restore or an accepted loss\. You can .* to 2026-12-17T14:07:00\.000500Z$/,
    );
    assert.equal((await fetched(bench, to('14:29:59'))).log.length, 8);
    // The old group kept writing after a data loss was accepted and a new group had started.
    const early = newTimeline(new Date(moment('14:06:30')), parseGtidSet(''), 'seed');
    await archived(bench.job(), binlogOf(), { history: early, since: moment('14:31:00') });
    await refused(bench, to('14:07:30'), /You can .* to 2026-12-17T14:06:29\.999999Z$/);
    assert.equal((await fetched(bench, to('14:06:29.999999'))).log.length, 7);
  });

  test('a restore that needs a damaged binlog segment is refused with the earlier times that can be reached', async () => {
    await using bench = await BackupBench.create();
    const [, second, third] = await aDay(bench);
    const { store, settings, signal } = bench.job();
    const log = new BinlogCatalogue(store, settings.cluster);
    const reachable = (time: string) =>
      new RegExp(`You can set spec\\.restore\\.targetTime .* to 2026-12-17T${time}Z$`);
    await log.complete({ ...third, added: `${SOURCE}:14-16` }, signal);
    await refused(bench, to('14:05:30'), /has other transactions than its index says\. You can/);
    await refused(bench, to('14:05:30'), reachable('14:03:00.000500'));
    await store.put(log.key(second), Buffer.alloc(second.bytes), signal);
    await refused(bench, to('14:05:30'), new RegExp(`binlog segment ${second.name} is damaged: `));
    await refused(bench, to('14:05:30'), reachable('14:01:00.000500'));
    assert.equal(existsSync(bench.path('job/promised')), false);
    await refused(bench, { ADOPT: 'verify' }, /\. Make a new backup$/);
    await bench.fake.storage.write(indexOf(second), Readable.from(['{}']));
    await refused(bench, to('14:05:30'), new RegExp(`the index of binlog segment ${second.name} is damaged`));
    assert.deepEqual((await fetched(bench, to('14:01:00.000499'))).log, [10]);
  });

  test('a restore fails on a damaged index file of the newest binlog segment, even if the backup has its transactions, but succeeds once a later segment is archived', async () => {
    await using bench = await BackupBench.create();
    const archive = archiveAfter(bench, 9, '13:00:00');
    const damaged = await archive([written(10, '14:01:00')]);
    await backUp(bench, '14:02:00', 10);
    await bench.fake.storage.write(indexOf(damaged), Readable.from(['{']));
    await refused(bench, {}, new RegExp(`the index of binlog segment ${damaged.name} is damaged`));
    await archive([written(11, '14:03:00')]);
    assert.deepEqual((await fetched(bench, {})).log, [11]);
  });

  test('a point-in-time restore falls back to an older backup when the newest one is damaged', async () => {
    await using bench = await BackupBench.create();
    const [, , third, fourth] = await aDay(bench);
    const damaged = await backUp(bench, '14:04:30', 14);
    assert.deepEqual((await fetched(bench, to('14:05:30'))).log, [15]);
    const object = `shop/db/backups/${damaged}/data-00001.tar.zst`;
    const bytes = (await buffer(bench.fake.storage.read(object))).length;
    await bench.fake.storage.write(object, Readable.from([Buffer.alloc(bytes)]));
    const { table, log } = await fetched(bench, to('14:05:30'));
    assert.deepEqual([table, log], ['data of 03:00:41', [10, 11, 12, 13, 14, 15]]);
    // The restore also falls back to the older backup if the damage is known before the download.
    await bench.fake.storage.remove(object);
    assert.deepEqual((await fetched(bench, to('14:05:30'))).log, log);
    // A test restore must report the damage, so it does not fall back to an older backup. Neither does a
    // restore that asks for the damaged backup by name.
    const words = new RegExp(`backup ${damaged} is damaged`);
    await refused(bench, { ADOPT: 'verify' }, words);
    await refused(bench, { BACKUP: damaged }, words);
    // If the archived binlog ends before the damaged backup was taken, the restore cannot fall back to the
    // older backup.
    for (const segment of [third, fourth]) await bench.fake.storage.remove(indexOf(segment));
    await refused(bench, to('14:05:30'), words);
  });

  test('a point-in-time restore starts from an older backup when the newest one is dated before the target time but contains transactions committed after it', async () => {
    await using bench = await BackupBench.create();
    await backUp(bench, '03:00:41', 9);
    const archive = archiveAfter(bench, 9, '03:00:41');
    await archive([written(10, '14:00:00'), written(11, '14:00:30')]);
    // This backup's Job ran on a node whose clock was behind.
    await backUp(bench, '14:00:20', 12);
    const { table, log } = await fetched(bench, to('14:00:25'));
    assert.deepEqual([table, log], ['data of 03:00:41', [10]]);
    await archive([written(12, '14:00:40'), written(13, '14:00:50')]);
    assert.deepEqual((await fetched(bench, to('14:00:35'))).log, [10, 11]);
    assert.equal((await fetched(bench, to('14:00:45'))).table, 'data of 14:00:20');
  });

  test('a point-in-time restore warns when a wrong clock has made it omit transactions with timestamps before the target', async () => {
    await using bench = await BackupBench.create();
    await backUp(bench, '03:00:41', 9);
    const archive = archiveAfter(bench, 9, '03:00:41');
    await archive([written(10, '14:00:00'), written(11, '19:00:00'), written(12, '14:00:20')]);
    const { log, message } = await fetched(bench, to('15:00:00'));
    assert.deepEqual(log, [10]);
    assert.match(
      message,
      /14:00:00\.000000Z\. Later .* earlier timestamps: spec\.restore\.beforeGtid can reach them\.$/,
    );
  });

  test("a restore is refused before any download if it lacks a binlog segment's key or its server is older than the binlog", async () => {
    await using bench = await BackupBench.create();
    await backUp(bench, '03:00:41', 9);
    const archive = archiveAfter(bench, 9, '03:00:41');
    await archive([written(10, '14:00:00')], {}, 'a key');
    let asked = bench.fake.requests.length;
    await refused(
      bench,
      {},
      /binlog segment \S+ is encrypted with the key \w{16}, which spec\.restore\.encryptionSecret does not hold/,
    );
    assert.ok(!downloaded(bench, asked));
    bench.write('keys/key', 'a key');
    assert.deepEqual((await fetched(bench)).log, [10]);
    await archive([written(11, '15:00:00')], { server: '9.8.0' }, 'a key');
    asked = bench.fake.requests.length;
    await refused(
      bench,
      {},
      /MySQL 9\.7\.4 cannot replay a log of MySQL 9\.8\.0: set spec\.image to MySQL 9\.8\.0/,
    );
    assert.ok(!downloaded(bench, asked));
  });

  test('a restore is refused when its volume has no room for the binlogs to replay, but a test restore goes on and checks the backup alone', async () => {
    await using bench = await BackupBench.create();
    await backUp(bench, '03:00:41', 9);
    const segment = await archiveAfter(bench, 9, '03:00:41')([written(10, '14:00:00')]);
    const { store, settings, signal } = bench.job();
    await new BinlogCatalogue(store, settings.cluster).complete({ ...segment, rawBytes: 10 ** 15 }, signal);
    await refused(
      bench,
      {},
      /needs 16 bytes, and the log after it 1000 TB, and the volume has room for .*: set a larger spec\.storage\.size$/,
    );
    assert.deepEqual((await fetched(bench, { ADOPT: 'verify' })).log, []);
    assert.ok(
      bench.said.some((line) =>
        line.includes('the binary log is not verified. To verify it, set a larger spec.backup.storage.size'),
      ),
    );
  });
});

describe('a restore to before a transaction', () => {
  test('a restore with beforeGtid fetches everything that was committed before that transaction, but not the transaction itself', async () => {
    await using bench = await BackupBench.create();
    await aDay(bench);
    assert.deepEqual((await fetched(bench, before(13))).log, [10, 11, 12]);
    assert.deepEqual((await fetched(bench, before(10))).log, []);
    // Repeat with a newer backup that contains the transaction.
    await backUp(bench, '14:04:30', 14);
    assert.deepEqual((await fetched(bench, before(14))).log, [10, 11, 12, 13]);
    assert.deepEqual((await fetched(bench, before(16))).log, [15]);
  });

  test('a restore is refused when beforeGtid is unknown, older than every backup, or from before an earlier restore', async () => {
    await using bench = await BackupBench.create();
    await aDay(bench);
    await refused(
      bench,
      before(99),
      new RegExp(
        `has no transaction ${SOURCE}:99: correct spec\\.restore\\.beforeGtid\\. In the bucket are ${SOURCE}:1 to 17$`,
      ),
    );
    await refused(
      bench,
      before(9),
      new RegExp(`none is as old as spec.restore.beforeGtid \\(${SOURCE}:9\\): `),
    );
    const timeline = newTimeline(new Date(moment('14:30:00')), parseGtidSet(''), 'seed');
    await archived(bench.job(), binlogOf(), { history: timeline, since: moment('14:31:00') });
    await refused(bench, before(13), /a new timeline began at 2026-12-17T14:30:00Z/);
  });

  test('a restore with beforeGtid is refused when two archived transactions have that GTID because the volumes were rolled back, and warns when that is merely possible', async () => {
    await using bench = await BackupBench.create();
    await aDay(bench);
    assert.doesNotMatch((await fetched(bench, before(13))).message, /began anew/);
    const archive = archiveAfter(bench, 12, '15:00:00');
    await archive([written(13, '15:01:00')]);
    const words = /names two transactions, .*T14:03:00.* and .*T15:01:00.*: set spec\.restore\.targetTime/;
    await refused(bench, before(13), words);
    assert.deepEqual((await fetched(bench, before(14))).log, [10, 11, 12, 13]);
    await backUp(bench, '15:02:00', 13);
    const newest = await archive([written(14, '15:03:00')]);
    await refused(bench, before(13), words);
    assert.deepEqual((await fetched(bench, to('14:03:00.000499'))).log, [10, 11, 12]);
    assert.equal((await fetched(bench, before(14))).table, 'data of 15:02:00');
    assert.match((await fetched(bench, before(12))).message, /began anew at .*T15:00:00Z.* the same GTID/);
    await bench.fake.storage.write(indexOf(newest), Readable.from(['{}']));
    assert.deepEqual((await fetched(bench, before(12))).log, [10, 11]);
  });

  test('a restore accepts a beforeGtid whose transaction was archived twice, in two chains of segments', async () => {
    await using bench = await BackupBench.create();
    await aDay(bench);
    await archiveAfter(bench, 16, '14:08:00')([written(17, '14:07:00.000500'), written(18, '14:09:00')]);
    assert.equal((await fetched(bench, before(17))).log.at(-1), 16);
  });
});

describe('a restore past a transaction that is unsafe to replay', () => {
  const CONVERSION = 'ALTER TABLE t ENGINE = InnoDB';
  const WORDS = new RegExp(`changed the engine of app\\.t, .*beforeGtid to ${SOURCE}:11$`);

  test("a restore past a table's conversion to InnoDB is refused because rows would be missing, until a later backup has them", async () => {
    await using bench = await BackupBench.create();
    await aDayWith(bench, CONVERSION);
    for (const env of [{}, to('14:01:00'), before(13)]) await refused(bench, env, WORDS);
    assert.ok(!existsSync(bench.path('job/promised')));
    for (const env of [before(11), to('14:00:59')]) assert.deepEqual((await fetched(bench, env)).log, [10]);
    await backUp(bench, '14:02:30', 12);
    await refused(bench, to('14:02:29'), WORDS);
    const { table, log, message } = await fetched(bench);
    assert.deepEqual([table, log], ['data of 14:02:30', [13]]);
    assert.doesNotMatch(message, /may differ/);
  });

  test("a restore replays a table's conversion to InnoDB and everything after it when the user allows missing rows", async () => {
    await using bench = await BackupBench.create();
    await aDayWith(bench, CONVERSION);
    const { log, message } = await fetched(bench, { ALLOW_MISSING_ROWS: 'true' });
    assert.deepEqual(log, [10, 11, 12, 13]);
    assert.match(message, /Rows are missing: .*changed the engine of app\.t/);
    assert.ok(existsSync(bench.path('job/missing-rows')));
    await fetched(bench, { ALLOW_MISSING_ROWS: 'true', ...before(11) });
    assert.ok(!existsSync(bench.path('job/missing-rows')));
  });

  test('a restore past a conversion to InnoDB is refused when the backup ended after the conversion but copied its data before', async () => {
    await using bench = await BackupBench.create();
    await aDayWith(bench, CONVERSION);
    await backUp(bench, '14:02:30', 10);
    await refused(bench, {}, WORDS);
  });

  test('a scheduled test restore stops replaying the binlog before a transaction that cannot be replayed faithfully', async () => {
    await using bench = await BackupBench.create();
    await aDayWith(bench, CONVERSION);
    const { log, promised } = await fetched(bench, { ADOPT: 'verify' });
    assert.deepEqual([log, promised], [[10], `${SOURCE}:1-10`]);
  });

  test('a restore warns that rows may differ when it replays an ALTER TABLE that adds an AUTO_INCREMENT key', async () => {
    await using bench = await BackupBench.create();
    await aDayWith(bench, 'ALTER TABLE t ADD id INT AUTO_INCREMENT PRIMARY KEY', true);
    const { log, message } = await fetched(bench);
    assert.deepEqual(log, [10, 11, 12, 13]);
    assert.match(message, /Rows may differ from the original: .* numbered the rows of app\.t/);
  });
});

test('a restore to a time between two backups warns that a server setting has changed when the two backups recorded different settings', async () => {
  for (const [digest, isReported] of [
    ['berlin', false],
    ['tokyo', true],
  ] as const) {
    await using bench = await BackupBench.create();
    const record = (one: string) =>
      bench.write('job/settings.json', JSON.stringify({ digest: one, variables: {}, systemZone: { 0: 0 } }));
    record('berlin');
    await backUp(bench, '03:00:41', 9);
    await archiveAfter(bench, 9, '03:00:41')([written(10, '14:00:00'), written(11, '14:02:00')]);
    record(digest);
    await backUp(bench, '14:02:30', 11);
    const { message } = await fetched(bench, to('14:01:00'));
    assert.equal(/another setting changed before backup/.test(message), isReported, message);
  }
});

describe('a verification with checksums of the live data', () => {
  const VERIFY = { ADOPT: 'verify' };
  const taken = (bench: BackupBench, executed: string) =>
    writeChecksums(bench.path(''), { time: moment('14:05:00'), executed, tables: [], hadDdl: false });
  const whyNot = async (bench: BackupBench) => {
    const checksums = await readChecksums(bench.path(''));
    return checksums && 'why' in checksums ? checksums.why : '';
  };

  test("to compare table checksums with the live database, a test restore takes the newest backup within the checksums' GTID set, and replays exactly the rest of that set", async () => {
    await using bench = await BackupBench.create();
    await aDay(bench);
    await backUp(bench, '14:06:30', 16);
    await taken(bench, `${SOURCE}:1-11:13-14`);
    const { table, log, promised } = await fetched(bench, VERIFY);
    assert.deepEqual([table, log, promised], ['data of 03:00:41', [10, 11, 13, 14], `${SOURCE}:1-11:13-14`]);
    assert.equal(await whyNot(bench), '');
  });

  test('a test restore waits until the binlog archive has all transactions that the live database had when its table checksums were taken', async () => {
    await using bench = await BackupBench.create();
    await backUp(bench, '03:00:41', 9);
    await taken(bench, `${SOURCE}:1-10`);
    const archive = async () => void (await archiveAfter(bench, 9, '03:00:41')([written(10, '14:00:00')]));
    const plan = await planForChecksums(bench.job({ ...VERIFY, PATIENCE_SECONDS: '9' }), new Map(), archive);
    assert.equal(plan?.segments.length, 1);
  });

  test('a test restore goes on without comparing table checksums when the binlog archive does not catch up with the GTID set at which the live checksums were taken', async () => {
    await using bench = await BackupBench.create();
    await aDay(bench);
    await taken(bench, `${SOURCE}:1-18`);
    assert.equal((await fetched(bench, VERIFY)).promised, `${SOURCE}:1-17`);
    assert.match(await whyNot(bench), /the binlog archive lacks transactions/);
  });

  test('a test restore does not compare table checksums with the live database if the Mysql was itself restored and has had no backup since', async () => {
    await using bench = await BackupBench.create();
    await aDay(bench);
    const earlier = parseGtidSet(`${SOURCE}:1-17`);
    await taken(bench, `${SOURCE}:1-17,${newTimeline(new Date(moment('15:00:00')), earlier, 'restore')}:1`);
    await fetched(bench, VERIFY);
    assert.match(await whyNot(bench), /no backup of this timeline/);
  });
});

describe('a restore after a lost pod', () => {
  const FIRST = { RESTORE_ID: 'first' };

  /** Leaves the volume as a pod does that is lost while it replays this relay log. */
  const lostIn = (bench: BackupBench, file: number): void => {
    rmSync(bench.path('job/replay/pending'), { recursive: true, force: true });
    bench.write(`job/replay/pending/relay-restore.00000${file}`, '');
    bench.write('copy/shop/orders.ibd', 'partly replayed');
  };
  const resumes = async (bench: BackupBench, env: Env): Promise<boolean> =>
    (await fetched(bench, env)).table === 'partly replayed';

  test('a replay is resumed without a request to the store, but only for the same restore and MySQL version', async () => {
    await using bench = await BackupBench.create();
    await aDay(bench);
    await fetched(bench, FIRST);
    lostIn(bench, 2);
    const { length } = bench.fake.requests;
    assert.deepEqual([await resumes(bench, FIRST), bench.fake.requests.length], [true, length]);
    assert.equal(await resumes(bench, { RESTORE_ID: 'second' }), false);
    lostIn(bench, 2);
    bench.tell({ VERSION: '9.7.5' });
    assert.equal(await resumes(bench, { RESTORE_ID: 'second' }), false);
  });

  test('a download that has failed halfway is not taken for an earlier complete one', async () => {
    await using bench = await BackupBench.create();
    await aDay(bench);
    await fetched(bench, FIRST);
    lostIn(bench, 2);
    await refused(bench, { ...to('01:00:00'), RESTORE_ID: 'second' }, /targetTime/);
    lostIn(bench, 2);
    assert.equal(await resumes(bench, FIRST), false);
  });

  test('a replay is not resumed once the script has given up its relay logs, or for a fourth time at the same one', async () => {
    await using bench = await BackupBench.create();
    await aDay(bench);
    await fetched(bench, FIRST);
    bench.write('copy/shop/orders.ibd', 'partly replayed');
    assert.equal(await resumes(bench, FIRST), false);
    const results: boolean[] = [];
    for (const file of [1, 1, 2, 2, 2, 2]) {
      lostIn(bench, file);
      results.push(await resumes(bench, FIRST));
    }
    assert.deepEqual(results, [true, true, true, true, true, false]);
  });

  test('a replay that leaves a transaction out, or whose rows may differ, is never resumed', async () => {
    await using skipping = await BackupBench.create();
    await aDay(skipping);
    await using doubtful = await BackupBench.create();
    await aDayWith(doubtful, 'ALTER TABLE t ADD id INT AUTO_INCREMENT PRIMARY KEY', true);
    for (const [bench, env] of [
      [skipping, { ...FIRST, SKIP_GTIDS: `${SOURCE}:11` }],
      [doubtful, FIRST],
    ] as const) {
      await fetched(bench, env);
      lostIn(bench, 1);
      assert.equal(await resumes(bench, env), false);
    }
  });
});
