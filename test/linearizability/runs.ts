/** Many rounds, on several clusters one after the other or side by side. */
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { aChecker } from './checker.ts';
import { type Outcome, run } from './run.ts';

export interface RunsOptions {
  readonly rounds: number;
  /** That of the first cluster. The others have the numbers that follow. */
  readonly seed: number;
  /** How many clusters run side by side. */
  readonly atOnce: number;
  readonly onOutcome?: (outcome: Outcome) => void;
  /** Told of each fault, and of what the function reports. */
  readonly log?: (line: string) => void;
  /** See RunOptions. */
  readonly signal: AbortSignal;
}

/** Rounds on one cluster. Few enough that a violation is repeated within minutes. */
const MOST = 20;
export const EVIDENCE = fileURLToPath(new URL('../../.cache/register', import.meta.url));

export async function runs({
  rounds,
  seed,
  atOnce,
  onOutcome,
  log,
  signal,
}: RunsOptions): Promise<Outcome[]> {
  const checker = await aChecker();
  const clusters = Math.max(atOnce, Math.ceil(rounds / MOST));
  const waiting = Array.from({ length: clusters }, (_, index) => ({
    seed: seed + index,
    rounds: Math.floor((rounds + index) / clusters),
  }));
  const outcomes: Outcome[] = [];
  const work = async () => {
    for (let next = waiting.shift(); next && !signal.aborted; next = waiting.shift()) {
      const { seed: own } = next;
      const outcome = await run({
        ...next,
        checker,
        signal,
        evidence: join(EVIDENCE, `seed-${own}`),
        log: (line) => log?.(`seed ${own}  ${line}`),
      });
      outcomes.push(outcome);
      onOutcome?.(outcome);
    }
  };
  await Promise.all(Array.from({ length: atOnce }, work));
  return outcomes;
}
