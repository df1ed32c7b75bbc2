/** What a promotion says while it has no proof that the follower equals its source. */
import type { Mysql } from '../../../api/mysql.ts';
import { ANNOTATION, NOT_COMPARED } from '../../../api/names.ts';
import { acceptedDifferences, findingsIn, type ReportedComparison } from '../../../api/promotion.ts';
import type { Channel } from '../../../mysql/protocol/follow.ts';
import type { Facts } from '../../facts/facts.ts';
import { type ComparisonStatus, cannotCompare } from './facts-promotion-proof.ts';

const TO_SKIP = `To promote without a comparison, annotate with ${ANNOTATION.acceptDifferences}: ${NOT_COMPARED}.`;

/** The remedy comes first, as an Event is cut short. */
export const whyHeld = (comparison: ReportedComparison): string =>
  `The promotion is held. Fix what status.follow.comparison describes, and it is compared again by itself; or accept it with the annotation ${ANNOTATION.acceptDifferences}: ${comparison.id}.${findingsIn(comparison)}`;

/** The user has accepted it, and the agent has yet to learn that. */
export const isBeingAccepted = ({ id }: ReportedComparison, mysql: Mysql): boolean =>
  id === acceptedDifferences(mysql);

/** Undefined: the promotion does not wait for proof. */
export function awaitedProof(
  { primary, observed: { mysql } }: Facts,
  comparison: ComparisonStatus,
  { awaited }: Channel,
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
      return isBeingAccepted(comparison, mysql)
        ? ['Accepting the differences.', true]
        : [whyHeld(comparison), false];
    case 'Equal':
    case 'Accepted':
    case 'Skipped':
      return undefined;
  }
}

/** For the message of a promotion that waits for something else, after a space. */
export function remarkOnProof({ state, validUntil }: ComparisonStatus): string {
  if (state === 'Skipped') return ' Nothing is compared.';
  return ` ${state === 'Equal' ? 'Nothing differs' : 'The differences are accepted'}, and the comparison is valid until ${validUntil}.`;
}
