/** Lists the writes that follow a reconcile's actions, including the status, and runs them in order. */
import type { Failure } from '../errors.ts';
import { identityOf } from '../kubernetes/client-interface.ts';
import { type Applied, apply } from './apply/apply.ts';
import { isAnnotationRemoval } from './apply-decision.ts';
import { endRemovedUsers, NO_REMOVED_USERS, type RemovedUsersResult } from './end-removed-users.ts';
import { acceptedUsers } from './facts/user-sync-state.ts';
import { sendPasswords } from './features/pooler/observe-and-send-passwords.ts';
import { observedVersionsOf } from './observe/record-resource-versions.ts';
import type { Decided } from './observe-and-decide.ts';
import type { ReconcileDependencies } from './reconcile-dependencies.ts';
import { postKilledSessionEvents } from './report/killed-session-events.ts';
import { type ReportResult, report } from './report/report.ts';
import { reconcileTenants, type TenantsResult } from './tenants/reconcile.ts';

interface StepContext extends Decided {
  readonly applied: Applied;
  readonly ports: ReconcileDependencies;
  readonly signal: AbortSignal;
}

/** The combined result of the steps that have run. `writes` and `failures` add up over all of them. */
export interface WritesResult {
  readonly writes: number;
  readonly failures: readonly Failure[];
  readonly removedUsers: RemovedUsersResult;
  readonly tenants: TenantsResult;
  readonly report: ReportResult;
  readonly annotationWrites: number;
}

type StepResult = Partial<WritesResult>;
type Step = (context: StepContext, earlier: WritesResult) => Promise<StepResult>;

/**
 * The writes that follow the actions, in order. The tenants come before the status, which summarises them. A
 * step returns its failures, so the steps after it still run.
 */
const STEPS: readonly Step[] = [
  postEndedSessionEvents,
  sendPoolerPasswords,
  endSessionsOfRemovedUsers,
  serveTenants,
  writeStatus,
  removeRequestAnnotations,
];

export async function runFinalWrites(context: StepContext): Promise<WritesResult> {
  const { mysql } = context.facts.observed;
  const nothing = { writes: 0, failures: [] };
  let written: WritesResult = {
    ...nothing,
    removedUsers: NO_REMOVED_USERS,
    tenants: { ...nothing, status: mysql.status?.sharing, again: false },
    report: { ...nothing, mysql },
    annotationWrites: 0,
  };
  for (const step of STEPS) {
    const { writes = 0, failures = [], ...outputs } = await step(context, written);
    written = {
      ...written,
      ...outputs,
      writes: written.writes + writes,
      failures: [...written.failures, ...failures],
    };
  }
  return written;
}

async function postEndedSessionEvents({ facts, applied, ports, signal }: StepContext): Promise<StepResult> {
  return { failures: await postKilledSessionEvents(facts, applied.ended ?? [], ports.cluster, signal) };
}

async function sendPoolerPasswords({ facts, ports }: StepContext): Promise<StepResult> {
  const users = acceptedUsers(facts.users, facts.primary !== undefined);
  sendPasswords(facts.observed, users, ports.poolerPasswords);
  return {};
}

async function endSessionsOfRemovedUsers({ facts, ports, signal }: StepContext): Promise<StepResult> {
  const removedUsers = await endRemovedUsers(facts, ports.tenants, signal);
  return { failures: removedUsers.failures, removedUsers };
}

async function serveTenants({ facts, decision, ports, signal }: StepContext): Promise<StepResult> {
  const tenants = await reconcileTenants({ facts, decision }, ports, signal);
  return { writes: tenants.writes, failures: tenants.failures, tenants };
}

async function writeStatus(
  { facts, decision, applied, ports, signal }: StepContext,
  { tenants, removedUsers }: WritesResult,
): Promise<StepResult> {
  // The status keeps the old resource versions until the work is done, so that the resync sees a difference
  // and requests another reconcile.
  const isUnfinished = decision.transitional || applied.writes > 0 || applied.failures.length > 0;
  const observedVersions = isUnfinished
    ? facts.observedVersions
    : observedVersionsOf(facts.observed, ports.settings.memberRouting);
  const users = facts.users && { ...facts.users, refused: { ...facts.users.refused, ...removedUsers.waits } };
  const reported = await report(
    { ...facts, users, sharing: tenants.status, observedVersions },
    decision,
    applied.failures,
    ports.cluster,
    signal,
  );
  return { writes: reported.writes, failures: reported.failures, report: reported };
}

/**
 * Removes the annotations of completed requests, but only if the status has recorded them. A GitOps tool may
 * put an annotation back at once, and without that record the request would be carried out again.
 */
async function removeRequestAnnotations(
  { facts, decision, ports, signal }: StepContext,
  { report: { mysql, failures } }: WritesResult,
): Promise<StepResult> {
  const target = identityOf('Mysql', mysql);
  const removals = failures.length > 0 ? [] : decision.actions.filter(isAnnotationRemoval);
  const actions = removals.map((action) => ({ ...action, target }));
  const removed = await apply({ ...decision, actions }, facts.observed, ports, signal);
  return { writes: removed.writes, failures: removed.failures, annotationWrites: removed.writes };
}
