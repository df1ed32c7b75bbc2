/** Runs the apply stage of a reconcile, and routes clients to a new primary as soon as it takes writes. */
import type { Action } from './actions/action.ts';
import { type Applied, apply } from './apply/apply.ts';
import { decide } from './decide/decide.ts';
import { factsOf } from './facts/facts.ts';
import { pollBootstrapUntilWritable } from './observe/poll-bootstrap-until-writable.ts';
import type { Decided } from './observe-and-decide.ts';
import type { ReconcileDependencies } from './reconcile-dependencies.ts';

export interface AppliedDecision extends Applied {
  /** The number of pods that were relabelled for a new primary, in addition to the decided actions. */
  readonly earlyLabelWrites: number;
}

/** True if the action removes the annotation of a user's request from the Mysql. */
export const isAnnotationRemoval = (action: Action): action is Extract<Action, { do: 'annotate' }> =>
  action.do === 'annotate' && action.target.kind === 'Mysql';

/**
 * Executes the decided actions, except those that remove a user's request annotation from the Mysql. Such an
 * annotation is removed later, once the status records the request as done.
 */
export async function applyDecision(
  decided: Decided,
  ports: ReconcileDependencies,
  signal: AbortSignal,
): Promise<AppliedDecision> {
  const { facts, decision } = decided;
  const actions = decision.actions.filter((action) => !isAnnotationRemoval(action));
  const applying = apply({ ...decision, actions }, facts.observed, ports, signal);
  const [applied, earlyLabelWrites] = await Promise.all([
    applying,
    labelNewPrimary(decided, applying, ports, signal),
  ]);
  return { ...applied, earlyLabelWrites };
}

/**
 * Moves the role labels right after a switchover or a wake, and returns the number of writes. Clients cannot
 * write until the labels have moved, so this does not wait for the next reconcile, which repeats any write
 * that fails here.
 */
async function labelNewPrimary(
  { facts, decision }: Decided,
  applying: Promise<unknown>,
  ports: ReconcileDependencies,
  signal: AbortSignal,
): Promise<number> {
  const { access, sleepRecord } = facts.observed;
  const command = sleepRecord ? 'bootstrap' : 'setPrimary';
  const given = decision.actions.find((action) => action.do === command);
  if (!access || !given) return 0;
  const { members, pause } = ports;
  await (given.do === 'bootstrap' && pause
    ? pollBootstrapUntilWritable(given.member, applying, { members, access, pause }, signal)
    : applying);
  const reports = await members.report(
    facts.memberViews.flatMap(({ member }) => member ?? []),
    access,
    signal,
    { withoutEvidence: true, duringBootstrap: given.do === 'bootstrap' },
  );
  const after = factsOf({ ...facts.observed, reports });
  if (!after.primary) return 0;
  const actions = decide(after, ports.settings).actions.filter((action) => action.do === 'relabel');
  return (await apply({ ...decision, actions }, after.observed, ports, signal)).writes;
}
