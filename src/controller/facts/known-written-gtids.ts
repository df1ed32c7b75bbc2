/**
 * Collects the transactions that are known to have been written to a Mysql, for comparison with the backups
 * in its bucket.
 */
import { isStopped } from '../../api/sleep-state-annotation.ts';
import { type GtidSet, isGtidSet, parseGtidSet, union } from '../../mysql/gtid.ts';
import type { Observed } from '../observe/observed.ts';
import type { MemberView } from './member-view.ts';

export interface WrittenGtids {
  readonly transactions: GtidSet;
  /** False if members that cannot be queried may have further transactions. */
  readonly isComplete: boolean;
  /** True if the Mysql is hibernated or asleep, so nothing more is archived. */
  readonly isStopped: boolean;
}

/**
 * Returns the GTIDs that the Mysql is known to have written. `ofGroup` is the group's GTID set, or undefined
 * while there is no group.
 */
export function knownWrittenGtids(
  { mysql: { spec, status }, children, sleepRecord }: Observed,
  members: readonly MemberView[],
  ofGroup: GtidSet | undefined,
): WrittenGtids {
  const isDown = !children.statefulSet?.spec?.replicas && (spec.size === 0 || isStopped(sleepRecord));
  if (ofGroup && !isDown) return { transactions: ofGroup, isComplete: true, isStopped: false };
  const last = status?.shutdown?.executed;
  const recorded = last !== undefined && isGtidSet(last) ? [parseGtidSet(last)] : [];
  const counted = members.filter(({ declaredLost }) => !declaredLost);
  return {
    transactions: union(...recorded, ...counted.map(({ transactions }) => transactions)),
    isComplete: recorded.length > 0 || (counted.length > 0 && counted.every(({ report }) => report)),
    isStopped: isDown,
  };
}
