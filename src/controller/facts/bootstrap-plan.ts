/**
 * Works out which member would bootstrap a new group, and whether any data would be lost. The plan is made
 * only while there is no group.
 */

import type { MysqlStatus } from '../../api/mysql.ts';
import { contains, type GtidSet, union } from '../../mysql/gtid.ts';
import type { Claim } from './claims.ts';
import { type Answering, holdsData, isAnswering, type MemberView } from './member-view.ts';
import { preferredStarter } from './preferred-starter.ts';
import { isStuckApplying } from './refusals.ts';

export interface BootstrapPlan {
  /** The members whose transactions must not be lost. */
  readonly counted: readonly MemberView[];
  /** The union of the transactions of the counted members. */
  readonly everything: GtidSet;
  /** The member that is to bootstrap the group. Undefined if no single member has all the transactions. */
  readonly starter: Answering | undefined;
  /**
   * The members of the last group whose data is gone, if they are so many that an acknowledged write may be
   * lost. Members whose loss the user has accepted are left out.
   */
  readonly lost: readonly { readonly name: string }[];
  /** True if no member holds data, and no other volume could hold any. */
  readonly isEmpty: boolean;
}

interface Known {
  readonly members: readonly MemberView[];
  readonly claims: readonly Claim[];
  readonly acceptedLosses: ReadonlySet<string>;
  readonly status: MysqlStatus | undefined;
  /** The ordinal of the preferred primary, from `spec.primary`. */
  readonly primary: number | undefined;
}

export function bootstrapPlanOf(known: Known): BootstrapPlan {
  const counted = countedMembers(known);
  const holders = counted.filter(holdsData);
  const everything = union(...(holders.length > 0 ? holders : counted).map((view) => view.transactions));
  return {
    counted,
    everything,
    starter: starterOf(counted, everything, known),
    lost: lostMembers(known),
    isEmpty: nothingIsLeft(known),
  };
}

/**
 * True if every volume is known to be empty. A volume whose member cannot be queried may hold all the data,
 * even if the user has declared it lost or scaled its member away.
 */
const nothingIsLeft = ({ members, claims }: Known): boolean =>
  !members.some(holdsData) &&
  claims.every(({ name }) => members.some((one) => one.name === name && one.answer));

/**
 * Returns the members whose transactions a bootstrap must preserve. Normally these are the responding members
 * whose loss the user has not accepted. If there are none, the members that hold data count, unless their
 * volumes are marked as declared lost. Failing that, every responding member counts, since its data may be
 * all that is left.
 */
function countedMembers({ members, acceptedLosses }: Known): readonly MemberView[] {
  const answering = members.filter((view) => view.answer && !view.halfCloned);
  const trusted = answering.filter((view) => !acceptedLosses.has(view.name));
  const comparable = answering.filter((view) => !view.declaredLost && holdsData(view));
  return [trusted, comparable].find((some) => some.length > 0) ?? answering;
}

/**
 * Chooses the bootstrap member among those that have all transactions. The member that the status records
 * stays chosen, even after a refused attempt: its bootstrap may still be running unseen, and another member
 * would start a second group. The preferred primary can replace it only once that bootstrap is over.
 */
function starterOf(
  counted: readonly MemberView[],
  everything: GtidSet,
  { members, primary, status }: Known,
): Answering | undefined {
  const complete = counted.filter(isAnswering).filter((view) => contains(view.transactions, everything));
  // Avoid a member whose applier has failed twice at the same transaction, even if it is the recorded one.
  const able = complete.filter(({ answer }) => answer.starting || !isStuckApplying(answer));
  const candidates = able.length > 0 ? able : complete;
  const recorded = candidates.find((view) => view.name === status?.bootstrap?.member);
  return preferredStarter(candidates, members, primary, status) ?? recorded ?? candidates[0];
}

/**
 * Returns the members of the last group whose volumes are gone or were emptied by an unfinished clone, but
 * only if they are a majority. A majority holds each write before it is acknowledged, so any half of the
 * volumes still has all acknowledged writes.
 */
function lostMembers({ members, claims, acceptedLosses, status }: Known): BootstrapPlan['lost'] {
  const last = Object.entries(status?.volumes ?? {});
  const gone = last.filter(
    ([name, volume]) =>
      volume !== claims.find((claim) => claim.name === name)?.volume ||
      !members.some((one) => one.name === name && one.answer && !one.halfCloned),
  );
  return gone.length * 2 <= last.length
    ? []
    : gone.map(([name]) => ({ name })).filter(({ name }) => !acceptedLosses.has(name));
}
