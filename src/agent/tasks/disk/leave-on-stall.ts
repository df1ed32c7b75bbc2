/**
 * Reports a volume that hangs, and kills mysqld if only this member's volume does. The member then leaves the
 * group, which it could not do by a switchover or a shutdown, because both wait for the volume. Any missing
 * evidence means that nothing is killed (docs/adr/0055).
 */
import { messageOf } from '../../../util/error-message.ts';
import { withTimeout } from '../../../util/with-timeout.ts';
import { Background } from '../background-runner.ts';
import type { Peer } from '../peer-type.ts';
import type { Context, Task, Tick } from '../task-types.ts';
import type { TestWrites } from './test-writes.ts';

export interface StalledDiskPort {
  /** Returns spec.replication.diskTimeoutSeconds. */
  timeoutSeconds(): number;
  /** Returns the other members in this member's view, with IP addresses as their hosts. */
  findPeers(signal: AbortSignal): Promise<readonly Peer[]>;
  /**
   * Asks a member's agent for a test write. Returns the states of all members in that member's view once the
   * write has succeeded, and rejects if it does not within seconds.
   */
  viewAfterTestWrite(peer: Peer, signal: AbortSignal): Promise<readonly string[]>;
  /** Returns a value that changes whenever the server commits, or syncs its redo log. */
  progress(signal: AbortSignal): Promise<string>;
  isPaused(signal: AbortSignal): Promise<boolean>;
  killServer(): Promise<void>;
}

/** A test write that has hung for this long is reported, or sooner if the timeout is shorter. */
const STALLED_MS = 10_000;
/** The time before the timeout in which the server must have made no progress. */
const WATCH_MS = 4_000;
/** The time after a kill in which no other follows, so that a volume which hangs often causes no loop. */
const QUIET_MS = 3_600_000;
/** How long the agent waits for its peers' current addresses before it uses the remembered ones. */
const LOOKUP_MS = 1_000;

export function leavingOnStalledDisk(context: Context, port: StalledDiskPort, writes: TestWrites): Task {
  const { clock, log, publish, published } = context;
  const leftAt = context.remembered<number>('left-for-disk');
  const hasLeft = () => clock.date() - (leftAt.get() ?? Number.NEGATIVE_INFINITY) < QUIET_MS;
  const [search, attempt] = [new Background(), new Background()];
  /** The other members. They are looked up in advance, because DNS shares its threads with hanging writes. */
  let peers: readonly Peer[] = [];
  let viewOfPeers = '';
  let lastObstacle = '';

  async function findPeers(signal: AbortSignal): Promise<void> {
    peers = await port.findPeers(signal);
  }

  function rememberPeers({ state, version, connection, total, onlinePeers, isFull }: Tick): void {
    if (isFull && search.take()?.ok === false) viewOfPeers = '';
    const view = `${connection} ${total} ${onlinePeers}`;
    if (state !== 'ONLINE' || view === viewOfPeers || search.isRunning) return;
    viewOfPeers = view;
    // Members on MySQL 5.7 have no certificate with which they could verify each other.
    if (total > 2 && !version.startsWith('5.')) search.start(findPeers);
    else peers = [];
  }

  /** Returns why this member must stay in its group, or undefined if it may leave. */
  async function obstacle(signal: AbortSignal): Promise<string | undefined> {
    // A server that does not answer has made no progress that clients could see.
    const progress = () => port.progress(signal).catch(() => 'unknown');
    const [before] = await Promise.all([
      progress(),
      withTimeout(findPeers(signal), LOOKUP_MS, undefined, clock).catch(() => undefined),
      clock.sleep(WATCH_MS, signal),
    ]);
    const others = peers;
    if (others.length < 2) return 'fewer than two other members are in the group';
    // The Services of a paused Mysql would not follow a failover.
    if (await port.isPaused(signal)) return 'the Mysql is paused';
    const [after, ...views] = await Promise.all([
      progress(),
      ...others.map((peer) => port.viewAfterTestWrite(peer, signal)),
    ]);
    const isWhole = (view: readonly string[]) =>
      view.length === others.length + 1 && view.every((state) => state === 'ONLINE');
    if (!views.every(isWhole)) return 'another member is not ONLINE';
    return after === before ? undefined : 'the server still writes, so the volume is only busy';
  }

  async function leave(since: number, signal: AbortSignal): Promise<void> {
    const why = await obstacle(signal).catch(messageOf);
    if (writes.runningSince !== since) return;
    if (why === undefined) {
      leftAt.set(clock.date());
      log(
        'the volume hangs, and those of the other members work: killing mysqld to leave the group',
        'error',
      );
      await port.killServer();
    } else if (why !== lastObstacle) log(`the volume hangs, but this member stays: ${why}`, 'warn');
    lastObstacle = why ?? '';
  }

  function report(hungMs: number, timeoutMs: number): void {
    const isStalled = hungMs >= Math.min(STALLED_MS, timeoutMs || STALLED_MS);
    const health = { ...(isStalled && { isStalled }), ...(hasLeft() && { hasLeft: true as const }) };
    publish('disk', isStalled || health.hasLeft ? health : undefined, true);
  }

  return (tick) => {
    // The task `writable` handles the result of a test write.
    if (tick.isFull) writes.run().catch(() => undefined);
    rememberPeers(tick);
    const since = writes.runningSince;
    const hungMs = tick.now - (since ?? tick.now);
    const timeoutMs = hungMs > 0 ? 1_000 * port.timeoutSeconds() : 0;
    report(hungMs, timeoutMs);

    const result = attempt.take();
    if (result?.ok === false) throw result.error;
    if (since === undefined || timeoutMs === 0) return attempt.cancel();
    // A server could not start again on a full volume.
    if (published('blocker') === 'DiskFull' || hasLeft() || attempt.isRunning) return;
    if (hungMs >= timeoutMs - WATCH_MS) attempt.start((signal) => leave(since, signal));
  };
}
