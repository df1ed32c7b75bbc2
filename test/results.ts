/** Stores the result of each step of `npm run test:all` on disk, so that a later run can resume. */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { nameOf, type Step } from './steps.ts';
import { passedIn } from './support/checkpoint.ts';

export interface Result {
  readonly outcome: 'passed' | 'failed' | 'unfinished';
  /** The step's total duration over all of its runs that have ended. */
  readonly seconds: number;
  /** The commits at which the step has run. */
  readonly commits: readonly string[];
  /** The missing tools that caused tests to be skipped. */
  readonly missing: readonly string[];
  /** The tests that failed in the step's last run. */
  readonly failed?: readonly string[];
}

export class Results {
  readonly #folder: string;
  readonly commit: string;

  constructor(folder: string, commit: string) {
    mkdirSync(folder, { recursive: true });
    [this.#folder, this.commit] = [folder, commit];
  }

  /** Returns the path of the step's checkpoint file, which the step gets as TEST_CHECKPOINT. */
  checkpointOf(step: Step): string {
    return join(this.#folder, createHash('sha256').update(nameOf(step)).digest('hex').slice(0, 16));
  }

  of(step: Step): Result | undefined {
    const file = this.#fileOf(step);
    return existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : undefined;
  }

  record(step: Step, { outcome, seconds, missing, failed = [] }: Omit<Result, 'commits'>): void {
    const earlier = this.of(step);
    const commits = [...new Set([...(earlier?.commits ?? []), this.commit])];
    const result: Result = { outcome, seconds: seconds + (earlier?.seconds ?? 0), commits, missing, failed };
    const file = this.#fileOf(step);
    writeFileSync(`${file}.new`, JSON.stringify(result));
    renameSync(`${file}.new`, file);
  }

  forget(step: Step): void {
    for (const file of [this.checkpointOf(step), this.#fileOf(step)]) rmSync(file, { force: true });
  }

  /** Returns the step's line in the summary, followed by a line for each failed test. */
  lineOf(step: Step): string {
    const { outcome = 'not run', seconds, commits = [], missing = step.missing ?? [] } = this.of(step) ?? {};
    const parts = outcome === 'passed' ? 0 : passedIn(this.checkpointOf(step)).length;
    const notes = [
      parts > 0 && `${parts} of its parts passed`,
      missing.length > 0 && `needs ${missing.join(', ')}`,
      commits.some((commit) => commit !== this.commit) && `ran at ${commits.join(', ')}`,
    ].filter(Boolean);
    const time = seconds ? `${seconds.toFixed()} s` : '';
    const line = [`${outcome.padEnd(10)} ${time.padStart(7)}  ${nameOf(step)}`, ...notes].join('; ');
    return [line, ...(this.of(step)?.failed ?? [])].join('\n    ✖ ');
  }

  #fileOf(step: Step): string {
    return `${this.checkpointOf(step)}.json`;
  }
}
