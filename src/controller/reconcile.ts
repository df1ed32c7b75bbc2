/**
 * One reconcile of one Mysql: observe → facts → decide → apply → report. It is level-triggered: it does not know which event woke it, and writes
 * nothing when the Mysql is converged. After a crash at any point the next reconcile judges anew what it finds. All that a reconcile leaves to the next one
 * is what it has just read, to spare the API server (observe/recent.ts).
 */

import type { MysqlRef } from '../api/names.ts';
import type { Failure } from '../errors.ts';
import { apply } from './apply/apply.ts';
import { decide } from './decide/decide.ts';
import type { Decision } from './decide/decision.ts';
import { isPremature } from './desired/backup-now.ts';
import type { DesiredSettings } from './desired/settings.ts';
import { type Facts, factsOf } from './facts/facts.ts';
import { awaitsJobs } from './facts/pending-jobs.ts';
import { isClientWaiting } from './facts/sleep.ts';
import { membersHaveNews } from './observe/news.ts';
import { observe, type Sources } from './observe/observe.ts';
import { type ReportResult, report } from './report/report.ts';
import type { ReconcileResult } from './result.ts';

export interface Ports extends Sources {
  readonly settings: DesiredSettings;
}

/** Throws Retryable or Permanent when it could not even look; failures after that are in the Reconcile. */
export async function reconcile(ref: MysqlRef, ports: Ports, signal: AbortSignal): Promise<ReconcileResult> {
  let seen = await decideOnce(ref, ports, signal);
  // While a group changes its view, the members' answers contradict each other. Look once more before reporting, or each election shows up
  // as QuorumLost.
  if (seen?.decision.unsure) seen = await decideOnce(ref, ports, signal);
  // Whatever does more than follow the members must rest on objects that were read now.
  if (seen?.facts.observed.isPartlyRemembered && !onlyFollows(seen)) {
    seen = await decideOnce(ref, { ...ports, recent: undefined }, signal);
  }
  if (!seen) {
    return {
      state: 'Gone',
      message: 'no such Mysql',
      uid: undefined,
      writes: 0,
      again: false,
      failure: undefined,
    };
  }
  const { facts, decision } = seen;
  const applied = await apply(decision, facts.observed, ports, signal);
  const relabelled = await followNewPrimary(seen, ports, signal);
  const reported = await report(facts, decision, applied.failures, ports.cluster, signal);
  const isUnderWay = decision.transitional || applied.writes > 0;
  remember(seen, reported, isUnderWay || reported.writes > 0, ports);
  const hasTimeout =
    decision.shutdown !== undefined && ['Hibernating', 'FallingAsleep'].includes(decision.state);
  // members tell nothing of a timeout, nor of the archive
  const canPeek = decision.transitional && !hasTimeout && applied.writes === 0 && waitsForMembers(facts);
  return {
    state: decision.state,
    message: decision.message,
    uid: facts.observed.mysql.metadata.uid,
    writes: applied.writes + relabelled + reported.writes,
    // The effect of an action shows only in another reconcile; a written status needs none. And the last reconcile must have read everything
    again:
      isUnderWay ||
      facts.tables.isUndecided ||
      awaitsJobs(facts.observed) ||
      // no event tells when a doorbell has stopped ringing
      (['Healthy', 'ReadOnly'].includes(decision.state) &&
        facts.observed.doorbells.some(({ answer }) => answer?.ringing)) ||
      facts.observed.isPartlyRemembered ||
      // the backup that is due follows from the status
      (reported.writes > 0 && ['VersionChanged', 'BackupOutdated'].includes(facts.protection.reason)) ||
      isPremature(facts.observed.dueBackup, facts.at),
    failure: worst([...applied.failures, ...reported.failures]),
    // while a pod is awaited, its event comes sooner than a reconcile
    ...(isClientWaiting(facts) && (canPeek || applied.writes + reported.writes > 0)
      ? { isUrgent: true }
      : {}),
    ...(hasTimeout ? { hasTimeout } : {}),
    ...(canPeek ? { hasNews: (later) => membersHaveNews(facts.observed, ports.members, later) } : {}),
  };
}

/** Clients cannot write until the labels have moved, so that does not wait for the status and the next reconcile. That reconcile repeats what fails here. */
async function followNewPrimary(
  { facts, decision }: Seen,
  ports: Ports,
  signal: AbortSignal,
): Promise<number> {
  const { access, sleepNote } = facts.observed;
  const order = sleepNote ? 'bootstrap' : 'setPrimary';
  if (!access || !decision.actions.some((action) => action.do === order)) return 0;
  const reports = await ports.members.report(
    facts.memberViews.flatMap(({ member }) => member ?? []),
    access,
    signal,
  );
  const after = factsOf({ ...facts.observed, reports });
  if (!after.primary) return 0;
  const actions = decide(after, ports.settings).actions.filter((action) => action.do === 'relabel');
  return (await apply({ ...decision, actions }, after.observed, ports, signal)).writes;
}

/** Nothing else is awaited: every pod has its address, and the StatefulSet is as it should be. */
const waitsForMembers = ({ members, awaitsController }: Facts): boolean =>
  !awaitsController && members.length > 0 && members.every(({ member, deleting }) => member && !deleting);

interface Seen {
  readonly facts: Facts;
  readonly decision: Decision;
}

/** Only labels are moved, and members told to join: the objects around them are as they should be. */
const onlyFollows = ({ facts, decision }: Seen): boolean =>
  !facts.awaitsController &&
  decision.actions.every((action) => action.do === 'relabel' || action.do === 'join');

/** Keeps what the next reconciles may rest on. Nothing is kept of a Mysql at rest: the resync wakes the function for thousands of them. */
function remember(seen: Seen, { mysql }: ReportResult, moreToCome: boolean, { recent }: Ports): void {
  const { observed } = seen.facts;
  if (!onlyFollows(seen)) return recent?.forget(mysql.metadata.uid);
  if (!observed.isPartlyRemembered && moreToCome) return recent?.keep(observed, mysql);
  recent?.follow(mysql);
  if (!moreToCome) recent?.soonForget(observed);
}

async function decideOnce(ref: MysqlRef, ports: Ports, signal: AbortSignal): Promise<Seen | undefined> {
  const observed = await observe(ref, ports, signal);
  if (!observed) return undefined;
  const facts = factsOf(observed);
  return { facts, decision: decide(facts, ports.settings) };
}

/** Retryable before Permanent: as long as anything may still succeed, the sender is asked to try again. */
const worst = (failures: readonly Failure[]): Failure | undefined =>
  failures.find((failure) => failure.name === 'Retryable') ?? failures[0];
