/**
 * Runs the binlog archiver through random faults of the members, the bucket and the clock. Afterwards a
 * restore must return every transaction that the archiver reported as archived, and its data must equal a
 * state that the database really had.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ArchiveBench, type Copy } from '../../../test/support/archive-bench.ts';
import fc from '../../../test/support/property.ts';

const MINUTE = 60_000;

/**
 * The steps that a random scenario can contain, such as writes, archiver runs and faults. The random number
 * `much` sets a step's size, such as how many transactions it writes.
 */
const EVENTS = {
  writes: async (scenario, much) => scenario.write(much + 1),
  reconcile: (scenario) => scenario.reconcile(),
  'two functions': async (scenario, much) => {
    let reads = 0;
    scenario.bench.onRead = () => {
      reads += 1;
      if (reads === much) scenario.write(1);
    };
    await Promise.allSettled([scenario.reconcile(), scenario.reconcile()]);
    scenario.bench.onRead = () => undefined;
  },
  'cut off from the bucket': async ({ bench }, much) => {
    let requests = 0;
    const when = () => {
      requests += 1;
      return requests > much;
    };
    bench.fake.fail(much % 2 === 0 ? 'cut' : 'lost', { when, times: 1 + (much % 3) });
    await bench.reconcile().catch(() => undefined);
    bench.fake.heal();
  },
  purge: async ({ bench }, much) => {
    const server = bench.servers[much % 3];
    if (server) bench.stage.cluster.model.purge(server);
  },
  lag: async ({ bench }, much) => {
    const server = bench.servers[much % 3];
    if (server?.role === 'SECONDARY') server.lags = !server.lags;
  },
  'clock set back': async (scenario, much) => {
    scenario.bench.stage.advance(-much * MINUTE);
    scenario.write(1);
    await scenario.reconcile();
    scenario.bench.stage.advance(much * MINUTE);
  },
  snapshot: async (scenario) => scenario.takeSnapshot(),
  'snapshot put back': async (scenario) => scenario.goBack(),
  backup: (scenario) => scenario.backUp(),
} as const satisfies Record<string, (scenario: Scenario, much: number) => Promise<unknown>>;

class Scenario {
  readonly bench: ArchiveBench;
  /** Every state that the simulated database has ever had. A restore must produce one of them. */
  readonly #states = new Set<string>();
  #backups: readonly Copy[] = [];
  #snapshot: Copy;
  /** True after the members' volumes were reverted to a snapshot, until the archiver has detected that. */
  #isUnnoticed = false;

  constructor(bench: ArchiveBench) {
    this.bench = bench;
    this.#snapshot = bench.copy();
    this.write(1);
  }

  write(times: number): void {
    for (let time = 0; time < times; time += 1) {
      this.bench.write();
      this.#states.add(textOf(this.bench.copy()));
    }
  }

  async reconcile(): Promise<string> {
    const { state } = await this.bench.reconcile();
    if (state === 'Archived') this.#isUnnoticed = false;
    return state;
  }

  get #isEven(): boolean {
    return this.bench.servers.every(({ lags }) => !lags);
  }

  takeSnapshot(): void {
    this.#snapshot = this.bench.copy();
  }

  goBack(): void {
    if (!this.#isEven) return;
    const { data } = this.#snapshot;
    this.bench.goBack(this.#snapshot);
    this.#states.add(textOf(this.#snapshot));
    this.#isUnnoticed = true;
    // Forget the backups of data that the rollback has discarded.
    this.#backups = this.#backups.filter((copy) =>
      [...copy.data].every(([gtid, at]) => data.get(gtid) === at),
    );
  }

  /** Takes a backup, unless a member lags or the archiver has not yet noticed a rollback of the volumes. */
  async backUp(): Promise<void> {
    if (!this.#isEven || this.#isUnnoticed) return;
    // Let two seconds pass, as they would in a real backup. Otherwise the backup could seem older than the
    // binlog archive, whose recorded start can be up to two seconds after the archiver run that began it.
    this.bench.stage.advance(2_000);
    this.#backups = [...this.#backups, await this.bench.backup()];
  }

  async assertRestorable(): Promise<void> {
    const { bench } = this;
    for (const server of bench.servers) server.lags = false;
    for (let minute = 0; minute < 3; minute += 1) {
      bench.stage.advance(MINUTE);
      this.write(1);
      assert.equal(await this.reconcile(), 'Archived');
      await this.backUp();
    }
    this.write(1);
    assert.equal(await this.reconcile(), 'Archived');
    const { since } = bench.archiverStatus ?? assert.fail();
    for (const backup of this.#backups) {
      const restored = textOf({ data: await bench.restored(backup) });
      if (backup.time >= since) assert.equal(restored, textOf(bench.copy()));
      assert.ok(this.#states.has(restored), `these data never were: ${restored}`);
    }
  }
}

const textOf = ({ data }: Pick<Copy, 'data'>): string => JSON.stringify([...data].sort());

test('after random faults of the members, the bucket and the clock, a restore returns every transaction reported as archived, and data that the database really had at some time', async () => {
  const event = fc.constantFrom(...(Object.keys(EVENTS) as (keyof typeof EVENTS)[]));
  const events = fc.array(fc.tuple(event, fc.nat(5)), { minLength: 5, maxLength: 30, size: 'max' });
  await fc.assert(
    fc.property(events, async (all) => {
      await using bench = await ArchiveBench.create();
      const scenario = new Scenario(bench);
      for (const [name, much] of all) {
        bench.stage.advance(MINUTE);
        await EVENTS[name](scenario, much);
      }
      await scenario.assertRestorable();
    }),
    { numRuns: Number(process.env.STORIES ?? 15) },
  );
});
