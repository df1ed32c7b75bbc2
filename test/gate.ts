/** Plans the gate that every commit must pass: the core, and the changes' tests that fit its budget. */
import { rowsSelectedBy } from './plan/select.ts';
import { isShortForm, ROWS, type Row, withoutRepeats } from './plan/table.ts';
import { type Parts, type Step, secondsFor, stepsFor } from './steps.ts';

/**
 * The recorded seconds that the gate may add to the core. The gate may take 40 minutes, so this leaves
 * a few for tests that take longer than recorded.
 */
export const BUDGET_SECONDS = 10 * 60;

export const CORE: readonly Row[] = ROWS.filter(({ level }) => level === 'core');

export interface Plan {
  /** The rows to run, in the order of the table. */
  readonly rows: readonly Row[];
  /** The selected rows that do not fit the budget, and those that only the full run has. */
  readonly overBudget: readonly Row[];
  readonly onlyInFullRun: readonly Row[];
}

/**
 * Plans the gate for the files that each commit has changed, newest commit first. The commits take turns,
 * and each begins one turn after the next newer one. So the newest gets the most tests, but a change in a
 * folder that selects many cannot use up the budget alone.
 */
export function planGate(commits: readonly (readonly string[])[], budget = BUDGET_SECONDS): Plan {
  const selections = commits.map((files) => rowsSelectedBy(files).filter(({ level }) => level !== 'core'));
  const turns = selections
    .map((rows) => rows.filter(({ level }) => level === 'change'))
    .filter((rows) => rows.length > 0)
    .flatMap((rows, age) => rows.map((row, rank) => ({ row, turn: age + rank })))
    .sort((a, b) => a.turn - b.turn);
  const chosen = new Set(CORE);
  const overBudget: Row[] = [];
  let left = budget;
  for (const row of new Set(turns.map(({ row }) => row))) {
    const replaced = CORE.filter((other) => other.test === row.test && isShortForm(other));
    const seconds = secondsFor([row]) - secondsFor(replaced);
    if (seconds > left) overBudget.push(row);
    else {
      chosen.add(row);
      left -= seconds;
    }
  }
  const selected = new Set(selections.flat());
  return {
    rows: withoutRepeats(ROWS.filter((row) => chosen.has(row))),
    overBudget,
    onlyInFullRun: ROWS.filter((row) => row.level === 'full' && selected.has(row)),
  };
}

/** Returns the steps that run these rows as the gate does, each row on one MySQL version. */
export function gateSteps(rows: readonly Row[], parts: Parts): readonly Step[] {
  return stepsFor(rows, parts, 'gate').map((step, index, steps) => {
    if (step.needs !== 'cluster') return step;
    // Only a later step with pods of its own has to wait until this step's pods have ended.
    const waits = steps.slice(index + 1).some(({ args }) => !args?.includes('--only=contract'));
    return { ...step, args: [...(step.args ?? []), '--keep', ...(waits ? [] : ['--no-wait'])] };
  });
}
