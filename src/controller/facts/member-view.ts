/** Combines a member's pod, its own report and the group's view of it into one MemberView. */

import type { Pod } from 'kubernetes-types/core/v1.d.ts';
import { podName } from '../../api/object-names-labels-and-ports.ts';
import { upToDateRevisions } from '../../api/up-to-date-statefulset-revisions.ts';
import type { Live } from '../../kubernetes/client-interface.ts';
import type { Lag } from '../../mysql/agent-protocol/replica-lag-codecs.ts';
import type { Blocker } from '../../mysql/agent-protocol/write-blocker-reasons.ts';
import { type Group, inSomeGroup } from '../../mysql/group/group-from-majority-view.ts';
import { withoutMarkers } from '../../mysql/group/timeline-marker-gtids.ts';
import { EMPTY, type GtidSet, isEmpty, parseGtidSet, subtract, union } from '../../mysql/gtid.ts';
import { memberOf } from '../../mysql/member-from-pod.ts';
import type {
  Member,
  MemberReport,
  MemberRole,
  MemberState,
  Peer,
  SuccessfulReport,
} from '../../mysql/members-interface.ts';
import { agentHealthOf, hasPublished, type MemberAgent } from '../features/agent/facts.ts';
import { type CatchUpFacts, catchUpFactsOf, mayBeAhead } from '../features/catch-up/facts.ts';
import { type Disk, diskOf, STALLED } from '../features/disk/facts.ts';
import { lagOf } from '../features/lag/facts.ts';
import { warmingOf } from '../features/warm-up/facts.ts';
import type { Observed } from '../observe/observed.ts';
import { awaitsDefaultClass, lacksClassPhrase } from './claim-without-class.ts';
import { describeJoinProgress } from './join-progress.ts';
import { type MemberConfig, memberConfig } from './member-config-state.ts';
import { type PodTrouble, podTrouble, whyUnscheduled } from './pod-trouble.ts';
import { type Unresponsiveness, unresponsivenessInOutage } from './unresponsive-member.ts';
import { blockedText, blockerOf } from './write-blockers.ts';

/**
 * A Group Replication member state, or the reason why there is none. `Missing` means that there is no pod,
 * `NotReady` that the pod's server cannot run yet, and `Unanswering` that the pod runs but its server did not
 * respond.
 */
export type MemberViewState = 'Missing' | 'NotReady' | 'Unanswering' | MemberState;

export interface MemberView extends Unresponsiveness, CatchUpFacts {
  readonly ordinal: number;
  readonly name: string;
  readonly pod: Live<Pod> | undefined;
  /** True while the pod's deletion is under way. */
  readonly deleting: boolean;
  /** The member's name and address, or undefined while its pod has no address. */
  readonly member: Member | undefined;
  readonly report: SuccessfulReport | undefined;
  /**
   * The state of the member's agent container, or undefined without a pod.
   *
   * Legacy (pods of 3b61ee4): These pods run their agent inside the server's container, so their members have
   * no agent state.
   */
  readonly agent: MemberAgent | undefined;
  /** The last known MySQL version of the member's server. */
  readonly version: string | undefined;
  /** True if the server runs or may run, but the operator cannot log in. */
  readonly lockedOut: boolean;
  /** The reason why a write would not commit on this member. */
  readonly blocker: Blocker | undefined;
  /** Whether the member's volume hangs, is slow or has hung lately. Undefined if it works. */
  readonly disk: Disk | undefined;
  /**
   * The member's state as the group's majority sees it. Outside the group, it is the state that the member
   * itself reports, or the reason why there is no report.
   */
  readonly state: MemberViewState;
  readonly role: MemberRole | undefined;
  readonly lag: Lag;
  /**
   * The percentage of its buffer pool that the member has loaded since its start. Undefined once it is warm.
   */
  readonly warming: number | undefined;
  /**
   * True if the majority's view lists the member. A view also lists a server that has died or restarted, for
   * the few seconds until the group expels it.
   */
  readonly listed: boolean;
  /**
   * True if the majority's view lists the member, it is not declared lost, and its own report does not
   * contradict that view.
   */
  readonly inGroup: boolean;
  /**
   * True if both the majority and the member itself report it ONLINE, and its pod is not being deleted. The
   * operator disrupts a member only while others are steady.
   */
  readonly steady: boolean;
  /**
   * The member's executed and received transactions, which are all that it could bring into a group. Empty if
   * an unfinished clone has dropped its data.
   */
  readonly transactions: GtidSet;
  /**
   * The member's transactions that the group lacks. Empty for members of the group, and while no group has a
   * majority. It is also empty during a catch-up, when the member's report may be newer than the group's.
   */
  readonly errantTransactions: GtidSet;
  /**
   * True if the member holds data that was declared lost at a bootstrap. The group may use the same GTIDs for
   * other transactions.
   */
  readonly declaredLost: boolean;
  /**
   * True if the member is outside the group, and an interrupted clone has left its data dropped or
   * incomplete. It needs another clone before it can join.
   */
  readonly halfCloned: boolean;
  /** Whether the pod was created from the StatefulSet's current template. Undefined while that is unknown. */
  readonly isNewest: boolean | undefined;
  /** True if the pod no longer matches the spec, so a rollout will replace it. */
  readonly outdated: boolean;
  /**
   * The state of `spec.config` on this member. Undefined without a pod, and while the StatefulSet's current
   * revision is unknown.
   */
  readonly config: MemberConfig | undefined;
  /**
   * Why the member does not run, respond or join, as a phrase that follows its name in a message. Empty if
   * there is no problem.
   */
  readonly trouble: string;
  /** A text for the user on the progress of the member's start, clone, catch-up or distributed recovery. */
  readonly progress: string | undefined;
  /** True if the pod cannot run until something outside the operator changes, such as an image or a quota. */
  readonly stuck: boolean;
  /** True if the member's server has started and then exited. */
  readonly crashed: boolean;
}

