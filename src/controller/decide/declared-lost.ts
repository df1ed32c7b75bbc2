/** An accepted loss is final: members that were declared lost are marked, stopped and kept out until they are rebuilt (docs/adr/0012). */
import { ANNOTATION } from '../../api/names.ts';
import { contains } from '../../mysql/gtid.ts';
import type { Action } from '../actions/action.ts';
import { changeTo } from '../desired/change.ts';
import { isOurs } from '../desired/owner.ts';
import type { Membership } from '../desired/settings.ts';
import { type Claim, markedNames } from '../facts/claims.ts';
import type { Facts } from '../facts/facts.ts';
import { isAnswering, type MemberView } from '../facts/member-view.ts';
import { agentRole } from '../features/agent/desired.ts';
import type { Rule } from './conclusion.ts';
import { withoutGroup } from './not-bootstrapped.ts';
import { names } from './sentences.ts';

/**
 * The notes that are missing before `starter` may start the group: one on the volume of each member that the user gave up, whether it still is
 * a member or not (docs/adr/0012). A member needs no note when the starter has all of its transactions.
 */
export function missingNotes(
  { members, claims, acceptedLosses, at }: Facts,
  starter: MemberView,
): readonly Action[] {
  return claims
    .filter(({ name, declaredLostAt }) => {
      if (!acceptedLosses.has(name) || name === starter.name) return false;
      const view = members.find((one) => one.name === name);
      if (!view) return declaredLostAt === undefined;
      const hasAll = view.answer && contains(starter.transactions, view.transactions);
      return !view.declaredLost && !hasAll;
    })
    .map(({ identity }) => ({
      do: 'annotate',
      target: identity,
      annotations: { [ANNOTATION.givenUp]: at.toISOString() },
    }));
}

/**
 * Members that were declared lost still run Group Replication. They may have kept a group and take writes. Or MySQL rejoins them from ERROR, and the
 * new group admits them, because it has reused their GTIDs. They stop one at a time, so that such a group keeps its majority.
 */
export const fencingLost: Rule = (facts) => {
  const running = facts.memberViews
    .filter(isAnswering)
    .filter(({ declaredLost, answer }) => declaredLost && answer.state !== 'OFFLINE');
  const next = running.find(({ answer }) => answer.role === 'PRIMARY') ?? running[0];
  if (!next || facts.foreign.length > 0) return undefined;
  return {
    state: facts.group ? 'Errant' : 'FullOutage',
    message: `${names(running)} came back after being declared lost: stopping Group Replication there.`,
    transitional: true,
    actions: [{ do: 'leave', member: next.member }],
    // the spec may be invalid
    allowedWork: 'noObjects',
  };
};

/** From ERROR, MySQL could rejoin a survivor to the group of the members that were declared lost, and bring it their data. */
export const stoppingRejoins: Rule = (facts) => {
  const starter = facts.bootstrapPlan?.starter;
  if (!starter || !facts.members.some(({ declaredLost }) => declaredLost)) return undefined;
  const rejoining = facts.members
    .filter(isAnswering)
    .filter(({ name, answer }) => answer.state === 'ERROR' && name !== starter.name);
  if (rejoining.length === 0) return undefined;
  return {
    state: withoutGroup(facts),
    message: `Stopping Group Replication on ${names(rejoining)} before the group is bootstrapped.`,
    transitional: true,
    actions: rejoining.map(({ member }) => ({ do: 'leave', member })),
  };
};

/** Every other member was declared lost after the starter, so its data count again. With its mark it would be stopped at once. */
export const unmarkingStarter: Rule = (facts) => {
  const name = facts.bootstrapPlan?.starter?.name;
  const claim = facts.claims.find((one) => one.name === name && one.declaredLostAt !== undefined);
  return (
    claim && {
      state: withoutGroup(facts),
      message: `${name} was declared lost, but no other member is left to bootstrap the group.`,
      transitional: true,
      actions: [unmark(claim)],
    }
  );
};

/** A non-disruptive step. It comes before the join: afterwards nothing would tell a member that was empty from one that rejoined with its old data. */
export const unmarkRebuilt = ({ group, claims, memberViews }: Facts): readonly Action[] =>
  claims
    .filter(({ name, declaredLostAt }) => {
      const { answer, declaredLost, halfCloned } = memberViews.find((one) => one.name === name) ?? {};
      return (
        group && declaredLostAt !== undefined && answer && !declaredLost && !halfCloned && !answer.cloning
      );
    })
    .map(unmark);

const unmark = ({ identity }: Claim): Action => ({
  do: 'annotate',
  target: identity,
  annotations: { [ANNOTATION.givenUp]: null },
});

/**
 * A non-disruptive step, also under a spec that is invalid or no longer asks for the Role. Members that were cut off may have elected a primary, whose agent
 * would move the labels as soon as it reaches the API server.
 */
export function revokeRouting(
  { observed: { mysql, children }, claims }: Facts,
  { membership }: { readonly membership: Membership },
): readonly Action[] {
  const { agentRole: live } = children;
  const marked = markedNames(claims);
  const pods = live?.rules?.find(({ resources }) => resources?.includes('pods'))?.resourceNames ?? [];
  if (!live || !isOurs(mysql, live) || !pods.some((name) => marked.includes(name))) return [];
  const change = changeTo(mysql, 'Role', agentRole(mysql, membership, marked), live);
  return change ? [{ ...change, optional: true }] : [];
}
