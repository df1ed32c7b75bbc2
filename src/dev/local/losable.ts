/** Simulates the outage of the event source that occurs when Knative replaces its adapter. */

/** A running service that can be stopped for a given time, after which it restarts by itself. */
export interface Losable extends AsyncDisposable {
  lose(milliseconds: number): Promise<void>;
}

/**
 * Starts a service and returns a handle for suspending it. `start` must start the service and return a
 * function that stops it.
 */
export function losable(start: () => () => Promise<void>): Losable {
  let stop: (() => Promise<void>) | undefined = start();
  let comesBack: NodeJS.Timeout | undefined;
  const end = async (): Promise<void> => {
    clearTimeout(comesBack);
    const running = stop;
    stop = undefined;
    await running?.();
  };
  return {
    async lose(milliseconds) {
      await end();
      comesBack = setTimeout(() => {
        stop = start();
      }, milliseconds);
    },
    [Symbol.asyncDispose]: end,
  };
}
