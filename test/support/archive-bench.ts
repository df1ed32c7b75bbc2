/**
 * The archive function and members that are modelled, with a store that fails on order. A line of a modelled log is a transaction: its GTID, and the time
 * of its commit.
 */
import assert from 'node:assert/strict';
import { text } from 'node:stream/consumers';
import type { MysqlSpec } from '../../src/api/mysql.ts';
import { refKey } from '../../src/api/object-names-labels-and-ports.ts';
import { microTimestamp, timestamp } from '../../src/api/timestamp.ts';
import type { BinlogStream } from '../../src/backup/archiver/binlog-reader-interface.ts';
import { Catalogue } from '../../src/backup/repository/backup-catalogue.ts';
import { newName } from '../../src/backup/repository/backup-object-names.ts';
import { decodeChunk } from '../../src/backup/repository/chunk-encoding.ts';
import type { Key } from '../../src/backup/repository/encryption.ts';
import type { Segment } from '../../src/backup/repository/index-of-one-segment.ts';
import { EVERYTHING } from '../../src/backup/restore/cutoff.ts';
import { chainFrom } from '../../src/backup/restore/segment-chain.ts';
import { simulatedBinlogOf } from '../../src/dev/fakes/archiver-binlog-source.ts';
import type { Server } from '../../src/dev/fakes/mysql/index.ts';
import { type FakeStore, serveStore } from '../../src/dev/fakes/store/index.ts';
import type { UnsafeTransaction } from '../../src/mysql/binlog/unsafe-to-replay.ts';
import { contains, EMPTY, formatGtidSet, type GtidSet, parseGtidSet, union } from '../../src/mysql/gtid.ts';
import type { Member } from '../../src/mysql/members-interface.ts';
import { ArchiveStage } from './archive-stage.ts';
import { primaryOf } from './hands.ts';
import { aStage, REF, type Stage, signal } from './stage.ts';

const GROUP = 'aaaaaaaa-0000-4000-8000-000000000000';

/** The data of the group: GTIDs, and when each was committed, in microseconds since 1970. */
type Data = ReadonlyMap<string, number>;

export interface Copy {
  readonly executed: GtidSet;
  readonly data: Data;
  /** As the manifest of a backup tells it. */
  readonly time: string;
}

export class ArchiveBench extends ArchiveStage implements AsyncDisposable {
  readonly fake: FakeStore;
  /** Members whose logs were read, in order. */
  readonly asked: string[] = [];
  /** Bytes of each transaction, by its own account. */
  transaction = 100;
  /** Called before a log is read. */
  onRead = (): void => undefined;
  #data = new Map<string, number>();
  #commits = 0;
  readonly #unsafe: UnsafeTransaction[] = [];

  private constructor(stage: Stage, fake: FakeStore) {
    super(stage, fake.env, {
      members: stage.ports.members,
      read: (member, _access, have, limit) => this.#logOf(member, have, limit),
    });
    this.fake = fake;
  }

  static async create(
    spec: Partial<MysqlSpec> = {},
    backup: Partial<MysqlSpec['backup']> = {},
  ): Promise<ArchiveBench> {
    const bench = new ArchiveBench(await aStage(), await serveStore());
    await bench.begin(spec, backup);
    return bench;
  }

  /** The primary commits so many transactions, and gives them the numbers that are free, as a real one does. */
  write(times = 1): void {
    const primary = primaryOf(this.stage.cluster, REF) ?? assert.fail('nobody takes a write');
    for (let time = 0; time < times; time += 1) {
      const last = primary.transactions.get(GROUP)?.at(-1)?.[1] ?? 0;
      const gtid = `${GROUP}:${last + 1}`;
      this.#commits += 1;
      this.#data.set(gtid, +this.stage.ports.clock() * 1_000 + this.#commits);
      for (const { volume, lags } of primary.view?.members ?? []) {
        volume.received = union(volume.received, parseGtidSet(gtid));
        if (!lags) volume.executed = union(volume.executed, volume.received);
      }
    }
  }

