/** Finds the pairs of members that both run, but cannot reach each other. */
import { millisOf } from '../../../api/timestamp.ts';
import { readValue } from '../../../mysql/agent-protocol/agent-published-values.ts';
import type { Facts } from '../../facts/facts.ts';
import type { MemberView } from '../../facts/member-view.ts';

/** For this long after a pod was created, DNS may still give the other members its predecessor's address. */
export const DNS_CACHE_MS = 45_000;

/** True if `one` reports that it gets no answer from `other`, although the operator does. */
function cannotReach(one: MemberView, other: MemberView, at: Date): boolean {
  if (!one.report || !other.report || other.deleting) return false;
  const { uuid } = other.report;
  const isSuspected = one.report.peers.some((peer) => peer.uuid === uuid && peer.state === 'UNREACHABLE');
  if (isSuspected && one.inGroup && other.steady) return true;
  const isInDns = at.getTime() - millisOf(other.pod?.metadata.creationTimestamp) > DNS_CACHE_MS;
  return isInDns && (readValue(one.report.agent, 'cut_off_from')?.includes(uuid) ?? false);
}

/** True if a group exists, and either member reports that it cannot reach the other. */
export const isLinkCut = (one: MemberView, other: MemberView, { group, at }: Facts): boolean =>
  group !== undefined && (cannotReach(one, other, at) || cannotReach(other, one, at));

/**
 * Returns each pair of members that cannot reach each other once, with the lower ordinal first. A member that
 * a scale-down removes no longer counts once it is out of the group.
 */
export function cutLinksOf(facts: Facts): readonly (readonly [MemberView, MemberView])[] {
  const members = facts.members.filter((view) => view.listed || view.ordinal < facts.size);
  return members.flatMap((one, index) =>
    members
      .slice(index + 1)
      .filter((other) => isLinkCut(one, other, facts))
      .map((other) => [one, other] as const),
  );
}

/** True if the member reaches an ONLINE member, which could admit it to the group. */
export const reachesGroup = (view: MemberView, facts: Facts): boolean =>
  facts.online.some((other) => !isLinkCut(view, other, facts));

/** True if the member is outside a group that could admit it, and cannot reach one of `others`. */
export const isOutsideAndCutFrom = (view: MemberView, others: readonly MemberView[], facts: Facts): boolean =>
  !view.listed && reachesGroup(view, facts) && others.some((other) => isLinkCut(view, other, facts));

/**
 * True if the member is outside the group, and reaches only some of the members that are in it or entering
 * it. Those could admit it, and it would then slow their commits or expel the others. A member that reaches
 * none does no harm by trying.
 */
export function reachesOnlySome(view: MemberView, facts: Facts): boolean {
  const present = facts.members.filter(
    (other) => other.inGroup || (other.report?.joining && reachesGroup(other, facts)),
  );
  return isOutsideAndCutFrom(view, present, facts);
}

/**
 * True if the member is RECOVERING, and cannot reach another member of its group. Under writes, such a member
 * may not become ONLINE until the link works.
 */
export const recoversBesideCutLink = (view: MemberView, facts: Facts): boolean =>
  view.inGroup &&
  view.state === 'RECOVERING' &&
  facts.members.some((other) => other.inGroup && isLinkCut(view, other, facts));
