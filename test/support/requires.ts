/** Values for `skip` of tests that need more than Node. The runner knows them by their prefix, and lists them or fails. */
import { spawnSync } from 'node:child_process';

export const MISSING = 'missing: ';

export const missing = (what: string): string => `${MISSING}${what}`;

/** False when the program runs with these arguments. */
export const requires = (program: string, ...args: readonly string[]): string | false =>
  spawnSync(program, args, { stdio: 'ignore' }).status !== 0 && missing(program);

export const requiresKubectl = (): string | false => requires('kubectl', 'version', '--client');
