/** Calls `run` after `ms` milliseconds, and returns a function that cancels that. Tests pass a version with their own time. */
export type Later = (ms: number, run: () => void) => () => void;

/** Does not keep the process alive: a requeue that is only planned must not delay its end. */
export const later: Later = (ms, run) => {
  const timer = setTimeout(run, ms).unref();
  return () => clearTimeout(timer);
};
