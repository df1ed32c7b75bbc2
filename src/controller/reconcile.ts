/**
 * One reconcile of one Mysql: observe → facts → decide → apply → report. It is level-triggered: it does not know which event woke it, and writes
 * nothing when the Mysql is converged. After a crash at any point the next reconcile judges anew what it finds. All that a reconcile leaves to the next one
 * is what it has just read, to spare the API server (observe/recent.ts).
 */

import type { MysqlRef } from '../api/names.ts';
import type { Failure } from '../errors.ts';
import { identityOf } from '../kubernetes/cluster.ts';
import type { Action } from './actions/action.ts';
import { type Applied, apply } from './apply/apply.ts';
import { decide } from './decide/decide.ts';
import type { Decision } from './decide/decision.ts';
import { type Facts, factsOf } from './facts/facts.ts';
import { acceptedUsers } from './facts/users.ts';
import { sendPasswords } from './features/pooler/observe-passwords.ts';
import { hasBriefReports, withFullReports } from './observe/brief.ts';
import { newsSince } from './observe/news.ts';
import { observe } from './observe/observe.ts';
import type { Observed } from './observe/observed.ts';
import { type Pause, untilPrimary } from './observe/until-primary.ts';
import { versionsOf } from './observe/versions.ts';
import { announceEnded } from './report/ended-sessions.ts';
import { type ReportResult, report } from './report/report.ts';
import { sameStatus, statusOf } from './report/status.ts';
import type { ReconcileResult } from './result.ts';
import { reconcileSharing, type SharingPorts } from './sharing/reconcile.ts';

export interface Ports extends SharingPorts {
  /** Without it, members are not asked while a command runs. */
  readonly pause?: Pause;
}

/** Throws Retryable or Permanent when it could not even observe; failures after that are in the result. */
export async function reconcile(ref: MysqlRef, ports: Ports, signal: AbortSignal): Promise<ReconcileResult> {
  let seen = await decideOnce(ref, ports, signal);
  // While a group changes its view, the members' answers contradict each other. Observe once more before reporting, or each election shows up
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
  const actions = decision.actions.filter((action) => !isRemoval(action));
  const applying = apply({ ...decision, actions }, facts.observed, ports, signal);
  const [applied, relabelled] = await Promise.all([
    applying,
    followNewPrimary(seen, applying, ports, signal),
  ]);
  const unannounced = await announceEnded(facts, applied.ended ?? [], ports.cluster, signal);
  sendPasswords(
    facts.observed,
    acceptedUsers(facts.users, facts.primary !== undefined),
    ports.poolerPasswords,
  );
  const shared = await reconcileSharing(seen, ports, signal);
  const isUnderWay = decision.transitional || applied.writes > 0;
  // until the work is done, the old versions have the resync ask again
  const observedVersions =
    isUnderWay || applied.failures.length > 0
      ? facts.observedVersions
      : versionsOf(facts.observed, ports.settings.memberRouting);
  const reported = await report(
    { ...facts, sharing: shared.status, observedVersions },
    decision,
    applied.failures,
    ports.cluster,
    signal,
  );
  const removed = await removeAnnotations(seen, reported, ports, signal);
  remember(seen, reported, isUnderWay || reported.writes > 0, ports);
  // MysqlDatabases are not served from what is remembered
  const awaitsTenants = shared.again || facts.observed.sleepNote?.forTenants === true;
  if (awaitsTenants) ports.recent?.forget(facts.observed.mysql.metadata.uid);
  const { when, hasTimeout, awaitsOnlyMembers, isClientWaiting } = decision.requeue;
  const canPeek = awaitsOnlyMembers && applied.writes + removed.writes === 0 && !awaitsTenants;
  return {
    state: decision.state,
    message: decision.message,
    uid: facts.observed.mysql.metadata.uid,
    writes: applied.writes + relabelled + shared.writes + reported.writes + removed.writes,
    again:
      when === 'always' ||
      shared.again ||
      (when === 'afterStatusWrite' && reported.writes > 0) ||
      // the effect of an action shows only in another reconcile
      applied.writes + removed.writes > 0 ||
      // the last reconcile must have read everything
      facts.observed.isPartlyRemembered,
    failure: worst([
      ...applied.failures,
      ...unannounced,
      ...shared.failures,
      ...reported.failures,
      ...removed.failures,
    ]),
    // while a pod is awaited, its event comes sooner than a reconcile
    ...(isClientWaiting && (canPeek || applied.writes + reported.writes > 0) ? { isUrgent: true } : {}),
    ...(ports.comparesSecrets && !shared.hasCompared ? { owesComparison: true } : {}),
    ...(hasTimeout ? { hasTimeout } : {}),
    ...(canPeek ? { hasNews: newsSince(facts.observed, ports.members) } : {}),
  };
}

const isRemoval = (action: Action): action is Extract<Action, { do: 'annotate' }> =>
  action.do === 'annotate' && action.target.kind === 'Mysql';

/** Only once the status says that a request is done: Git may put its annotation back at once. */
async function removeAnnotations(
  { facts, decision }: Seen,
  { mysql, failures }: ReportResult,
  ports: Ports,
  signal: AbortSignal,
): Promise<Applied> {
  const target = identityOf('Mysql', mysql);
  const removals = failures.length > 0 ? [] : decision.actions.filter(isRemoval);
  const actions = removals.map((action) => ({ ...action, target }));
  return apply({ ...decision, actions }, facts.observed, ports, signal);
}

/** Clients cannot write until the labels have moved, so that does not wait for the status and the next reconcile. That reconcile repeats what fails here. */
async function followNewPrimary(
  { facts, decision }: Seen,
  applying: Promise<unknown>,
  ports: Ports,
  signal: AbortSignal,
): Promise<number> {
  const { access, sleepNote } = facts.observed;
  const command = sleepNote ? 'bootstrap' : 'setPrimary';
  const given = decision.actions.find((action) => action.do === command);
  if (!access || !given) return 0;
  const { members, pause } = ports;
  await (given.do === 'bootstrap' && pause
    ? untilPrimary(given.member, applying, { members, access, pause }, signal)
    : applying);
  const reports = await members.report(
    facts.memberViews.flatMap(({ member }) => member ?? []),
    access,
    signal,
    { withoutSigns: true, duringBootstrap: given.do === 'bootstrap' },
  );
  const after = factsOf({ ...facts.observed, reports });
  if (!after.primary) return 0;
  const actions = decide(after, ports.settings).actions.filter((action) => action.do === 'relabel');
  return (await apply({ ...decision, actions }, after.observed, ports, signal)).writes;
}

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
  const seen = judged(observed, ports);
  if (!hasBriefReports(observed) || changesNothing(seen)) return seen;
  return judged(await withFullReports(observed, ports.members, signal), ports);
}

function judged(observed: Observed, { settings }: Ports): Seen {
  const facts = factsOf(observed);
  return { facts, decision: decide(facts, settings) };
}

const changesNothing = ({ facts, decision }: Seen): boolean =>
  decision.actions.length === 0 && sameStatus(facts.observed.mysql.status, statusOf(facts, decision, []));

/** Retryable before Permanent: as long as anything may still succeed, the sender is asked to try again. */
const worst = (failures: readonly Failure[]): Failure | undefined =>
  failures.find((failure) => failure.name === 'Retryable') ?? failures[0];
