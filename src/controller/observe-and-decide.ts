/**
 * Runs the stages of a reconcile that only read: observe, derive facts and decide. This file also holds the
 * rules for when cached objects and partial member reports are good enough, and when to read again.
 */
import type { Mysql } from '../api/mysql.ts';
import type { MysqlRef } from '../api/object-names-labels-and-ports.ts';
import { decide } from './decide/decide.ts';
import type { Decision } from './decide/decision.ts';
import { type Facts, factsOf } from './facts/facts.ts';
import { observe } from './observe/observe.ts';
import type { Observed } from './observe/observed.ts';
import { hasPartialReports, withFullReports } from './observe/partial-member-reports.ts';
import type { ReconcileDependencies } from './reconcile-dependencies.ts';
import { sameStatus, statusOf } from './report/status.ts';
import type { CacheUpdate } from './requeue-plan.ts';

/** A decision together with the facts from which it was made. */
export interface Decided {
  readonly facts: Facts;
  readonly decision: Decision;
}

/** Returns a decision that is safe to apply, or undefined if the Mysql is gone or is being deleted. */
export async function observeAndDecide(
  ref: MysqlRef,
  ports: ReconcileDependencies,
  signal: AbortSignal,
): Promise<Decided | undefined> {
  const decided = await decideConsistently(() => decideOnce(ref, ports, signal));
  if (decided?.facts.observed.usedCache && !mayUseCache(decided))
    return decideConsistently(() => decideOnce(ref, { ...ports, cache: undefined }, signal));
  return decided;
}

/** Limits how often the members are queried again, so that a reconcile ends even in an unstable group. */
const MAX_REPEATS = 4;

/**
 * Observes again if the members' reports contradict each other, as they do while a group changes its view.
 * Each election or join would otherwise be reported as QuorumLost. It also observes again if no member of an
 * available Mysql responds although pods are Ready, so that a single timeout is not reported as an outage.
 *
 * The queries are repeated while the views keep changing, because members may join one right after another.
 * If a member is unresponsive, they are repeated only once, because each attempt waits for a timeout.
 */
async function decideConsistently(
  decideNow: () => Promise<Decided | undefined>,
): Promise<Decided | undefined> {
  let decided = await decideNow();
  for (let repeats = 0; decided?.decision.unsure && repeats < MAX_REPEATS; repeats += 1) {
    const views = viewsOf(decided);
    decided = await decideNow();
    if (!decided || decided.facts.unresponsive.length > 0 || viewsOf(decided) === views) break;
  }
  return decided;
}

const viewsOf = ({ facts }: Decided): string =>
  facts.selfReportedInGroup.map(({ report }) => report?.viewId).join();

/**
 * Updates the cache of the objects that a Mysql owns, at the end of a reconcile. `written` is the Mysql with
 * the status that this reconcile gave it.
 */
export function updateCache(
  decided: Decided,
  written: Mysql,
  update: CacheUpdate,
  { cache }: ReconcileDependencies,
): void {
  const { observed } = decided.facts;
  if (update === 'drop' || !mayUseCache(decided)) return cache?.evict(written.metadata.uid);
  if (update === 'keep' && !observed.usedCache) return cache?.store(observed, written);
  cache?.updateVersion(written);
  if (update === 'expire') cache?.expireSoon(observed);
}

/**
 * True if the decision may be based on cached objects: it at most moves role labels and lets members join,
 * and the StatefulSet controller has caught up. Any other action needs objects that were read in this
 * reconcile. So does a call of the archiver: its answer is on the CronJob, and with a cached one the
 * reconciler and the archiver would call each other until the entry expires.
 */
const mayUseCache = ({ facts, decision }: Decided): boolean =>
  !facts.awaitsController &&
  !decision.callsArchiver &&
  decision.actions.every((action) => action.do === 'relabel' || action.do === 'join');

/**
 * Observes and decides. A healthy Mysql's members are first asked for partial reports, which skip the costly
 * queries. If those lead to any action or status change, the decision is made again from full reports.
 */
async function decideOnce(
  ref: MysqlRef,
  ports: ReconcileDependencies,
  signal: AbortSignal,
): Promise<Decided | undefined> {
  const observed = await observe(ref, ports, signal);
  if (!observed) return undefined;
  const decided = decideFrom(observed, ports);
  if (!hasPartialReports(observed) || changesNothing(decided)) return decided;
  return decideFrom(await withFullReports(observed, ports.members, signal), ports);
}

function decideFrom(observed: Observed, { settings }: ReconcileDependencies): Decided {
  const facts = factsOf(observed);
  return { facts, decision: decide(facts, settings) };
}

const changesNothing = ({ facts, decision }: Decided): boolean =>
  decision.actions.length === 0 && sameStatus(facts.observed.mysql.status, statusOf(facts, decision, []));
