/** Executes a tenant plan, in such a way that one request's failure does not hold up the others. */
import { shorten } from '../../util/shorten.ts';
import { TRANSIENT_ERRORS } from '../accounts/users.ts';
import { serverError } from '../sql/failure.ts';
import { InUse } from './lock-and-space-checks.ts';
import type { RequestPlan, TenantPlan, TenantStep } from './plan-types.ts';
import type { TenantOutcome, TenantProblem, TenantsResult } from './port.ts';

/**
 * Returns the plan without the steps that record claims. Claims matter only to a later drop, so a
 * MysqlDatabase can be Ready without them while the server takes no writes.
 */
export function withoutClaims({ first, requests }: TenantPlan): TenantPlan {
  const without = (steps: readonly TenantStep[]) => steps.filter((step) => step.do !== 'claim');
  return { first: without(first), requests: requests.map((one) => ({ ...one, steps: without(one.steps) })) };
}

/**
 * True if a request only records claims or retries logins, and so runs last. Otherwise logins that fail for
 * lack of connections would leave no time to apply the limit that frees some.
 */
const canWait = ({ steps }: RequestPlan): boolean =>
  steps.every((step) => step.do === 'claim' || (step.do === 'setUser' && step.isRetry));

/**
 * Executes the plan and returns the outcomes. `mayGoOn` is called before each initial step and each request,
 * which is skipped if it returns false.
 */
export async function runPlan(
  { first, requests }: TenantPlan,
  execute: (step: TenantStep) => Promise<void>,
  mayGoOn: () => boolean,
): Promise<Omit<TenantsResult, 'executed'>> {
  const done = new Set<TenantStep>();
  const run = async (step: TenantStep): Promise<void> => {
    if (!done.has(step)) await execute(step);
    done.add(step);
  };
  for (const step of first) if (mayGoOn()) await run(step);
  const isSafe = done.size === first.length;
  const unwanted = first.slice(done.size).flatMap((step) => (step.do === 'lock' ? step.name : []));
  const outcomes = new Map<string, Outcome>();
  for (const request of requests.toSorted((a, b) => Number(canWait(a)) - Number(canWait(b))))
    if (request.steps.length === 0 || (isSafe && mayGoOn()))
      outcomes.set(request.id, await runRequest(request, run));
  const isWaiting = [...outcomes.values()].some(
    ({ trouble, mayLast, lacksClaim }) => lacksClaim || (trouble?.reason === 'Pending' && !mayLast),
  );
  return {
    outcomes,
    unwanted,
    hasWritten: done.size > 0,
    isComplete: isSafe && !isWaiting && outcomes.size === requests.length,
  };
}

/**
 * A request's outcome, with flags for the retry. `mayLast` marks a wait that may be long, and so must not
 * keep the reconciler or the Mysql awake. `lacksClaim` means that a claim is still to be written.
 */
type Outcome = TenantOutcome & { readonly mayLast?: boolean; readonly lacksClaim?: boolean };

async function runRequest(plan: RequestPlan, run: (step: TenantStep) => Promise<void>): Promise<Outcome> {
  let { users, trouble } = plan;
  let lacksClaim = false;
  for (const step of plan.steps) {
    // Do not claim a user whose setup failed. With the claim, the retry would take a password from copied
    // data for this Mysql's own, and retain it.
    if (step.do === 'claim' && step.owner.kind === 'user' && !users.includes(step.owner.name)) continue;
    try {
      await run(step);
    } catch (error) {
      const verdict = problemOf(step, error);
      if (step.do === 'setUser') {
        users = users.filter((name) => name !== step.user.name);
        trouble = verdict;
      } else if (step.do === 'claim' && verdict.reason === 'Pending') lacksClaim = true;
      else return { users: [], trouble: verdict, mayLast: step.do === 'dropDatabase' };
    }
  }
  return { users, trouble, lacksClaim, warnings: plan.warnings ?? [] };
}

function problemOf(step: TenantStep, error: unknown): TenantProblem {
  if (error instanceof InUse) return { reason: 'Pending', message: error.message };
  const code = serverError(error);
  if (code === undefined) throw error;
  const field = step.do === 'setUser' ? `spec.users[${step.user.name}]` : 'spec';
  const reason = TRANSIENT_ERRORS.has(code) ? 'Pending' : 'Refused';
  return { reason, message: `${field}: ${shorten((error as Error).message, 500)}` };
}
