/**
 * Rebuilds a member as a clone of the primary when its data differ or its applier fails, although it has no
 * errant transactions.
 */

import { ANNOTATION, claimName } from '../../api/object-names-labels-and-ports.ts';
import { timestamp } from '../../api/timestamp.ts';
import type { EventToRecord } from '../../kubernetes/client-interface.ts';
import { describeApplierError } from '../../mysql/group/applier-error.ts';
import { isCloneUnderWay } from '../facts/clones-in-progress.ts';
import { dataCopyIdOf, isDataCopyReplaced } from '../facts/differing-table-definitions.ts';
import type { Facts } from '../facts/facts.ts';
import { runningPods } from '../facts/finished-job-outcomes.ts';
import { keepsFailingToApply } from '../facts/join-backoff.ts';
import { isErrant, isResponding, type MemberView, type RespondingMember } from '../facts/member-view.ts';
import {
  autoRebuildObstacle,
  canCloneFrom,
  cloneObstacle,
  differenceRebuildObstacle,
  isRequestServed,
  lastRebuild,
  nextRebuildCount,
  type Rebuild,
  rebuildEndTime,
} from '../facts/rebuild-eligibility.ts';
import type { Difference } from '../features/comparison/facts-differences.ts';
import { openDivergence } from '../features/comparison/facts-divergences.ts';
import { describeMemberProblems, describeRowDifferences } from './message-parts.ts';
import type { Conclusion, Rule } from './rule-types.ts';

/**
 * True if a pending `rebuild` annotation names this member, and the member's data differ from the primary's
 * or its replication applier has failed.
 */
function isRequested(named: RespondingMember, facts: Facts): boolean {
  const { rebuildRequest, differing } = facts;
  if (named.name !== rebuildRequest || isRequestServed(facts)) return false;
  const cannotJoin = named.report.applierError !== undefined;
  return differing.includes(named) || cannotJoin;
}

export function memberToRebuild(facts: Facts): RespondingMember | undefined {
  const able = facts.staying
    .filter(isResponding)
    .filter((view) => !view.deleting && !cloneObstacle(view, facts));
  const healable = able.filter(
    (view) => keepsFailingToApply(view.report) && !autoRebuildObstacle(view, facts),
  );
  return (
    able.find((view) => isRequested(view, facts)) ??
    healable.find((view) => recordFor(view, facts) === lastRebuild(facts, view.name)) ??
    healable[0] ??
    differingToRebuild(able, facts)
  );
}

/**
 * Returns a member that is to be rebuilt because its rows differ. One that is already outside the group goes
 * first. Another leaves only while all others are ONLINE, and while no backup may occupy the donor.
 */
function differingToRebuild(able: readonly RespondingMember[], facts: Facts): RespondingMember | undefined {
  const { comparison, memberViews, staying, observed } = facts;
  const due = able.filter(
    (view) =>
      comparison.differing.includes(view) &&
      !view.report.applierError &&
      !differenceRebuildObstacle(view, facts),
  );
  if (due.length === 0) return undefined;
  // A member that a scale-down is waiting to remove does not count, unless the group still lists it.
  const isWhole = memberViews.every((view) => view.steady || !(view.listed || staying.includes(view)));
  const mayLeave = isWhole && runningPods(observed.jobs.pods, 'backup').length === 0;
  return due.find(({ listed }) => !listed) ?? (mayLeave ? due[0] : undefined);
}

/** True if the status that is stored shows this member in the open divergence, and so counts its clone. */
const isCounted = (view: MemberView, { observed }: Facts): boolean =>
  openDivergence(observed.mysql.status?.rowComparison?.divergences)?.members?.some(
    (one) => one.name === view.name && !isDataCopyReplaced(one, [view]),
  ) ?? false;

/**
 * Returns the status.rebuilds entry for a member whose applier has failed. The existing entry is reused if it
 * describes the same failure on the same copy of the data.
 */
function recordFor(view: RespondingMember, facts: Facts): Rebuild | undefined {
  const { name, report } = view;
  if (!report.applierError) return undefined;
  const last = lastRebuild(facts, name);
  const about = {
    name,
    cause: describeApplierError(report.applierError),
    ...dataCopyIdOf(report),
    ...(isRequested(view, facts) && { requested: true }),
  };
  return last?.cause === about.cause &&
    last.requested === about.requested &&
    !isDataCopyReplaced(last, [view])
    ? last
    : { ...about, count: nextRebuildCount(view, facts), time: timestamp(facts.at) };
}

/**
 * How long to wait for a rebuilt member to rejoin. A member that stays out for longer, without cloning or
 * recovering, has a different problem.
 */
const REJOIN_TIMEOUT_MS = 3_600_000;

/** True if the member's rebuild has begun, and the member has neither joined nor failed since. */
function isReturning(view: MemberView, facts: Facts): boolean {
  const { name, steady, state, report } = view;
  const last = lastRebuild(facts, name);
  if (!last || steady) return false;
  if (report?.cloning || report?.catchUp) return true;
  const isRecent = facts.at.getTime() - rebuildEndTime(last, view) < REJOIN_TIMEOUT_MS;
  return !report?.applierError && (isRecent || state === 'RECOVERING');
}

/**
 * Rebuilds one member by cloning the primary, which is the only member certain to have the data that clients
 * see. The member leaves the group only while the rest of the group is healthy. An automatic rebuild is first
 * recorded in the status, so that its backoff survives a crash of the reconciler.
 */
