/** What keeps a member from committing writes, and the way out. The sentences hold no figures: each change of the status wakes the function. */

import { conditionOf } from '../../api/mysql.ts';
import { millisOf } from '../../api/timestamp.ts';
import { contains, parseGtidSet } from '../../mysql/gtid.ts';
import type { MemberAnswer, MemberReport } from '../../mysql/members.ts';
import { type Blocker, isOfDisk, parseBlocker } from '../../mysql/protocol/blocker.ts';
import { readValue } from '../../mysql/protocol/values.ts';
import type { MemberAgent } from '../features/agent/facts.ts';
import type { Observed } from '../observe/observed.ts';

/** Each follows the member's name. */
export const BLOCKED: Readonly<Record<Blocker, string>> = {
  DiskFull: 'has a full volume: raise spec.storage.size, and it resumes about a minute after there is room',
  DiskError: 'cannot write to its volume, which fails, hangs or is read-only: check the storage and the node',
  PrimaryReadOnly: 'was set read-only: run SET GLOBAL read_only = OFF on it',
  OfflineMode: 'is in offline mode: run SET GLOBAL offline_mode = OFF on it',
  GlobalReadLock: 'is under a global read lock: end the session that ran FLUSH TABLES WITH READ LOCK',
  TooManyConnections: 'has no free connection: close some, or raise spec.config.max_connections',
  CommitsStalled: 'has commits that hang: check its log, its storage and the network between the members',
};

export function blockedText(blocker: Blocker, report: MemberReport | undefined): string {
  const user = blocker === 'TooManyConnections' && report?.answered && report.busiestUser;
  return user
    ? `has no free connection, and the user ${user} has most: close some, limit that user's maxConnections, or raise spec.config.max_connections`
    : BLOCKED[blocker];
}

export const isReadOnlyPrimary = (answer: MemberAnswer | undefined): boolean =>
  answer?.state === 'ONLINE' && answer.role === 'PRIMARY' && answer.superReadOnly;

/** A new primary stays read-only until it has applied what the old one committed. */
export const isCatchingUp = (answer: MemberAnswer | undefined): boolean =>
  answer !== undefined &&
  isReadOnlyPrimary(answer) &&
  !contains(parseGtidSet(answer.executed), parseGtidSet(answer.received));

/** The commits under way on a follower's primary, or behind a fence that is going up, look like a backlog too. */
export const isTakingOver = (answer: MemberAnswer | undefined): boolean =>
  isCatchingUp(answer) && !answer?.becomingReadOnly && (!answer?.fenced || answer.electing === true);

/** Milliseconds after the start of a group in which a read-only primary proves nothing. */
const JUST_STARTED = 30_000;

export function blockerOf(
  report: MemberReport,
  { mysql: { status }, at }: Observed,
  agent?: MemberAgent,
): Blocker | undefined {
  const available = status?.primary === report.name ? conditionOf(status, 'Available') : undefined;
  const before = parseBlocker(available?.reason);
  if (!report.answered) {
    // Silence is no all-clear. And clients that wait for a disk soon use up the connections
    return report.crowded && !isOfDisk(before) ? 'TooManyConnections' : before;
  }
  const published = readValue(report.agent, 'blocker');
  // one check by SQL misses most faults of a volume, so the last finding stays until the agent is back or fails
  const kept = agent?.isAway && !agent.failure ? before : undefined;
  const blocker = published === 'none' ? undefined : (published ?? report.blocker ?? kept);
  if (report.role !== 'PRIMARY') return isOfDisk(blocker) ? blocker : undefined;
  if (blocker !== 'PrimaryReadOnly') return blocker;
  // the agent of an earlier release knows nothing of the fence
  if (report.fenced || isCatchingUp(report)) return undefined;
  // the operator has done it (decide/shutdown.ts)
  if (status?.shutdown) return undefined;
  // without an agent that has seen it last, it counts only on a primary that has been in office
  const hasServed =
    available?.status === 'True' && at.getTime() - millisOf(available.lastTransitionTime) > JUST_STARTED;
  return published || before || hasServed ? blocker : undefined;
}
