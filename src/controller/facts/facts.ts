/**
 * The facts stage of a reconcile. It interprets the observed objects and member reports once, so that all
 * rules work from the same conclusions.
 */

import type { StatefulSet } from 'kubernetes-types/apps/v1.d.ts';
import { openRequestValue, type Requests } from '../../api/consent-annotations.ts';
import type { BootstrapRecord, MysqlSpec, MysqlStatus } from '../../api/mysql.ts';
import { ANNOTATION, LOST_SOURCE, parsePodName } from '../../api/object-names-labels-and-ports.ts';
import { timestamp } from '../../api/timestamp.ts';
import type { Live } from '../../kubernetes/client-interface.ts';
import type { InitSqlProgress } from '../../mysql/agent-protocol/init-sql-progress-codec.ts';
import { compareVersions } from '../../mysql/dialect-for-version.ts';
import { type Group, inSomeGroup, quorateGroup } from '../../mysql/group/group-from-majority-view.ts';
import { EMPTY, parseGtidSet, union } from '../../mysql/gtid.ts';
import type { MemberReport, SuccessfulReport } from '../../mysql/members-interface.ts';
import type { Membership } from '../desired/operator-settings-types.ts';
import { mayHavePolicies } from '../desired/owned-objects-table.ts';
import { memoryLimitOf } from '../desired/split-member-resources.ts';
import { type AgentRelease, agentReleaseOf } from '../features/agent/facts-target-image.ts';
import { type Archive, archiveOf } from '../features/backup/facts-binlog-archive.ts';
import { type Protection, protectionOf } from '../features/backup/facts-protected-condition.ts';
import { type Restore, restoreOf } from '../features/backup/facts-restore.ts';
import { type ComparisonFacts, comparisonFactsOf } from '../features/comparison/facts.ts';
import { protectionWithComparison } from '../features/comparison/facts-protection.ts';
import { type Follow, followOf } from '../features/follow/facts.ts';
import { type Pooler, poolerOf } from '../features/pooler/facts.ts';
import {
  protectionWithUnloggedWrites,
  type UnloggedWriteFacts,
  unloggedWriteFactsOf,
} from '../features/unlogged/facts.ts';
import type { Observed } from '../observe/observed.ts';
import { type AccountDrift, accountDriftOf } from './account-drift.ts';
import { requestsOf, withOpenRequests, withRequestsMarkedDone } from './annotation-requests.ts';
import { type BootstrapPlan, bootstrapPlanOf } from './bootstrap-plan.ts';
import { certificateExpiryStatus } from './certificate-expiry.ts';
import { type TableDefinitionFacts, tableDefinitionFactsOf } from './differing-table-definitions.ts';
import { expiredRequests } from './expired-annotation-requests.ts';
import { type ForeignObject, foreignObjects } from './foreign-objects.ts';
import { initSqlOf } from './init-sql-progress.ts';
import { knownWrittenGtids } from './known-written-gtids.ts';
import { accountsLockOn } from './locks-blocking-user-changes.ts';
import { membershipOf, sizeBeforeStopOn } from './member-count.ts';
import { type MemberContext, type MemberView, memberViewOf, transactionsOf } from './member-view.ts';
import { isLongOutage } from './outage-duration.ts';
import { type PendingJob, pendingJobsOf } from './pending-jobs.ts';
import { withBootstrapMarkedDone } from './preferred-bootstrap-member.ts';
import { type SettingsFacts, unsafeSettingsFactsOf } from './unsafe-settings.ts';
import { type UserSyncState, userSyncStateOf } from './user-sync-state.ts';
import { type Claim, claimFrom, lostMembers, withoutLostGroups } from './volume-claims-and-lost-members.ts';
import { storageOf } from './volume-usage-status.ts';

