/**
 * Builds the `skip` reasons of tests. The runner fails for every skipped test unless its reason comes from
 * `notApplicable`, so that no test is left out in silence.
 */
import { spawnSync } from 'node:child_process';

const MISSING = 'missing: ';
const NOT_APPLICABLE = 'not applicable: ';

export const missing = (what: string): string => `${MISSING}${what}`;

/** Returns the reason to skip a test that no tool would let run here, as on a MySQL that lacks a feature. */
export const notApplicable = (why: string): string => `${NOT_APPLICABLE}${why}`;

/** Returns what a skipped test needs in order to run, or undefined if the test does not apply. */
export function neededBy(test: string, skip: string | true): string | undefined {
  if (skip === true) return `whatever "${test}" needs`;
  return skip.startsWith(NOT_APPLICABLE) ? undefined : skip.replace(MISSING, '');
}

/** Returns the reason to skip a test if the program does not run with these arguments, or else false. */
export const requires = (program: string, ...args: readonly string[]): string | false =>
  spawnSync(program, args, { stdio: 'ignore' }).status !== 0 && missing(program);

export const requiresKubectl = (): string | false => requires('kubectl', 'version', '--client');
