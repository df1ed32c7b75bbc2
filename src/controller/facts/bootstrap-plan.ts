/**
 * Works out which member would bootstrap a new group, and whether any data would be lost. The plan is made
 * only while there is no group.
 */

import type { MysqlStatus } from '../../api/mysql.ts';
import { contains, type GtidSet, union } from '../../mysql/gtid.ts';
import { isStuckApplying } from './join-backoff.ts';
import { holdsData, isResponding, type MemberView, type RespondingMember } from './member-view.ts';
import { preferredBootstrapMember } from './preferred-bootstrap-member.ts';
import type { Claim } from './volume-claims-and-lost-members.ts';

export interface BootstrapPlan {
  /**
   * The members whose transactions the new group must have. Normally these are the responding members that
   * the user has not declared lost.
   */
  readonly counted: readonly MemberView[];
  /** The union of the transactions of the counted members. */
  readonly allTransactions: GtidSet;
  /** The member that is to bootstrap the group. Undefined if no single member has all the transactions. */
  readonly bootstrapMember: RespondingMember | undefined;
  /**
   * The members of the last group whose data is gone, if they are so many that an acknowledged write may be
   * lost. Members whose loss the user has accepted are left out.
   */
  readonly lost: readonly { readonly name: string }[];
  /** True if no member holds data, and no other volume could hold any. */
  readonly isEmpty: boolean;
}

interface PlanInput {
  readonly members: readonly MemberView[];
  readonly claims: readonly Claim[];
  readonly acceptedLosses: ReadonlySet<string>;
  readonly status: MysqlStatus | undefined;
  /** The ordinal of the preferred primary, from `spec.primary`. */
  readonly primary: number | undefined;
}

export function bootstrapPlanOf(input: PlanInput): BootstrapPlan {
  const counted = countedMembers(input);
  const holders = counted.filter(holdsData);
  const allTransactions = union(...(holders.length > 0 ? holders : counted).map((view) => view.transactions));
  return {
    counted,
    allTransactions,
    bootstrapMember: bootstrapMemberOf(counted, allTransactions, input),
    lost: lostMembers(input),
    isEmpty: nothingIsLeft(input),
  };
}

/**
 * True if every volume is known to be empty. A volume whose member cannot be queried may hold all the data,
 * even if the user has declared it lost or scaled its member away.
 */
const nothingIsLeft = ({ members, claims }: PlanInput): boolean =>
  !members.some(holdsData) &&
  claims.every(({ name }) => members.some((one) => one.name === name && one.report));

/**
 * Returns the members whose transactions a bootstrap must preserve. Normally these are the responding members
 * whose loss the user has not accepted. If there are none, the members that hold data count, unless their
 * volumes are marked as declared lost. Failing that, every responding member counts, since its data may be
 * all that is left.
 */
function countedMembers({ members, acceptedLosses }: PlanInput): readonly MemberView[] {
  const responding = members.filter((view) => view.report && !view.halfCloned && !view.report.cloning);
  const trusted = responding.filter((view) => !acceptedLosses.has(view.name));
  const comparable = responding.filter((view) => !view.declaredLost && holdsData(view));
  return [trusted, comparable].find((some) => some.length > 0) ?? responding;
}

/**
 * Chooses the bootstrap member among those that have all transactions. The member that the status records
 * stays chosen, even after a refused attempt: its bootstrap may still be running unseen, and another member
 * would start a second group. The preferred primary can replace it only once that bootstrap is over.
 */
function bootstrapMemberOf(
  counted: readonly MemberView[],
  allTransactions: GtidSet,
  { members, primary, status }: PlanInput,
): RespondingMember | undefined {
  const complete = counted
    .filter(isResponding)
    .filter((view) => contains(view.transactions, allTransactions));
  // Avoid a member whose applier has failed twice at the same transaction, even if it is the recorded one.
  const able = complete.filter(({ report }) => report.starting || !isStuckApplying(report));
  const candidates = able.length > 0 ? able : complete;
  const recorded = candidates.find((view) => view.name === status?.bootstrap?.member);
  return preferredBootstrapMember(candidates, members, primary, status) ?? recorded ?? candidates[0];
}

/**
 * Returns the members of the last group whose volumes are gone or were emptied by an unfinished clone, but
 * only if they are a majority. A majority holds each write before it is acknowledged, so any half of the
 * volumes still has all acknowledged writes.
 */
function lostMembers({ members, claims, acceptedLosses, status }: PlanInput): BootstrapPlan['lost'] {
  const last = Object.entries(status?.volumes ?? {});
  const gone = last.filter(
    ([name, volume]) =>
      volume !== claims.find((claim) => claim.name === name)?.volume ||
      !members.some((one) => one.name === name && one.report && !one.halfCloned),
  );
  return gone.length * 2 <= last.length
    ? []
    : gone.map(([name]) => ({ name })).filter(({ name }) => !acceptedLosses.has(name));
}
