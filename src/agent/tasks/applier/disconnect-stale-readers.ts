/**
 * Disconnects the readers of a member that has left the read Service. A Service routes only new connections,
 * so a pool would stay on a lagging secondary, or on a primary that served reads while no secondary was
 * ONLINE. Sessions that begin after the member has left connected to it deliberately, and are kept.
 */

import { countWithNoun } from '../../../util/count-with-noun.ts';
import { Background } from '../background-runner.ts';
import { type Context, isPrimary, type Task, type Tick } from '../task-types.ts';

export interface Reader {
  readonly id: number;
  /**
   * The session's activity. `holding` means that it runs no statement, but has an open transaction or a lock.
   */
  readonly state: 'idle' | 'holding' | 'running';
}

export interface StaleReadersPort {
  /** The time in milliseconds that kube-proxy may need to act on a label change. */
  readonly routeLag: number;
  /**
   * Returns whether the pod's label puts it in the read Service, or undefined if the agent cannot read the
   * label.
   */
  isInReadService(signal: AbortSignal): Promise<boolean | undefined>;
  /** Returns spec.replication.applierGracePeriodSeconds. */
  gracePeriodSeconds(): number;
  /** Returns the highest id of an open session. Every later session gets a higher id. */
  newestSession(): Promise<number>;
  /** Returns the ids of the sessions whose accounts can only read, except those from poolers. */
  readOnlySessions(signal: AbortSignal): Promise<readonly number[]>;
  /** Returns the sessions of applications. */
  sessions(): Promise<readonly Reader[]>;
  kill(session: number): Promise<boolean>;
}

const LABEL_POLL_MS = 5_000;
/**
 * A primary serves reads only while no secondary is ONLINE. If it cannot read its pod's label, it assumes
 * that it has left the read Service this long after a secondary came ONLINE.
 */
const LABEL_TIMEOUT_MS = 20_000;
/**
 * The maximum number of sessions to close in one iteration of the agent's loop. The limit keeps the iteration
 * short and spreads out the reconnects.
 */
const MAX_PER_TICK = 100;

export function closingStaleReaders(context: Context, port: StaleReadersPort): Task {
  const parts = [onLaggingSecondary(context, port), onPrimary(context, port)];
  return async (tick) => {
    // Do nothing while the server does not respond. It may only be slow, so the lists of sessions to close
    // remain valid.
    if (tick.state === 'DOWN') return;
    for (const part of parts) await part(tick);
  };
}

async function close(readers: readonly Reader[], { log }: Context, port: StaleReadersPort): Promise<void> {
  let count = 0;
  for (const { id } of readers.slice(0, MAX_PER_TICK)) if (await port.kill(id)) count += 1;
  if (count > 0)
    log(
      `closed ${countWithNoun(count, 'session')}, so that clients connect to the read Service again`,
      'warn',
    );
}

/**
 * Returns a task that closes a lagging secondary's sessions as they become idle, once it has left the read
 * Service. The member stays in the Service, or returns to it, while all other secondaries lag too. So the
 * task polls the label for as long as the member lags, and closes nothing if it cannot read the label.
 */
function onLaggingSecondary(context: Context, port: StaleReadersPort): Task {
  const { clock, published } = context;
  const label = new Background<boolean | undefined>();
  let hasLeft = false;
  /** The ids of the remaining sessions that were open when the member left the read Service. */
  let stale: ReadonlySet<number> | undefined;

  async function readLabel(signal: AbortSignal): Promise<boolean | undefined> {
    await clock.sleep(LABEL_POLL_MS, signal);
    const isRouted = await port.isInReadService(signal);
    if (isRouted === false) await clock.sleep(port.routeLag, signal);
    return isRouted;
  }

  return async () => {
    const lag = published('lag');
    const read = label.take();
    if (read?.ok && read.value !== undefined) hasLeft = !read.value;
    // A member that has caught up is about to return to the read Service, so its readers can stay.
    if (!lag?.isLagging || lag.seconds === 0) {
      label.cancel();
      hasLeft = false;
    } else if (!label.isRunning) label.start(readLabel);
    if (!hasLeft) stale = undefined;
    if (!hasLeft || stale?.size === 0) return;
    const left = (await port.sessions()).filter(({ id }) => stale?.has(id) ?? true);
    stale = new Set(left.map(({ id }) => id));
    await close(
      left.filter(({ state }) => state === 'idle'),
      context,
      port,
    );
  };
}

/**
 * Returns a task that closes the primary's sessions that read-only accounts opened while no secondary was
 * ONLINE, once a secondary serves reads again. A reader that never commits would block the next DDL and all
 * writers behind it. So an open transaction gets the grace period, and its session is then closed between two
 * statements.
 */
function onPrimary(context: Context, port: StaleReadersPort): Task {
  const { clock } = context;
  const finding = new Background<readonly number[]>();
  let hadSecondary = false;
  /**
   * The id of the last session that was opened before the primary began to serve reads. Undefined once the
   * readers to close have been identified.
   */
  let servesAfter: number | undefined;
  let stale: ReadonlySet<number> = new Set();
  let graceEndsAt = 0;

  async function findReaders(after: number, signal: AbortSignal): Promise<readonly number[]> {
    const readers = async () => (await port.readOnlySessions(signal)).filter((id) => id > after);
    // If no reader has connected to the primary, as in most new groups, there is no need to query the API
    // server.
    if ((await readers()).length === 0) return [];
    const until = clock.now() + LABEL_TIMEOUT_MS;
    let isRouted: boolean | undefined;
    do {
      await clock.sleep(LABEL_POLL_MS, signal);
      isRouted = (await port.isInReadService(signal)) ?? isRouted;
    } while (isRouted ?? clock.now() < until);
    await clock.sleep(port.routeLag, signal);
    return readers();
  }

  async function moveReadersBack({ now }: Tick): Promise<void> {
    const found = finding.take();
    if (found?.ok) {
      stale = new Set([...stale, ...found.value]);
      servesAfter = undefined;
      graceEndsAt = now + port.gracePeriodSeconds() * 1_000;
    }
    const after = servesAfter;
    if (after !== undefined && !finding.isRunning) finding.start((signal) => findReaders(after, signal));
    if (after !== undefined || stale.size === 0) return;
    const left = (await port.sessions()).filter(({ id }) => stale.has(id));
    stale = new Set(left.map(({ id }) => id));
    const isDue = ({ state }: Reader): boolean =>
      state === 'idle' || (state === 'holding' && now >= graceEndsAt);
    await close(left.filter(isDue), context, port);
  }

  return async (tick) => {
    const hasSecondary = isPrimary(tick) && tick.hasOnlinePeer === true;
    if (!hasSecondary) finding.cancel();
    if (!isPrimary(tick)) {
      servesAfter = undefined;
      stale = new Set();
    } else if (hasSecondary) await moveReadersBack(tick);
    else servesAfter ??= hadSecondary ? await port.newestSession() : 0;
    hadSecondary = hasSecondary;
  };
}
