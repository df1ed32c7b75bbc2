/** The rules that end a catch-up, or that take a member out of its group for one. */
import { optionLines } from '../../../mysql/config/validate-and-render-options.ts';
import { contains, parseGtidSet } from '../../../mysql/gtid.ts';
import { names } from '../../decide/message-parts.ts';
import { stateWithoutGroup } from '../../decide/not-bootstrapped.ts';
import type { Rule } from '../../decide/rule-types.ts';
import { isCloneUnderWay } from '../../facts/clones-in-progress.ts';
import type { Facts } from '../../facts/facts.ts';
import { runningPods } from '../../facts/finished-job-outcomes.ts';
import { isResponding, isServing, type RespondingMember } from '../../facts/member-view.ts';
import { cloneObstacle, dataBytesOf, mayHoldUnlogged } from '../../facts/rebuild-eligibility.ts';
import { secondsLeftOf, secondsLeftOnAverage, secondsSpentOn } from './facts.ts';

/** The assumed speed of a clone, which is a little below the throughput of a common cloud volume. */
const CLONE_MIB_PER_SECOND = 100;
/** A catch-up is given this long in any case, and is never given up with less than this to go. */
const MIN_CATCH_UP_SECONDS = 600;
/** A member that has rejoined by itself and lacks this many transactions leaves again to catch up. */
export const FAR_BEHIND = 10_000;

/** Returns how long a clone of the primary would take, or infinity if the size of its data is unknown. */
function cloneSecondsOf({ primary, spec }: Facts): number {
  const dataBytes = dataBytesOf(primary);
  if (dataBytes === undefined) return Number.POSITIVE_INFINITY;
  const limits = optionLines(spec.config, ['clone_max_data_bandwidth', 'clone_max_network_bandwidth'])
    .map((line) => Number(line.replace(/\D/g, '')))
    .filter((limit) => limit > 0);
  return dataBytes / 2 ** 20 / Math.min(CLONE_MIB_PER_SECOND, ...limits);
}

/**
 * True if the rest of the catch-up takes more than twice as long as a clone, both at its last and at its
 * average rates. The member must have tried for as long as a clone takes, so that neither a peak of writes
 * nor one long statement costs it its data.
 */
function isCloneFaster({ catchUp }: RespondingMember, facts: Facts): boolean {
  if (!catchUp) return false;
  const clone = cloneSecondsOf(facts);
  const left = Math.min(secondsLeftOf(catchUp), secondsLeftOnAverage(catchUp));
  const hasTried = secondsSpentOn(catchUp) >= Math.max(MIN_CATCH_UP_SECONDS, clone);
  return hasTried && left > Math.max(MIN_CATCH_UP_SECONDS, 2 * clone);
}

/** True if the member's data may be erased although it could still catch up. */
const mayErase = (view: RespondingMember, facts: Facts): boolean =>
  !view.isCloned &&
  !view.deleting &&
  facts.staying.every((other) => other === view || other.steady) &&
  !cloneObstacle(view, facts) &&
  !mayHoldUnlogged(view, facts) &&
  contains(parseGtidSet(facts.donor?.report?.executed ?? ''), view.transactions) &&
  runningPods(facts.observed.jobs.pods, 'backup').length === 0;

/** Clones a member that catches up too slowly, at most once for each absence. */
export const cloningSlowJoiner: Rule = (facts) => {
  const donor = facts.donor?.member;
  const slow = facts.staying
    .filter(isResponding)
    .find((view) => isCloneFaster(view, facts) && mayErase(view, facts));
  if (!slow || !donor || isCloneUnderWay(facts)) return undefined;
  return {
    state: 'Joining',
    message: `${slow.name} would take more than twice as long to catch up as to be cloned: cloning it from ${donor.name}.`,
    transitional: true,
    actions: [{ do: 'rebuild', member: slow.member, donor }],
  };
};

/**
 * Takes a member out of the group again if MySQL's auto-rejoin has brought it back far behind. This cannot
 * repeat, because the next join is the operator's own. The member stays while the group lists one that may be
 * gone, because its vote may then be needed for the majority.
 */
export const endingAutoRejoin: Rule = ({ memberViews, staying, primary }) => {
  const behind = staying
    .filter(isResponding)
    .find(({ report, missing }) => report.hasRejoinedByItself && !report.cloning && missing >= FAR_BEHIND);
  if (!behind || !primary?.steady) return undefined;
  if (memberViews.some((view) => view.listed && !(view.report && isServing(view)))) return undefined;
  return {
    state: 'Joining',
    message: `${behind.name} has rejoined far behind the group: it leaves again to catch up outside.`,
    transitional: true,
    actions: [{ do: 'leave', member: behind.member }],
  };
};

/**
 * Before a bootstrap, stops each catch-up from a donor whose transactions the new group may lack. The member
 * would otherwise apply them later, when the group has given their GTIDs to other transactions.
 */
export const stoppingCatchUps: Rule = (facts) => {
  const { bootstrapPlan, members } = facts;
  const isKept = (uuid: string) => bootstrapPlan?.counted.some(({ report }) => report?.uuid === uuid);
  const unsafe = members.filter(isResponding).filter(({ report }) => {
    const channel = report.catchUp;
    return channel && !isKept(channel.donor);
  });
  if (!bootstrapPlan || unsafe.length === 0) return undefined;
  return {
    state: stateWithoutGroup(facts),
    message: `Stopping the catch-up of ${names(unsafe)} before the group is bootstrapped.`,
    transitional: true,
    actions: unsafe.map(({ member }) => ({ do: 'leave', member })),
  };
};
