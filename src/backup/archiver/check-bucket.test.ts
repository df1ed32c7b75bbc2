/**
 * Tests the archiver's periodic check for missing or damaged backups and binlog segments, on an in-memory
 * bucket: which gaps it reports, which it ignores, and how many requests it sends.
 */
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { timestamp } from '../../api/timestamp.ts';
import { Buckets } from '../../dev/fakes/backup/index.ts';
import { UNMARKED } from '../../mysql/group/timeline-marker-gtids.ts';
import { parseGtidSet } from '../../mysql/gtid.ts';
import { Catalogue } from '../repository/backup-catalogue.ts';
import { newName } from '../repository/backup-object-names.ts';
import { BinlogCatalogue } from '../repository/binlog-catalogue.ts';
import { newSegmentName } from '../repository/binlog-object-names.ts';
import type { Store } from '../store/store.ts';
import { checkBucket, type Findings, findingsWith } from './check-bucket.ts';

const { signal } = new AbortController();
const REF = { namespace: 'shop', name: 'db' };
const SOURCE = 'aaaaaaaa-0000-4000-8000-000000000000';
const START = Date.parse('2026-03-01T00:00:00Z');
const MINUTE = 60_000;
const ENV = {
  STORE_BUCKET: 'b',
  AWS_REGION: 'us-east-1',
  AWS_ACCESS_KEY_ID: 'me',
  AWS_SECRET_ACCESS_KEY: 's',
};
const upTo = (last: number) => `${SOURCE}:1-${last}`;
const at = (minute: number) => timestamp(new Date(START + minute * MINUTE));

/**
 * An in-memory backup bucket with a binlog archive, in which transaction N has the commit time of minute N.
 */
class Bucket {
  readonly store: Store;
  readonly log: BinlogCatalogue;
  readonly backups: Catalogue;
  /** The requests (`get` or `list`) that the last bucket check sent for the binlog archive. */
  requests: string[] = [];
  findings: Findings = {};
  since = at(0);
  newest: string | undefined;
  last = 1;
  #good = { name: '', time: '', bytes: 1, seconds: 0 };
  #first: string | undefined;

  constructor() {
    const real = new Buckets().open(ENV);
    const count = (what: string, key: string) => key.includes('/log/') && this.requests.push(what);
    this.store = {
      ...real,
      get: (key, ...rest) => {
        count('get', key);
        return real.get(key, ...rest);
      },
      list: (prefix, ...rest) => {
        count('list', prefix);
        return real.list(prefix, ...rest);
      },
    };
    this.log = new BinlogCatalogue(this.store, REF);
    this.backups = new Catalogue(this.store, REF);
  }

  /** Stores a segment with the transactions after `from` up to `to`, and returns the keys of its objects. */
  async segment(from: number, to: number, minute = to) {
    const name = newSegmentName(new Date(at(minute)), undefined);
    const object = this.log.key({ history: UNMARKED, name });
    await this.store.put(object, Buffer.from('data'), signal);
    const gtids = { before: upTo(from), added: `${SOURCE}:${from + 1}-${to}` };
    const times = { first: at(to), last: at(to), since: this.since };
    const sizes = { rawBytes: 10, bytes: 4, sha256: '0'.repeat(64) };
    const about = { format: 1, name, cluster: 'shop/db', history: UNMARKED, server: '8.4.0' } as const;
    await this.log.complete({ ...about, ...gtids, ...times, ...sizes }, signal);
    return { name, object, index: object.replace('.binlog.zst', '.json') };
  }

  /** Archives `count` transactions, each in a segment of its own. */
  async archive(count: number) {
    const stored = [];
    for (let done = 0; done < count; done += 1) stored.push(await this.segment(this.last, ++this.last));
    this.newest = stored.at(-1)?.name;
    return stored;
  }