export interface Facts {
  /** The objects and reports that the facts were derived from. Rules read it for what no fact covers. */
  readonly observed: Observed;
  /** The time of the observation. */
  readonly at: Date;
  readonly name: string;
  readonly spec: MysqlSpec;
  /** The wanted number of members, from `spec.size`. */
  readonly size: number;
  /**
   * The replica count of the live StatefulSet, or 0 without one. It is the durable record of how many members
   * the cluster has.
   */
  readonly replicas: number;
  /**
   * The number of members that a hibernated or sleeping cluster had before it stopped. Undefined while the
   * cluster has replicas.
   */
  readonly sizeBeforeStop: number | undefined;
  /** The replica count and `sizeBeforeStop` to write to the StatefulSet, unless a rule changes them. */
  readonly membership: Membership;
  /** All members, plus scaled-down members whose pods still exist, sorted by ordinal. */
  readonly memberViews: readonly MemberView[];
  /** The current members, which are those with an ordinal below `replicas`. */
  readonly members: readonly MemberView[];
  /**
   * The members that no scale-down will remove: their ordinals are below both `replicas` and `size`. While a
   * standalone member serves, only member 0 counts, because no other can join it.
   */
  readonly staying: readonly MemberView[];
  /** The MySQL image of the live StatefulSet, or undefined if there is no StatefulSet. */
  readonly image: string | undefined;
  /**
   * The members' memory limit in the live StatefulSet, if it has one. It includes the part that the agent's
   * container gets out of `spec.resources`.
   */
  readonly memoryLimit: string | number | undefined;
  /**
   * The oldest MySQL version among the members. Each member's last known version counts, because otherwise an
   * incompatible image would be accepted while no member responds.
   */
  readonly oldestVersion: string | undefined;
  readonly group: Group | undefined;
  /** True if `group` is a single member that serves without Group Replication. */
  readonly standalone: boolean;
  readonly primary: MemberView | undefined;
  /** The members that the group's majority sees as ONLINE, whether or not they respond to the operator. */
  readonly online: readonly MemberView[];
  /** The members that report themselves as part of a group, whether or not that group has a majority. */
  readonly selfReportedInGroup: readonly MemberView[];
  /** The members that did not respond, except for those whose loss the user has accepted. */
  readonly unresponsive: readonly MemberView[];
  /**
   * The member from which others are cloned. A secondary is preferred, to keep load off the primary, unless
   * unlogged writes are suspected and secondaries may therefore lack rows.
   */
  readonly donor: MemberView | undefined;
  /** The member that `spec.primary` names, unless a scale-down will remove it. */
  readonly preferredPrimary: MemberView | undefined;
  /**
   * The member and data with which a new group would be bootstrapped. Undefined while a group has a majority.
   */
  readonly bootstrapPlan: BootstrapPlan | undefined;
  /**
   * The record of the member that was last chosen to bootstrap, which is written before the group starts.
   * Undefined if there has never been a group.
   */
  readonly bootstrapRecord: BootstrapRecord | undefined;
  /** True if no member has accepted writes for longer than a start or a failover can explain. */
  readonly isLongOutage: boolean;
  /** The volume claims, sorted by ordinal, including those of removed members. */
  readonly claims: readonly Claim[];
  readonly foreign: readonly ForeignObject[];
  /** The state of the binlog archive, or undefined if the binary log is not to be archived. */
  readonly archive: Archive | undefined;
  readonly protection: Protection;
  /** The new `status.tls`, which describes the members' certificate. */
  readonly certificate: MysqlStatus['tls'];
  /** The new `status.storage`, which describes the volumes' usage and expansion. */
  readonly storage: MysqlStatus['storage'];
  readonly agentRelease: AgentRelease;
  readonly tables: TableDefinitionFacts;
  readonly unlogged: UnloggedWriteFacts;
  readonly comparison: ComparisonFacts;
  /** The members whose tables or rows are known to differ from the primary's. */
  readonly differing: readonly MemberView[];
  readonly settings: SettingsFacts;
  /** The state of the restore. Undefined if none is requested or it has completed. */
  readonly restore: Restore | undefined;
  readonly pendingJobs: readonly PendingJob[];
  /**
   * The state of `spec.databases` and `spec.users`. Undefined if both are empty, or while a password is
   * missing.
   */
  readonly users: UserSyncState | undefined;
  /** How the primary's accounts differ from `spec.users`. */
  readonly drift: AccountDrift;
  readonly pooler: Pooler;
  readonly mayHavePolicies: boolean;
  /**
   * The value for `status.sharing`: the number of MysqlDatabases, and digests of what was last reconciled. It
   * starts as the stored value, and controller/tenants updates it after the decision.
   */
  readonly sharing: MysqlStatus['sharing'];
  /**
   * The value for `status.observedVersions`: the resource versions of objects that send no events, such as
   * Secrets. It starts as the stored value, and is updated only by a reconcile that has nothing left to do.
   */
  readonly observedVersions: MysqlStatus['observedVersions'];
  readonly initSql: InitSqlProgress | undefined;
  readonly follow: Follow | undefined;
  /**
   * True if the primary must refuse writes, because of `spec.readOnly` or because the Mysql is a follower
   * that has not been promoted.
   */
  readonly readOnly: boolean;
  /** True if the StatefulSet controller has not yet observed the StatefulSet's latest generation. */
  readonly awaitsController: boolean;
  readonly requests: Requests;
  /**
   * All annotations of the Mysql. The copy in `observed` lacks the request annotations that are done or
   * ignored.
   */
  readonly annotations: Readonly<Record<string, string>>;
  /** The name of the member that the user wants rebuilt by a clone. */
  readonly rebuildRequest: string | undefined;
  /**
   * The entries of the accept-data-loss annotation, such as the members whose writes may be lost. It is
   * undefined without that annotation.
   */
  readonly acceptance: readonly string[] | undefined;
  /** The members whose transactions the user allows to be lost, now or at the last bootstrap. */
  readonly acceptedLosses: ReadonlySet<string>;
}

