/** A group with a backup and a binlog archive, on which tests make mistakes and undo them. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { Connection } from 'mysql2/promise';
import { serveStore } from '../../../../src/dev/fakes/store/index.ts';
import { newTimeline } from '../../../../src/mysql/group/timeline-marker-gtids.ts';
import { EMPTY, formatGtidSet, subtract } from '../../../../src/mysql/gtid.ts';
import { eventually } from '../../../support/eventually.ts';
import { Bucket } from '../bucket.ts';
import { executedOn } from '../content.ts';
import { joinGroup, signal, writable } from '../defaults.ts';
import { ACCESS, Machine, membersOf, ROOT_PASSWORD } from '../group.ts';
import { INSTALLED, MYSQLDUMP } from '../installation.ts';
import type { Pod } from '../pod.ts';
import { UndoJob, type UndoOptions } from './job.ts';
import { LogUndos } from './log-undos.ts';

export class Scene implements AsyncDisposable {
  readonly machine: Machine;
  readonly bucket: Bucket;
  readonly members: readonly Pod[];
  primary: Pod;
  #logUndos: LogUndos | undefined;

  private constructor(machine: Machine, bucket: Bucket, members: readonly Pod[]) {
    this.machine = machine;
    this.bucket = bucket;
    this.members = members;
    this.primary = members[0] ?? assert.fail('no member');
  }

  static async create(size: number, machine?: Machine): Promise<Scene> {
    const own = machine ?? (await Machine.create());
    const members = await Promise.all(Array.from({ length: size }, (_, ordinal) => own.started(ordinal)));
    const scene = new Scene(own, new Bucket(await serveStore(), own), members);
    const { primary } = scene;
    const order = {
      expected: formatGtidSet(await executedOn(primary)),
      history: newTimeline(new Date(), EMPTY, 'undo'),
    };
    await membersOf(primary).bootstrap(primary.member, ACCESS, order, signal);
    await writable(primary);
    for (const member of members.slice(1)) await joinGroup(member, primary, members);
    return scene;
  }

  /** Takes a backup, and begins the archive, which must be older. */
  async backUp(): Promise<void> {
    await this.archive();
    await this.bucket.backUp(...this.members);
  }

  archive(): Promise<unknown> {
    return this.bucket.archive(
      this.primary,
      1,
      this.members.filter((one) => one !== this.primary),
    );
  }

  /** Runs statements, and returns the rows of the last one as arrays. */
  async sql(...statements: string[]): Promise<unknown[][]> {
    return (await this.primary.sql(...statements)).map((row) => Object.values(row));
  }

  /** Runs statements while no other client writes, and returns their GTID set. */
  async mistake(...statements: string[]): Promise<string> {
    const before = await executedOn(this.primary);
    await this.primary.sql(...statements);
    return formatGtidSet(subtract(await executedOn(this.primary), before));
  }

  /** Returns what mysqldump writes for a database, or for some of its tables. */
  dump(database: string, tables: readonly string[]): Promise<string> {
    const content = tables.length > 0 ? tables : ['--routines', '--events'];
    return this.#client(MYSQLDUMP, ['--set-gtid-purged=OFF', '--no-tablespaces', database, ...content]);
  }

  /** Loads a dump with the mysql client while no other client writes, and returns its GTID set. */
  async load(database: string, dump: string): Promise<string> {
    const before = await executedOn(this.primary);
    await this.#client(INSTALLED?.mysql, [database], dump);
    return formatGtidSet(subtract(await executedOn(this.primary), before));
  }

  async #client(program: string | undefined, args: readonly string[], input = ''): Promise<string> {
    const login = ['--no-defaults', '--host=127.0.0.1', `--port=${this.primary.port}`, '--user=root'];
    const env = { ...process.env, MYSQL_PWD: ROOT_PASSWORD };
    const running = promisify(execFile)(
      program ?? assert.fail('a client of MySQL is missing'),
      [...login, ...args],
      { env },
    );
    running.child.stdin?.end(input);
    return (await running).stdout;
  }

  connect(): Promise<Connection> {
    return this.primary.connect();
  }

  /** Waits until a transaction on the primary waits for a row lock. */
  async waitForLockWait(): Promise<void> {
    const waits = () => this.sql('SELECT 1 FROM performance_schema.data_lock_waits');
    await eventually('a transaction waits for a lock', 120, async () => (await waits()).length > 0);
  }

  async undo(gtids: readonly string[], options: UndoOptions = {}): Promise<UndoJob> {
    if (options.run !== 'undo-log') await this.archive();
    return UndoJob.start(this.bucket, this.members, gtids, options);
  }

  /** Plans an undo from the log in this process, which is much quicker than a Job. It has no bucket. */
  async planFromLog(gtids: readonly string[], options: UndoOptions = {}) {
    this.#logUndos ??= await LogUndos.create(await this.bucket.volume());
    return this.#logUndos.plan(this.members, gtids, options);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#logUndos?.[Symbol.asyncDispose]();
    await this.bucket[Symbol.asyncDispose]();
    await this.machine[Symbol.asyncDispose]();
  }
}