  /** Commits a transaction that is unsafe to replay, and returns its GTID. */
  convert(): string {
    this.write();
    const [gtid, time] = [...this.#data].at(-1) ?? assert.fail();
    this.#unsafe.push({ kind: 'engine', table: 'app.t', gtid, committedAt: microTimestamp(time) });
    return gtid;
  }

  get servers(): readonly Server[] {
    return this.stage.cluster.model.clusterOf(REF.namespace, REF.name);
  }

  /** The data that the group has now. `time`: a whole second, and later than all of them. */
  copy(): Copy {
    return {
      executed: union(...this.servers.map(({ volume }) => volume.executed)),
      data: new Map(this.#data),
      time: timestamp(new Date(this.stage.ports.clock().getTime() + 1_000)),
    };
  }

  /** A copy that is in the bucket as a backup. */
  async backup(): Promise<Copy> {
    const copy = this.copy();
    const backups = new Catalogue(this.store, REF);
    const name = newName(this.stage.ports.clock());
    await this.store.put(backups.key(name, 'data'), Buffer.of(1), signal());
    await backups.complete(
      {
        format: 1,
        name,
        cluster: refKey(REF),
        server: '8.4.0',
        time: copy.time,
        started: copy.time,
        seconds: 0,
        gtidExecuted: formatGtidSet(copy.executed),
        fixed: {},
        dataBytes: 1,
        bytes: 1,
        objects: [{ key: 'data', bytes: 1, sha256: '0'.repeat(64) }],
      },
      signal(),
    );
    return copy;
  }

  /** All volumes go back to that state, as after a snapshot of them was put back. */
  goBack({ executed, data }: Copy): void {
    this.#data = new Map(data);
    for (const { volume } of this.servers) Object.assign(volume, { executed, received: EMPTY });
  }

  /** What a restore makes of that copy and the log that leads on from it. Fails when something in between is missing. */
  async restored({ executed, data, time }: Copy, key?: Key): Promise<Data> {
    const backup = { gtidExecuted: formatGtidSet(executed), time };
    const { segments, end } = chainFrom(backup, { segments: await this.segments() }, EVERYTHING);
    if (end.is === 'gap') assert.ok(end.isKnown, end.why);
    const restored = new Map(data);
    const isThere = (gtid: string) => contains(executed, parseGtidSet(gtid)) || restored.has(gtid);
    for (const segment of segments)
      for (const [gtid, committedAt] of await this.#linesOf(segment, key))
        if (!isThere(gtid)) restored.set(gtid, committedAt);
    return restored;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.fake.close();
    await this.stage[Symbol.asyncDispose]();
  }

  async #linesOf(segment: Segment, key: Key | undefined): Promise<readonly (readonly [string, number])[]> {
    const stored = this.store.get(this.log.key(segment), signal());
    const lines = await text(decodeChunk(stored, { key: '', ...segment }, key));
    return lines
      .split('\n')
      .filter(Boolean)
      .map((line) => line.split(' '))
      .map(([gtid = '', time]) => [gtid, Number(time)] as const);
  }

  #logOf(member: Member, have: GtidSet, limit: number): BinlogStream {
    this.asked.push(member.name);
    const { model } = this.stage.cluster;
    const committedAt = (gtid: string) => (this.#data.get(gtid) ?? 0) / 1_000;
    const log = simulatedBinlogOf(member, model, { have, limit, committedAt, each: this.transaction });
    const chunks = async function* (onRead: () => void) {
      onRead();
      yield* log.chunks();
    };
    const result = () => {
      const read = log.result();
      const unsafe = this.#unsafe.findLast(({ gtid }) => contains(read.added, parseGtidSet(gtid)));
      return { ...read, ...(unsafe && { unsafe }) };
    };
    return { result, chunks: () => chunks(this.onRead) };
  }
}
