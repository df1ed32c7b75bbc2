/**
 * A timeout that is extended while this process is busy. With many Mysqls at once, or with little CPU,
 * responses stay unread for longer than a fixed timeout, and healthy groups would be reported as down.
 */

/** The maximum factor by which a timeout is extended while this process is busy. */
export const MAX_TIMEOUT_FACTOR = 4;
/** How many times the idle time is checked during each further period of an extended timeout. */
const CHECKS = 10;

export interface LoadAwareTimeout extends Disposable {
  readonly signal: AbortSignal;
}

/** Returns the total idle time of the event loop, in milliseconds. */
const idleTime = (): number => performance.eventLoopUtilization().idle;

/** Aborts after `limit` milliseconds, or later if this process has not yet been idle for half as long. */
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
