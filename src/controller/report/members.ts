/** The status fields that describe the members: their states, which of them serve, and their volumes. */
import type { MemberStatus, MysqlStatus } from '../../api/mysql.ts';
import { readValue } from '../../mysql/protocol/values.ts';
import type { Facts } from '../facts/facts.ts';
import type { MemberView } from '../facts/member-view.ts';
import { lagStatus } from '../features/lag/report.ts';
import type { StatusFragment } from './fragment.ts';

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

/** Volumes that hold the data: those of the members that are ONLINE together. While there is no group, the last ones stand. */
function volumesWithData({ group, online, claims, observed }: Facts): MysqlStatus['volumes'] {
  if (!group || online.length === 0) return observed.mysql.status?.volumes;
  const holding = claims.filter(({ name }) => online.some((view) => view.name === name));
  return Object.fromEntries(holding.map(({ name, volume }) => [name, volume]));
}

function memberStatus(view: MemberView): MemberStatus {
  const awaited = readValue(view.answer?.agent, 'awaits_restart');
  const serving = view.inGroup && view.state === 'ONLINE';
  return {
    name: view.name,
    state: view.state,
    ...(view.role ? { role: view.role } : {}),
    ...(view.agent?.failure ? { agentFailure: view.agent.failure } : {}),
    ...(view.version ? { version: view.version } : {}),
    ...(!serving && view.trouble ? { message: view.trouble.slice(0, 1_000) } : {}),
    ...(awaited ? { awaitsRestart: [...awaited] } : {}),
    ...(view.answer?.lacksAdminInterface ? { lacksAdminInterface: true } : {}),
    ...(view.silentSince ? { silentSince: view.silentSince } : {}),
    ...(!serving && view.crashed ? { crashed: true } : {}),
  };
}
