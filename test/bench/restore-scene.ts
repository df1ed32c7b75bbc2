/** A server with data and a backup, whose log the parts of `bench:restore` write and replay. */
import assert from 'node:assert/strict';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type BackupDone, parseTerminationMessage } from '../../src/backup/status/termination-message.ts';
import { serveStore } from '../../src/dev/fakes/store/index.ts';
import { Bucket } from '../mysqld/support/bucket.ts';
import { Machine } from '../mysqld/support/group.ts';
import { INSTALLED } from '../mysqld/support/installation.ts';
import type { Pod } from '../mysqld/support/pod.ts';
import { standaloneSource } from '../mysqld/support/standalone-source.ts';
import { fill } from './recovery-load.ts';

const CLIENTS = 4;
/** The log is archived in this many segments. */
const SEGMENTS = 10;

export class RestoreScene implements AsyncDisposable {
  readonly #stack = new AsyncDisposableStack();
  machine!: Machine;
  bucket!: Bucket;
  source!: Pod;
  /** The names of the tables, which are like those of sysbench, and the number of rows in each. */
  tables: readonly string[] = [];
  rows = 0;

  static async create(megabytes: number): Promise<RestoreScene> {
    const scene = new RestoreScene();
    console.error(`… loading ${megabytes} MB`);
    scene.machine = scene.#stack.use(await Machine.create());
    scene.machine.settings = ['loose_innodb_redo_log_capacity = 512M'];
    scene.bucket = scene.#stack.use(new Bucket(await serveStore(), scene.machine));
    scene.source = await standaloneSource(scene.machine);
    await fill(scene.source, megabytes);
    scene.tables = (await scene.source.sql('SHOW TABLES FROM app')).flatMap((row) =>
      Object.values(row).map(String),
    );
    scene.rows = Number((await scene.source.sql('SELECT MAX(id) AS n FROM app.s0'))[0]?.n);
    return scene;
  }

  /** A statement for a stored procedure that updates one random row. */
  get randomUpdate(): string {
    const cases = this.tables.map(
      (table, index) => `WHEN ${index} THEN UPDATE ${table} SET c = HEX(RANDOM_BYTES(60)) WHERE id = @id;`,
    );
    return `SET @id = 1 + FLOOR(RAND() * ${this.rows}), @at = FLOOR(RAND() * ${this.tables.length}); CASE @at ${cases.join(' ')} END CASE`;
  }

  /** Takes a backup, after which `write` repeats `statement`. */
  async backUp(statement: string): Promise<BackupDone> {
    await this.source.sql(
      'DROP PROCEDURE IF EXISTS app.work',
      `CREATE PROCEDURE app.work(n INT) WHILE n > 0 DO ${statement}; SET n = n - 1; END WHILE`,
    );
    await this.bucket.archive(this.source);
    const outcome = parseTerminationMessage(await this.bucket.backUp(this.source));
    assert.ok(outcome && 'backup' in outcome);
    return outcome.backup;
  }

  /** Commits and archives about this many transactions, and returns the bytes of their log. */
  async write(transactions: number): Promise<number> {
    console.error(`… writing ${transactions} transactions`);
    const call = `CALL app.work(${Math.ceil(transactions / SEGMENTS / CLIENTS)})`;
    let bytes = 0;
    for (let segment = 0; segment < SEGMENTS; segment += 1) {
      await Promise.all(Array.from({ length: CLIENTS }, () => this.source.sql(call)));
      bytes += await this.bucket.archive(this.source);
    }
    return bytes;
  }

  /** Returns a Job's pod whose scripts size the server for a memory limit of `mib` and a large volume. */
  async pod(mib: number, settings: readonly string[] = []): Promise<Pod> {
    const pod = await this.bucket.volume();
    const cgroup = join(pod.folder, 'cgroup');
    await mkdir(cgroup);
    await writeFile(join(cgroup, 'memory.max'), `${mib * 2 ** 20}`);
    await writeFile(join(pod.folder, 'config', 'storage'), `${2 ** 40} 0\n`);
    pod.variables = { CGROUP: cgroup, EXTRA_CONFIG: [...(INSTALLED?.options ?? []), ...settings].join('\n') };
    return pod;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#stack.disposeAsync();
  }
}
