import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { test } from 'node:test';
import { SOURCE } from '../../../test/support/binlog.ts';
import { fileOf, HistoryBucket, microsAt, range, timeAt } from '../../../test/support/history-bucket.ts';
import { TIMELINE } from '../../../test/support/log-segment.ts';
import type { History, HistoryQuery } from '../../api/history.ts';
import { timestamp } from '../../api/timestamp.ts';
import { Purged } from '../../mysql/binlog/stream-from-member.ts';
import { parseGtidSet } from '../../mysql/gtid.ts';
import { StoreError } from '../store/store.ts';
import { searchHistory } from './command.ts';
import { parseQuery } from './query.ts';
import { Search } from './search.ts';
import { surveyBucket } from './survey-bucket.ts';

const LATER_TIMELINE = '0193a2b5-7c00-7000-8000-000000000002';
const secondAt = (minute: number) => timestamp(new Date(timeAt(minute)));
const queryOf = (query: Partial<HistoryQuery>) => parseQuery(JSON.stringify({ limit: 1_000, ...query }));
const search = (bucket: HistoryBucket, query: Partial<HistoryQuery> = {}) =>
  searchHistory(queryOf(query), bucket.job);
const upTo = (last: number) => parseGtidSet(`${TIMELINE}:1,${SOURCE}:1-${last}`);
const down = (last: number, first: number) => range(first, last).reverse().join(' ');

/**
 * Formats the transaction numbers of a search result. `?` marks a GTID that may have been used twice, and `!`
 * marks a transaction that a restore or a volume rollback has discarded.
 */
const listed = ({ transactions }: History) =>
  transactions
    .map((one) => `${one.gtid.split(':')[1]}${one.isAmbiguous ? '?' : ''}${one.isAbandoned ? '!' : ''}`)
    .join(' ');
const minuteOf = (time?: string) => (time ? (Date.parse(time) - Date.parse(timeAt(0))) / 60_000 : '');
const periods = (all: readonly { from?: string; to?: string }[]) =>
  all.map(({ from, to }) => `${minuteOf(from)}..${minuteOf(to)}`).join(' ');

/**
 * Runs a history search with one member, whose only binlog file holds the transactions from `first` to `last`
 * unless the options say otherwise.
 */
async function withMember(
  store: HistoryBucket,
  first: number,
  last: number,
  { delay = 0, known = last, served = last, isPurged = false } = {},
) {
  const note = (text: string) => assert.ok(!isPurged, text);
  const now = microsAt(known + delay);
  const begun = microsAt(first + delay);
  const purged = upTo(first - 1);
  const added = parseGtidSet(`${SOURCE}:${first}-${last}`);
  const read = () => {
    if (isPurged) throw new Purged();
    return Readable.from([fileOf(first, served, delay)]);
  };
  const file = { source: 'db-0', before: purged, added, first: begun, begun, last: now, read };
  const logs = [
    {
      name: 'db-0',
      serverId: 1,
      executed: upTo(last),
      purged,
      rows: async () => [],
      files: () => Readable.from([file]),
    },
  ];
  const members = { logs, known: upTo(known), isCurrent: true, isForked: false };
  const bucket = await surveyBucket(store.job, note);
  return new Search(queryOf({}), { members, bucket, now, note, signal: store.job.signal }).run();
}

test('a binlog history search in a month of archived binlogs downloads only the segments that it needs', async (t) => {
  const bucket = new HistoryBucket();
  for (const number of range(1, 43_200)) bucket.add(number);
  const hour = await search(bucket, { since: timeAt(20_001), until: timeAt(20_060) });
  assert.deepEqual(
    [listed(hour), periods(hour.covered), hour.gaps],
    [down(20_060, 20_001), '20001..20060', []],
  );
  assert.match(hour.notes?.join() ?? '', /search without an end time/);
  t.diagnostic(`one hour: ${JSON.stringify(bucket.counts)}`);
  assert.equal(bucket.counts.segments, 60);
  assert.ok(bucket.counts.indexes < 160 && bucket.counts.listed < 1_000);

  bucket.counts = { listed: 0, indexes: 0, segments: 0 };
  const newest = await search(bucket, { limit: 1 });
  assert.deepEqual([listed(newest), newest.isTruncated, bucket.counts.segments], ['43200', true, 1]);
  assert.ok(bucket.counts.indexes < 50 && bucket.counts.listed < 300);
});

