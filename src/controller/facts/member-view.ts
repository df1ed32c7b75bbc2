/** One member of the cluster: what its pod, its server and the group say about it, judged once. */

import type { Pod } from 'kubernetes-types/core/v1.d.ts';
import { podName } from '../../api/names.ts';
import { revisionsAsAsked } from '../../api/revisions.ts';
import type { Live } from '../../kubernetes/cluster.ts';
import { type Group, inSomeGroup } from '../../mysql/group/group.ts';
import { withoutMarkers } from '../../mysql/group/timeline.ts';
import { EMPTY, type GtidSet, isEmpty, parseGtidSet, subtract, union } from '../../mysql/gtid.ts';
import type {
  Member,
  MemberAnswer,
  MemberReport,
  MemberRole,
  MemberState,
  Peer,
} from '../../mysql/members.ts';
import { memberOf } from '../../mysql/pods.ts';
import type { Lag } from '../../mysql/protocol/applier.ts';
import type { Blocker } from '../../mysql/protocol/blocker.ts';
import { agentOf, hasPublished, type MemberAgent } from '../features/agent/facts.ts';
import { lagOf } from '../features/lag/facts.ts';
import type { Observed } from '../observe/observed.ts';
import { blockedText, blockerOf } from './blocked.ts';
import { type MemberConfig, memberConfig } from './config.ts';
import { podTrouble } from './pod-trouble.ts';
import { progressOf } from './progress.ts';
import { type Silence, silenceInOutage } from './silence.ts';

/** `Missing`: no pod. `NotReady`: a pod whose server cannot run yet. `Unanswering`: a running pod whose server said nothing. */
export type MemberViewState = 'Missing' | 'NotReady' | 'Unanswering' | MemberState;

export interface MemberView extends Silence {
  readonly ordinal: number;
  readonly name: string;
  readonly pod: Live<Pod> | undefined;
  /** True while the pod's deletion is under way. */
  readonly deleting: boolean;
  /** Where to reach it; undefined without an address. */
  readonly member: Member | undefined;
  readonly answer: MemberAnswer | undefined;
  /** Undefined without a pod, and for a pod whose agent runs in the server's container. */
  readonly agent: MemberAgent | undefined;
  /** Of its server, as it said last. */
  readonly version: string | undefined;
  /** Its server runs, or may run, and does not let us in. */
  readonly lockedOut: boolean;
  /** Why a write would not commit on it. */
  readonly blocker: Blocker | undefined;
  /** Of a member of the group: as the group's majority sees it. Otherwise as the member itself says, or why it says nothing. */
  readonly state: MemberViewState;
  readonly role: MemberRole | undefined;
  readonly lag: Lag;
  /** The majority's view lists it. For some seconds a view also lists an incarnation that is gone, until the group expels it. */
  readonly listed: boolean;
  /** Listed and not declared lost, and its own answer does not contradict. */
  readonly inGroup: boolean;
  /** ONLINE by the majority's word and by its own, and to stay. Only beside steady members may another member be disturbed. */
  readonly steady: boolean;
  /** executed ∪ received: all that it could bring into a group. Empty when its data was dropped for a clone that did not end. */
  readonly transactions: GtidSet;
  /** Transactions that the quorate group does not have. Empty for members of the group, and while there is no group. */
  readonly errantTransactions: GtidSet;
  /** With data that was declared lost when the group was started: the same GTIDs may stand for other transactions. */
  readonly declaredLost: boolean;
  /** Outside the group, with data that a clone dropped or brought in part: only another clone makes it a member. */
  readonly halfCloned: boolean;
  /** Whether its pod was made from the template that the StatefulSet has now; undefined while nobody knows. */
  readonly isNewest: boolean | undefined;
  /** Its pod is not as the owner asks for, and is replaced in a rollout. */
  readonly outdated: boolean;
  /** Undefined without a pod, and while nobody knows which pods are outdated. */
  readonly config: MemberConfig | undefined;
  /** For a person, after the name: why it does not run, answer or join; '' when there is nothing to say. */
  readonly trouble: string;
  /** For a person: how far its start, clone or distributed recovery is. */
  readonly progress: string | undefined;
  /** True when only a change from outside can get its pod to run. */
  readonly stuck: boolean;
  /** Its server has run and exited. */
  readonly crashed: boolean;
}

/** A member that answers. */
export type Answering = MemberView & { readonly member: Member; readonly answer: MemberAnswer };

export const isAnswering = (view: MemberView): view is Answering =>
  view.member !== undefined && view.answer !== undefined;

/** What all members of a cluster are judged by. */
export interface Surroundings {
  readonly observed: Observed;
  /** Names of the members that hold data which the user gave up. */
  readonly declaredLost: ReadonlySet<string>;
  readonly reports: readonly MemberReport[];
  readonly group: Group | undefined;
  /** All transactions of the group. */
  readonly groupHas: GtidSet;
}

