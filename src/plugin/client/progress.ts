/** Shows the progress of long commands, and formats sizes for messages. */

/**
 * Runs `work` and prints its progress on standard error. On a terminal, one line is updated in place.
 * Otherwise a new line is printed every ten seconds.
 */
export async function withProgress<T>(describe: () => string, work: () => Promise<T>): Promise<T> {
  const { stderr } = process;
  const clear = '\r\x1b[K';
  const timer = stderr.isTTY
    ? setInterval(() => stderr.write(clear + describe()), 250)
    : setInterval(() => stderr.write(`${describe()}\n`), 10_000);
  try {
    return await work();
  } finally {
    clearInterval(timer);
    if (stderr.isTTY) stderr.write(clear);
  }
}

export const formatBytes = (bytes: number): string =>
  bytes < 1e6 ? `${Math.ceil(bytes / 1e3)} kB` : `${(bytes / 1e6).toFixed(1)} MB`;