test('a binlog history search that finds more transactions than its limit returns the newest ones, and reports only their time span as searched', async () => {
  const bucket = new HistoryBucket();
  bucket.add(1, 20);
  bucket.add(21, 22);
  const found = await search(bucket, { limit: 5 });
  assert.deepEqual(
    [listed(found), periods(found.covered), periods(found.gaps)],
    [down(22, 18), '18..22', '22..'],
  );
});

test('a binlog history search finds transactions that were archived days after their commit', async () => {
  const bucket = new HistoryBucket();
  for (const number of range(1, 100))
    bucket.add(number, number, { uploaded: number + (number > 20 ? 5_000 : 0) });
  const found = await search(bucket, { since: timeAt(18), until: timeAt(50) });
  assert.deepEqual([listed(found), found.gaps, bucket.counts.segments], [down(50, 18), [], 33]);
});

test('a binlog history search lists each transaction of overlapping binlog segments once, and uses the overlap if a segment is lost', async () => {
  const bucket = new HistoryBucket();
  const longer = bucket.add(1, 6);
  bucket.add(1, 4, { uploaded: 7 });
  bucket.add(7, 9);
  assert.equal(listed(await search(bucket)), down(9, 1));
  bucket.add(5, 8);
  bucket.objects.delete(`${longer}.binlog.zst`);
  const found = await search(bucket);
  assert.deepEqual([listed(found), periods(found.gaps)], [down(9, 1), '9..']);
});

test('a binlog history search reports every gap in the binlog archive with its cause, and continues past it', async () => {
  const bucket = new HistoryBucket();
  const stems = new Map(range(2, 10).map((number) => [number, bucket.add(number)]));
  bucket.objects.delete(`${stems.get(9)}.json`);
  bucket.objects.set(`${stems.get(7)}.json`, () => Buffer.from('{'));
  bucket.objects.delete(`${stems.get(5)}.binlog.zst`);
  bucket.objects.set(`${stems.get(3)}.binlog.zst`, () => Buffer.from('not a segment'));
  const found = await search(bucket);
  assert.deepEqual([listed(found), periods(found.gaps)], ['10 8 6 4 2', '10.. 8..10 6..8 5..5 3..3 ..2']);
  assert.match(
    found.gaps.map(({ why }) => why).join('\n'),
    /no member.*\n.*neither.*\n.*index.*\n.*not exist\n.*damaged.*\n.*expired/,
  );
});

test('a binlog history search of a period that lies wholly in a gap of the archive reports that gap', async () => {
  const bucket = new HistoryBucket();
  for (const number of [...range(100, 130), ...range(500, 530)]) bucket.add(number);
  for (const [minute, gap] of [
    [10, '..100'],
    [300, '130..500'],
    [900, '530..'],
  ] as const) {
    const found = await search(bucket, { since: timeAt(minute), until: timeAt(minute + 5) });
    assert.deepEqual([periods(found.gaps), found.covered], [gap, []]);
  }
});

test('a missing encryption key fails a binlog history search if no segment is readable, and is otherwise reported as one gap', async () => {
  const bucket = new HistoryBucket();
  await assert.rejects(search(bucket), /there is no archived binary log in shop\/db/);
  for (const number of range(1, 3)) bucket.add(number, number, { encryption: { key: '0123456789abcdef' } });
  await assert.rejects(search(bucket), /0123456789abcdef, which is missing: add it/);
  bucket.add(4);
  assert.equal(periods((await search(bucket)).gaps), '4.. 1..3');
});

