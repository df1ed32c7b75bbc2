/** What is known of the comparison that a promotion waits for. */
import type { Mysql } from '../../../api/mysql.ts';
import { NOT_COMPARED } from '../../../api/names.ts';
import {
  acceptedDifferences,
  type ComparisonState,
  isSourceDeclaredLost,
  type ReportedComparison,
} from '../../../api/promotion.ts';
import { timestamp } from '../../../api/timestamp.ts';
import type { Comparison } from '../../../mysql/protocol/comparison.ts';
import { readValue } from '../../../mysql/protocol/values.ts';
import type { MemberView } from '../../facts/member-view.ts';

export type ComparisonStatus = ReportedComparison & { readonly state: ComparisonState };

const STATES: Readonly<Record<Comparison['state'], ComparisonState>> = {
  idle: 'Pending',
  comparing: 'Comparing',
  equal: 'Equal',
  different: 'Different',
  accepted: 'Accepted',
};

/** Its agent runs the channel, and is of a release that compares nothing. */
export const cannotCompare = (primary: MemberView | undefined): boolean =>
  Boolean(primary?.answer?.agent?.follow && !primary.answer.agent.comparison);

/** Undefined: no promotion is asked for. Nothing is taken from the last status, as a new primary or agent may have begun anew. */
export function comparisonOf(mysql: Mysql, primary: MemberView | undefined): ComparisonStatus | undefined {
  if (isSourceDeclaredLost(mysql)) return { state: 'Skipped' };
  if (!mysql.spec.follow?.promote) return undefined;
  if (acceptedDifferences(mysql) === NOT_COMPARED) return { state: 'Skipped' };
  // an agent with a container of its own is about to be replaced
  if (cannotCompare(primary)) return { state: primary?.agent ? 'Pending' : 'Unsupported' };
  const comparison = readValue(primary?.answer?.agent, 'comparison');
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

/** What the status keeps of it after the promotion: what was accepted, or that nothing was compared. */
export function comparisonAtPromotion(
  now: ComparisonStatus | undefined,
  mysql: Mysql,
): ReportedComparison | undefined {
  if (now?.state === 'Skipped') return now;
  // the agent promotes before it publishes again
  const last = now?.state === 'Pending' ? mysql.status?.follow?.comparison : now;
  if (!last?.id || (last.state !== 'Accepted' && last.id !== acceptedDifferences(mysql))) return undefined;
  const { percent, validUntil, ...kept } = last;
  return { ...kept, state: 'Accepted' };
}
