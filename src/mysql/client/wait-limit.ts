/**
 * A time limit that does not blame a member for this process's own work. With many Mysqls at once, or with little CPU, the answers lie unread for
 * longer than the limit, and healthy groups would be reported as down.
 */

/** How many times the limit it may take while this process is busy. */
export const MOST_STRETCH = 4;
/** Checks within one limit, once that has passed. */
const CHECKS = 10;

export interface WaitLimit extends Disposable {
  readonly signal: AbortSignal;
}

/** Milliseconds in which this process has had nothing to do. */
const idleTime = (): number => performance.eventLoopUtilization().idle;

/** Aborts after `limit` milliseconds, or later if this process has not yet been idle for half as long. */
export function waitLimit(limit: number, idle: () => number = idleTime): WaitLimit {
  const controller = new AbortController();
  const idleBefore = idle();
  let checksLeft = (MOST_STRETCH - 1) * CHECKS;
  const check = (): void => {
    if (checksLeft === 0 || idle() - idleBefore >= limit / 2) controller.abort();
    else timer = setTimeout(check, limit / CHECKS);
    checksLeft -= 1;
  };
  let timer = setTimeout(check, limit);
  return { signal: controller.signal, [Symbol.dispose]: () => clearTimeout(timer) };
}