test('a binlog history search reports a gap when the store fails during the search', async () => {
  const bucket = new HistoryBucket();
  bucket.objects.set(`${bucket.add(1)}.binlog.zst`, () => {
    throw new StoreError('unavailable', '503');
  });
  bucket.add(2);
  assert.deepEqual((await search(bucket)).gaps[1], {
    to: timeAt(2),
    why: 'the bucket could not be read: 503',
  });
});

test('after a restore, a binlog history search marks the transactions that the restore discarded as abandoned, and marks GTIDs as possibly reused until the next backup', async () => {
  const bucket = new HistoryBucket();
  bucket.add(1, 4);
  bucket.add(3, 5, { history: LATER_TIMELINE, ancestors: [TIMELINE], delay: 100, since: secondAt(100) });
  const found = await search(bucket);
  assert.deepEqual([listed(found), periods(found.gaps)], ['5? 4? 3? 4?! 3?! 2? 1?', '105.. 4..103']);
  const name = '20261218T070400Z-ab12';
  const manifest = {
    ...{
      format: 1,
      name,
      cluster: 'shop/db',
      server: '9.7.4',
      seconds: 1,
      fixed: {},
      dataBytes: 0,
      bytes: 0,
    },
    time: secondAt(103),
    started: secondAt(103),
    gtidExecuted: `${LATER_TIMELINE}:1,${SOURCE}:1-3`,
    objects: [{ key: 'data', bytes: 0, sha256: '0'.repeat(64) }],
  };
  bucket.objects.set(`shop/db/backups/${name}/manifest.json`, () => Buffer.from(JSON.stringify(manifest)));
  assert.equal(listed(await search(bucket)), '5 4 3? 4?! 3?! 2? 1?');
});

test('a binlog history search marks as abandoned all transactions that a deleted Mysql of the same name has left in the bucket', async () => {
  const bucket = new HistoryBucket();
  bucket.add(1, 2);
  bucket.add(2, 2, { history: LATER_TIMELINE, delay: 100 });
  assert.equal(listed(await search(bucket)), '2? 2?! 1?!');
});

test('after a rollback of the volumes, a binlog history search lists the lost transactions although a member has reused their GTIDs', async () => {
  const bucket = new HistoryBucket();
  bucket.add(1, 4);
  bucket.add(5, 5, { delay: 100, since: secondAt(104) });
  assert.equal(listed(await withMember(bucket, 3, 6, { delay: 100 })), '6? 5? 4? 3? 4?! 3?! 2? 1?');
});

test("a binlog history search that has read transactions from a member's own binlog skips downloading the index files of the archived segments that hold them", async () => {
  const bucket = new HistoryBucket();
  for (const number of range(1, 499)) bucket.add(number);
  const found = await withMember(bucket, 4, 500);
  assert.deepEqual([listed(found), periods(found.covered), found.gaps], [down(500, 1), '4..500 1..4', []]);
  assert.ok(bucket.counts.indexes < 50);
});

test('when a member purges its binlog during a binlog history search, only the transactions that the bucket lacks are a gap', async () => {
  const bucket = new HistoryBucket();
  bucket.add(1, 4);
  const found = await withMember(bucket, 3, 4, { isPurged: true });
  assert.deepEqual([listed(found), found.gaps], [down(4, 1), []]);
  assert.equal(periods((await withMember(bucket, 3, 6, { isPurged: true })).gaps), '4..6');
});

test('a binlog history search reports a gap when a member lags, has purged unarchived binlogs or ends its binlog dump early', async () => {
  const bucket = new HistoryBucket();
  bucket.add(1, 4);
  assert.match((await withMember(bucket, 3, 6, { known: 7 })).gaps[0]?.why ?? '', /has not applied/);
  assert.equal(periods((await withMember(bucket, 7, 8)).gaps), '4..7');
  const cut = await withMember(bucket, 3, 6, { served: 5 });
  assert.deepEqual([listed(cut), periods(cut.gaps)], [down(4, 1), '4..6']);
});
