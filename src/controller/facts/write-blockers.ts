/**
 * Determines what keeps a member from committing writes (its blocker), and describes the remedy. The messages
 * contain no changing figures, because every status change triggers another reconcile.
 */

import { conditionOf } from '../../api/mysql.ts';
import { millisOf } from '../../api/timestamp.ts';
import { readValue } from '../../mysql/agent-protocol/agent-published-values.ts';
import {
  type Blocker,
  isDiskBlocker,
  parseBlocker,
} from '../../mysql/agent-protocol/write-blocker-reasons.ts';
import { contains, parseGtidSet } from '../../mysql/gtid.ts';
import type { MemberReport, SuccessfulReport } from '../../mysql/members-interface.ts';
import type { MemberAgent } from '../features/agent/facts.ts';
import type { Observed } from '../observe/observed.ts';

/** The description and remedy of each blocker. In a message, the text follows the member's name. */
export const BLOCKER_MESSAGES: Readonly<Record<Blocker, string>> = {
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
    ? `has no free connection, and the user ${user} has most of the open ones: close some, limit that user's maxConnections, or raise spec.config.max_connections`
    : BLOCKER_MESSAGES[blocker];
}

export const isReadOnlyPrimary = (report: SuccessfulReport | undefined): boolean =>
  report?.state === 'ONLINE' && report.role === 'PRIMARY' && report.superReadOnly;

/**
 * True if the member is a read-only primary with received transactions left to apply. A new primary stays
 * read-only until it has applied everything that the old one committed.
 */
export const isCatchingUp = (report: SuccessfulReport | undefined): boolean =>
  report !== undefined &&
  isReadOnlyPrimary(report) &&
  !contains(parseGtidSet(report.executed), parseGtidSet(report.received));

/**
 * True if a newly elected primary is applying its backlog. Unlike `isCatchingUp`, this excludes a follower's
 * primary and a primary that is being fenced, whose commits in progress also look like a backlog.
 */
export const isTakingOver = (report: SuccessfulReport | undefined): boolean =>
  isCatchingUp(report) && !report?.becomingReadOnly && (!report?.fenced || report.electing === true);

/** How long after a group becomes available a read-only primary is not yet taken for a fault. */
const STARTUP_GRACE_MS = 30_000;

export function blockerOf(
  report: MemberReport,
  { mysql: { status }, at }: Observed,
  agent?: MemberAgent,
): Blocker | undefined {
  const available = status?.primary === report.name ? conditionOf(status, 'Available') : undefined;
  const before = parseBlocker(available?.reason);
  if (!report.answered) {
    // A member that does not respond keeps its last known blocker. A disk fault also takes precedence over
    // TooManyConnections, because clients that wait for a disk soon use up the connections.
    return report.crowded && !isDiskBlocker(before) ? 'TooManyConnections' : before;
  }
  const published = readValue(report.agent, 'blocker');
  // While the agent is restarting or being replaced, keep the cause of blocked writes that the status last
  // reported. The reconciler's own SQL check would miss most volume faults.
  const kept = agent?.isAway && !agent.failure ? before : undefined;
  const blocker = published === 'none' ? undefined : (published ?? report.blocker ?? kept);
  if (report.role !== 'PRIMARY') return isDiskBlocker(blocker) ? blocker : undefined;
  if (blocker !== 'PrimaryReadOnly') return blocker;
  // A primary that is fenced or is applying its backlog is read-only on purpose.
  //
  // Legacy (pods of 3ff298e): Agents of that commit report a fenced primary as PrimaryReadOnly, so the
  // reconciler ignores that blocker on a fenced member.
  if (report.fenced || isCatchingUp(report)) return undefined;
  // During a planned shutdown, the operator itself has made the primary read-only
  // (decide/archive-before-shutdown.ts).
  if (status?.shutdown) return undefined;
  // A primary is briefly read-only after its election. Unless the agent or the last status confirms a
  // blocker, report PrimaryReadOnly only for a primary that has been available for a while.
  const hasServed =
    available?.status === 'True' && at.getTime() - millisOf(available.lastTransitionTime) > STARTUP_GRACE_MS;
  return published || before || hasServed ? blocker : undefined;
}
