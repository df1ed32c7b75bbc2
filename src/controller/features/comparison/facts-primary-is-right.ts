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
  const { primary, unlogged, tables, comparison } = facts;
  if (unlogged.isSuspected || tables.record || mayHaveOnlyRightRows(member, facts)) return false;
  return (
    wasEqual(member, primary) || (comparison.differences.length === 0 && haveAllStoppedAlike(member, facts))
  );
}

/** True if all tables were once equal on this member and this primary, so any difference has arisen since. */
const wasEqual = (member: MemberView, primary: MemberView | undefined): boolean =>
  findingsOn(member, primary)?.equalUntil !== undefined;

/** True if a recorded difference may be older than the primary's role, so that this member may be right. */
export const mayHaveOnlyRightRows = (member: MemberView, { comparison, primary }: Facts): boolean =>
  comparison.differences.some(({ from }) => from !== primary?.name) ||
  (comparison.differing.includes(member) && !wasEqual(member, primary));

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