/** A member that has responded to the operator's query. */
export type RespondingMember = MemberView & { readonly member: Member; readonly report: SuccessfulReport };

export const isResponding = (view: MemberView): view is RespondingMember =>
  view.member !== undefined && view.report !== undefined;

/** The cluster-wide inputs from which each MemberView is derived. */
export interface MemberContext {
  readonly observed: Observed;
  /** The names of the members that hold data which the user has declared lost. */
  readonly declaredLost: ReadonlySet<string>;
  readonly reports: readonly MemberReport[];
  readonly group: Group | undefined;
  /** All transactions of the group. */
  readonly groupTransactions: GtidSet;
}

export function memberViewOf(ordinal: number, context: MemberContext): MemberView {
  const { observed, reports, group, groupTransactions } = context;
  const name = podName(observed.mysql.metadata.name, ordinal);
  const pod = observed.pods.find((one) => one.metadata.name === name);
  const queryResult = reports.find((one) => one.name === name);
  const report = queryResult?.answered ? queryResult : undefined;
  const listing = group?.peers.find((peer) => isSameMember(peer, name, report));
  const declaredLost = context.declaredLost.has(name);
  // A restarted server reports no group, while the others still list it as ONLINE for some seconds. Its own
  // report wins then.
  const peer = !pod || declaredLost || (report && !inSomeGroup(report)) ? undefined : listing;
  const halfCloned = report?.halfCloned === true && !listing;
  const transactions = report && !halfCloned ? transactionsOf(report) : EMPTY;
  const deleting = pod?.metadata.deletionTimestamp !== undefined;
  const trouble = troubleOf(pod, observed);
  const lastStatus = observed.mysql.status?.members?.find((one) => one.name === name);
  const isStuck = trouble?.stuck ?? false;
  const anyPublishes = reports.some((one) => one.answered && hasPublished(one));
  const agent = pod && agentHealthOf(pod, report, observed.at, anyPublishes);
  const blocker = queryResult && blockerOf(queryResult, observed, agent);
  const disk = pod && diskOf(report, agent, lastStatus);
  // `busy` says that the server is only restarting or leaving its group. A crashing container refuses
  // connections in the same way, so ignore `busy` if the pod has a problem.
  const busy =
    queryResult?.answered === false && (deleting ? !isStuck : !trouble) ? queryResult.busy : undefined;
  const isOutside = group !== undefined && !listing && !mayBeAhead(report, lastStatus);
  const recovery = catchUpFactsOf(report, groupTransactions, lastStatus, observed.at);
  return {
    ordinal,
    name,
    pod,
    deleting,
    member: pod && memberOf(observed.mysql, pod),
    report,
    agent,
    version: report?.version ?? lastStatus?.version,
    lockedOut: queryResult?.answered === false && queryResult.lockedOut === true,
    ...(!group && !report && unresponsivenessInOutage(busy, lastStatus, observed)),
    blocker,
    disk,
    state: pod ? (peer?.state ?? report?.state ?? (trouble ? 'NotReady' : 'Unanswering')) : 'Missing',
    role: peer?.role,
    lag: lagOf(peer, report, lastStatus),
    warming: warmingOf(report, agent, lastStatus),
    listed: listing !== undefined,
    inGroup: peer !== undefined,
    steady: peer?.state === 'ONLINE' && report?.state === 'ONLINE' && !deleting,
    transactions,
    ...recovery,
    errantTransactions: isOutside ? subtract(transactions, groupTransactions) : EMPTY,
    declaredLost,
    halfCloned,
    ...revisionOf({ pod, report, agent }, isStuck, observed),
    trouble: trouble?.why ?? reportedTrouble(queryResult, blocker, disk),
    progress:
      queryResult && pod && !trouble
        ? describeJoinProgress(queryResult, pod, recovery, observed.at)
        : undefined,
    stuck: isStuck,
    crashed: trouble?.crashed ?? false,
  };
}

