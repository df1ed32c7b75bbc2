import type { Facts } from '../facts/facts.ts';
import { holdsData, type MemberView } from '../facts/member-view.ts';
import { isLongAgo, outageMs } from '../facts/outage.ts';
import { isServerPending, lacksImage } from '../facts/pod-trouble.ts';
import { hasReadyPod, isOnlineForPeer } from '../facts/unanswered.ts';
import { AFTER_TOTAL_LOSS, acceptLossOf, names } from './sentences.ts';

/**
 * How to wait for silent members of a cluster that had a group. For a while a start, a restart or a failover explains the silence, and the
 * trouble of a pod may pass. Only later is the user told how to give the members up, and the function stops requeueing.
 */
export function awaiting(facts: Facts, missing: readonly MemberView[]) {
  const late = missing.filter((view) => isLateStarting(view, facts));
  if (late.length > 0) return { transitional: true, wayOut: adviceOnLate(late) };
  const overdue = facts.isLongOutage && !missing.some((view) => isOnItsWay(view, facts.at));
  const perhapsGone = overdue ? missing.filter(({ pod }) => !pod || !lacksImage(pod)) : [];
  const busy = perhapsGone.filter((view) => isAlive(view, facts));
  if (busy.length > 0) return { transitional: true, wayOut: adviceOnBusy(busy) };
  if (perhapsGone.some(hasReadyPod)) return { transitional: true, wayOut: ADVICE_ON_READY };
  return { transitional: !overdue, wayOut: perhapsGone.length > 0 ? wayOutWithout(perhapsGone, facts) : '' };
}

/** Within the time for which the function requeues. */
const LATE_START_MINUTES = 10;

const isLateStarting = (view: MemberView, { isLongOutage, observed }: Facts): boolean =>
  isLongOutage &&
  outageMs(observed) > LATE_START_MINUTES * 60_000 &&
  (view.busy === 'restarting' || isPending(view));

/** Only its log tells a long crash recovery from crashes in place, so there is no annotation to paste. */
const adviceOnLate = (late: readonly MemberView[]): string =>
  ` After over ${LATE_START_MINUTES} minutes of outage, read the logs and Events of ${names(late)}. Wait for a start that advances.` +
  ' If it hangs or keeps crashing, fix the cause and delete the pod, which loses nothing.' +
  ' If it can never start, see docs/user/troubleshooting.md#accept-the-loss-of-members.';

const isPending = ({ pod, stuck }: Pick<MemberView, 'pod' | 'stuck'>): boolean =>
  pod !== undefined && isServerPending(pod) && !stuck;

/** Its server has taken our login, or a member that has a majority hears from it. */
const isAlive = (view: MemberView, facts: Facts): boolean =>
  facts.observed.reports.some((report) => report.name === view.name && !report.answered && report.slow) ||
  isOnlineForPeer(view, facts);

/** Accepting the loss of a member that still serves would start a second group, so that is not offered. */
const ADVICE_ON_READY =
  " If clients can connect, check the operator's CPU and its network path to the members. Otherwise check the members' nodes.";

const adviceOnBusy = (busy: readonly MemberView[]): string =>
  ` The server of ${names(busy)} is running and has its data. Check its load, volume and network; deleting its pod restarts it without loss.`;

/** However long its image or its crash recovery takes. */
const isOnItsWay = ({ pod, stuck, busy, silentSince }: MemberView, now: Date): boolean =>
  busy !== undefined ||
  (silentSince !== undefined && !isLongAgo(silentSince, now)) ||
  isPending({ pod, stuck });

/** Whoever gives up the only members with current data goes on with old data or with none, so this must be said. */
function wayOutWithout(gone: readonly MemberView[], facts: Facts): string {
  const who = names(gone);
  const condition = ` Bring ${gone.length > 1 ? 'them' : 'it'} back if you can. If ${who} will not come back,`;
  const acceptance = acceptLossOf(facts, gone);
  const holders = facts.members.filter(holdsData);
  if (holders.length === 0)
    return `${condition} the data of this Mysql are lost, as no other member holds any: see ${AFTER_TOTAL_LOSS}. To begin with an empty database instead, ${acceptance}.`;
  if (holders.every(({ declaredLost }) => declaredLost))
    return `${condition} restore a backup (${AFTER_TOTAL_LOSS}). To lose every write since ${names(holders)} ${holders.length > 1 ? 'were' : 'was'} declared lost instead, ${acceptance}.`;
  return `${condition} the writes that only ${who} ${gone.length > 1 ? 'hold' : 'holds'} are lost. To give them up for good, ${acceptance}.`;
}
