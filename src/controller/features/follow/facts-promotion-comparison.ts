/**
 * Derives the status of the comparison between a follower and its source, which must succeed before a
 * promotion.
 */

import {
  acceptedDifferences,
  type ComparisonState,
  isSourceDeclaredLost,
  type ReportedComparison,
} from '../../../api/follower-promotion.ts';
import type { Mysql } from '../../../api/mysql.ts';
import { NOT_COMPARED } from '../../../api/object-names-labels-and-ports.ts';
import { timestamp } from '../../../api/timestamp.ts';
import { readValue } from '../../../mysql/agent-protocol/agent-published-values.ts';
import type { Comparison } from '../../../mysql/agent-protocol/promotion-comparison-codec.ts';
import type { MemberView } from '../../facts/member-view.ts';

export type ComparisonStatus = ReportedComparison & { readonly state: ComparisonState };

const STATES: Readonly<Record<Comparison['state'], ComparisonState>> = {
  idle: 'Pending',
  comparing: 'Comparing',
  equal: 'Equal',
  different: 'Different',
  accepted: 'Accepted',
};

/**
 * True if the primary's agent runs the replication channel but does not support comparisons.
 *
 * Legacy (pods of 3b61ee4): Agents of that release cannot compare a follower with its upstream and ignore
 * `writersStoppedSeconds`, so a promotion waits for a restart unless the user skips the comparison.
 */
export const cannotCompare = (primary: MemberView | undefined): boolean =>
  Boolean(primary?.report?.agent?.follow && !primary.report.agent.comparison);

/**
 * Returns the current state of the comparison, or undefined if no promotion is requested. The previous status
 * is not used, because a new primary or agent may have restarted the comparison.
 */
export function comparisonOf(mysql: Mysql, primary: MemberView | undefined): ComparisonStatus | undefined {
  if (isSourceDeclaredLost(mysql)) return { state: 'Skipped' };
  if (!mysql.spec.follow?.promote) return undefined;
  if (acceptedDifferences(mysql) === NOT_COMPARED) return { state: 'Skipped' };
  // An outdated agent in its own container is about to be replaced in place, so the comparison is only
  // pending.
  if (cannotCompare(primary)) return { state: primary?.agent ? 'Pending' : 'Unsupported' };
  const comparison = readValue(primary?.report?.agent, 'comparison');
  if (!comparison || comparison.state === 'idle') return { state: 'Pending' };
  const { state, percent, validUntil, id, differences, unknown } = comparison;
  return {
    state: STATES[state],
    percent,
    ...(validUntil && { validUntil: timestamp(validUntil) }),
    ...(id && { id }),
    ...(differences.count > 0 && { differenceCount: differences.count, differences: [...differences.first] }),
    ...(unknown.count > 0 && { notComparedCount: unknown.count, notCompared: [...unknown.first] }),
  };
}

/**
 * Returns the comparison result that the status keeps after the promotion: the accepted differences, or the
 * fact that the comparison was skipped.
 */
export function comparisonAtPromotion(
  now: ComparisonStatus | undefined,
  mysql: Mysql,
): ReportedComparison | undefined {
  if (now?.state === 'Skipped') return now;
  // The agent promotes the follower before it publishes another comparison result. If it shows none, use the
  // last one that the status recorded.
  const last = now?.state === 'Pending' ? mysql.status?.follow?.comparison : now;
  if (!last?.id || (last.state !== 'Accepted' && last.id !== acceptedDifferences(mysql))) return undefined;
  const { percent, validUntil, ...kept } = last;
  return { ...kept, state: 'Accepted' };
}
