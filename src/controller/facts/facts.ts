/** What the observations mean, in the words that the rules ask for. Derived once in each reconcile. */

import type { StatefulSet } from 'kubernetes-types/apps/v1.d.ts';
import type { BootstrapRecord, MysqlSpec, MysqlStatus } from '../../api/mysql.ts';
import { ANNOTATION, LOST_SOURCE, parsePodName } from '../../api/names.ts';
import { type Requests, requested } from '../../api/requests.ts';
import { timestamp } from '../../api/timestamp.ts';
import type { Live } from '../../kubernetes/cluster.ts';
import { compareVersions } from '../../mysql/dialect.ts';
import { type Group, inSomeGroup, quorateGroup } from '../../mysql/group/group.ts';
import { EMPTY, parseGtidSet, union } from '../../mysql/gtid.ts';
import type { MemberAnswer, MemberReport } from '../../mysql/members.ts';
import type { InitSqlProgress } from '../../mysql/protocol/init-sql.ts';
import { memoryLimitOf } from '../desired/member-resources.ts';
import { mayHavePolicies } from '../desired/owned.ts';
import type { Membership } from '../desired/settings.ts';
import { type AgentRelease, agentReleaseOf } from '../features/agent/facts-release.ts';
import { type Archive, archiveOf } from '../features/backup/facts-archive.ts';
import { type Protection, protectionOf } from '../features/backup/facts-protection.ts';
import { type Restore, restoreOf } from '../features/backup/facts-restore.ts';
import { type Follow, followOf } from '../features/follow/facts.ts';
import { type Pooler, poolerOf } from '../features/pooler/facts.ts';
import { protectionDespite, type Unlogged, unloggedOf } from '../features/unlogged/facts.ts';
import type { Observed } from '../observe/observed.ts';
import { type BootstrapPlan, bootstrapPlanOf } from './bootstrap-plan.ts';
import { certificateOf } from './certificate.ts';
import { type Claim, claimFrom, lostMembers, withoutLostGroups } from './claims.ts';
import { type Foreign, foreignObjects } from './foreign.ts';
import { initSqlOf } from './init-sql.ts';
import { lapsedRequests } from './lapsed-requests.ts';
import { type MemberView, memberViewOf, transactionsOf } from './member-view.ts';
import { membershipOf, sizeBeforeStopOn } from './membership.ts';
import { isLongOutage } from './outage.ts';
import { type PendingJob, pendingJobsOf } from './pending-jobs.ts';
import { withEndNoted } from './preferred-starter.ts';
import { requestsOf, withDone, withOpenRequests } from './requests.ts';
import { type SettingsFacts, settingsOf } from './settings.ts';
import { storageOf } from './storage.ts';
import { type Tables, tablesOf } from './tables.ts';
import { accountsLockOn } from './user-locks.ts';
import { type Users, usersOf } from './users.ts';
import { writtenOf } from './written.ts';

