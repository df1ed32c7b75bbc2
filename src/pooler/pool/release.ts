/** Which clients are asked for their server connections. Times are of `performance.now()`. */
import type { PinReason } from '../../api/pooler-report.ts';
import type { Slot } from './queue.ts';

export interface Holding {
  readonly slot: Slot;
  readonly since: number;
  /** Undefined: a command runs, or the connection is being released. */
  readonly idleSince: number | undefined;
  readonly isReleasing: boolean;
  /** How long its client has paused before its last command. */
  readonly lastPauseMs: number;
  readonly expectsFoundRows: boolean;
  pin(now: number, isUrgent?: boolean): PinReason | undefined;
}

export interface Need {
  /** The primary is about to change, or has. */
  readonly isPaused: boolean;
  /** How many waiters could use the slot. */
  demandFor(slot: Slot): number;
  /** After this time without a statement, a connection goes although nobody waits. */
  idleLimitMs(slot: Slot): number;
}

const LEAST_IDLE_MS = 5;
const FOUND_ROWS_IDLE_MS = 1_000;
/** A handover costs about eight simple queries, so a busy client may go on for this long while others wait. */
const TIME_SLICE_MS = 50;

/** A client with short pauses is likely to send more soon, and would cost a handover for each statement. */
function leastIdleMs({ expectsFoundRows, lastPauseMs }: Holding, { isPaused }: Need): number {
  if (expectsFoundRows) return FOUND_ROWS_IDLE_MS;
  return isPaused || lastPauseMs >= TIME_SLICE_MS
    ? LEAST_IDLE_MS
    : Math.min(LEAST_IDLE_MS + 2 * lastPauseMs, TIME_SLICE_MS);
}

/** Idle holders that are to be probed now, the longest idle first. */
export function toRelease<H extends Holding>(holders: Iterable<H>, need: Need, now: number): H[] {
  const all = [...holders];
  const idleFor = ({ idleSince }: H): number => (idleSince === undefined ? -1 : now - idleSince);
  const candidates = all
    .filter((one) => idleFor(one) >= leastIdleMs(one, need))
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

/** Whether a holder is to queue again before its next statement. `isBrief`: that may use the reserved slot. */
export function mustYield(holder: Holding, isBrief: boolean, need: Need, now: number): boolean {
  const outgrowsSlot = holder.slot.isReserved && !isBrief;
  const isTurnOver = now - holder.since >= TIME_SLICE_MS && need.demandFor(holder.slot) > 0;
  return (need.isPaused || outgrowsSlot || isTurnOver) && !holder.pin(now, need.isPaused);
}

/** A change of the primary waits for a transaction. It would wait in vain for any other pin. */
export const delaysSwitch = (holder: Holding, now: number): boolean =>
  (holder.pin(now) ?? 'transaction') === 'transaction';
