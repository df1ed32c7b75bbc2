/**
 * A Service routes only new connections, so a pool would stay on a member that has left the read Service for
 * its lag. The sessions that it had by then are closed as they fall idle. Later ones came on purpose, and stay.
 */
import { Background } from '../background.ts';
import type { Context, Task } from '../task.ts';

export interface StaleReadersPort {
  /** Milliseconds that kube-proxy may need for a label. */
  readonly routeLag: number;
  /** By its pod's label. Undefined: the agent cannot read that. */
  isInReadService(signal: AbortSignal): Promise<boolean | undefined>;
  /** Those of applications. `isIdle`: it has no statement, transaction or lock. */
  sessions(): Promise<readonly { readonly id: number; readonly isIdle: boolean }[]>;
  kill(session: number): Promise<boolean>;
}

const LABEL_POLL_MS = 5_000;
/** Where the label cannot be read, the function is taken to have moved it after so long. */
const LABEL_TIMEOUT_MS = 20_000;
/** Keeps a tick short, and spreads the reconnects. */
const MOST_PER_TICK = 100;

export function closingStaleReaders({ clock, log, published }: Context, port: StaleReadersPort): Task {
  const leaving = new Background();
  /** Undefined: the member has not left the Service. */
  let stale: ReadonlySet<number> | undefined;

  async function untilUnrouted(signal: AbortSignal): Promise<void> {
    const until = clock.now() + LABEL_TIMEOUT_MS;
    let isRouted: boolean | undefined;
    do {
      await clock.sleep(LABEL_POLL_MS, signal);
      isRouted = (await port.isInReadService(signal)) ?? isRouted;
    } while (isRouted ?? clock.now() < until);
    await clock.sleep(port.routeLag, signal);
  }

  async function closeIdle(): Promise<void> {
    const left = (await port.sessions()).filter(({ id }) => stale?.has(id) ?? true);
    stale = new Set(left.map(({ id }) => id));
    let count = 0;
    for (const { id } of left.filter(({ isIdle }) => isIdle).slice(0, MOST_PER_TICK))
      if (await port.kill(id)) count += 1;
    if (count > 0) log(`closed ${count} idle sessions, so that their clients connect to a fresh member`);
  }

  return async ({ state }) => {
    // perhaps only slow
    if (state === 'DOWN') return;
    if (!published('lag')?.isLagging) {
      leaving.cancel();
      stale = undefined;
    } else if (stale?.size || leaving.take()?.ok) await closeIdle();
    else if (!stale && !leaving.isRunning) leaving.start(untilUnrouted);
  };
}
