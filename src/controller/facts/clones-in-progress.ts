/**
 * Detects clones that are running or that a join would start. A donor serves one clone at a time, so the
 * operator starts no clone while another is running.
 */

import { canClone } from '../../mysql/dialect-for-version.ts';
import { clonesToJoin, lacksPurged } from '../../mysql/group/clone-status-and-threshold.ts';
import { type GtidSet, parseGtidSet, union } from '../../mysql/gtid.ts';
import type { SuccessfulReport } from '../../mysql/members-interface.ts';
import type { Facts } from './facts.ts';
import type { MemberView } from './member-view.ts';

/**
 * Returns the GTIDs that a member needs from no donor: those that it has executed, and those in the relay log
 * of its catch-up channel, if that channel's applier is running.
 */
export const availableTo = ({ executed, catchUp }: SuccessfulReport): GtidSet =>
  union(parseGtidSet(executed), parseGtidSet(catchUp?.isApplying ? catchUp.received : ''));

/** True if the joining member needs a clone, and cannot get what it lacks from the binary logs. */
export function joinsByClone({ report, isCloned }: MemberView, { online, observed }: Facts): boolean {
  const donors = online.flatMap((view) => view.report ?? []);
  if (!report || !canClone(report.version)) return false;
  // After one clone, only purged logs justify another, because clients may keep writing foreign GTIDs.
  if (isCloned) return lacksPurged(availableTo(report), donors);
  return clonesToJoin(availableTo(report), donors, observed.access?.groupName ?? '');
}

/**
 * True if any member is or may be cloning. A joining member that needs a clone counts too, because its server
 * reports the clone only some seconds after the command to join.
 */
export const isCloneUnderWay = (facts: Facts): boolean =>
  facts.memberViews.some((view) => {
    const { report, state } = view;
    if (!report) return state === 'RECOVERING';
    const isJoining = report.starting || state === 'RECOVERING';
    return report.cloning || (isJoining && joinsByClone(view, facts));
  });

/**
 * True if a bootstrap need not wait for this member's clone, which may take hours. The member was not ONLINE
 * in the last group, and copies from a member whose transactions the new group will have.
 */
export function isCloneOfNoConcern({ name, report }: MemberView, facts: Facts): boolean {
  const { observed, acceptance, bootstrapPlan } = facts;
  const lastGroup = observed.mysql.status?.volumes;
  if (!lastGroup || name in lastGroup) return false;
  const isDonor = ({ member }: MemberView) =>
    member !== undefined && [member.host, member.address].includes(report?.cloneDonor ?? '');
  return acceptance === undefined || (bootstrapPlan?.counted.some(isDonor) ?? false);
}
