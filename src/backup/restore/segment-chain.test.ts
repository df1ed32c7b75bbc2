/**
 * Tests restores from randomly generated archives: members log in different orders, the primaries' clocks
 * differ and are set back, archiver runs overlap, and segments get lost.
 */
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { SOURCE } from '../../../test/support/binlog.ts';
import { aSegment } from '../../../test/support/log-segment.ts';
import fc from '../../../test/support/property.ts';
import { microTimestamp } from '../../api/timestamp.ts';
import { contains, formatGtidSet, type GtidSet, parseGtidSet, union } from '../../mysql/gtid.ts';
import type { Segment } from '../repository/index-of-one-segment.ts';
import { type Cutoff, Selection } from './cutoff.ts';
import { type Chain, chainFrom } from './segment-chain.ts';

/** The start of each scenario in microseconds since 1970. All times below are in seconds after it. */
const START = Date.parse('2026-12-18T03:00:00Z') * 1_000;
const micros = (seconds: number): number => START + Math.round(seconds * 1e6);
const at = (seconds: number): string => microTimestamp(micros(seconds));
const setOf = (numbers: readonly number[]): GtidSet =>
  parseGtidSet(numbers.length > 0 ? `${SOURCE}:${numbers.join(':')}` : '');

interface Commit {
  /** The transaction's position in the order that the group agreed on. */
  readonly number: number;
  /**
   * The true time at which the primary sent the transaction to the group. The transaction may have read
   * anything that was committed before then.
   */
  readonly asked: number;
  /** The commit timestamp in the binlog: the time `asked` as the primary's possibly wrong clock showed it. */
  readonly reported: number;
  /** When the primary wrote the transaction to its log. The client is acknowledged afterwards. */
  readonly logged: number;
}

/** Returns a member's binlog at `moment`. Secondaries log in the group's order, but the primary may not. */
const logOf = (commits: readonly Commit[], isPrimary: boolean, moment: number): readonly Commit[] =>
  isPrimary
    ? commits.filter(({ logged }) => logged <= moment).toSorted((a, b) => a.logged - b.logged)
    : commits.filter((_, index) => commits.slice(0, index + 1).every(({ asked }) => asked + LAG <= moment));
const LAG = 0.7;

const endOf = (log: readonly Commit[]) => {
  const { number, reported } = log.at(-1) ?? assert.fail();
  return { gtid: `${SOURCE}:${number}`, committedAt: at(reported) };
};

interface World {
  readonly commits: readonly Commit[];
  /** The segments in the bucket, without those that were lost. */
  readonly segments: readonly Segment[];
  /** The transactions in each segment, in their order. */
  readonly logs: ReadonlyMap<string, readonly Commit[]>;
  readonly base: { readonly gtidExecuted: string; readonly time: string };
  /** The time of the backup, in whole seconds after the start of the scenario. */
  readonly made: number;
}

interface Shape {
  /**
   * The errors of the primary's clock: from commit number `from` on, it is `ahead` of the true time. They
   * model a clock change, or a failover to a primary with another clock.
   */
  readonly skews: fc.Arbitrary<readonly (readonly [from: number, ahead: number])[]>;
  /** How many of every four segments are lost, on average. */
  readonly lost: number;
}

const worlds = ({ skews, lost }: Shape): fc.Arbitrary<World> =>
  fc
    .record({
      skews,
      steps: fc.array(fc.record({ pause: fc.nat(3_000), wait: fc.nat(400), write: fc.nat(400) }), {
        minLength: 20,
        maxLength: 40,
      }),
      // Each pass is one archiver run. If `late` is true, the run starts before the previous one has ended,
      // and uploads the same transactions again.
      passes: fc.array(
        fc.record({
          after: fc.nat(12_000),
          isPrimary: fc.boolean(),
          most: fc.nat(8),
          late: fc.boolean(),
          luck: fc.nat(3),
        }),
        { minLength: 5, maxLength: 20 },
      ),
      backup: fc.record({ at: fc.nat(20_000), isPrimary: fc.boolean() }),
    })
    .map(({ skews, steps, passes, backup }) => {
      let now = 0;
      const commits = steps
        .map(({ pause, wait, write }, index) => {
          now += (pause + 1) / 1_000;
          const agreed = now + wait / 1_000;
          const ahead = skews.findLast(([from]) => from <= index)?.[1] ?? 0;
          return { asked: now, agreed, reported: now + ahead, logged: agreed + (write + 1) / 1_000 };
        })
        .toSorted((a, b) => a.agreed - b.agreed)
        .map((commit, index) => ({ ...commit, number: index + 1 }));

      const all: Segment[] = [];
      const logs = new Map<string, readonly Commit[]>();
      now = 0;
      for (const { after, isPrimary, most, late } of passes) {
        now += after / 1_000;
        const newest = all.at(late ? -2 : -1);
        const have = union(parseGtidSet(newest?.before ?? ''), parseGtidSet(newest?.added ?? ''));
        const log = logOf(commits, isPrimary, now)
          .filter(({ number }) => !contains(have, setOf([number])))
          .slice(0, most + 1);
        if (log.length === 0) continue;
        const name = String(all.length).padStart(3, '0');
        const times = log.map(({ reported }) => reported);
        logs.set(name, log);
        all.push(
          aSegment({
            name,
            before: formatGtidSet(have),
            added: formatGtidSet(setOf(log.map(({ number }) => number))),
            first: at(Math.min(...times)),
            last: at(Math.max(...times)),
            end: endOf(log),
            since: at(0),
          }),
        );
      }
      const segments = all.filter((_, index) => (passes[index]?.luck ?? 0) >= lost);
      const made = Math.ceil(backup.at / 1_000) + 1;
      const copied = logOf(commits, backup.isPrimary, backup.at / 1_000).map(({ number }) => number);
      return {
        commits,
        segments,
        logs,
        made,
        base: { gtidExecuted: formatGtidSet(setOf(copied)), time: at(made) },
      };
    });

