/**
 * Reconciles one Mysql in five stages: observe, derive facts, decide, apply and report.
 *
 * A reconcile is level-triggered: it does not know which event caused it, and it writes nothing when the
 * Mysql has converged. After a crash at any point, the next reconcile decides again from what it finds.
 */
import { type MysqlRef, refOf } from '../api/object-names-labels-and-ports.ts';
import type { Failure } from '../errors.ts';
import { applyDecision } from './apply-decision.ts';
import { pollForChangesSince } from './observe/poll-members-for-changes.ts';
import { observeAndDecide, updateCache } from './observe-and-decide.ts';
import type { ReconcileDependencies } from './reconcile-dependencies.ts';
import { planRequeue } from './requeue-plan.ts';
import type { ReconcileResult } from './result.ts';
import { runFinalWrites } from './status-and-other-final-writes.ts';

const GONE: ReconcileResult = {
  state: 'Gone',
  message: 'no such Mysql',
  uid: undefined,
  writes: 0,
  again: false,
  failure: undefined,
};

/**
 * Runs one reconcile. It throws Retryable or Permanent if the Mysql cannot be observed, and returns any later
 * failure in the result.
 */
export async function reconcile(
  ref: MysqlRef,
  ports: ReconcileDependencies,
  signal: AbortSignal,
): Promise<ReconcileResult> {
  // Stages 1 to 3 observe the Mysql, derive the facts and decide. They write nothing.
  const decided = await observeAndDecide(ref, ports, signal);
  if (!decided) return GONE;
  const { decision } = decided;
  const { observed } = decided.facts;

  // Stage 4 applies the decided actions.
  const applied = await applyDecision(decided, ports, signal);

  // Stage 5 reports the status, along with the other writes that must follow the actions.
  const written = await runFinalWrites({ ...decided, applied, ports, signal });

  const plan = planRequeue({
    decision,
    actionWrites: applied.writes,
    statusWrites: written.report.writes,
    annotationWrites: written.annotationWrites,
    hasPendingTenants: written.tenants.again,
    watchesLogins: written.removedUsers.again,
    wakesForTenants: observed.sleepRecord?.forTenants === true,
    usedCache: observed.usedCache,
    isSuperseded: decided.facts.agentRelease.isSuperseded,
  });
  updateCache(decided, written.report.mysql, plan.cache, ports);
  return {
    state: decision.state,
    message: decision.message,
    uid: observed.mysql.metadata.uid,
    writes: applied.writes + applied.earlyLabelWrites + written.writes,
    failure: failureToReturn([...applied.failures, ...written.failures]),
    ...plan.requeue,
    ...(observed.sources && { sources: observed.sources.map(({ source }) => refOf(source)) }),
    ...(decision.callsArchiver && { callsArchiver: true }),
    ...(plan.pollsMembers && { pollForChanges: pollForChangesSince(observed, ports.members) }),
    ...(ports.comparesSecrets && !written.tenants.hasCompared && { defersSecretCheck: true }),
  };
}

/** Prefers a Retryable failure, so that the event is sent again as long as any write may still succeed. */
const failureToReturn = (failures: readonly Failure[]): Failure | undefined =>
  failures.find((failure) => failure.name === 'Retryable') ?? failures[0];