export const rebuilding: Rule = (facts) => {
  const { memberViews, primary, tables, unlogged, comparison } = facts;
  const rebuilt = memberToRebuild(facts);
  if (!rebuilt || !primary?.member) return undefined;
  const others = memberViews.filter((view) => view !== rebuilt);
  const isUserRequest = isRequested(rebuilt, facts);
  const record = recordFor(rebuilt, facts);
  const awaited = others.filter((view) =>
    isUserRequest ? rebuilt.listed && view.listed && !view.steady : isReturning(view, facts),
  );
  const isNeeded = awaited.length > 0;
  const isTrying = record !== undefined && (rebuilt.listed || rebuilt.report.starting === true);
  const isUnrecorded =
    !isUserRequest && (record ? record !== lastRebuild(facts, rebuilt.name) : !isCounted(rebuilt, facts));
  const isBusy = isCloneUnderWay(facts) || isTrying || isUnrecorded;
  const soFar = rebuilt.progress ? ` (${rebuilt.progress})` : '';
  const { differences } = comparison;
  return {
    state: tables.record || unlogged.differences.length + differences.length > 0 ? 'TablesDiffer' : 'Joining',
    message: `${describeCause(differences, record)}Rebuilding ${rebuilt.name} as a clone of ${primary.name}${soFar}${isNeeded ? ` once the other members are ONLINE: ${describeMemberProblems(awaited)}` : ''}.`,
    transitional: true,
    actions: isNeeded || isBusy ? [] : [{ do: 'rebuild', member: rebuilt.member, donor: primary.member }],
    rebuilt: { name: rebuilt.name, record: isNeeded || isTrying ? undefined : record },
  };
};

const describeCause = (differences: readonly Difference[], record: Rebuild | undefined): string =>
  (differences.length > 0 ? `${describeRowDifferences(differences)} ` : '') +
  (record ? `${record.name} ${record.cause}. ` : '');

/** Returns the new value of status.rebuilds. */
export function rebuildsAfter({ observed, rebuildRequest }: Facts, { rebuilt }: Conclusion): Rebuild[] {
  const kept = (observed.mysql.status?.rebuilds ?? [])
    .filter(({ name }) => name !== rebuilt?.record?.name)
    .map(({ requested, ...rest }) =>
      requested && rest.name === rebuildRequest ? { ...rest, requested } : rest,
    );
  return kept.concat(rebuilt?.record ?? []).sort((a, b) => a.name.localeCompare(b.name));
}

/**
 * Returns the Event that announces the removal of the `rebuild` annotation. An annotation has no timestamp,
 * so the Event gives the time of the last clone, from which the user can see whether the request caused one.
 */
export function rebuildRequestRemovedEvent(facts: Facts): EventToRecord {
  const { observed, members, rebuildRequest: name } = facts;
  const clonedAt = members.find((view) => view.name === name)?.report?.clonedAt;
  const last = clonedAt ? `was last cloned at ${timestamp(new Date(clonedAt))}` : 'was not cloned';
  const why = isRequestServed(facts)
    ? ''
    : ' It is ONLINE and not known to differ from the primary, and such a member is not rebuilt.';
  return {
    regarding: observed.mysql,
    type: 'Normal',
    reason: 'RebuildRequestRemoved',
    action: 'Reconcile',
    note: `The annotation ${ANNOTATION.rebuild} is removed. ${name} ${last}.${why}`,
  };
}

/**
 * Returns status sentences on members that are not being rebuilt despite a request or a failing applier. Each
 * gives the reason, and some say what the user can do.
 */
export function rebuildWarnings(facts: Facts, { rebuilt }: Conclusion): readonly string[] {
  const { staying, rebuildRequest } = facts;
  const isUnknown = rebuildRequest !== undefined && !staying.some(({ name }) => name === rebuildRequest);
  return [
    ...(isUnknown ? [`The annotation ${ANNOTATION.rebuild} names no running member.`] : []),
    ...staying
      .filter(isResponding)
      .filter(
        (view) => view.name !== rebuilt?.name && !isErrant(view) && !view.halfCloned && !view.report.cloning,
      )
      .flatMap((view) => warningFor(view, facts) ?? []),
  ];
}

function warningFor(view: RespondingMember, facts: Facts): string | undefined {
  const { name, ordinal, report, inGroup } = view;
  const { primary, rebuildRequest } = facts;
  const save = `Save what only ${name} has; then, to replace all its data,`;
  const byNewVolume = `${save} delete the volume claim ${claimName(facts.name, ordinal)} and the pod ${name}.`;
  const isUserRequest = isRequested(view, facts);
  if (!isUserRequest && !keepsFailingToApply(report))
    return primary && name === rebuildRequest && !inGroup && report.refused && !report.applierError
      ? `${name} is not rebuilt: it has no applier error and is not known to differ. ${byNewVolume}`
      : undefined;
  const obstacle = cloneObstacle(view, facts);
  if (obstacle)
    return `${name} is not rebuilt: ${obstacle}.${primary?.steady && !inGroup && !canCloneFrom(primary, view) ? ` ${byNewVolume}` : ''}`;
  const doubt = isUserRequest ? undefined : autoRebuildObstacle(view, facts);
  return doubt
    ? `${name} is not rebuilt automatically: ${doubt}. ${save} annotate with ${ANNOTATION.rebuild}: ${name}.`
    : `${name} is waiting for its turn to be rebuilt.`;
}