export function factsOf(observed: Observed): Facts {
  const facts = factsWith(observed, requestsOf(observed));
  const expired = expiredRequests(facts);
  return expired.length > 0 ? factsWith(observed, withRequestsMarkedDone(facts.requests, expired)) : facts;
}

function factsWith(live: Observed, requests: Requests): Facts {
  const observed = withOpenRequests(live, requests);
  const { mysql, children, pods } = observed;
  const { metadata, spec, status } = mysql;
  const { size } = spec;
  const replicas = children.statefulSet?.spec?.replicas ?? 0;
  const container = children.statefulSet?.spec?.template.spec?.containers[0];
  const sizeBeforeStop =
    sizeBeforeStopOn(children.statefulSet) ?? (replicas === 0 ? observed.sleepRecord?.members : undefined);
  const reports = observed.reports.map(withValidGtids);
  const claims = observed.claims.flatMap((claim) => claimFrom(mysql, claim) ?? []);
  const declaredLost = lostMembers(claims, reports);
  const group = quorateGroup(withoutLostGroups(reports, declaredLost), status?.bootstrap?.member);
  const groupTransactions = group ? union(...group.reporters.map(transactionsOf)) : EMPTY;
  const ordinals = new Set([
    ...Array.from({ length: replicas }, (_, ordinal) => ordinal),
    ...pods.flatMap((pod) => parsePodName(pod.metadata.name)?.ordinal ?? []),
  ]);
  const context: MemberContext = { observed, declaredLost, reports, group, groupTransactions };
  const memberViews = [...ordinals].sort((a, b) => a - b).map((ordinal) => memberViewOf(ordinal, context));
  const members = memberViews.filter((view) => view.ordinal < replicas);
  const standalone = group?.reporters.some((report) => report.standalone) ?? false;
  const staying = members.filter((view) => view.ordinal < (standalone ? Math.min(size, 1) : size));
  const online = memberViews.filter((view) => view.inGroup && view.state === 'ONLINE');
  const primary = online.find((view) => view.role === 'PRIMARY');
  const present = { members, primary, size: Math.max(replicas, sizeBeforeStop ?? 0) };
  const tables = tableDefinitionFactsOf({ ...present, status });
  const settings = unsafeSettingsFactsOf(observed);
  const unlogged = unloggedWriteFactsOf({ ...present, observed, staying, claims, tables, settings });
  const pendingJobs = pendingJobsOf(observed);
  const acceptance = namesIn(openRequestValue(mysql, ANNOTATION.acceptDataLoss));
  const acceptedLosses = new Set([
    ...(acceptance ?? []).filter((name) => name !== LOST_SOURCE),
    ...memberViews.filter((view) => view.declaredLost).map((view) => view.name),
  ]);
  const follow = followOf(observed, memberViews, primary);
  const readOnly = spec.readOnly === true || (follow !== undefined && !follow.isPromoted);
  const written = knownWrittenGtids(observed, members, group && groupTransactions);
  const archive = archiveOf(observed, written, primary?.agent?.failure !== undefined);
  const protection = protectionWithUnloggedWrites(unlogged, protectionOf(observed, written, archive));
  const comparison = comparisonFactsOf({
    ...present,
    mysql,
    at: observed.at,
    staying,
    unlogged,
    tables,
    settings,
    backups: protection.status,
  });
  const differing = [...tables.differing, ...unlogged.differing, ...comparison.differing];
  const donors = online.filter((view) => view.steady && !differing.includes(view));
  const drift = accountDriftOf(observed, primary, online);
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
    selfReportedInGroup: memberViews.filter((view) => view.report && inSomeGroup(view.report)),
    unresponsive: members.filter((view) => !view.report && !acceptedLosses.has(view.name)),
    donor: donors.find((view) => view.role === (unlogged.isSuspected ? 'PRIMARY' : 'SECONDARY')) ?? donors[0],
    preferredPrimary: staying.find((view) => view.ordinal === spec.primary),
    bootstrapPlan:
      group || members.length === 0
        ? undefined
        : bootstrapPlanOf({ members, claims, acceptedLosses, status, primary: spec.primary }),
    bootstrapRecord: withBootstrapMarkedDone(
      group
        ? afterBootstrap(status?.bootstrap ?? recordFor(primary, observed.at), standalone)
        : status?.bootstrap,
      { spec, replicas, memberViews },
    ),
    isLongOutage: isLongOutage(observed),
    claims,
    foreign: foreignObjects(observed),
    archive,
    protection: protectionWithComparison(comparison, protection, mysql),
    certificate: certificateExpiryStatus(observed),
    storage: storageOf(
      observed,
      members.map(({ name }) => name),
    ),
    agentRelease: agentReleaseOf(observed),
    tables,
    unlogged,
    comparison,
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
    users: userSyncStateOf(observed, primary, online, drift),
    drift,
    initSql: initSqlOf(observed, primary, readOnly),
    follow,
    readOnly,
    awaitsController: isUnobserved(children.statefulSet),
    requests,
    annotations: { ...live.mysql.metadata.annotations },
    rebuildRequest: openRequestValue(mysql, ANNOTATION.rebuild),
    acceptance,
    acceptedLosses,
  };
}

