/** When a local run has to end. */

const POLL_MS = 1_000;

/**
 * Resolves at Ctrl-C or SIGTERM, when npm is gone, which passes no signal on, and when bin.ts disconnects. A second Ctrl-C ends the process at
 * once, as Node does by itself.
 */
export const whenInterrupted = (): Promise<void> =>
  new Promise((resolve) => {
    for (const event of ['SIGINT', 'SIGTERM', 'disconnect']) process.once(event, () => resolve());
    if (process.connected === false) resolve();
    const { ppid } = process;
    if (['start', 'npx'].includes(process.env.npm_lifecycle_event ?? ''))
      setInterval(() => process.ppid === ppid || resolve(), POLL_MS).unref();
  });
