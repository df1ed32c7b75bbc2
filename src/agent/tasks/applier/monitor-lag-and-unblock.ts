/**
 * Publishes a member's replica lag, unblocks its applier, and adjusts its election weight (docs/adr/0042).
 */
import { isDeepStrictEqual } from 'node:util';
import type { Lag } from '../../../mysql/agent-protocol/replica-lag-codecs.ts';
import { type Context, isPrimary, lacksMajority, type Task, type Tick } from '../task-types.ts';
import { adjustingWeight } from './election-weight-by-lag.ts';
import type { ApplierPort } from './io-interface.ts';
import { BlockingSessionKiller } from './kill-blocking-sessions.ts';
import { firstVerdict, nextVerdict } from './smooth-reported-lag.ts';
import { type Arrival, unappliedArrivals } from './track-backlog-age.ts';

/**
 * The lag state that survives an agent restart, so that a new agent does not mistake an old backlog for a
 * fresh one. Its times are by `Clock.date`.
 */
interface StoredLag {
  readonly lag: Lag;
  readonly waiting: readonly Arrival[];
}

const NO_LAG: Lag = { seconds: 0 };
const shifted = (all: readonly Arrival[], by: number): Arrival[] =>
  all.map(({ at, count }) => ({ at: at + by, count }));
const isSecondary = ({ state, role }: Tick): boolean => state === 'ONLINE' && role !== 'PRIMARY';

export function watchingApplier(context: Context, port: ApplierPort): Task {
  const { clock, publish, published } = context;
  const memory = context.remembered<StoredLag>('lag');
  const blockers = new BlockingSessionKiller(context, port);
  const adjustWeight = adjustingWeight(context, port);
  let waiting: readonly Arrival[] = shifted(memory.get()?.waiting ?? [], clock.now() - clock.date());
  let verdict = firstVerdict(clock.now(), memory.get()?.lag);
  let connection: number | undefined;
  const lagMsAt = (now: number): number => now - (waiting[0]?.at ?? now);
  /** A cold buffer pool counts as a second of lag, so that it only decides between members without lag. */
  const coldness = (): number => (published('warming') === undefined ? 0 : 1);

  async function measure(tick: Tick): Promise<void> {
    if (tick.state !== 'ONLINE') waiting = [];
    // Without a majority, the backlog query could block behind a hung STOP GROUP_REPLICATION.
    else if (lacksMajority(tick)) return;
    else if (isSecondary(tick))
      waiting = unappliedArrivals(waiting, await port.backlog(tick.isFull), tick.now);
    // On a primary, track only the backlog from before its election, because its own commits also count as
    // received.
    else if (waiting.length > 0)
      waiting = unappliedArrivals(waiting, await port.backlog(false), tick.now).filter(
        ({ at }) => at < tick.now,
      );
  }

  /**
   * Returns the milliseconds by which this member lags behind the source of spec.follow, or 0 if it does not
   * replicate from one. Returns infinity while a promotion waits for the last transactions: neither side
   * accepts writes then, so sessions that block the applier get no grace period.
   */
  function channelLagMs(): number {
    const channel = published('follow');
    if (!channel || !port.isFollower()) return 0;
    if (channel.awaited === 'applying') return Number.POSITIVE_INFINITY;
    return channel.lagSeconds * 1_000;
  }

  async function unblock(tick: Tick): Promise<void> {
    const lagMs = lagMsAt(tick.now);
    // MySQL 5.7 does not show a running election and accepts writes despite a backlog, so any primary with a
    // backlog counts as newly elected.
    const isElected = tick.isTakingOver === true || (isPrimary(tick) && lagMs > 0);
    // The backlog of a follower's channel or the recovery channel is not measured here, so those are checked
    // for blockers periodically.
    const hasOtherChannel = (): boolean => (isPrimary(tick) ? port.isFollower() : tick.state !== 'ONLINE');
    const isDue = tick.isFull || blockers.description !== '';
    if (isElected || lagMs > 0 || (isDue && hasOtherChannel()))
      await blockers.endOverdue(tick.now, Math.max(lagMs, channelLagMs()), isElected);
    else blockers.forget();
  }

  function namedBlockers(tick: Tick): string {
    const isBehind = isPrimary(tick) ? channelLagMs() > 0 : verdict.lag.isLagging;
    return isBehind ? blockers.description : '';
  }

  function report(tick: Tick): void {
    const before = verdict.lag;
    const seconds = lagMsAt(tick.now) / 1_000;
    if (!isSecondary(tick)) verdict = firstVerdict(tick.now);
    else if (seconds > 0 || !isDeepStrictEqual(before, NO_LAG))
      verdict = nextVerdict(verdict, seconds, port.settings().maxLagSeconds, tick.now);
    const { lag } = verdict;
    const blockedBy = namedBlockers(tick);
    const toPublish = { ...lag, ...(blockedBy && { blockedBy }) };
    const hasChanged = !isDeepStrictEqual(toPublish, published('lag') ?? before);
    publish('lag', isSecondary(tick) || blockedBy ? toPublish : undefined, hasChanged);
    if (isDeepStrictEqual(lag, NO_LAG)) memory.set(undefined);
    else if (hasChanged || tick.isFull)
      memory.set({ lag, waiting: shifted(waiting, clock.date() - clock.now()) });
  }

  return async (tick) => {
    // Keep the current state, because a server that has not responded may only be slow.
    if (tick.state === 'DOWN') return;
    if (tick.connection !== connection) blockers.forget();
    connection = tick.connection;
    try {
      await measure(tick);
      await unblock(tick);
    } finally {
      report(tick);
    }
    // Do not change the weight near an election. Members exchange weights at a view change and each then
    // computes the result itself, so all must see the same values.
    if (tick.unreachable === 0 && !tick.isTakingOver) await adjustWeight(verdict.lag.seconds + coldness());
  };
}
