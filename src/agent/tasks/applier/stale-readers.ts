/**
 * Disconnects the readers of a member that has left the read Service. A Service routes only new connections,
 * so a pool would stay on a lagging secondary, or on a primary that served reads while no secondary was ONLINE.
 * Sessions that begin after the member has left have chosen it, and stay.
 */
import { Background } from '../background.ts';
import { type Context, isPrimary, type Task, type Tick } from '../task.ts';

export interface Reader {
  readonly id: number;
  /** `holding`: it runs no statement, but has a transaction or a lock. */
  readonly state: 'idle' | 'holding' | 'running';
}

export interface StaleReadersPort {
  /** Milliseconds that kube-proxy may need for a label. */
  readonly routeLag: number;
  /** By its pod's label. Undefined: the agent cannot read that. */
  isInReadService(signal: AbortSignal): Promise<boolean | undefined>;
  /** spec.replication.applierGracePeriodSeconds. */
  gracePeriodSeconds(): number;
  /** The highest id of an open session. Each later session gets a higher one. */
  newestSession(): Promise<number>;
  /** The ids of the sessions whose accounts can only read, except those of poolers. */
  readOnlySessions(signal: AbortSignal): Promise<readonly number[]>;
  /** The sessions of applications. */
  sessions(): Promise<readonly Reader[]>;
  kill(session: number): Promise<boolean>;
}

const LABEL_POLL_MS = 5_000;
/** A primary that cannot read its label takes it to be gone this long after a secondary has come ONLINE. */
const LABEL_TIMEOUT_MS = 20_000;
/** Keeps a tick short, and spreads the reconnects. */
const MOST_PER_TICK = 100;

export function closingStaleReaders(context: Context, port: StaleReadersPort): Task {
  const parts = [onLaggingSecondary(context, port), onPrimary(context, port)];
  return async (tick) => {
    // A server that has not answered may only be slow.
    if (tick.state === 'DOWN') return;
    for (const part of parts) await part(tick);
  };
}

async function close(readers: readonly Reader[], { log }: Context, port: StaleReadersPort): Promise<void> {
  let count = 0;
  for (const { id } of readers.slice(0, MOST_PER_TICK)) if (await port.kill(id)) count += 1;
  if (count > 0) log(`closed ${count} sessions, so that their clients connect to the read Service again`);
}

/**
 * Closes sessions as they fall idle. A lagging secondary stays in the Service, or returns to it, while all
 * others lag too. So its label is polled for as long as it lags, and nothing is closed if that cannot be read.
 */
function onLaggingSecondary(context: Context, port: StaleReadersPort): Task {
  const { clock, published } = context;
  const label = new Background<boolean | undefined>();
  let hasLeft = false;
  /** The sessions that the member had when it left. */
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
    // A member that has caught up is about to return, and its readers are better off where they are.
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
 * Closes the sessions that read-only accounts opened while no secondary was ONLINE, once one serves again. A
 * reader that never commits would block the next DDL and all writers behind it. So a transaction gets the
 * grace period, and is then closed between two statements.
 */
function onPrimary(context: Context, port: StaleReadersPort): Task {
  const { clock } = context;
  const finding = new Background<readonly number[]>();
  let hadSecondary = false;
  /** The id of the last session from before the primary served reads. Undefined once its readers are known. */
  let servesAfter: number | undefined;
  let stale: ReadonlySet<number> = new Set();
  let graceEndsAt = 0;

  async function findReaders(after: number, signal: AbortSignal): Promise<readonly number[]> {
    const readers = async () => (await port.readOnlySessions(signal)).filter((id) => id > after);
    // A primary to which no reader has come, as in most new groups, need not ask the API server.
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
