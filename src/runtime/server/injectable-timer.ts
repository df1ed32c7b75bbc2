/** Defines the timer that the server and its queue use, so that tests can replace it. */

/**
 * Calls `run` after `ms` milliseconds, and returns a function that cancels the call. Tests pass an
 * implementation with a simulated clock.
 */
export type InjectableTimer = (ms: number, run: () => void) => () => void;

/**
 * The real timer. It does not keep the process alive, because a scheduled requeue must not delay the exit.
 */
export const realTimer: InjectableTimer = (ms, run) => {
  const timer = setTimeout(run, ms).unref();
  return () => clearTimeout(timer);
};