export function memberViewOf(ordinal: number, around: Surroundings): MemberView {
  const { observed, reports, group, groupHas } = around;
  const name = podName(observed.mysql.metadata.name, ordinal);
  const pod = observed.pods.find((one) => one.metadata.name === name);
  const report = reports.find((one) => one.name === name);
  const answer = report?.answered ? report : undefined;
  const listing = group?.peers.find((peer) => isThis(peer, name, answer));
  const declaredLost = around.declaredLost.has(name);
  // a server that was restarted knows of no group, while the others still list it as ONLINE for some seconds
  const peer = !pod || declaredLost || (answer && !inSomeGroup(answer)) ? undefined : listing;
  const halfCloned = answer?.halfCloned === true && !listing;
  const transactions = answer && !halfCloned ? transactionsOf(answer) : EMPTY;
  const deleting = pod?.metadata.deletionTimestamp !== undefined;
  const trouble = troubleOf(pod, observed);
  const saidBefore = observed.mysql.status?.members?.find((one) => one.name === name);
  const isStuck = trouble?.stuck ?? false;
  const anyPublishes = reports.some((one) => one.answered && hasPublished(one));
  const agent = pod && agentOf(pod, answer, observed.at, anyPublishes);
  const blocker = report && blockerOf(report, observed, agent);
  // a container that crashes refuses connections too
  const busy = report?.answered === false && (deleting ? !isStuck : !trouble) ? report.busy : undefined;
  return {
    ordinal,
    name,
    pod,
    deleting,
    member: pod && memberOf(observed.mysql, pod),
    answer,
    agent,
    version: answer?.version ?? saidBefore?.version,
    lockedOut: report?.answered === false && report.lockedOut === true,
    ...(!group && !answer && silenceInOutage(busy, saidBefore, observed)),
    blocker,
    state: pod ? (peer?.state ?? answer?.state ?? (trouble ? 'NotReady' : 'Unanswering')) : 'Missing',
    role: peer?.role,
    lag: lagOf(peer, answer, saidBefore),
    listed: listing !== undefined,
    inGroup: peer !== undefined,
    steady: peer?.state === 'ONLINE' && answer?.state === 'ONLINE' && !deleting,
    transactions,
    errantTransactions: group && !listing ? subtract(transactions, groupHas) : EMPTY,
    declaredLost,
    halfCloned,
    ...revisionOf({ pod, answer, agent }, isStuck, observed),
    trouble: trouble?.why ?? reportedTrouble(report, blocker),
    progress: report && pod && !trouble ? progressOf(report, pod, groupHas, observed.at) : undefined,
    stuck: isStuck,
    crashed: trouble?.crashed ?? false,
  };
}

/** How the pod and its configuration compare with the StatefulSet's template. */
function revisionOf(
  { pod, answer, agent }: Pick<MemberView, 'pod' | 'answer' | 'agent'>,
  isStuck: boolean,
  observed: Observed,
): Pick<MemberView, 'isNewest' | 'outdated' | 'config'> {
  const revision = pod?.metadata.labels?.['controller-revision-hash'];
  const set = pod && observed.children.statefulSet;
  const asAsked = set && revisionsAsAsked(set);
  const isReplaced = asAsked !== undefined && !asAsked.includes(revision ?? '');
  const template = asAsked && set?.spec?.template;
  const awaitsAgent = agent !== undefined && (agent.isAway || (answer?.state === 'ONLINE' && !agent.isUp));
  const config = pod && template && memberConfig(pod, template, answer, { isStuck, isReplaced, awaitsAgent });
  return {
    isNewest: asAsked && revision === asAsked[0],
    outdated: isReplaced || config?.is === 'restart',
    config,
  };
}

function reportedTrouble(report: MemberReport | undefined, blocker: MemberView['blocker']): string {
  if (!report) return '';
  // the blocker of a member that is just silent is only remembered
  if (blocker && (report.answered || report.crowded)) return blockedText(blocker, report);
  return report.answered ? (report.trouble ?? '') : report.why;
}

export const transactionsOf = (answer: MemberAnswer): GtidSet =>
  union(parseGtidSet(answer.executed), parseGtidSet(answer.received));

/** Has more than the timeline marker that a start which was cut short may have left. */
export const holdsData = ({ transactions }: MemberView): boolean => !isEmpty(withoutMarkers(transactions));

/** Holds transactions that the group does not have, or may hold some under GTIDs that the group gave to others. */
export const isErrant = ({ errantTransactions, declaredLost }: MemberView): boolean =>
  declaredLost || !isEmpty(errantTransactions);

/** Serves, or is about to: in the group, and ONLINE or RECOVERING. */
export const isServing = ({ inGroup, state }: MemberView): boolean =>
  inGroup && (state === 'ONLINE' || state === 'RECOVERING');

/** By server_uuid when it answers: a member whose volume was replaced is another member under the same host name. */
const isThis = (peer: Peer, name: string, answer: MemberAnswer | undefined): boolean =>
  answer ? peer.uuid === answer.uuid : peer.host.split('.')[0] === name;

/** Only an Event of the StatefulSet tells why a pod cannot be created. */
function troubleOf(pod: Live<Pod> | undefined, { at, children, warnings }: Observed) {
  if (pod) return podTrouble(pod, at, warnings[pod.metadata.uid]);
  const warning = warnings[children.statefulSet?.metadata.uid ?? ''];
  if (!warning) return { why: 'has no pod', stuck: false };
  // the refusal of a LimitRange names no container, and numbers that the spec does not have
  const advice = warning.includes('usage per Container')
    ? ', where the server and its agent share spec.resources unless you set spec.agent.resources'
    : '';
  return { why: `has no pod (${warning})${advice}`, stuck: true };
}
