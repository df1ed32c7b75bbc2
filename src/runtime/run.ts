/** Runs an entry point. An error that the user can mend is printed as one sentence; a bug of ours is printed with its stack. */

import { Permanent, Retryable } from '../errors.ts';
import { InvalidConfig } from './config.ts';

/** Exit code 2: wrong usage; 1: anything else that failed. */
export function run(main: () => Promise<void>): void {
  main().catch((error: unknown) => {
    const known = error instanceof InvalidConfig || error instanceof Permanent || error instanceof Retryable;
    console.error(known ? error.message : error);
    process.exit(error instanceof InvalidConfig ? 2 : 1);
  });
}
