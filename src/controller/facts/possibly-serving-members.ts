/**
 * Looks for indications that members which do not respond to the operator are still serving. These can be out
 * of date, so they only affect the status and can delay a recovery step. They never cause one.
 */

import { conditionOf } from '../../api/mysql.ts';
import { isReady } from '../../api/pod-readiness.ts';
import { seesMajority } from '../../mysql/group/group-from-majority-view.ts';
import type { Facts } from './facts.ts';
import type { MemberView } from './member-view.ts';

/**
 * Whether the member's pod is Ready. The probe passes only if the agent has just seen its server ONLINE with
 * a majority. But it runs every 30 s, and a pod stays Ready until Kubernetes notices that its node is lost.
 */
export const hasReadyPod = ({ pod }: MemberView): boolean => pod !== undefined && isReady(pod);

/** Whether another member, which reaches a majority, reports this one as ONLINE. */
export const isOnlineForPeer = ({ name }: MemberView, { selfReportedInGroup }: Facts): boolean =>
  selfReportedInGroup.some(
    ({ report }) =>
      report &&
      seesMajority(report) &&
      report.peers.some(({ host, state }) => host.split('.')[0] === name && state === 'ONLINE'),
  );

/**
 * Returns the unresponsive members that may be serving in a group which the operator cannot see. A member
 * that refuses connections, is leaving its group or cannot run is known to be down, whatever the others last
 * saw of it.
 */
export function possiblyServing(facts: Facts): readonly MemberView[] {
  if (facts.group) return [];
  return facts.unresponsive
    .filter(({ member, busy, stuck }) => member && !busy && !stuck)
    .filter((view) => hasReadyPod(view) || isOnlineForPeer(view, facts));
}

/**
 * True if the Mysql was Available and no member responds now, although some may be serving. A brief stall of
 * the operator's own node or network looks like this, because all queries then time out together.
 */
export const hasJustLostContact = (facts: Facts): boolean =>
  conditionOf(facts.observed.mysql.status, 'Available')?.status === 'True' &&
  !facts.members.some(({ report }) => report) &&
  possiblyServing(facts).length > 0;

/**
 * True if all members respond again after Available was Unknown, and one of them reaches a majority. Only the
 * operator may have been cut off, so that time must not count as an outage: after a long outage, the operator
 * would stop the group to bootstrap it again.
 */
export const mayHaveServedUnseen = ({ observed, unresponsive, selfReportedInGroup }: Facts): boolean =>
  conditionOf(observed.mysql.status, 'Available')?.status === 'Unknown' &&
  unresponsive.length === 0 &&
  selfReportedInGroup.some(({ report }) => report && seesMajority(report));
