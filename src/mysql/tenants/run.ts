/** Carries out a plan, so that no request's failure holds up another. */
import { shorten } from '../../util/shorten.ts';
import { TRANSIENT_ERRORS } from '../accounts/users.ts';
import { serverError } from '../sql/failure.ts';
import type { Plan, RequestPlan, Step } from './model.ts';
import { InUse } from './obstacles.ts';
import type { TenantOutcome, TenantProblem, TenantsResult } from './port.ts';

/** Claims matter only to a later drop, so an object is Ready without them while the server takes no writes. */
export function withoutClaims({ first, requests }: Plan): Plan {
  const without = (steps: readonly Step[]) => steps.filter((step) => step.do !== 'claim');
  return { first: without(first), requests: requests.map((one) => ({ ...one, steps: without(one.steps) })) };
}

/** `mayGoOn` is asked before each piece of work. */
export async function runPlan(
  { first, requests }: Plan,
  carryOut: (step: Step) => Promise<void>,
  mayGoOn: () => boolean,
): Promise<Omit<TenantsResult, 'executed'>> {
  let done = 0;
  const run = async (step: Step): Promise<void> => {
    await carryOut(step);
    done += 1;
  };
  for (const step of first) if (mayGoOn()) await run(step);
  const isSafe = done === first.length;
  const unwanted = first.slice(done).flatMap((step) => (step.do === 'lock' ? step.name : []));
  const outcomes = new Map<string, Outcome>();
  for (const request of requests)
    if (request.steps.length === 0 || (isSafe && mayGoOn()))
      outcomes.set(request.id, await runRequest(request, run));
  const isWaiting = [...outcomes.values()].some(
    ({ trouble, mayLast }) => trouble?.reason === 'Pending' && !mayLast,
  );
  return {
    outcomes,
    unwanted,
    hasWritten: done > 0,
    isComplete: isSafe && !isWaiting && outcomes.size === requests.length,
  };
}

/** `mayLast`: it must keep neither the function nor a sleeping Mysql awake. */
type Outcome = TenantOutcome & { readonly mayLast?: boolean };

async function runRequest(plan: RequestPlan, run: (step: Step) => Promise<void>): Promise<Outcome> {
  let { users, trouble } = plan;
  for (const step of plan.steps) {
    try {
      await run(step);
    } catch (error) {
      if (step.do !== 'setUser')
        return { users: [], trouble: verdictOn('spec', error), mayLast: step.do === 'dropDatabase' };
      users = users.filter((name) => name !== step.user.name);
      trouble = verdictOn(`spec.users[${step.user.name}]`, error);
    }
  }
  return { users, trouble, notes: plan.notes ?? [] };
}

function verdictOn(field: string, error: unknown): TenantProblem {
  if (error instanceof InUse) return { reason: 'Pending', message: error.message };
  const code = serverError(error);
  if (code === undefined) throw error;
  const reason = TRANSIENT_ERRORS.has(code) ? 'Pending' : 'Refused';
  return { reason, message: `${field}: ${shorten((error as Error).message, 500)}` };
}