export interface Facts {
  /** The objects and reports that the facts were derived from. Rules read it for what no fact covers. */
  readonly observed: Observed;
  /** When it was observed. */
  readonly at: Date;
  readonly name: string;
  readonly spec: MysqlSpec;
  /** spec.size. */
  readonly size: number;
  /** Replicas of the live StatefulSet: the durable membership. 0 without one. */
  readonly replicas: number;
  /** The number of members that a hibernated or sleeping cluster has; undefined while it has replicas. */
  readonly sizeBeforeStop: number | undefined;
  /** What the StatefulSet gets, unless a rule changes it. */
  readonly membership: Membership;
  /** By ordinal: the membership, and pods beyond it that are not gone yet. */
  readonly memberViews: readonly MemberView[];
  /** The durable membership: ordinals below replicas. */
  readonly members: readonly MemberView[];
  /** The members that are to stay: ordinals below both replicas and size. Nobody can join a standalone member. */
  readonly staying: readonly MemberView[];
  /** Image of the live StatefulSet; undefined without one. */
  readonly image: string | undefined;
  /** Memory limit of its members; undefined without one. */
  readonly memoryLimit: string | number | undefined;
  /** The oldest of the members' servers, as they said last. While none answers, a wrong image would pass for a right one. */
  readonly oldestVersion: string | undefined;
  readonly group: Group | undefined;
  /** The group is one member that serves without Group Replication. */
  readonly standalone: boolean;
  readonly primary: MemberView | undefined;
  /** Members that are ONLINE by the word of the group's majority, whether they answer us or not. */
  readonly online: readonly MemberView[];
  /** Members that say that they are in a group, whether the group has a majority or not. */
  readonly sayInGroup: readonly MemberView[];
  /** Members that did not answer, and whose loss the user did not accept. */
  readonly silent: readonly MemberView[];
  /** The member to clone others from: a secondary if there is one, as the primary has enough to do, unless it may lack rows. */
  readonly donor: MemberView | undefined;
  /** The member that spec.primary names, when it is to stay. */
  readonly preferredPrimary: MemberView | undefined;
  /** While no group has a majority: what a new group would begin with. */
  readonly bootstrapPlan: BootstrapPlan | undefined;
  /** The member that was chosen last to start the group; undefined when there never was a group. Recorded before the group starts. */
  readonly bootstrapRecord: BootstrapRecord | undefined;
  /** No member has accepted writes for so long that a start or a failover does not explain it. */
  readonly isLongOutage: boolean;
  /** Volume claims by ordinal, also of members that are gone. */
  readonly claims: readonly Claim[];
  readonly foreign: readonly Foreign[];
  /** Undefined: the binary log is not to be archived. */
  readonly archive: Archive | undefined;
  readonly protection: Protection;
  /** What the status tells of the members' certificate. */
  readonly certificate: MysqlStatus['tls'];
  /** What the status tells of the volumes. */
  readonly storage: MysqlStatus['storage'];
  readonly agentRelease: AgentRelease;
  readonly tables: Tables;
  readonly unlogged: Unlogged;
  /** Members that are known to have other tables or rows than the primary. */
  readonly differing: readonly MemberView[];
  readonly settings: SettingsFacts;
  /** Undefined: no restore is asked for, or it is done. */
  readonly restore: Restore | undefined;
  readonly pendingJobs: readonly PendingJob[];
  /** Undefined: the spec names no databases and users, or they are not known yet. */
  readonly users: Users | undefined;
  readonly pooler: Pooler;
  readonly mayHavePolicies: boolean;
  /** For the status. controller/sharing brings it up to date after the decision. */
  readonly sharing: MysqlStatus['sharing'];
  /** For the status. The reconcile brings it up to date once it has nothing left to do. */
  readonly observedVersions: MysqlStatus['observedVersions'];
  readonly initSql: InitSqlProgress | undefined;
  readonly follow: Follow | undefined;
  /** The primary is to refuse writes: by spec.readOnly, or until a follower is promoted. */
  readonly readOnly: boolean;
  /** The StatefulSet was changed and its controller has not looked at it yet. */
  readonly awaitsController: boolean;
  readonly requests: Requests;
  /** All of the Mysql's. `observed` lacks the requests that do not hold. */
  readonly annotations: Readonly<Record<string, string>>;
  /** Name of the member that the user wants cloned anew. */
  readonly rebuildRequest: string | undefined;
  /** Names of members in the user's annotation that accepts the loss of their transactions; undefined without the annotation. */
  readonly acceptance: readonly string[] | undefined;
  /** Members whose transactions the user allows to be lost, or allowed when the group was started last. */
  readonly acceptedLosses: ReadonlySet<string>;
}

export function factsOf(observed: Observed): Facts {
  const facts = factsWith(observed, requestsOf(observed));
  const lapsed = lapsedRequests(facts);
  return lapsed.length > 0 ? factsWith(observed, withDone(facts.requests, lapsed)) : facts;
}