/** Compares the member's pod and configuration with the StatefulSet's template. */
function revisionOf(
  { pod, report, agent }: Pick<MemberView, 'pod' | 'report' | 'agent'>,
  isStuck: boolean,
  observed: Observed,
): Pick<MemberView, 'isNewest' | 'outdated' | 'config'> {
  const revision = pod?.metadata.labels?.['controller-revision-hash'];
  const set = pod && observed.children.statefulSet;
  const asAsked = set && upToDateRevisions(set);
  const isReplaced = asAsked !== undefined && !asAsked.includes(revision ?? '');
  const template = asAsked && set?.spec?.template;
  const awaitsAgent = agent !== undefined && (agent.isAway || (report?.state === 'ONLINE' && !agent.isUp));
  const config = pod && template && memberConfig(pod, template, report, { isStuck, isReplaced, awaitsAgent });
  return {
    isNewest: asAsked && revision === asAsked[0],
    outdated: isReplaced || config?.is === 'restart',
    config,
  };
}

function reportedTrouble(
  queryResult: MemberReport | undefined,
  blocker: MemberView['blocker'],
  disk: MemberView['disk'],
): string {
  if (disk === 'Stalled') return STALLED;
  if (!queryResult) return '';
  // Describe what blocks the member's writes only if the member responded, if only with "Too many
  // connections". Otherwise that cause comes from the last status, so report the connection failure instead.
  if (blocker && (queryResult.answered || queryResult.crowded)) return blockedText(blocker, queryResult);
  return queryResult.answered ? (queryResult.trouble ?? '') : queryResult.why;
}

export const transactionsOf = (report: SuccessfulReport): GtidSet =>
  union(parseGtidSet(report.executed), parseGtidSet(report.received));

/**
 * True if the member has any transaction other than the markers that the operator commits to begin a
 * timeline. An interrupted bootstrap may leave such a marker on an empty member.
 */
export const holdsData = ({ transactions }: MemberView): boolean => !isEmpty(withoutMarkers(transactions));

/**
 * True if the member has transactions that the group lacks, or was declared lost and so may have some under
 * GTIDs that the group has reused.
 */
export const isErrant = ({ errantTransactions, declaredLost }: MemberView): boolean =>
  declaredLost || !isEmpty(errantTransactions);

/** True if the member is in the group, and is ONLINE or RECOVERING. */
export const isServing = ({ inGroup, state }: MemberView): boolean =>
  inGroup && (state === 'ONLINE' || state === 'RECOVERING');

/**
 * True if this entry of a group view is the given member. A responding member is matched by server_uuid,
 * because a member with a replaced volume keeps its host name.
 */
const isSameMember = (peer: Peer, name: string, report: SuccessfulReport | undefined): boolean =>
  report ? peer.uuid === report.uuid : peer.host.split('.')[0] === name;

/**
 * Returns why the member's pod does not run or does not exist. Only an Event of the StatefulSet says why a
 * pod cannot be created.
 */
function troubleOf(
  pod: Live<Pod> | undefined,
  { at, children, claims, warnings }: Observed,
): PodTrouble | undefined {
  const claim = pod && claims.find(({ metadata }) => metadata.name === `data-${pod.metadata.name}`);
  if (claim && awaitsDefaultClass(claim) && whyUnscheduled(pod))
    return { why: lacksClassPhrase(claim.metadata.name), stuck: true };
  if (pod) return podTrouble(pod, at, warnings[pod.metadata.uid]);
  const warning = warnings[children.statefulSet?.metadata.uid ?? ''];
  if (!warning) return { why: 'has no pod', stuck: false };
  // A LimitRange's error names no container and quotes amounts that are not in the spec, so explain them.
  const advice = warning.includes('usage per Container')
    ? ', where the server and its agent share spec.resources unless you set spec.agent.resources'
    : '';
  return { why: `has no pod (${warning})${advice}`, stuck: true };
}
