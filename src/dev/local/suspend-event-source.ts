/** Simulates the outage of the event source that occurs when Knative replaces its adapter. */

/** A running service that can be stopped for a given time, after which it restarts by itself. */
export interface Suspendable extends AsyncDisposable {
  suspend(milliseconds: number): Promise<void>;
}

/**
 * Starts a service and returns a handle for suspending it. `start` must start the service and return a
 * function that stops it.
 */
export function suspendable(start: () => () => Promise<void>): Suspendable {
  let stop: (() => Promise<void>) | undefined = start();
  let restartTimer: NodeJS.Timeout | undefined;
  const end = async (): Promise<void> => {
    clearTimeout(restartTimer);
    const running = stop;
    stop = undefined;
    await running?.();
  };
  return {
    async suspend(milliseconds) {
      await end();
      restartTimer = setTimeout(() => {
        stop = start();
      }, milliseconds);
    },
    [Symbol.asyncDispose]: end,
  };
}
