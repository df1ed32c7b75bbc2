/** With what data a group would begin, and which member would start it. Asked only while there is no group. */

import type { MysqlStatus } from '../../api/mysql.ts';
import { contains, type GtidSet, union } from '../../mysql/gtid.ts';
import type { Claim } from './claims.ts';
import { type Answering, holdsData, isAnswering, type MemberView } from './member-view.ts';
import { preferredStarter } from './preferred-starter.ts';
import { isStuckApplying } from './refusals.ts';

export interface BootstrapPlan {
  /** The members whose transactions must not be lost. */
  readonly counted: readonly MemberView[];
  /** All transactions that they hold together. */
  readonly everything: GtidSet;
  /** A member that has everything and is to start the group; undefined when no member has. */
  readonly starter: Answering | undefined;
  /** Members of the last group whose data is gone, and perhaps an acknowledged write with it. */
  readonly lost: readonly { readonly name: string }[];
  /** No member holds data, and there is no other volume that could hold any. */
  readonly isEmpty: boolean;
}

interface Known {
  readonly members: readonly MemberView[];
  readonly claims: readonly Claim[];
  readonly acceptedLosses: ReadonlySet<string>;
  readonly status: MysqlStatus | undefined;
  /** spec.primary. */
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

/** A volume whose member cannot be asked may hold everything, also when the user gave it up or scaled it away. */
const nothingIsLeft = ({ members, claims }: Known): boolean =>
  !members.some(holdsData) &&
  claims.every(({ name }) => members.some((one) => one.name === name && one.answer));

/**
 * Members that answer and are not declared lost. When there are none, the members that hold data count, unless their volumes are marked as declared lost.
 * When there are none of these either, every member that answers counts: its data may be all that is left.
 */
function countedMembers({ members, acceptedLosses }: Known): readonly MemberView[] {
  const answering = members.filter((view) => view.answer && !view.halfCloned);
  const trusted = answering.filter((view) => !acceptedLosses.has(view.name));
  const comparable = answering.filter((view) => !view.declaredLost && holdsData(view));
  return [trusted, comparable].find((some) => some.length > 0) ?? answering;
}

/**
 * The recorded member stays the starter, also after a refusal: its bootstrap may still be running unseen, and another member would start a
 * second group. Only once it is over may the preferred primary take its place.
 */
function starterOf(
  counted: readonly MemberView[],
  everything: GtidSet,
  { members, primary, status }: Known,
): Answering | undefined {
  const complete = counted.filter(isAnswering).filter((view) => contains(view.transactions, everything));
  // a member that has failed twice at one transaction starts no group, recorded or not
  const able = complete.filter(({ answer }) => answer.starting || !isStuckApplying(answer));
  const candidates = able.length > 0 ? able : complete;
  const recorded = candidates.find((view) => view.name === status?.bootstrap?.member);
  return preferredStarter(candidates, members, primary, status) ?? recorded ?? candidates[0];
}

/**
 * Members of the last group whose volumes are gone, or were emptied for a clone that did not end. More than half of a group holds a write
 * before it is acknowledged, so any half of the volumes has all acknowledged writes: only the loss of more than half may lose one.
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
