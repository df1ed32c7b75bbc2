/** Decides how long to wait for members that do not respond during an outage, and what to advise the user. */

import type { Facts } from '../facts/facts.ts';
import { holdsData, type MemberView } from '../facts/member-view.ts';
import { isLongAgo, outageMs } from '../facts/outage-duration.ts';
import { isServerPending, lacksImage } from '../facts/pod-trouble.ts';
import { hasReadyPod, isOnlineForPeer } from '../facts/possibly-serving-members.ts';
import { AFTER_TOTAL_LOSS, acceptDataLossInstruction, names } from './message-parts.ts';

/**
 * Returns whether to keep requeueing for the `missing` members of a cluster that had a group, and the advice
 * for the status message. At first a start, a restart or a failover may explain why they do not respond, and
 * a pod's problem may be temporary. Only later does the message explain how to accept their loss, and the
 * reconciler stops requeueing.
 */
export function adviceOnMissing(facts: Facts, missing: readonly MemberView[]) {
  const late = missing.filter((view) => isLateStarting(view, facts));
  if (late.length > 0) return { transitional: true, wayOut: adviceOnLate(late) };
  const overdue = facts.isLongOutage && !missing.some((view) => isOnItsWay(view, facts.at));
  const perhapsGone = overdue ? missing.filter(({ pod }) => !pod || !lacksImage(pod)) : [];
  const busy = perhapsGone.filter((view) => isAlive(view, facts));
  if (busy.length > 0) return { transitional: true, wayOut: adviceOnBusy(busy) };
  if (perhapsGone.some(hasReadyPod)) return { transitional: true, wayOut: ADVICE_ON_READY };
  return { transitional: !overdue, wayOut: perhapsGone.length > 0 ? adviceOnLoss(perhapsGone, facts) : '' };
}

/**
 * The length of an outage after which the status advises the user to check members that are still starting.
 * It must be shorter than the time for which the reconciler keeps requeueing, so that a reconcile still runs
 * to write the advice.
 */
const LATE_START_MINUTES = 10;

const isLateStarting = (view: MemberView, { isLongOutage, observed }: Facts): boolean =>
  isLongOutage &&
  outageMs(observed) > LATE_START_MINUTES * 60_000 &&
  (view.busy === 'restarting' || isPending(view));

/**
 * Returns the advice for members that take very long to start. It offers no ready-made annotation to accept
 * their loss, because only the log distinguishes a long crash recovery from repeated crashes.
 */
const adviceOnLate = (late: readonly MemberView[]): string =>
  ` After over ${LATE_START_MINUTES} minutes of outage, read the logs and Events of ${names(late)}. If the start is making progress, wait.` +
  ' If it hangs or keeps crashing, fix the cause and delete the pod, which loses nothing.' +
  ' If it can never start, see docs/user/troubleshooting.md#accept-the-loss-of-members.';

const isPending = ({ pod, stuck }: Pick<MemberView, 'pod' | 'stuck'>): boolean =>
  pod !== undefined && isServerPending(pod) && !stuck;

/**
 * True if a member that sent no report is known to be running: its server accepted the operator's login, or a
 * member with a majority sees it as ONLINE.
 */
const isAlive = (view: MemberView, facts: Facts): boolean =>
  facts.observed.reports.some((report) => report.name === view.name && !report.answered && report.slow) ||
  isOnlineForPeer(view, facts);

/**
 * The advice for members that do not respond although their pods are Ready. It does not offer to accept their
 * loss, which would start a second group if they still serve.
 */
const ADVICE_ON_READY =
  " If clients can connect, check the operator's CPU and its network path to the members. Otherwise check the members' nodes.";

const adviceOnBusy = (busy: readonly MemberView[]): string =>
  ` The server of ${names(busy)} is running and has its data. Check its load, volume and network; deleting its pod restarts it without loss.`;

/**
 * True if the member is expected to respond without help: it is busy or starting, or only recently stopped
 * responding. An image pull or a crash recovery may take any length of time.
 */
const isOnItsWay = ({ pod, stuck, busy, silentSince }: MemberView, now: Date): boolean =>
  busy !== undefined ||
  (silentSince !== undefined && !isLongAgo(silentSince, now)) ||
  isPending({ pod, stuck });

/**
 * Returns the advice on how to continue without the `gone` members. It says what would be lost, because
 * giving up the only members with current data leaves old data or none.
 */
function adviceOnLoss(gone: readonly MemberView[], facts: Facts): string {
  const who = names(gone);
  const condition = ` Bring ${gone.length > 1 ? 'them' : 'it'} back if you can. If ${who} will not come back,`;
  const acceptance = acceptDataLossInstruction(facts, gone);
  const holders = facts.members.filter(holdsData);
  if (holders.length === 0)
    return `${condition} the data of this Mysql are lost, as no other member holds any: see ${AFTER_TOTAL_LOSS}. To begin with an empty database instead, ${acceptance}.`;
  if (holders.every(({ declaredLost }) => declaredLost))
    return `${condition} restore a backup (${AFTER_TOTAL_LOSS}). To lose every write since ${names(holders)} ${holders.length > 1 ? 'were' : 'was'} declared lost instead, ${acceptance}.`;
  return `${condition} the writes that only ${who} ${gone.length > 1 ? 'hold' : 'holds'} are lost. To give them up for good, ${acceptance}.`;
}
