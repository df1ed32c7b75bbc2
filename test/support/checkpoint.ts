/** What a suite has passed in earlier sittings of `npm run test:all -- --resume`: files, plans or mutants, one a line. */
import { appendFileSync, existsSync, readFileSync } from 'node:fs';

export const passedIn = (file: string): readonly string[] =>
  // what follows the last line break was cut short
  existsSync(file) ? readFileSync(file, 'utf8').split('\n').slice(0, -1) : [];

export interface Checkpoint {
  readonly passed: ReadonlySet<string>;
  add(name: string): void;
}

/** Outside test:all it is empty, and records nothing. */
export function takeCheckpoint(): Checkpoint {
  const file = process.env.TEST_CHECKPOINT;
  // a suite that a test starts must run whole
  delete process.env.TEST_CHECKPOINT;
  const passed = new Set(file ? passedIn(file) : []);
  if (passed.size > 0) console.log(`Resuming after ${passed.size} that have passed`);
  return {
    passed,
    add(name) {
      if (file) appendFileSync(file, `${name}\n`);
    },
  };
}
