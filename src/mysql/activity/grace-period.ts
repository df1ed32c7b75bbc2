/**
 * Which sessions a planned change waits for, and which it ends. The reconciler and the agent share this rule.
 *
 * MySQL's own waits stop everybody: a switchover refuses new transactions until the old ones have ended and the successor has applied them, and
 * writers queue behind SET GLOBAL read_only. So the waiting is done before, while all others go on.
 */
import type { Activity } from './activity.ts';

/** Seconds, unless spec.transactionGracePeriodSeconds says otherwise. */
export const DEFAULT_GRACE_PERIOD = 30;
/** The key of the ConfigMap that tells the agent another one. */
export const GRACE_PERIOD_KEY = 'transaction-grace-period';
/** Seconds that a terminating primary waits at most. Its handover must end within the timeout of stop.sh. */
export const LONGEST_BEFORE_STOP = 30;
/** Seconds. Younger work is not waited for: it gets this long once the change has begun, and all writers wait with it. */
export const SHORT = 1;
/** DDL of this age is too much work to lose, whenever it has begun. */
const LONG_DDL_SECONDS = 30;

/** What is about to happen to a server. */
export type Change = 'demotion' | 'promotion' | 'readOnly';

export interface Wait {
  /** Seconds. */
  readonly gracePeriod: number;
  /** Seconds since the change first had to wait. Ages alone would never let it pass a stream of overlapping transactions. */
  readonly waited: number;
  /** The change cannot wait any longer, also not for DDL. */
  readonly isFinal?: boolean;
}

export interface GraceVerdict {
  readonly awaited: readonly Activity[];
  /** To be ended once nothing is awaited. */
  readonly overdue: readonly Activity[];
  /** What the awaited ones wait for. Those that are overdue are ended at once, or the wait would never end. */
  readonly blocking: readonly Activity[];
}

export function verdictOn(all: readonly Activity[], change: Change, wait: Wait): GraceVerdict {
  const blockersOf = (waiters: readonly Activity[]) =>
    all.filter(({ blocks }) => waiters.some(({ id }) => blocks?.includes(id)));
  const inTheWay = inTheWayOf(change, all);
  const staying = inTheWay.filter((one) => one.isOwn || isAwaited(one, wait));
  const concerned = [...new Set([...inTheWay, ...blockersOf(staying)])];
  const awaited = concerned.filter((one) => isAwaited(one, wait));
  return {
    awaited,
    overdue: concerned.filter((one) => !one.isOwn && !isAwaited(one, wait)),
    blocking: blockersOf(awaited),
  };
}

export const overdueBlockers = ({ overdue, blocking }: GraceVerdict): readonly Activity[] =>
  overdue.filter((one) => blocking.includes(one));

export const isLongDdl = ({ kind, seconds }: Activity, { gracePeriod }: Wait): boolean =>
  kind === 'ddl' && seconds >= Math.max(gracePeriod, LONG_DDL_SECONDS);

export function inTheWayOf(change: Change, all: readonly Activity[]): readonly Activity[] {
  switch (change) {
    case 'demotion':
      return all.filter(({ kind }) => kind !== 'backlog');
    case 'readOnly':
      return all.filter(({ kind, blocksReadOnly }) => kind !== 'backlog' && blocksReadOnly);
    case 'promotion': {
      // the applier may be waiting for these, so it is not waited for before they are gone
      const locks = all.filter(({ kind }) => kind === 'lock');
      return locks.length > 0 ? locks : all.filter(({ kind }) => kind === 'ddl' || kind === 'backlog');
    }
  }
}

function isAwaited({ kind, isOwn, seconds }: Activity, { gracePeriod, waited, isFinal }: Wait): boolean {
  if (isFinal) return false;
  if (kind === 'ddl') {
    // Only DDL that has begun within the grace period is awaited, or a stream of it would never end. An applier
    // begins when the primary has finished
    const slackSeconds = isOwn ? Math.max(gracePeriod, LONG_DDL_SECONDS) : SHORT;
    return seconds >= LONG_DDL_SECONDS || waited - seconds < gracePeriod + slackSeconds;
  }
  // it is never ended, so it is waited for unless it has begun after the grace period
  if (isOwn) return seconds > waited - gracePeriod;
  return seconds < gracePeriod && waited < gracePeriod;
}
