/** Detects when a local run of the operator has to shut down. */

const POLL_MS = 1_000;

/**
 * Resolves on Ctrl-C or SIGTERM, or when the parent npm process has exited, since npm forwards no signal. A
 * second Ctrl-C ends the process at once, which is Node's default.
 */
export const whenInterrupted = (): Promise<void> =>
  new Promise((resolve) => {
    for (const event of ['SIGINT', 'SIGTERM']) process.once(event, () => resolve());
    const { ppid } = process;
    if (['start', 'npx'].includes(process.env.npm_lifecycle_event ?? ''))
      setInterval(() => process.ppid === ppid || resolve(), POLL_MS).unref();
  });
