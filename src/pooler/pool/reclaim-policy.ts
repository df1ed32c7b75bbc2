/**
 * Decides which clients must give their server connections back to the pool. All times come from
 * `performance.now()`.
 */
import type { PinReason } from '../../api/pooler-report.ts';
import type { Slot } from './fair-wait-queue.ts';

export interface ConnectionHolder {
  readonly slot: Slot;
  readonly since: number;
  /**
   * When the client became idle. It is undefined while a command runs or the connection is being released.
   */
  readonly idleSince: number | undefined;
  readonly isReleasing: boolean;
  /** How long the client paused between its last command and the response before it. */
  readonly lastPauseMs: number;
  readonly expectsFoundRows: boolean;
  pin(now: number, isUrgent?: boolean): PinReason | undefined;
}

export interface PoolDemand {
  /** True while the pool grants no connections, because the primary is changing or unreachable. */
  readonly isPaused: boolean;
  /** Returns how many waiting clients could use the slot. */
  demandFor(slot: Slot): number;
  /** Returns the idle time after which the slot's connection is released even if no client is waiting. */
  idleLimitMs(slot: Slot): number;
}

const MIN_IDLE_MS = 5;
const FOUND_ROWS_IDLE_MS = 1_000;
/**
 * How long a busy client may keep its connection while others wait. Handing a connection over costs about as
 * much as eight simple queries.
 */
const TIME_SLICE_MS = 50;

/**
 * Returns how long a client must be idle before its connection may be reclaimed. A client with short pauses
 * gets more time, because it will probably send more soon and would otherwise cost a handover for each
 * statement.
 */
function minIdleMs({ expectsFoundRows, lastPauseMs }: ConnectionHolder, { isPaused }: PoolDemand): number {
  if (expectsFoundRows) return FOUND_ROWS_IDLE_MS;
  return isPaused || lastPauseMs >= TIME_SLICE_MS
    ? MIN_IDLE_MS
    : Math.min(MIN_IDLE_MS + 2 * lastPauseMs, TIME_SLICE_MS);
}

/** Returns the idle clients whose connections the pool should try to reclaim now, the longest idle first. */
export function holdersToReclaim<H extends ConnectionHolder>(
  holders: Iterable<H>,
  need: PoolDemand,
  now: number,
): H[] {
  const all = [...holders];
  const idleFor = ({ idleSince }: H): number => (idleSince === undefined ? -1 : now - idleSince);
  const candidates = all
    .filter((one) => idleFor(one) >= minIdleMs(one, need))
    .filter((one) => !one.pin(now, need.isPaused))
    .sort((one, other) => idleFor(other) - idleFor(one));
  let coming = all.filter(({ isReleasing, slot }) => isReleasing && !slot.isReserved).length;
  return candidates.filter((one) => {
    const { slot } = one;
    const isWanted = need.demandFor(slot) > (slot.isReserved ? 0 : coming);
    const goes = need.isPaused || isWanted || idleFor(one) >= need.idleLimitMs(slot);
    if (goes && !slot.isReserved) coming += 1;
    return goes;
  });
}

/**
 * True if a client must give up its server connection and queue again before its next statement: the pool is
 * paused, its time slice is over while others wait, or it holds the connection reserved for control
 * statements such as KILL and `isControl` is false. A session that cannot move never has to yield.
 */
export function mustYield(
  holder: ConnectionHolder,
  isControl: boolean,
  need: PoolDemand,
  now: number,
): boolean {
  const outgrowsSlot = holder.slot.isReserved && !isControl;
  const isTurnOver = now - holder.since >= TIME_SLICE_MS && need.demandFor(holder.slot) > 0;
  return (need.isPaused || outgrowsSlot || isTurnOver) && !holder.pin(now, need.isPaused);
}

/**
 * True if a switchover should wait for this client, which is either in a transaction or free to release its
 * connection. Other state that ties a client to its connection, such as a user variable, may never end, so
 * waiting would be futile.
 */
export const delaysSwitchover = (holder: ConnectionHolder, now: number): boolean =>
  (holder.pin(now) ?? 'transaction') === 'transaction';
