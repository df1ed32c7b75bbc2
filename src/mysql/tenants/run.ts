/** Carries out a plan, so that no request's failure holds up another. */
import { shorten } from '../../util/shorten.ts';
import { TRANSIENT_ERRORS } from '../accounts/users.ts';
import { serverError } from '../sql/failure.ts';
import type { Plan, RequestPlan, Step } from './plan.ts';
import type { TenantOutcome, TenantProblem, TenantsResult } from './port.ts';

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
  const outcomes = new Map<string, TenantOutcome>();
  for (const request of requests)
    if (request.steps.length === 0 || (isSafe && mayGoOn()))
      outcomes.set(request.id, await runRequest(request, run));
  const isWaiting = [...outcomes.values()].some(({ trouble }) => trouble?.reason === 'Pending');
  return {
    outcomes,
    hasWritten: done > 0,
    isComplete: isSafe && !isWaiting && outcomes.size === requests.length,
  };
}

async function runRequest(plan: RequestPlan, run: (step: Step) => Promise<void>): Promise<TenantOutcome> {
  let { users, trouble } = plan;
  for (const step of plan.steps) {
    try {
      await run(step);
    } catch (error) {
      if (step.do !== 'setUser') return { users: [], trouble: verdictOn('spec', error) };
      users = users.filter((name) => name !== step.user.name);
      trouble = verdictOn(`spec.users[${step.user.name}]`, error);
    }
  }
  return { users, trouble };
}

function verdictOn(field: string, error: unknown): TenantProblem {
  const code = serverError(error);
  if (code === undefined) throw error;
  const reason = TRANSIENT_ERRORS.has(code) ? 'Pending' : 'Refused';
  return { reason, message: `${field}: ${shorten((error as Error).message, 500)}` };
}
