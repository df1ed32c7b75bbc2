/**
 * Checks that a follower's source is still the server that was copied, and whether it can still receive
 * writes.
 */
import { hasPromotion, isFollowerGroup } from '../../../mysql/group/follower-group-uuids.ts';
import { timelineOf, withoutMarkers } from '../../../mysql/group/timeline-marker-gtids.ts';
import { contains, type GtidSet, subtract } from '../../../mysql/gtid.ts';
import type { FollowerStatus, SourceStatus } from './io-interface.ts';

/**
 * True if the source has the same server_id or group name as this member. MySQL would silently skip the
 * transactions of such a source.
 */
export const sharesIdentity = (source: SourceStatus, member: FollowerStatus, group: string): boolean =>
  source.serverId === member.serverId || source.groupName === group;

/**
 * Returns true if the source has been restored or has lost transactions since it was copied. It then reuses
 * GTIDs, which the follower would skip. A Mysql commits a marker GTID at the start of each such timeline,
 * which shows in one of two ways:
 *
 * - The source has a marker that the follower lacks.
 * - The follower has already replicated the marker, so its newest one exists on the source too. Normally its
 *   newest marker is its own, from the end of the initial copy.
 */
export function hasNewTimeline({ executed }: SourceStatus, ours: GtidSet): boolean {
  const markers = subtract(executed, withoutMarkers(executed));
  return !contains(ours, markers) || markers.has(timelineOf(ours));
}

/**
 * Returns true if the follower has replicated transactions that the source lacks, which means that the source
 * was restored or is another server. `ours` must be read before the source's status.
 */
export function isAhead(ours: GtidSet, source: SourceStatus, group: string): boolean {
  const replicated = [...withoutMarkers(ours)].filter(([origin]) => !origin.startsWith(group));
  return !contains(source.executed, new Map(replicated));
}

/**
 * Returns `fenced` if the source can receive no more writes, and otherwise the reason why it can. read_only
 * alone is not enough: it is also set on a replica, on a follower without a running channel, and on a group
 * member after a restart or switchover. `areWritersStopped` is the user's assurance, and replaces only the
 * requirement of read_only.
 */
export function writeStateOf(
  source: SourceStatus,
  areWritersStopped: boolean,
): 'writable' | 'follower' | 'replica' | 'member' | 'fenced' {
  const { groupName, executed, isReadOnly } = source;
  if (!isReadOnly && !areWritersStopped) return 'writable';
  if (isFollowerGroup(groupName) && !hasPromotion(executed, groupName)) return 'follower';
  if (source.isReplica || source.hasUnapplied) return 'replica';
  return groupName === '' || source.isGroupFenced || !isReadOnly ? 'fenced' : 'member';
}
