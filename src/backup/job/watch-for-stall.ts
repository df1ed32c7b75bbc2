/**
 * Notices that this process hangs, as on a volume that no longer answers. A restore has no deadline, so
 * nothing else would end it. src/mysql/scripts/job/stall.sh applies a similar rule to a Job's mysqld.
 */
import { readFileSync } from 'node:fs';

/** The default time without progress after which a step is ended, in seconds. */
export const STALL_SECONDS = 1_800;
/** The I/O that counts as progress. It is more than the progress lines in the log amount to. */
const MIN_BYTES = 2 ** 20;
/** The share of a core that counts as progress. */
const MIN_CPU_SHARE = 0.04;
const SAMPLES_PER_PERIOD = 30;

/** What a process has done since its start. */
export interface Activity {
  readonly bytes: number;
  readonly cpuSeconds: number;
}

/** Returns the activity of this process, or undefined if the kernel does not count its I/O. */
function ownActivity(): Activity | undefined {
  try {
    const counts = readFileSync('/proc/self/io', 'utf8').matchAll(
      /^(?:wchar|read_bytes|write_bytes): (\d+)/gm,
    );
    const { user, system } = process.cpuUsage();
    return {
      bytes: counts.reduce((sum, [, count]) => sum + Number(count), 0),
      cpuSeconds: (user + system) / 1e6,
    };
  } catch {
    return undefined;
  }
}

/** Calls `onStall` after `seconds` without progress. Unknown activity counts as progress. */
export function watchForStall(
  seconds: number,
  onStall: () => void,
  read: () => Activity | undefined = ownActivity,
): Disposable {
  let last = read();
  let idleSamples = 0;
  const timer = setInterval(
    () => {
      const now = read();
      const isIdle =
        now &&
        last &&
        now.bytes - last.bytes < MIN_BYTES &&
        now.cpuSeconds - last.cpuSeconds <= seconds * MIN_CPU_SHARE;
      if (!isIdle) last = now;
      idleSamples = isIdle ? idleSamples + 1 : 0;
      if (idleSamples === SAMPLES_PER_PERIOD) onStall();
    },
    (seconds * 1_000) / SAMPLES_PER_PERIOD,
  );
  return { [Symbol.dispose]: () => clearInterval(timer) };
}
