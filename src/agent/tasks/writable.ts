/**
 * Publishes why a write would not commit on this member, or `none`. It commits nothing to find out, because a transaction would move the GTIDs
 * and wake the archiver. A check is five ticks from the next.
 */

import type { IdleHolder } from '../../mysql/activity/lock-holders.ts';
import { type Blocker, isOfDisk } from '../../mysql/protocol/blocker.ts';
import { Background } from './background.ts';
import { type Context, isPrimary, type Task, type Tick } from './task.ts';

export type Obstacle = Exclude<Blocker, 'DiskFull' | 'DiskError' | 'CommitsStalled'>;

export interface PrimaryCheck {
  /** What keeps clients from writing. Unfenced: nothing does, as somebody has lifted spec.readOnly by hand. */
  readonly obstacle: Obstacle | 'Unfenced' | undefined;
  /** While commits wait: something that changes with each one that ends. */
  readonly committed: string | undefined;
  /** True if statements may have been waiting for a lock for some seconds. */
  readonly mayQueue?: boolean;
}

export interface WritablePort {
  checkPrimary(): Promise<PrimaryCheck>;
  /** Finds the idle session or XA transaction that blocks waiting statements. Many locks make this slow. */
  findIdleHolder(signal: AbortSignal): Promise<IdleHolder | undefined>;
  /** Writes a small file. Resolves with the fault, or with the bytes that are free. It may hang. */
  probeVolume(): Promise<'DiskFull' | 'DiskError' | number>;
}

/** A burst of connections, or the lock at the start of a dump, is over by then. */
const LASTING_CHECKS = 3;
/** 30 s without any commit: ample for the largest transaction that a group takes (150 MB). */
const STALLED_CHECKS = 7;
/** A minute for one small write. */
const DEAD_DISK_CHECKS = 12;
/** Bytes. InnoDB extends a large table by so much at a time. */
const LEAST_FREE = 4 * 2 ** 20;

/** Undefined: not known yet. */
type Finding = Blocker | 'none' | undefined;

/** Starts a probe in one check, and takes its result in the next. */
function watchingVolume(port: WritablePort, before: Finding): (tick: Tick) => Finding {
  /** Never cancelled: each call that hangs on the volume keeps one of Node's four threads. */
  const probe = new Background<'DiskFull' | 'DiskError' | number>();
  let finding = isOfDisk(before) ? before : undefined;
  let checks = 0;

  return ({ isFull }) => {
    if (!isFull && finding !== undefined) return finding;
    const result = probe.take();
    if (result) {
      const found = result.ok ? result.value : Number.POSITIVE_INFINITY;
      // no flapping at the limit
      const least = finding === 'DiskFull' ? 2 * LEAST_FREE : LEAST_FREE;
      if (typeof found === 'string') finding = found;
      else finding = found < least ? 'DiskFull' : 'none';
    } else if (!probe.isRunning) {
      checks = 0;
      probe.start(() => port.probeVolume());
    } else if (isFull && ++checks >= DEAD_DISK_CHECKS) finding = 'DiskError';
    return finding;
  };
}

/** What the last checks of a primary have had in common, and how many of them. */
interface Streaks {
  readonly obstacle: Obstacle | undefined;
  readonly obstacleChecks: number;
  readonly committed: string | undefined;
  readonly stalledChecks: number;
}

const NO_STREAKS: Streaks = {
  obstacle: undefined,
  obstacleChecks: 0,
  committed: undefined,
  stalledChecks: 0,
};

function extended(streaks: Streaks, { obstacle: found, committed }: PrimaryCheck): Streaks {
  const obstacle = found === 'Unfenced' ? undefined : found;
  const stalledBefore = committed === streaks.committed ? streaks.stalledChecks : 0;
  return {
    obstacle,
    obstacleChecks: 1 + (obstacle === streaks.obstacle ? streaks.obstacleChecks : 0),
    committed,
    stalledChecks: committed === undefined ? 0 : 1 + stalledBefore,
  };
}

/** A new agent takes commits that wait for those that the agent before it has found stalled. */
const inherited = (before: Finding, { committed }: PrimaryCheck): Streaks =>
  before === 'CommitsStalled' ? { ...NO_STREAKS, committed, stalledChecks: STALLED_CHECKS } : NO_STREAKS;

function blockerAfter(before: Finding, disk: Finding, streaks: Streaks | undefined): Finding {
  if (disk !== undefined && disk !== 'none') return disk;
  if (!streaks) return before;
  const { obstacle, obstacleChecks, stalledChecks } = streaks;
  // mysqld checks for room only once a minute
  if (before === 'DiskFull' && stalledChecks > 0) return before;
  if (obstacle && obstacleChecks >= LASTING_CHECKS) return obstacle;
  if (stalledChecks >= STALLED_CHECKS) return 'CommitsStalled';
  // no all-clear while one cause gives way to another, nor before the volume is probed
  return obstacle || disk === undefined ? before : 'none';
}

export function checkingWritable(context: Context, port: WritablePort): Task {
  const memory = context.remembered<Blocker>('blocker');
  let blocker: Finding = memory.get();
  const checkVolume = watchingVolume(port, blocker);
  let streaks: Streaks | undefined;
  let toldTo: number | undefined;
  const search = new Background();

  /** The holder is only named. It blocks single tables or rows, so the member still counts as writable. */
  function nameIdleHolder(mayQueue = false): void {
    if (!mayQueue) {
      search.cancel();
      context.publish('idle_holder', undefined, true);
    } else if (!search.isRunning)
      search.start(async (signal) => context.publish('idle_holder', await port.findIdleHolder(signal), true));
  }

  async function checkPrimary(): Promise<void> {
    const check = await port.checkPrimary();
    const isUnfenced = check.obstacle === 'Unfenced';
    context.publish('unfenced', isUnfenced ? 'yes' : undefined, isUnfenced);
    nameIdleHolder(check.mayQueue);
    streaks = extended(streaks ?? inherited(blocker, check), check);
  }

  function report(next: Finding, { state, connection }: Tick): void {
    const isNews = (next ?? 'none') !== (blocker ?? 'none');
    if (isNews) context.log(`what blocks writes: ${next}`);
    blocker = next;
    context.publish('blocker', blocker, isNews);
    const lasting = blocker === 'none' ? undefined : blocker;
    // the operator may have asked while there was no session to tell it
    if (state !== 'DOWN' && toldTo !== connection) {
      toldTo = connection;
      if (lasting) context.notify();
    }
    // last: on a node whose disk is full, this throws
    memory.set(lasting);
  }

  return async (tick) => {
    const disk = checkVolume(tick);
    try {
      if (!isPrimary(tick) && tick.state !== 'DOWN') {
        streaks = NO_STREAKS;
        nameIdleHolder(false);
      } else if (isPrimary(tick) && tick.isFull) await checkPrimary();
    } finally {
      report(blockerAfter(blocker, disk, streaks), tick);
    }
  };
}