  /** Takes a backup now, from a donor that has the transactions up to `last`. */
  async backUp(last = this.last): Promise<string> {
    const time = at(this.last + 0.5);
    const name = newName(new Date(time));
    await this.store.put(this.backups.key(name, 'data'), Buffer.of(1), signal);
    this.#good = { name, time, bytes: 1, seconds: 0 };
    this.#first ??= time;
    const objects = [{ key: 'data', bytes: 1, sha256: '0'.repeat(64) }];
    const about = { format: 1, cluster: 'shop/db', server: '8.4.0', fixed: {}, dataBytes: 1 } as const;
    const manifest = { ...about, ...this.#good, started: time, gtidExecuted: upTo(last), objects };
    await this.backups.complete(manifest, signal);
    return name;
  }

  /** Makes the next backup the oldest one to restore from, as when a new Mysql takes over the bucket. */
  forgetBackups(): void {
    this.#first = undefined;
  }

  async check(hasUploaded = false): Promise<'whole' | 'unfinished' | 'gap'> {
    this.requests = [];
    const { log, backups, since, newest, findings: before } = this;
    const backup = { lastSuccessfulBackup: this.#good, firstRecoverabilityPoint: this.#first ?? '' };
    const end = { timeline: UNMARKED, since, newest, have: parseGtidSet(upTo(this.last)) };
    const clock = () => new Date(at(this.last));
    const request = { log, backups, clock, status: { backup }, end, before, hasUploaded };
    const { findings, isUnfinished } = await checkBucket(request, signal);
    this.findings = findings;
    if (findings.checked?.hasGap) return 'gap';
    return isUnfinished ? 'unfinished' : 'whole';
  }

  remove(...keys: readonly string[]): Promise<unknown> {
    return Promise.all(keys.map((key) => this.store.delete(key, signal)));
  }

  truncate(key: string): Promise<void> {
    return this.store.put(key, Buffer.from('{'), signal);
  }
}

type Stored = Awaited<ReturnType<Bucket['segment']>>;
const FAULTS: Readonly<Record<string, (bucket: Bucket, segment: Stored) => Promise<unknown>>> = {
  'is deleted with its index': (bucket, { object, index }) => bucket.remove(object, index),
  'is deleted': (bucket, { object }) => bucket.remove(object),
  'loses its index': (bucket, { index }) => bucket.remove(index),
  'is truncated': (bucket, { object }) => bucket.truncate(object),
  'has a truncated index': (bucket, { index }) => bucket.truncate(index),
};

/** Returns a bucket with three segments before its backup and three after it. */
async function aBucket() {
  const bucket = new Bucket();
  const early = await bucket.archive(3);
  await bucket.backUp();
  return { bucket, early, late: await bucket.archive(3) };
}

for (const [fault, damage] of Object.entries(FAULTS))
  describe(`a segment that ${fault}`, () => {
    test("the archiver's bucket check reports a gap for any damaged binlog segment after the backup, with or without an earlier check", async () => {
      for (const position of [0, 1, 2])
        for (const isKnown of [true, false]) {
          const { bucket, late } = await aBucket();
          if (isKnown) assert.equal(await bucket.check(), 'whole');
          await damage(bucket, late[position] ?? assert.fail());
          bucket.newest = undefined;
          assert.equal(await bucket.check(), 'gap', `${position} ${isKnown}`);
          if (isKnown) assert.deepEqual(bucket.requests, ['list']);
        }
    });

    test("the archiver's bucket check reports no gap for damaged binlog segments from before the backup", async () => {
      for (const isKnown of [true, false]) {
        const { bucket, early } = await aBucket();
        if (isKnown) await bucket.check();
        for (const segment of early) await damage(bucket, segment);
        assert.equal(await bucket.check(), 'whole');
      }
    });
  });

test("the archiver's bucket check reports a gap when a binlog segment from before the backup is lost, if the backup came from a lagging member and lacks that segment's transactions", async () => {
  for (const lag of [2, 150]) {
    const bucket = new Bucket();
    const [needed = assert.fail()] = await bucket.archive(lag);
    await bucket.backUp(1);
    assert.equal(await bucket.check(), 'whole');
    await bucket.remove(needed.object);
    assert.equal(await bucket.check(), 'gap');
  }
});

test("the archiver's bucket check does not mistake unfinished uploads or a second archiver's binlog segments for a gap", async () => {
  const { bucket } = await aBucket();
  const running = await bucket.segment(4, 6, 5.5);
  await bucket.remove(running.index);
  // Transaction 9 is archived but 8 is not, as when a listing misses a segment that a second archiver has
  // only just uploaded. The check must not report that as a gap.
  await bucket.segment(8, 9);
  assert.equal(await bucket.check(), 'whole');
  await bucket.segment(4, 6, 5.6);
  assert.equal(await bucket.check(), 'whole');
});

test("the archiver's bucket check reports no gap when the binlog archive began only after the last backup, because the reconciler detects that case itself", async () => {
  const { bucket } = await aBucket();
  bucket.last += 5;
  bucket.since = at(bucket.last);
  await bucket.archive(1);
  assert.equal(await bucket.check(), 'whole');
});

test("the archiver's bucket check reads a long binlog archive once, and then needs only one listing and the indexes of new segments", async () => {
  const bucket = new Bucket();
  await bucket.backUp();
  const [oldest = assert.fail()] = await bucket.archive(2_010);
  assert.equal(await bucket.check(), 'unfinished');
  await bucket.archive(1);
  bucket.findings = findingsWith(bucket.findings, 10);
  assert.equal(await bucket.check(), 'whole');
  const { findings } = bucket;
  assert.equal(findings.recovery?.logBytes, 2_011 * 10);
  await bucket.check();
  assert.deepEqual([bucket.requests, bucket.findings], [['list'], findings]);

  // While clients write, the check lists a binlog archive of this length only every 15 minutes. The test
  // archives one segment a minute, so it needs 15 segments to get there.
  await bucket.archive(14);
  await bucket.check(true);
  assert.deepEqual(bucket.requests, []);
  await bucket.archive(1);
  assert.equal(await bucket.check(true), 'whole');
  assert.deepEqual(bucket.requests, ['list', ...Array(15).fill('get')]);
  await bucket.remove(oldest.object, oldest.index);
  assert.deepEqual([await bucket.check(), bucket.requests], ['gap', ['list']]);
  assert.deepEqual([await bucket.check(), bucket.requests], ['gap', []]);
});

test("when the oldest backup loses its data, the archiver's bucket check reports the next intact one as the oldest backup that can be restored", async () => {
  const bucket = new Bucket();
  await bucket.backUp();
  bucket.forgetBackups();
  const names: string[] = [];
  for (let count = 0; count < 3; count += 1) {
    await bucket.archive(1);
    names.push(await bucket.backUp());
  }
  for (const name of names) {
    await bucket.check();
    assert.equal(bucket.findings.checked?.oldest?.name, name);
    await bucket.remove(bucket.backups.key(name, 'data'));
  }
  await bucket.check();
  assert.deepEqual([bucket.findings.checked?.oldest, bucket.findings.missingBackup], [undefined, names[2]]);
});
