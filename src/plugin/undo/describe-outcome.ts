/** Defines how `kubectl mysql undo` can end, and says what that means for the data and what to do next. */
import type { UndoPlan, UndoResult } from '../../api/undo.ts';
import { countWithNoun } from '../../util/count-with-noun.ts';
import { type Kubectl, quoted } from '../client/kubectl.ts';
import type { Consents } from './consent.ts';
import { countConflicts } from './format-plan.ts';

/** The exit code of a dry run that finds conflicts, and of an undo that they stop. */
export const EXIT_CONFLICTS = 3;

/** What the command has learnt. The first fields are the output of `-o json`. */
export interface Outcome {
  readonly outcome: 'Planned' | 'Undone' | 'NothingToDo' | 'Stopped' | 'Failed' | 'Interrupted';
  readonly plan?: UndoPlan | undefined;
  readonly result?: UndoResult | undefined;
  readonly error?: string;
  /** The GTID set that this undo is known to have committed, in this run or an earlier one. */
  readonly committed: string;
  /** The consents for lack of which the command has stopped. */
  readonly lacking?: readonly (keyof Consents)[];
  /** True if conflicts that arose after the plan have stopped the undo. */
  readonly hasNewConflicts?: boolean | undefined;
  /** True if a pod got an answer, and so may have committed more than `committed`. */
  readonly wasAnswered?: boolean;
  /** True if the rows for --conflicts could not be saved. `error` says why. */
  readonly areConflictsMissing?: boolean;
}

export interface Circumstances {
  readonly kubectl: Kubectl;
  readonly name: string;
  /** The name of the Job, if it still runs. */
  readonly runningJob: string | undefined;
  /** The value of --conflicts. */
  readonly conflictsPath: string | undefined;
}

const FLAGS = {
  skipsConflicts: '--skip-conflicts',
  splitsTransactions: '--split-transactions',
  setsAside: '--set-aside',
  isConfirmed: '--yes',
} as const;

function hasConflicts({ outcome, plan, lacking = [], hasNewConflicts = false }: Outcome): boolean {
  if (outcome === 'Planned') return plan !== undefined && countConflicts(plan) > 0;
  return hasNewConflicts || lacking.includes('skipsConflicts');
}

/** The code of an interruption depends on its signal, and is not returned here. */
export function exitCodeOf(found: Outcome): number {
  if (hasConflicts(found) && !found.areConflictsMissing) return EXIT_CONFLICTS;
  return found.error === undefined && found.outcome !== 'Stopped' ? 0 : 1;
}

export const isSuccess = ({ outcome }: Outcome): boolean => outcome === 'Undone' || outcome === 'NothingToDo';

/** Returns the last lines of an undo that is complete. */
export function describeSuccess({ plan, result, committed }: Outcome, at: Circumstances): string[] {
  const done = result ?? plan;
  if (!committed || !done) return ['Nothing was changed.'];
  const command = at.kubectl.typed(`kubectl mysql undo ${at.name} ${quoted(committed)}`);
  return [
    `The undo is complete. Its own transactions are ${committed}`,
    // An undo does not drop what it has created, so it could be undone only in part.
    ...(done.objects.length === 0 && !done.keptAside ? ['To undo it in turn:', `  ${command}`] : []),
  ];
}

/** Returns the errors and the advice for any outcome. */
export function describeNextSteps(found: Outcome, at: Circumstances): string[] {
  const { outcome, error, result, lacking = [], hasNewConflicts } = found;
  const flags = hasNewConflicts ? [FLAGS.skipsConflicts] : lacking.map((one) => FLAGS[one]);
  const skipped = result ? countConflicts(result) : 0;
  return [
    ...(error === undefined ? [] : [outcome === 'Failed' ? `The undo has failed: ${error}` : error]),
    ...describeState(found, at),
    ...(flags.length > 0 ? [`To go ahead, run the command again with ${flags.join(' ')}.`] : []),
    ...(hasConflicts(found) && !found.areConflictsMissing ? whereConflictsAre(at) : []),
    ...(skipped > 0 && error === undefined ? whereSkippedRowsAre(skipped, at) : []),
  ];
}

function describeState(found: Outcome, { kubectl, runningJob }: Circumstances): string[] {
  const { outcome, committed, wasAnswered, hasNewConflicts } = found;
  if (isSuccess(found))
    return runningJob && found.areConflictsMissing
      ? ['For ten minutes, the same command can still fetch the conflicts.']
      : [];
  if (outcome === 'Planned') return ['This was a dry run, so nothing was changed.'];
  if (runningJob)
    return [
      `The Job ${runningJob} goes on. The same command shows its end, and is needed to finish the undo if the pod is evicted.`,
      `To stop it, which keeps what it has committed: ${kubectl.typed(`kubectl delete job ${runningJob}`)}`,
    ];
  const goesOn = 'The same command goes on from there, and applies nothing twice.';
  if (committed) return [`A part of the undo is applied, as ${committed}. ${goesOn}`];
  if (wasAnswered && !hasNewConflicts && outcome !== 'Stopped')
    return [`A part of the undo may be applied. ${goesOn}`];
  return ['This command has changed nothing.'];
}

function whereConflictsAre({ conflictsPath }: Circumstances): string[] {
  if (conflictsPath === '-') return [];
  return [
    conflictsPath === undefined
      ? 'To get the keys and the old values of the conflicting rows, add --conflicts FILE.'
      : `${conflictsPath} has the keys and the old values of the conflicting rows.`,
  ];
}

const whereSkippedRowsAre = (skipped: number, at: Circumstances): string[] =>
  at.conflictsPath === undefined
    ? [
        `The undo has skipped ${countWithNoun(skipped, 'conflict')}. kubectl mysql restore --before can still show the old values.`,
      ]
    : whereConflictsAre(at);