interface Restored {
  readonly chain: Chain;
  readonly selection: Selection;
  /** The commits that the restored data contains. */
  readonly commits: readonly Commit[];
}

/** Simulates how `backup fetch` selects transactions. */
function restored({ base, segments, logs, commits }: World, cutoff: Cutoff): Restored {
  const chain = chainFrom(base, { segments }, cutoff);
  const selection = new Selection(parseGtidSet(base.gtidExecuted), cutoff);
  let there = parseGtidSet(base.gtidExecuted);
  for (const { name, before, added } of chain.segments) {
    assert.ok(contains(there, parseGtidSet(before)), `piece ${name} needs more`);
    there = union(there, parseGtidSet(added));
    for (const { number, reported } of logs.get(name) ?? [])
      selection.takes({ source: SOURCE, number, committedAt: micros(reported), origin: 1 });
  }
  const data = union(parseGtidSet(base.gtidExecuted), selection.taken);
  return { chain, selection, commits: commits.filter(({ number }) => contains(data, setOf([number]))) };
}

/**
 * Asserts that the restore is consistent: it has everything that was logged before any of its transactions
 * began.
 */
function assertWhole(world: World, there: readonly Commit[]): void {
  const begun = Math.max(...there.map(({ asked }) => asked));
  const missing = world.commits.filter((commit) => commit.logged < begun && !there.includes(commit));
  assert.deepEqual(missing, []);
}

/** Asserts that the restored commits are a consistent state as of `moment`. */
function assertAsOf(world: World, there: readonly Commit[], moment: number): void {
  assertWhole(world, there);
  assert.deepEqual(
    world.commits.filter((commit) => commit.logged <= moment && !there.includes(commit)),
    [],
  );
  assert.deepEqual(
    there.filter(({ reported }) => reported > moment),
    [],
  );
}

const exact = fc.constant([]);
const skewed = fc.array(fc.tuple(fc.nat(40), fc.integer({ min: -9, max: 9 })), { maxLength: 3 });
const options = { numRuns: 500 };

describe('a point-in-time restore', () => {
  test('a point-in-time restore has all commits acknowledged by the target time and none later, or reports a time that it can reach', async () => {
    const ends = { cut: 0, last: 0, gap: 0, late: 0 };
    await fc.assert(
      fc.property(worlds({ skews: exact, lost: 1 }), fc.nat(40_000), (world, later) => {
        const moment = world.made + later / 1_000;
        const { chain, commits } = restored(world, { until: micros(moment) });
        ends[chain.end.is] += 1;
        if (chain.end.is === 'cut') assertAsOf(world, commits, moment);
        // Add a fraction of a microsecond, so that the conversion to seconds cannot round down.
        const reached = ((chain.reached ?? START) - START + 0.4) / 1e6;
        if (chain.end.is !== 'gap' || reached < world.made) return;
        const again = restored(world, { until: micros(reached) });
        assert.equal(again.chain.end.is, 'cut');
        assertAsOf(world, again.commits, reached);
      }),
      options,
    );
    assert.ok(Math.min(ends.cut, ends.last, ends.gap) > 50 && ends.late === 0, JSON.stringify(ends));
  });

  test('a point-in-time restore yields a consistent state even when the clocks of the primaries are wrong', async () => {
    let cut = 0;
    let late = 0;
    await fc.assert(
      fc.property(
        worlds({ skews: skewed, lost: 0 }),
        fc.oneof(fc.nat(5_000), fc.nat(40_000)),
        (world, later) => {
          const until = micros(world.made + later / 1_000);
          const { chain, commits, selection } = restored(world, { until });
          assertWhole(world, commits);
          if (chain.end.is === 'late' || selection.isBaseLate) late += 1;
          else if (chain.end.is === 'cut') cut += 1;
        },
      ),
      options,
    );
    assert.ok(cut > 50 && late > 0, `${cut} ${late}`);
  });

  test('a restore to the latest state has every archived transaction as long as no binlog segment is lost', async () => {
    await fc.assert(
      fc.property(worlds({ skews: skewed, lost: 0 }), (world) => {
        const { chain, commits } = restored(world, { until: Number.POSITIVE_INFINITY });
        assert.equal(chain.end.is, 'last');
        const archived = union(...world.segments.map(({ added }) => parseGtidSet(added)));
        assert.ok(contains(setOf(commits.map(({ number }) => number)), archived));
      }),
      options,
    );
  });
});

