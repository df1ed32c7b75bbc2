/** Facts and decision → status. Pure, and the same for the same facts, so that an unchanged cluster gives an unchanged status. */

import { isDeepStrictEqual } from 'node:util';
import { dropsOf } from '../../api/drops.ts';
import type { MemberStatus, MysqlStatus } from '../../api/mysql.ts';
import { bindingName, selectorLabels } from '../../api/names.ts';
import { presentUsers } from '../../api/users.ts';
import type { Failure } from '../../errors.ts';
import { readValue } from '../../mysql/protocol/values.ts';
import { shorten } from '../../util/shorten.ts';
import type { Decision } from '../decide/decision.ts';
import type { Facts } from '../facts/facts.ts';
import { initSqlStatus } from '../facts/init-sql.ts';
import type { MemberView } from '../facts/member-view.ts';
import { isPlannedStart } from '../facts/planned-start.ts';
import { followStatus } from '../features/follow/facts.ts';
import { lagStatus } from '../features/lag/report.ts';
import { sleepStatus } from '../features/sleep/facts.ts';
import { conditions } from './conditions.ts';
import { crashesStatus } from './crashes.ts';
import { routingOf } from './routing.ts';

export function statusOf(facts: Facts, decision: Decision, failures: readonly Failure[]): MysqlStatus {
  const { mysql, pods } = facts.observed;
  const bootstrap = decision.bootstrap ?? facts.bootstrapRecord;
  const volumes = volumesWithData(facts);
  const routing = routingOf(facts);
  const sleep = sleepStatus(facts, decision.state);
  const drops = dropsOf(mysql);
  const served = decision.state === 'LockedOut' ? servingBefore(mysql.status) : serving(facts);
  const [bound] = presentUsers(mysql);
  return withShortTexts({
    ...served,
    ...lastPrimaryStatus(served, mysql.status),
    members: facts.memberViews.map((view) => ({ ...memberStatus(view), ...lagStatus(view, facts) })),
    replicas: pods.length,
    selector: Object.entries(selectorLabels(facts.name))
      .map(([key, value]) => `${key}=${value}`)
      .join(','),
    observedGeneration: mysql.metadata.generation,
    ...(facts.observedVersions ? { observedVersions: facts.observedVersions } : {}),
    ...(bootstrap ? { bootstrap } : {}),
    ...(isPlannedStart(facts) && decision.state !== 'FullOutage' ? { starting: true } : {}),
    ...(decision.shutdown ? { shutdown: decision.shutdown } : {}),
    ...(decision.awaitingSessionsSince ? { awaitingSessionsSince: decision.awaitingSessionsSince } : {}),
    ...(decision.rebuildCandidate ? { rebuildCandidate: decision.rebuildCandidate } : {}),
    ...(decision.rebuilds ? { rebuilds: decision.rebuilds } : {}),
    ...(decision.requests ? { requests: decision.requests } : {}),
    ...(volumes ? { volumes } : {}),
    ...(bound ? { binding: { name: bindingName(facts.name, bound.name) } } : {}),
    ...(drops ? { drops } : {}),
    ...crashesStatus(facts),
    ...initSqlStatus(facts.initSql),
    ...followStatus(facts.follow, facts.observed),
    ...(facts.agentRelease.record ? { agent: facts.agentRelease.record } : {}),
    ...(routing ? { routing } : {}),
    ...(facts.pooler.status ? { pooler: facts.pooler.status } : {}),
    ...(facts.sharing ? { sharing: facts.sharing } : {}),
    ...(facts.mayHavePolicies ? { networkPolicy: true } : {}),
    ...(sleep ? { sleep } : {}),
    ...(facts.storage ? { storage: facts.storage } : {}),
    ...(facts.tables.record ? { differingTables: facts.tables.record } : {}),
    ...(facts.unlogged.status ? { unloggedWrites: facts.unlogged.status } : {}),
    ...(facts.settings.status ? { settings: facts.settings.status } : {}),
    ...(facts.certificate ? { tls: facts.certificate } : {}),
    ...(facts.protection.status ? { backup: facts.protection.status } : {}),
    ...(facts.pendingJobs.length > 0 ? { pendingJobs: [...facts.pendingJobs] } : {}),
    conditions: [...conditions(facts, decision, failures)],
  });
}

/** Many texts quote a server. */
const MAX_TEXT_CHARS = 4_096;

/** The GTID sets of a bootstrap and a shutdown are compared later, so they stay whole. */
const withShortTexts = (status: MysqlStatus): MysqlStatus =>
  JSON.parse(JSON.stringify(status), (key, value: unknown) =>
    typeof value === 'string' && key !== 'executed' ? shorten(value, MAX_TEXT_CHARS) : value,
  );

/** Volumes that hold the data: those of the members that are ONLINE together. While there is no group, the last ones stand. */
function volumesWithData({ group, online, claims, observed }: Facts): MysqlStatus['volumes'] {
  if (!group || online.length === 0) return observed.mysql.status?.volumes;
  const holding = claims.filter(({ name }) => online.some((view) => view.name === name));
  return Object.fromEntries(holding.map(({ name, volume }) => [name, volume]));
}

type Serving = Pick<MysqlStatus, 'nodes' | 'primary'>;

const serving = ({ online, primary }: Facts): Serving => ({
  // a plain list: another order would be a change to the API server
  nodes: online.map((view) => view.name).sort(),
  ...(primary ? { primary: primary.name } : {}),
});

/** Nobody could be asked: what the status said before stands. */
const servingBefore = ({ nodes = [], primary }: MysqlStatus = {}): Serving => ({
  nodes,
  ...(primary ? { primary } : {}),
});

/** Remembers the primary while none is known, so that its return is not announced as a change. */
function lastPrimaryStatus({ primary }: Serving, before: MysqlStatus = {}): Pick<MysqlStatus, 'lastPrimary'> {
  const lastPrimary = before.primary ?? before.lastPrimary;
  return !primary && lastPrimary ? { lastPrimary } : {};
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

/** Compares a live status with one that is about to be written, whose type allows undefined where JSON has nothing. */
export const sameStatus = (live: MysqlStatus | undefined, next: MysqlStatus): boolean =>
  isDeepStrictEqual(live, JSON.parse(JSON.stringify(next)));
