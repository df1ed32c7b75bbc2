/**
 * Detects clones that are running or that a join would start. A donor serves one clone at a time and a
 * joining member picks its own donor, so the operator starts no clone while another is running.
 */

import { canClone } from '../../mysql/dialect-for-version.ts';
import { clonesToJoin } from '../../mysql/group/clone-status-and-threshold.ts';
import type { Facts } from './facts.ts';
import type { MemberView } from './member-view.ts';

/** True if Group Replication would recover the joining member by a clone instead of from the binary logs. */
export function joinsByClone({ report }: MemberView, { online, observed }: Facts): boolean {
  const donors = online.flatMap((view) => view.report ?? []);
  if (!report || !canClone(report.version)) return false;
  return clonesToJoin(report.executed, donors, observed.access?.groupName ?? '');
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
