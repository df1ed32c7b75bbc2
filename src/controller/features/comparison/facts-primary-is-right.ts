/**
 * Determines whether the primary is known to have the rows that clients saw, where a secondary has others.
 * Only then may that secondary be rebuilt without a question. After a failover, a former primary may have the
 * only right rows.
 */
import { contains, isGtidSet, parseGtidSet } from '../../../mysql/gtid.ts';
import type { Facts } from '../../facts/facts.ts';
import type { MemberView } from '../../facts/member-view.ts';
import { findingsOn, reportOf } from './facts-differences.ts';

export function isPrimaryKnownRight(member: MemberView, facts: Facts): boolean {
  const { unlogged, tables, comparison } = facts;
  if (unlogged.isSuspected || tables.record || mayHaveOnlyRightRows(member, facts)) return false;
  return (
    hasNoOlderRows(member, facts) ||
    (comparison.differences.length === 0 && haveAllStoppedAlike(member, facts))
  );
}

/**
 * True if the member cannot hold rows from an earlier primary that this one lacks. That is so if all tables
 * were once equal on both, or if the member got its volume or its clone while this primary was in charge.
 */
function hasNoOlderRows(member: MemberView, { primary, claims }: Facts): boolean {
  const claim = claims.find(({ name }) => name === member.name);
  const filledAt = Math.max(member.report?.clonedAt ?? 0, claim?.createdAt || 0);
  return (
    findingsOn(member, primary)?.equalUntil !== undefined ||
    filledAt > (reportOf(primary)?.startedAt ?? Number.POSITIVE_INFINITY)
  );
}

/**
 * True if a difference may have arisen before the primary became the primary, so that this member may be the
 * right one. A row change that the member cannot apply shows a difference too, unless unlogged writes or a
 * stop of all secondaries explain it.
 */
export function mayHaveOnlyRightRows(member: MemberView, facts: Facts): boolean {
  const { comparison, primary, unlogged } = facts;
  if (comparison.differences.some(({ from }) => from !== primary?.name)) return true;
  const isUnexplainedStop =
    member.report?.applierError?.table !== undefined &&
    !unlogged.isSuspected &&
    !haveAllStoppedAlike(member, facts);
  return (comparison.differing.includes(member) || isUnexplainedStop) && !hasNoOlderRows(member, facts);
}

/**
 * True if at least two secondaries, and all of them, have stopped at one transaction that this primary
 * committed while its agent watched. The divergence remembers those that have been rebuilt since.
 */
function haveAllStoppedAlike({ report }: MemberView, { primary, members, comparison }: Facts): boolean {
  const gtid = report?.applierError?.gtid;
  const earlier = reportOf(primary)?.executedAtStart;
  if (!gtid || earlier === undefined || ![gtid, earlier].every(isGtidSet)) return false;
  if (contains(parseGtidSet(earlier), parseGtidSet(gtid))) return false;
  const secondaries = members.filter((member) => member !== primary);
  const stopped = comparison.open?.members ?? [];
  return (
    secondaries.length > 1 &&
    secondaries.every(({ name }) => stopped.some((one) => one.name === name && one.gtid === gtid))
  );
}