/** Returns the `status.bootstrap` record that names this member as the bootstrap member. */
export const newBootstrapRecord = (
  { name, executed, standalone }: SuccessfulReport,
  at: Date,
): BootstrapRecord => ({
  member: name,
  executed,
  at: timestamp(at),
  ...(standalone ? { standalone } : {}),
});

/**
 * Returns a bootstrap record for a running group that has none, because its Mysql was re-created or restored
 * without a status. Without a record, the members would be taken for new ones after a full outage.
 */
const recordFor = (primary: MemberView | undefined, at: Date): BootstrapRecord | undefined =>
  primary?.report && newBootstrapRecord(primary.report, at);

/**
 * Returns `status.bootstrap` without the fields that are obsolete once the members serve. `history`, the ID
 * of the timeline that the bootstrap was to begin, is removed so that the next bootstrap does not reuse it.
 * With Group Replication running, `standalone` and `growth` (the conversion to a group) are removed too,
 * since a group never returns to standalone.
 */
function afterBootstrap(
  record: BootstrapRecord | undefined,
  isStandalone: boolean,
): BootstrapRecord | undefined {
  if (!record) return undefined;
  const { history: _, standalone, ...rest } = record;
  if (isStandalone) return standalone ? { ...rest, standalone } : rest;
  const { growth: _over, ...ofGroup } = rest;
  return ofGroup;
}

const isUnobserved = (set: Live<StatefulSet> | undefined): boolean =>
  set !== undefined && set.status?.observedGeneration !== set.metadata.generation;

const namesIn = (list: string | undefined): readonly string[] | undefined =>
  list
    ?.split(',')
    .map((one) => one.trim())
    .filter((one) => one !== '');

/**
 * Turns a report with unparsable GTID sets into that of a member that did not respond. If the sets were taken
 * as empty, the member's transactions could be lost.
 */
function withValidGtids(report: MemberReport): MemberReport {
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
