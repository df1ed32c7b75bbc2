/**
 * A timeout that is extended while this process is busy. With many Mysqls at once, or with little CPU,
 * responses stay unread for longer than a fixed timeout, and healthy groups would be reported as down.
 */

/** The maximum factor by which a timeout is extended while this process is busy. */
export const MAX_TIMEOUT_FACTOR = 4;
/**
 * Once a timeout is being extended, the event loop's idle time is checked at intervals of the original
 * timeout divided by this number.
 */
const CHECKS = 10;

export interface LoadAwareTimeout extends Disposable {
  readonly signal: AbortSignal;
}

/** Returns the total idle time of the event loop, in milliseconds. */
const idleTime = (): number => performance.eventLoopUtilization().idle;

/**
 * Returns a signal that aborts after `limit` milliseconds. If the event loop was too busy to read a response,
 * the abort is delayed until the loop has been idle for `limit / 2` in total, up to MAX_TIMEOUT_FACTOR times
 * the limit.
 */
export function loadAwareTimeout(limit: number, idle: () => number = idleTime): LoadAwareTimeout {
  const controller = new AbortController();
  const idleBefore = idle();
  let checksLeft = (MAX_TIMEOUT_FACTOR - 1) * CHECKS;
  const check = (): void => {
    if (checksLeft === 0 || idle() - idleBefore >= limit / 2) controller.abort();
    else timer = setTimeout(check, limit / CHECKS);
    checksLeft -= 1;
  };
  let timer = setTimeout(check, limit);
  return { signal: controller.signal, [Symbol.dispose]: () => clearTimeout(timer) };
}
