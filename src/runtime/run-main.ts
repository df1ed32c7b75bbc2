/**
 * Runs a program's main function. An error that the user can fix is printed as one sentence, and an
 * unexpected error with its stack.
 */

import { Permanent, Retryable } from '../errors.ts';
import { InvalidConfig } from './config.ts';

/**
 * Runs `main`. If it fails, the process exits with code 2 for invalid usage or configuration, and otherwise
 * 1.
 */
export function run(main: () => Promise<void>): void {
  main().catch((error: unknown) => {
    const known = error instanceof InvalidConfig || error instanceof Permanent || error instanceof Retryable;
    console.error(known ? error.message : error);
    process.exit(error instanceof InvalidConfig ? 2 : 1);
  });
}
