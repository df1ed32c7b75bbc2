/** What has been written to a Mysql, as far as anybody can tell now. The bucket is compared with it. */
import { isStopped } from '../../api/sleep.ts';
import { type GtidSet, isGtidSet, parseGtidSet, union } from '../../mysql/gtid.ts';
import type { Observed } from '../observe/observed.ts';
import type { MemberView } from './member-view.ts';

export interface Written {
  readonly transactions: GtidSet;
  /** False: there may be more, on members that cannot be asked. */
  readonly isComplete: boolean;
  /** It hibernates or sleeps, so nothing is archived any more. */
  readonly isStopped: boolean;
}

/** `ofGroup`: all transactions of the group; undefined while there is none. */
export function writtenOf(
  { mysql: { spec, status }, children, sleepNote }: Observed,
  members: readonly MemberView[],
  ofGroup: GtidSet | undefined,
): Written {
  const isDown = !children.statefulSet?.spec?.replicas && (spec.size === 0 || isStopped(sleepNote));
  if (ofGroup && !isDown) return { transactions: ofGroup, isComplete: true, isStopped: false };
  const last = status?.shutdown?.executed;
  const recorded = last !== undefined && isGtidSet(last) ? [parseGtidSet(last)] : [];
  const counted = members.filter(({ declaredLost }) => !declaredLost);
  return {
    transactions: union(...recorded, ...counted.map(({ transactions }) => transactions)),
    isComplete: recorded.length > 0 || (counted.length > 0 && counted.every(({ answer }) => answer)),
    isStopped: isDown,
  };
}
