/** The status fields that describe the members: their states, which of them serve, and their volumes. */
import type { MemberStatus, MysqlStatus } from '../../api/mysql.ts';
import { podName } from '../../api/object-names-labels-and-ports.ts';
import { isAsleep } from '../../api/sleep-state-annotation.ts';
import { millisOf } from '../../api/timestamp.ts';
import { readValue } from '../../mysql/agent-protocol/agent-published-values.ts';
import type { Facts } from '../facts/facts.ts';
import type { MemberView } from '../facts/member-view.ts';
import { catchUpStatusOf } from '../features/catch-up/report.ts';
import { lagStatus } from '../features/lag/report.ts';
import type { ResyncFragment, StatusFragment } from './status-fragment-types.ts';

/** The ONLINE members and the primary. While no member can be queried, the previous values are kept. */
export const servingStatus: StatusFragment = (facts, { state }) => {
  const before = facts.observed.mysql.status ?? {};
  const isLockedOut = state === 'LockedOut';
  const primary = isLockedOut ? before.primary : facts.primary?.name;
  return {
    // The names are sorted, because the API server would treat another order as a change.
    nodes: isLockedOut ? (before.nodes ?? []) : facts.online.map((view) => view.name).sort(),
    primary,
    // The last primary is kept while there is none, so that its return is not announced as a change.
    lastPrimary: primary ? undefined : (before.primary ?? before.lastPrimary),
  };
};

export const membersStatus: StatusFragment = (facts) => ({
  members: facts.memberViews.map((view) => ({ ...memberStatus(view), ...lagStatus(view, facts) })),
  volumes: volumesWithData(facts),
  storage: facts.storage,
  differingTables: facts.tables.record,
  settings: facts.settings.status,
});

/**
 * Returns the claim UID of each ONLINE member, to record which volumes hold the data. While there is no
 * group, the previous value is kept.
 */
function volumesWithData({ group, online, claims, observed }: Facts): MysqlStatus['volumes'] {
  if (!group || online.length === 0) return observed.mysql.status?.volumes;
  const holding = claims.filter(({ name }) => online.some((view) => view.name === name));
  return Object.fromEntries(holding.map(({ name, volume }) => [name, volume]));
}

function memberStatus(view: MemberView): MemberStatus {
  const awaited = readValue(view.report?.agent, 'awaits_restart');
  const serving = view.inGroup && view.state === 'ONLINE';
  return {
    name: view.name,
    state: view.state,
    ...(view.role ? { role: view.role } : {}),
    ...(view.disk ? { disk: view.disk } : {}),
    ...(view.agent?.failure ? { agentFailure: view.agent.failure } : {}),
    ...(view.version ? { version: view.version } : {}),
    ...(!serving && view.trouble ? { message: view.trouble.slice(0, 1_000) } : {}),
    ...catchUpStatusOf(view),
    ...(serving && view.warming !== undefined ? { warmUpPercent: view.warming } : {}),
    ...(awaited ? { awaitsRestart: [...awaited] } : {}),
    ...(view.report?.lacksAdminInterface ? { lacksAdminInterface: true } : {}),
    ...(view.silentSince ? { silentSince: view.silentSince } : {}),
    ...(!serving && view.crashed ? { crashed: true } : {}),
  };
}

/** How much later than the member itself its readiness probe may report a change. */
const PROBE_DELAY_MS = 60_000;

export const membersResync: ResyncFragment = (mysql) => {
  const { metadata, spec, status } = mysql;
  const size = isAsleep(mysql) ? 0 : spec.size;
  const awaitsSwitchover =
    size > 0 && spec.primary !== undefined && status.primary !== podName(metadata.name, spec.primary);
  const transitions = (status.conditions ?? []).map(({ lastTransitionTime }) => millisOf(lastTransitionTime));
  return {
    deadlines: [
      awaitsSwitchover && { reason: 'its primary is not the preferred one' },
      (status.nodes?.length ?? 0) !== size && { reason: 'members are not ONLINE' },
    ],
    expected: {
      readyReplicas: size,
      memberPods: size,
      servingPods: size,
      outdatedRevisions: 0,
      primaryPod: size > 0 ? (status.primary ?? '') : undefined,
    },
    // If a server restarts inside its pod and every event is lost, only the time of the pod's last readiness
    // change reveals the failover.
    seenUntil: { memberReadiness: Math.max(0, ...transitions) + PROBE_DELAY_MS },
  };
};

/**
 * How long a volume expansion is polled, because claims cause no events. A stuck expansion has been reported
 * by then, and must not wake the reconciler for ever.
 */
const EXPANSION_MS = 1_800_000;

export const storageResync: ResyncFragment = ({ status }, now) => {
  const isExpanding = now.getTime() - millisOf(status.storage?.expandingSince) < EXPANSION_MS;
  return { deadlines: [isExpanding && { reason: 'a volume is being expanded' }] };
};