function factsWith(live: Observed, requests: Requests): Facts {
  const observed = withOpenRequests(live, requests);
  const { mysql, children, pods } = observed;
  const { metadata, spec, status } = mysql;
  const { size } = spec;
  const replicas = children.statefulSet?.spec?.replicas ?? 0;
  const container = children.statefulSet?.spec?.template.spec?.containers[0];
  const sizeBeforeStop =
    sizeBeforeStopOn(children.statefulSet) ?? (replicas === 0 ? observed.sleepNote?.members : undefined);
  const reports = observed.reports.map(legible);
  const claims = observed.claims.flatMap((claim) => claimFrom(mysql, claim) ?? []);
  const declaredLost = lostMembers(claims, reports);
  const group = quorateGroup(withoutLostGroups(reports, declaredLost), status?.bootstrap?.member);
  const groupHas = group ? union(...group.reporters.map(transactionsOf)) : EMPTY;
  const ordinals = new Set([
    ...Array.from({ length: replicas }, (_, ordinal) => ordinal),
    ...pods.flatMap((pod) => parsePodName(pod.metadata.name)?.ordinal ?? []),
  ]);
  const around = { observed, declaredLost, reports, group, groupHas };
  const memberViews = [...ordinals].sort((a, b) => a - b).map((ordinal) => memberViewOf(ordinal, around));
  const members = memberViews.filter((view) => view.ordinal < replicas);
  const standalone = group?.reporters.some((answer) => answer.standalone) ?? false;
  const staying = members.filter((view) => view.ordinal < (standalone ? Math.min(size, 1) : size));
  const online = memberViews.filter((view) => view.inGroup && view.state === 'ONLINE');
  const primary = online.find((view) => view.role === 'PRIMARY');
  const present = { members, primary, size: Math.max(replicas, sizeBeforeStop ?? 0) };
  const tables = tablesOf({ ...present, status });
  const settings = settingsOf(observed);
  const unlogged = unloggedOf({ ...present, observed, staying, claims, tables, settings });
  const differing = [...tables.differing, ...unlogged.differing];
  const pendingJobs = pendingJobsOf(observed);
  const donors = online.filter((view) => view.steady && !differing.includes(view));
  const acceptance = namesIn(requested(mysql, ANNOTATION.acceptDataLoss));
  const acceptedLosses = new Set([
    ...(acceptance ?? []).filter((name) => name !== LOST_SOURCE),
    ...memberViews.filter((view) => view.declaredLost).map((view) => view.name),
  ]);
  const follow = followOf(observed, memberViews, primary);
  const readOnly = spec.readOnly === true || (follow !== undefined && !follow.isPromoted);
  const written = writtenOf(observed, members, group && groupHas);
  const archive = archiveOf(observed, written, primary?.agent?.failure !== undefined);
  return {
    observed,
    at: observed.at,
    name: metadata.name,
    spec,
    size,
    replicas,
    sizeBeforeStop,
    membership: membershipOf({ size, replicas, sizeBeforeStop, claims }),
    memberViews,
    members,
    staying,
    image: container?.image,
    memoryLimit: memoryLimitOf(container),
    oldestVersion: memberViews.flatMap(({ version }) => version ?? []).sort(compareVersions)[0],
    group,
    standalone,
    primary,
    online,
    sayInGroup: memberViews.filter((view) => view.answer && inSomeGroup(view.answer)),
    silent: members.filter((view) => !view.answer && !acceptedLosses.has(view.name)),
    donor: donors.find((view) => view.role === (unlogged.isSuspected ? 'PRIMARY' : 'SECONDARY')) ?? donors[0],
    preferredPrimary: staying.find((view) => view.ordinal === spec.primary),
    bootstrapPlan:
      group || members.length === 0
        ? undefined
        : bootstrapPlanOf({ members, claims, acceptedLosses, status, primary: spec.primary }),
    bootstrapRecord: withEndNoted(
      group ? begun(status?.bootstrap ?? recordFor(primary, observed.at), standalone) : status?.bootstrap,
      { spec, replicas, memberViews },
    ),
    isLongOutage: isLongOutage(observed),
    claims,
    foreign: foreignObjects(observed),
    archive,
    protection: protectionDespite(unlogged, protectionOf(observed, written, archive)),
    certificate: certificateOf(observed),
    storage: storageOf(
      observed,
      members.map(({ name }) => name),
    ),
    agentRelease: agentReleaseOf(observed),
    tables,
    unlogged,
    differing,
    settings,
    restore: restoreOf(observed, pendingJobs),
    pendingJobs,
    sharing: status?.sharing,
    observedVersions: status?.observedVersions,
    mayHavePolicies: mayHavePolicies(mysql, children),
    pooler: poolerOf(observed, {
      accountsLock: accountsLockOn(online),
      primary,
      readOnly,
      mayDiffer: unlogged.isSuspected,
    }),
    users: usersOf(observed, primary, online),
    initSql: initSqlOf(observed, primary, readOnly),
    follow,
    readOnly,
    awaitsController: isUnseen(children.statefulSet),
    requests,
    annotations: { ...live.mysql.metadata.annotations },
    rebuildRequest: requested(mysql, ANNOTATION.rebuild),
    acceptance,
    acceptedLosses,
  };
}

/** The record of who starts the group. */
export const recordOf = ({ name, executed, standalone }: MemberAnswer, at: Date): BootstrapRecord => ({
  member: name,
  executed,
  at: timestamp(at),
  ...(standalone ? { standalone } : {}),
});

/**
 * A group may run without a record, when its Mysql was created again or restored without its status. It gets one then: without it, its members would
 * be taken for new ones once all of them are down.
 */
const recordFor = (primary: MemberView | undefined, at: Date): BootstrapRecord | undefined =>
  primary?.answer && recordOf(primary.answer, at);

/** The group runs, so its timeline has begun. The next outage must not begin the same one again. And a real group never goes back to standalone. */
function begun(record: BootstrapRecord | undefined, isStandalone: boolean): BootstrapRecord | undefined {
  if (!record) return undefined;
  const { history: _, standalone, ...rest } = record;
  if (isStandalone) return standalone ? { ...rest, standalone } : rest;
  const { growth: _over, ...ofGroup } = rest;
  return ofGroup;
}

const isUnseen = (set: Live<StatefulSet> | undefined): boolean =>
  set !== undefined && set.status?.observedGeneration !== set.metadata.generation;

const namesIn = (list: string | undefined): readonly string[] | undefined =>
  list
    ?.split(',')
    .map((one) => one.trim())
    .filter((one) => one !== '');

/** A member whose GTID sets cannot be read has said nothing. Taken for empty, its transactions could be lost. */
function legible(report: MemberReport): MemberReport {
  if (!report.answered) return report;
  try {
    parseGtidSet(report.executed);
    parseGtidSet(report.received);
    return report;
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    const why = `gives an answer that cannot be read (${error.message})`;
    return { answered: false, name: report.name, why };
  }
}
