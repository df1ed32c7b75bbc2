/** Reports members that cannot reach each other, and holds joins and planned changes meanwhile. */
import { notWritable } from '../../decide/member-cannot-commit.ts';
import { names } from '../../decide/message-parts.ts';
import type { Rule } from '../../decide/rule-types.ts';
import type { Facts } from '../../facts/facts.ts';
import type { MemberView } from '../../facts/member-view.ts';
import { cutLinksOf, isLinkCut, reachesGroup, reachesOnlySome, recoversBesideCutLink } from './facts.ts';

/** For this long, one end of a cut link has the right to join before the other. */
const TURN_MS = 60_000;

/**
 * True if `view` must not join now, because it cannot reach another of the `joiners`, whose turn it is. The
 * turn passes with the time, so that a member that fails to join does not keep the other one out.
 */
export function awaitsTurnToJoin(view: MemberView, joiners: readonly MemberView[], facts: Facts): boolean {
  const turn = Math.floor(facts.at.getTime() / TURN_MS);
  const rankOf = (one: MemberView) => (joiners.indexOf(one) + turn) % joiners.length;
  return joiners.some(
    (other) => rankOf(other) < rankOf(view) && isLinkCut(view, other, facts) && reachesGroup(other, facts),
  );
}

/** Returns the status message about cut links, or an empty string if there is none. */
export function cutLinksMessage(facts: Facts): string {
  const links = cutLinksOf(facts).map((pair) => `${names(pair)} cannot reach each other`);
  if (links.length === 0) return '';
  const waiting = facts.staying.filter((view) => reachesOnlySome(view, facts));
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
    (view) => view.steady || reachesOnlySome(view, facts) || recoversBesideCutLink(view, facts),
  );
  if (!message || !facts.primary || !isOnlyFault) return undefined;
  return notWritable(facts) ?? { state: 'NetworkDegraded', message, transitional: false };
};
