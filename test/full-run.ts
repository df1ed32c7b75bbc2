/** Keeps the result of the last full run in test/full-run.json. The gate tests what has changed since. */
import { readFileSync } from 'node:fs';
import { isAncestor } from './plan/git.ts';
import type { Result, Results } from './results.ts';
import { nameOf, type Step } from './steps.ts';
import { writeJson } from './support/json-file.ts';
import { RELEASED } from './support/release.ts';
import { ROOT } from './support/run-files.ts';

export const RECORD = 'test/full-run.json';

export interface FullRuns {
  /** The latest commit on which every step has passed. */
  readonly passedAt: string | null;
  readonly last: {
    readonly commit: string;
    readonly outcome: Result['outcome'];
    readonly minutes: number;
    readonly notPassed: readonly string[];
  } | null;
}

const read = (): FullRuns => JSON.parse(readFileSync(`${ROOT}/${RECORD}`, 'utf8'));

/**
 * Returns the commit since which the gate counts changes: that of the last full run that has passed. Without
 * one in this commit's history, as after a rebase, it is the last release.
 */
export function baseOfGate(): string {
  const { passedAt } = read();
  return passedAt && isAncestor(ROOT, passedAt) ? passedAt : RELEASED;
}

/** Adds a run to the record. A step counts as passed only if all of it has run at this commit, unmodified. */
export function withRun({ passedAt }: FullRuns, steps: readonly Step[], results: Results): FullRuns {
  const { commit } = results;
  const hasPassed = (result: Result | undefined) =>
    result?.outcome === 'passed' && result.commits.join() === commit && !commit.endsWith('-dirty');
  const notPassed = steps.filter((step) => !hasPassed(results.of(step)));
  const hasFailed = notPassed.some((step) => results.of(step)?.outcome === 'failed');
  const open = hasFailed ? 'failed' : 'unfinished';
  const seconds = steps.reduce((sum, step) => sum + (results.of(step)?.seconds ?? 0), 0);
  return {
    passedAt: notPassed.length === 0 ? commit : passedAt,
    last: {
      commit,
      outcome: notPassed.length === 0 ? 'passed' : open,
      minutes: Math.round(seconds / 60),
      notPassed: notPassed.map((step) => nameOf(step, 'abridged')),
    },
  };
}

export function recordFullRun(steps: readonly Step[], results: Results): void {
  const runs = withRun(read(), steps, results);
  writeJson(RECORD, runs);
  console.log(`${RECORD} now records ${runs.last?.commit} as ${runs.last?.outcome}`);
}