test('a restore to before a transaction has every commit that was acknowledged before it began, even with wrong clocks', async () => {
  let cut = 0;
  await fc.assert(
    fc.property(worlds({ skews: skewed, lost: 1 }), fc.nat(39), (world, index) => {
      const unwanted = world.commits[index];
      if (!unwanted || contains(parseGtidSet(world.base.gtidExecuted), setOf([unwanted.number]))) return;
      const { chain, commits } = restored(world, { before: `${SOURCE}:${unwanted.number}` });
      assertWhole(world, commits);
      assert.ok(!commits.includes(unwanted));
      if (chain.end.is !== 'cut') return;
      cut += 1;
      assertWhole(world, [...commits, unwanted]);
    }),
    options,
  );
  assert.ok(cut > 50, `${cut}`);
});

describe('the binlog segments that continue a backup', () => {
  const base = { gtidExecuted: `${SOURCE}:1-9`, time: at(100) };
  /** Returns a binlog segment whose transactions were committed in the ten seconds before `now`. */
  const segment = (name: string, since: number, now: number, before: string, added: string): Segment => {
    const sets = { before: `${SOURCE}:${before}`, added: added && `${SOURCE}:${added}` };
    return aSegment({ name, since: at(since), first: at(now - 10), last: at(now), ...sets });
  };
  const chosen = (segments: readonly Segment[], until: number) => {
    const chain = chainFrom(base, { segments }, { until: micros(until) });
    return [chain.segments.map(({ name }) => name).join(), chain.end.is];
  };

  test('when GTIDs were reused after a rollback of the volumes, a restore replays the chain of segments that was current at the backup', () => {
    const before = [segment('1', 0, 60, '1-5', '6-9'), segment('2', 0, 90, '1-9', '10-12')];
    const after = [
      segment('3', 95, 95, '1-7', ''),
      segment('4', 95, 130, '1-7', '8-11'),
      segment('5', 95, 160, '1-11', '12-15'),
    ];
    assert.deepEqual(chosen([...before, ...after], 150), ['4,5', 'cut']);
  });

  test('if binlog archiving was interrupted and started anew after a backup, a restore from that backup cannot replay past the interruption', () => {
    const own = [segment('1', 0, 130, '1-9', '10-12')];
    const anew = [segment('2', 140, 140, '1-12', ''), segment('3', 140, 170, '1-12', '13')];
    assert.deepEqual(chosen([...own, ...anew], 125), ['1', 'cut']);
    assert.deepEqual(chosen([...own, ...anew], 135), ['1', 'gap']);
    assert.deepEqual(chosen([...own, ...anew], 165), ['1', 'gap']);
  });

  test('when two archivers started chains of binlog segments at once, a restore follows the chain that was continued', () => {
    const first = [
      segment('1', 50, 50, '1-8', ''),
      segment('3', 50, 130, '1-8', '9-12'),
      segment('4', 50, 160, '1-12', '13-15'),
    ];
    const second = [segment('2', 51, 51, '1-8', '')];
    const all = [...first, ...second].toSorted((a, b) => (a.name < b.name ? -1 : 1));
    assert.deepEqual(chosen(all, 150), ['3,4', 'cut']);
  });

  test('a restore replays binlogs up to its target time even if the clock was a day ahead shortly before the backup', () => {
    const day = 86_400;
    const wrong = { ...segment('1', 0, 95, '1-7', '8'), last: at(day) };
    const end = { gtid: `${SOURCE}:10`, committedAt: at(110) };
    const both = { ...segment('2', 0, 110, '1-8', '9-10'), last: at(day), end };
    const segments = [
      wrong,
      both,
      segment('3', 0, 1_000, '1-10', '11'),
      segment('4', 0, 9_000, '1-11', '12'),
    ];
    assert.deepEqual(chosen(segments, 8_000), ['2,3,4', 'cut']);
    assert.deepEqual(chosen(segments, 10_000), ['2,3,4', 'last']);
    assert.deepEqual(chosen([wrong], 105), ['', 'late']);
  });

  test('a restore bypasses a damaged binlog segment when another archiver has uploaded the same transactions', () => {
    const segments = [
      segment('1', 0, 130, '1-9', '10-12'),
      segment('2', 0, 131, '1-9', '10-13'),
      segment('3', 0, 160, '1-12', '13-15'),
    ];
    const unusable = new Map([['1', { message: 'it is damaged' }]]);
    const follow = (found: readonly Segment[]) =>
      chainFrom(base, { segments: found, unusable }, { until: micros(150) });
    assert.deepEqual(follow(segments).segments, segments.slice(1));
    const { end } = follow(segments.toSpliced(1, 1));
    assert.deepEqual(end, { is: 'gap', why: 'it is damaged', isKnown: false });
  });
});
