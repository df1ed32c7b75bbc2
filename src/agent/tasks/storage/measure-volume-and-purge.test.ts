import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DOWN, PRIMARY, TaskRun } from '../../../../test/support/agent.ts';
import { storageSettings } from '../../../mysql/config/my-cnf.ts';
import { ArchiveProgress } from './archive-progress.ts';
import { managingStorage, type StoragePort } from './measure-volume-and-purge.ts';
import { MIB } from './volume-measurement-types.ts';

/**
 * Creates a member with a volume of 1,000 MiB and binlogs of 100 MiB each. The share of the volume that
 * binlogs may use holds two of them.
 */
function aMember(logs: number[], changes: Partial<StoragePort> = {}) {
  const member = {
    logs,
    freeMib: 500,
    hasReader: false,
    measurements: 0,
    progress: new ArchiveProgress(),
    sizes: { max_binlog_size: 1_024 * MIB, innodb_max_undo_log_size: 1_024 * MIB },
    acts: [] as string[],
  };
  const port: StoragePort = {
    settings: () => storageSettings(1_000 * MIB, undefined, {}),
    hasArchive: () => false,
    hasLog: async (number) => member.logs.includes(number),
    async fileSystem() {
      member.measurements += 1;
      return { size: 1_000 * MIB, free: member.freeMib * MIB };
    },
    logs: async () => member.logs.map((number) => ({ number, size: 100 * MIB })),
    sizeOfFiles: async () => 0,
    ensureReserve: async () => undefined,
    releaseReserve: async () => void member.acts.push('reserve'),
    obstacles: async () => ({ hasRetention: false, isPurging: false, hasJoiner: false }),
    async purgeBefore(log) {
      if (member.hasReader) return 'in use';
      member.logs = member.logs.filter((number) => number >= log);
      return 'purged';
    },
    async disconnectReaders() {
      member.acts.push('disconnect');
      member.hasReader = false;
    },
    fileSizes: async () => member.sizes,
    setFileSizes: async (sizes) => void Object.assign(member.sizes, sizes),
    ...changes,
  };
  const run = new TaskRun((context) => {
    member.progress = new ArchiveProgress();
    return managingStorage(context, port, member.progress);
  });
  const used = () => run.publisher.published('storage')?.usedPercent;
  return { member, run, used, held: () => run.publisher.published('binlog_held') };
}

test('the agent measures the volume every 30 s, and at once when a new binlog appears', async () => {
  const { member, run } = aMember([1, 2]);
  await run.ticks(40, PRIMARY);
  assert.equal(member.measurements, 2);
  member.logs.push(3);
  await run.ticks(1, PRIMARY);
  assert.deepEqual(member.logs, [2, 3]);
});

test('a newly started agent purges no binlog that may be unarchived, and asks for a call to the archiver', async () => {
  const { member, run, held } = aMember([1, 2, 3, 4], { hasArchive: () => true });
  await run.ticks(2, PRIMARY);
  assert.deepEqual([member.logs, held(), member.progress.wantedBefore], [[1, 2, 3, 4], 'archive', 4]);
  member.progress.archivedBefore = 4;
  await run.ticks(1, PRIMARY);
  assert.deepEqual(member.logs, [3, 4]);
  member.logs.push(5, 6);
  run.restart();
  await run.ticks(40, PRIMARY);
  assert.deepEqual(member.logs, [3, 4, 5, 6]);
});

test('binlog readers that block a purge are disconnected only when the volume is about to be full', async () => {
  const { member, run, held } = aMember([1, 2, 3, 4]);
  member.hasReader = true;
  await run.ticks(30, PRIMARY);
  assert.deepEqual([member.acts, held()], [[], 'refused']);
  member.freeMib = 0;
  await run.ticks(1, PRIMARY);
  assert.deepEqual(member.acts, ['reserve', 'disconnect']);
  assert.deepEqual(member.logs, [3, 4]);
});

test('many binlogs are purged about 1 GiB at a time, up to the one that is in use, so that commits never wait for long', async () => {
  const purgesWith = async (inUse: number) => {
    const targets: number[] = [];
    const logs = Array.from({ length: 30 }, (_, index) => index + 1);
    const { member, run, held } = aMember(logs, {
      async purgeBefore(log) {
        targets.push(log);
        member.logs = member.logs.filter((number) => number >= Math.min(log, inUse));
        return log > inUse ? 'in use' : 'purged';
      },
    });
    await run.ticks(2, PRIMARY);
    return [targets, member.logs[0], held()];
  };
  assert.deepEqual(await purgesWith(30), [[12, 23, 29], 29, undefined]);
  assert.deepEqual(await purgesWith(15), [[12, 23], 15, 'refused']);
});

test('the agent fits max_binlog_size and the undo log limit to the volume, unless the user has set them or the volume is full', async () => {
  const sizesOf = async (freeMib: number, config = {}) => {
    const { member, run } = aMember([1], { settings: () => storageSettings(1_000 * MIB, undefined, config) });
    member.freeMib = freeMib;
    await run.ticks(1, PRIMARY);
    return Object.values(member.sizes).map((bytes) => bytes / MIB);
  };
  assert.deepEqual(await sizesOf(500), [31, 100]);
  assert.deepEqual(await sizesOf(500, { max_binlog_size: '1G' }), [1_024, 100]);
  assert.deepEqual(await sizesOf(15), [1_024, 1_024]);
});

test('the agent notifies the reconciler once of a volume usage that fluctuates around 80%, and again only when the usage stays well below that or passes 85%', async () => {
  const { member, run, used } = aMember([1]);
  const after = async (...percents: number[]) => {
    for (const percent of percents) {
      member.freeMib = 1_000 - 10 * percent;
      await run.ticks(120, PRIMARY);
    }
    return [run.publisher.changeCount, used()];
  };
  assert.deepEqual(await after(81, 79, 78, 77, 79, 84, 60, 80), [1, 80]);
  assert.deepEqual(await after(60, 60, 60), [2, 60]);
  assert.deepEqual(await after(86), [3, 85]);
});

test('a restarted agent reports a lower volume usage only after it has stayed lower for five minutes', async () => {
  const { member, run, used } = aMember([1]);
  await run.ticks(2, PRIMARY);
  run.restart();
  member.freeMib = 800;
  await run.ticks(1, PRIMARY);
  assert.equal(used(), 50);
  await run.ticks(290, PRIMARY);
  assert.equal(used(), 50);
  await run.ticks(40, PRIMARY);
  assert.equal(used(), 20);
});

test('while measuring the volume hangs, the agent starts no second measurement, and if mysqld restarts meanwhile, it discards the binlog numbers of the late result', async () => {
  const hung = Promise.withResolvers<{ size: number; free: number }>();
  let calls = 0;
  const { member, run } = aMember([7], {
    fileSystem: () => (++calls === 1 ? hung.promise : new Promise(() => undefined)),
  });
  await run.ticks(50, PRIMARY);
  await run.ticks(5, DOWN);
  await run.ticks(50, { ...PRIMARY, connection: 2 });
  assert.equal(calls, 1);
  hung.resolve({ size: 1_000 * MIB, free: 500 * MIB });
  await run.ticks(2, { ...PRIMARY, connection: 2 });
  assert.deepEqual([calls, member.progress.newest], [2, 0]);
});
