/** Whether a source is still the one that was copied, and whether its writes have ended. */
import { hasPromotion, isFollowerGroup } from '../../../mysql/group/follower.ts';
import { timelineOf, withoutMarkers } from '../../../mysql/group/timeline.ts';
import { contains, type GtidSet, subtract } from '../../../mysql/gtid.ts';
import type { Member, Source } from './port.ts';

/** MySQL would drop the transactions of such a source without an error. */
export const sharesIdentity = (source: Source, member: Member, group: string): boolean =>
  source.serverId === member.serverId || source.groupName === group;

/**
 * A Mysql that has lost transactions gives their GTIDs to others, which would be skipped here. It says so with a marker. The seed has left a later
 * one than all that it copied, so ours is the newest unless one was replicated.
 */
export function hasNewTimeline({ executed }: Source, ours: GtidSet): boolean {
  const markers = subtract(executed, withoutMarkers(executed));
  return !contains(ours, markers) || markers.has(timelineOf(ours));
}

/** Whether we have replicated what the source lacks: it was restored, or is another server. `ours` must have been read before the source. */
export function isAhead(ours: GtidSet, source: Source, group: string): boolean {
  const replicated = [...withoutMarkers(ours)].filter(([origin]) => !origin.startsWith(group));
  return !contains(source.executed, new Map(replicated));
}

/**
 * A replica is read-only, and so are a follower that has no channel just now and a group's member after a restart or a switchover. None of that
 * means that the writes have ended. `areWritersStopped` is the user's word, which stands for read_only and for nothing else.
 */
export function writeStateOf(
  source: Source,
  areWritersStopped: boolean,
): 'writable' | 'follower' | 'replica' | 'member' | 'fenced' {
  const { groupName, executed, isReadOnly } = source;
  if (!isReadOnly && !areWritersStopped) return 'writable';
  if (isFollowerGroup(groupName) && !hasPromotion(executed, groupName)) return 'follower';
  if (source.isReplica || source.hasUnapplied) return 'replica';
  return groupName === '' || source.isGroupFenced || !isReadOnly ? 'fenced' : 'member';
}
