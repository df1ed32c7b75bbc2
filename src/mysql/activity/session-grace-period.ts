/**
 * Decides which sessions a switchover or a fence waits for, and which it kills. The reconciler and the agent
 * share this rule.
 *
 * MySQL's own waits block all clients: a switchover refuses new transactions until the old ones have ended
 * and the successor has applied them, and writers queue behind SET GLOBAL read_only. So the operator waits
 * before it starts the change, while other clients can still work.
 */
import type { Activity } from './describe-work-delaying-switchover.ts';

/** The default of spec.transactionGracePeriodSeconds. */
export const DEFAULT_GRACE_PERIOD_SECONDS = 30;
/** The ConfigMap key that passes a grace period other than the default to the agent. */
export const GRACE_PERIOD_KEY = 'transaction-grace-period';
/**
 * The longest time that a terminating primary waits for sessions. Its switchover must end within the timeout
 * of stop.sh.
 */
export const MAX_WAIT_BEFORE_STOP_SECONDS = 30;
/**
 * The age below which a statement or transaction does not delay a planned change. Once the change has begun,
 * such work gets this long to finish, and all writers wait meanwhile.
 */
export const SHORT_WORK_SECONDS = 1;
/**
 * DDL that has run this long is waited for even if it began after the grace period, because killing it would
 * waste too much work.
 */
const LONG_DDL_SECONDS = 30;

/** The planned change of a server: it stops being the primary, becomes the primary, or becomes read-only. */
export type PlannedChange = 'demotion' | 'promotion' | 'readOnly';

export interface GraceWait {
  /** The number of seconds that sessions get to finish their work. */
  readonly gracePeriod: number;
  /**
   * The seconds for which the switchover or fence has already waited for sessions. This limits the total
   * wait, which overlapping transactions could otherwise extend for ever.
   */
  readonly waited: number;
  /** True if the change cannot wait any longer, not even for DDL. */
  readonly isFinal?: boolean;
}

export interface GraceVerdict {
  readonly awaited: readonly Activity[];
  /**
   * The sessions whose grace period is over. They are killed once `awaited`, the list of sessions that may
   * still finish their work, is empty.
   */
  readonly overdue: readonly Activity[];
  /**
   * The sessions whose locks block work that the planned change is waiting for. Those past their grace period
   * are killed at once, or the wait would never end.
   */
  readonly blocking: readonly Activity[];
}

export function classifySessions(
  all: readonly Activity[],
  change: PlannedChange,
  wait: GraceWait,
): GraceVerdict {
  const blockersOf = (waiters: readonly Activity[]) =>
    all.filter(({ blocks }) => waiters.some(({ id }) => blocks?.includes(id)));
  const inTheWay = activitiesBlocking(change, all);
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

export const isLongDdl = ({ kind, seconds }: Activity, { gracePeriod }: GraceWait): boolean =>
  kind === 'ddl' && seconds >= Math.max(gracePeriod, LONG_DDL_SECONDS);

export function activitiesBlocking(change: PlannedChange, all: readonly Activity[]): readonly Activity[] {
  switch (change) {
    case 'demotion':
      return all.filter(({ kind }) => kind !== 'backlog');
    case 'readOnly':
      return all.filter(({ kind, blocksReadOnly }) => kind !== 'backlog' && blocksReadOnly);
    case 'promotion': {
      // On the next primary, report clients' explicit locks first. They may block its applier, so DDL and the
      // applier's backlog are waited for only once those locks are gone.
      const locks = all.filter(({ kind }) => kind === 'lock');
      return locks.length > 0 ? locks : all.filter(({ kind }) => kind === 'ddl' || kind === 'backlog');
    }
  }
}

function isAwaited({ kind, isOwn, seconds }: Activity, { gracePeriod, waited, isFinal }: GraceWait): boolean {
  if (isFinal) return false;
  if (kind === 'ddl') {
    // Short DDL is awaited only if it began within the grace period, or a stream of DDL would delay the
    // change for ever. An applier gets more slack, because it begins a statement only when the primary has
    // finished it.
    const slackSeconds = isOwn ? Math.max(gracePeriod, LONG_DDL_SECONDS) : SHORT_WORK_SECONDS;
    return seconds >= LONG_DDL_SECONDS || waited - seconds < gracePeriod + slackSeconds;
  }
  // Work of the operator or of replication is never killed, so wait for it unless it began after the grace
  // period.
  if (isOwn) return seconds > waited - gracePeriod;
  return seconds < gracePeriod && waited < gracePeriod;
}
