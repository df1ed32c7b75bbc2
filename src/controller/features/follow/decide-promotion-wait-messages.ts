/**
 * Builds the status messages of a promotion that waits for the comparison of the follower with its source.
 */

import { acceptedDifferences, findingsIn, type ReportedComparison } from '../../../api/follower-promotion.ts';
import type { Mysql } from '../../../api/mysql.ts';
import { ANNOTATION, NOT_COMPARED } from '../../../api/object-names-labels-and-ports.ts';
import type { FollowerChannelStatus } from '../../../mysql/agent-protocol/follower-channel-status-codec.ts';
import type { Facts } from '../../facts/facts.ts';
import { type ComparisonStatus, cannotCompare } from './facts-promotion-comparison.ts';

const TO_SKIP = `To promote without a comparison, annotate with ${ANNOTATION.acceptDifferences}: ${NOT_COMPARED}.`;

/**
 * Returns the message for a promotion that differences block. The remedy comes first, because Event messages
 * are truncated.
 */
export const promotionBlockedMessage = (comparison: ReportedComparison): string =>
  `The promotion is held. Fix what status.follow.comparison describes, and it is compared again by itself; or accept it with the annotation ${ANNOTATION.acceptDifferences}: ${comparison.id}.${findingsIn(comparison)}`;

/**
 * True if the user's annotation accepts the differences that this comparison found. The agent may not have
 * seen the annotation yet.
 */
export const areDifferencesAccepted = ({ id }: ReportedComparison, mysql: Mysql): boolean =>
  id === acceptedDifferences(mysql);

/**
 * Returns the message for a promotion that waits for the comparison, and whether the wait ends without
 * intervention. Returns undefined if the comparison does not block the promotion.
 */
export function waitForComparison(
  { primary, observed: { mysql } }: Facts,
  comparison: ComparisonStatus,
  { awaited }: FollowerChannelStatus,
  host: string,
): readonly [text: string, isUnderWay: boolean] | undefined {
  const earlier = `Nothing is compared with ${host}, as ${primary?.name} has the agent of an earlier release`;
  switch (comparison.state) {
    case 'Unsupported':
      return [
        `${earlier}. The promotion waits for kubectl rollout restart statefulset ${mysql.metadata.name}. ${TO_SKIP}`,
        false,
      ];
    case 'Pending':
      return cannotCompare(primary)
        ? [`${earlier}. The promotion waits until the operator has replaced it. ${TO_SKIP}`, false]
        : [`Starting the comparison with ${host}.`, true];
    case 'Comparing': {
      const advice = awaited === 'writable' ? 'Leave it writable until that is done.' : TO_SKIP;
      return [
        `Comparing the rows with ${host}: ${comparison.percent} %. ${advice}${findingsIn(comparison)}`,
        true,
      ];
    }
    case 'Different':
      return areDifferencesAccepted(comparison, mysql)
        ? ['Accepting the differences.', true]
        : [promotionBlockedMessage(comparison), false];
    case 'Equal':
    case 'Accepted':
    case 'Skipped':
      return undefined;
  }
}

/**
 * Returns a sentence on the comparison's result, with a leading space, for the message of a promotion that
 * waits for something else.
 */
export function remarkOnComparison({ state, validUntil }: ComparisonStatus): string {
  if (state === 'Skipped') return ' Nothing is compared.';
  return ` ${state === 'Equal' ? 'Nothing differs' : 'The differences are accepted'}, and the comparison is valid until ${validUntil}.`;
}
