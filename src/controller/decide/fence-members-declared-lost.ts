/**
 * Handles members whose data the user has declared lost in order to end an outage. The loss is final: their
 * volume claims are annotated, and they are kept out of the group until they are rebuilt (docs/adr/0012).
 */
import { ANNOTATION } from '../../api/object-names-labels-and-ports.ts';
import { contains } from '../../mysql/gtid.ts';
import type { Action } from '../actions/action.ts';
import { objectChangeFor } from '../desired/diff-live-and-desired-object.ts';
import type { Membership } from '../desired/operator-settings-types.ts';
import { isOurs } from '../desired/owner-references.ts';
import type { Facts } from '../facts/facts.ts';
import { isResponding, type MemberView } from '../facts/member-view.ts';
import { type Claim, declaredLostNames } from '../facts/volume-claims-and-lost-members.ts';
import { agentRole } from '../features/agent/desired-rbac.ts';
import { names } from './message-parts.ts';
import { stateWithoutGroup } from './not-bootstrapped.ts';
import type { Rule } from './rule-types.ts';

/**
 * Returns the writes that mark volume claims as declared lost, which must precede the bootstrap
 * (docs/adr/0012). Each member that the user gave up gets the annotation, even if the StatefulSet no longer
 * includes it. A member needs none if the bootstrap member has all of its transactions.
 */
export function markLostVolumes(
  { members, claims, acceptedLosses, at }: Facts,
  bootstrapMember: MemberView,
): readonly Action[] {
  return claims
    .filter(({ name, declaredLostAt }) => {
      if (!acceptedLosses.has(name) || name === bootstrapMember.name) return false;
      const view = members.find((one) => one.name === name);
      if (!view) return declaredLostAt === undefined;
      const hasAll = view.report && contains(bootstrapMember.transactions, view.transactions);
      return !view.declaredLost && !hasAll;
    })
    .map(({ identity }) => ({
      do: 'annotate',
      target: identity,
      annotations: { [ANNOTATION.givenUp]: at.toISOString() },
    }));
}

/**
 * Stops Group Replication on members that were declared lost and have come back. They may still form a group
 * and accept writes. MySQL may also rejoin them from ERROR, and the new group would admit them because it has
 * reused their GTIDs. They are stopped one at a time, so that their own group keeps its majority while they
 * leave.
 */
export const fencingLost: Rule = (facts) => {
  const running = facts.memberViews
    .filter(isResponding)
    .filter(({ declaredLost, report }) => declaredLost && report.state !== 'OFFLINE');
  const next = running.find(({ report }) => report.role === 'PRIMARY') ?? running[0];
  if (!next || facts.foreign.length > 0) return undefined;
  return {
    state: facts.group ? 'Errant' : 'FullOutage',
    message: `${names(running)} came back after being declared lost: stopping Group Replication there.`,
    transitional: true,
    actions: [{ do: 'leave', member: next.member }],
    // Write no owned objects, because this rule runs before the spec is validated.
    allowedWork: 'noObjects',
  };
};

/**
 * Before a bootstrap, stops Group Replication on surviving members in state ERROR. MySQL could otherwise
 * rejoin them to the group of the members that were declared lost, from which they would receive the
 * abandoned transactions.
 */
export const stoppingRejoins: Rule = (facts) => {
  const bootstrapMember = facts.bootstrapPlan?.bootstrapMember;
  if (!bootstrapMember || !facts.members.some(({ declaredLost }) => declaredLost)) return undefined;
  const rejoining = facts.members
    .filter(isResponding)
    .filter(({ name, report }) => report.state === 'ERROR' && name !== bootstrapMember.name);
  if (rejoining.length === 0) return undefined;
  return {
    state: stateWithoutGroup(facts),
    message: `Stopping Group Replication on ${names(rejoining)} before the group is bootstrapped.`,
    transitional: true,
    actions: rejoining.map(({ member }) => ({ do: 'leave', member })),
  };
};

/**
 * Removes the declared-lost annotation from the volume claim of the member that is about to bootstrap the
 * group. Such a member is chosen only if no other member is left. With the annotation, `fencingLost` would
 * stop it right after the bootstrap.
 */
export const unmarkingBootstrapMember: Rule = (facts) => {
  const name = facts.bootstrapPlan?.bootstrapMember?.name;
  const claim = facts.claims.find((one) => one.name === name && one.declaredLostAt !== undefined);
  return (
    claim && {
      state: stateWithoutGroup(facts),
      message: `${name} was declared lost, but no other member is left to bootstrap the group.`,
      transitional: true,
      actions: [unmark(claim)],
    }
  );
};

/**
 * A non-disruptive step that removes the declared-lost annotation from members that have since been cloned or
 * emptied. It must precede the join, after which a member that was empty looks the same as one that rejoined
 * with its old data.
 */
export const unmarkRebuilt = ({ group, claims, memberViews }: Facts): readonly Action[] =>
  claims
    .filter(({ name, declaredLostAt }) => {
      const { report, declaredLost, halfCloned } = memberViews.find((one) => one.name === name) ?? {};
      return (
        group && declaredLostAt !== undefined && report && !declaredLost && !halfCloned && !report.cloning
      );
    })
    .map(unmark);

const unmark = ({ identity }: Claim): Action => ({
  do: 'annotate',
  target: identity,
  annotations: { [ANNOTATION.givenUp]: null },
});

/**
 * A non-disruptive step that removes the pods of declared-lost members from the agents' Role. Partitioned
 * members may have elected their own primary, whose agent would move the role labels as soon as it reached
 * the API server. The step runs even if the spec is invalid or no longer needs the Role.
 */
export function revokeRouting(
  { observed: { mysql, children }, claims }: Facts,
  { membership }: { readonly membership: Membership },
): readonly Action[] {
  const { agentRole: live } = children;
  const marked = declaredLostNames(claims);
  const pods = live?.rules?.find(({ resources }) => resources?.includes('pods'))?.resourceNames ?? [];
  if (!live || !isOurs(mysql, live) || !pods.some((name) => marked.includes(name))) return [];
  const change = objectChangeFor(mysql, 'Role', agentRole(mysql, membership, marked), live);
  return change ? [{ ...change, optional: true }] : [];
}
