/** Reports members that cannot reach each other, and holds joins and planned changes meanwhile. */
import { readValue } from '../../../mysql/agent-protocol/agent-published-values.ts';
import type { Member } from '../../../mysql/members-interface.ts';
import { notWritable } from '../../decide/member-cannot-commit.ts';
import { names } from '../../decide/message-parts.ts';
import type { Rule } from '../../decide/rule-types.ts';
import type { Facts } from '../../facts/facts.ts';
import type { MemberView, RespondingMember } from '../../facts/member-view.ts';
import { FAR_BEHIND } from '../catch-up/decide.ts';
import { cutLinksOf, isLinkCut, reachesGroup, reachesOnlySome, recoversBesideCutLink } from './facts.ts';

const isFarBehind = ({ missing }: MemberView): number => Number(missing >= FAR_BEHIND);
const failedJoinsOf = ({ report }: MemberView): number => report?.refused?.times ?? 0;

/**
 * True if `view` must not join now, because the other end of its cut link goes first. Of the `joiners`, one
 * that is far behind or has failed more often goes last, so that it does not keep the other one out.
 */
export function yieldsToOtherEnd(view: MemberView, joiners: readonly MemberView[], facts: Facts): boolean {
  const inOrder = joiners.toSorted(
    (one, other) => isFarBehind(one) - isFarBehind(other) || failedJoinsOf(one) - failedJoinsOf(other),
  );
  const earlier = inOrder.slice(0, inOrder.indexOf(view)).filter((other) => reachesGroup(other, facts));
  return earlier.some((other) => isLinkCut(view, other, facts));
}

/** Returns the member for the command `join`, which must know whether the decision has allowed for a cut. */
export const withKnownCut = ({ member, report }: RespondingMember): Member =>
  readValue(report.agent, 'cut_off_from') ? { ...member, hasCutLink: true } : member;

/** True if the member stays out of the group until a link works. A join that has begun is not stopped. */
const waitsForLink = (view: MemberView, facts: Facts): boolean =>
  !view.report?.joining && reachesOnlySome(view, facts);

/** Returns the status message about cut links, or an empty string if there is none. */
export function cutLinksMessage(facts: Facts): string {
  const links = cutLinksOf(facts).map((pair) => `${names(pair)} cannot reach each other`);
  if (links.length === 0) return '';
  const waiting = facts.staying.filter((view) => waitsForLink(view, facts));
  const wait = waiting.length > 0 ? ` Until then, the group goes on without ${names(waiting)}.` : '';
  return `${links.join('; ')}: repair the network between their nodes.${wait}`;
}

/**
 * Matches while only a cut link keeps the group from being whole. No planned change follows, because it could
 * take away the one member that both sides reach. The agents notify the reconciler when the link works again.
 * A primary that cannot commit is reported first, because that is an outage.
 */
export const networkDegraded: Rule = (facts) => {
  const message = cutLinksMessage(facts);
  const isOnlyFault = facts.staying.every(
    (view) => view.steady || waitsForLink(view, facts) || recoversBesideCutLink(view, facts),
  );
  if (!message || !facts.primary || !isOnlyFault) return undefined;
  return notWritable(facts) ?? { state: 'NetworkDegraded', message, transitional: false };
};
