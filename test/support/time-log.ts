/**
 * Logs the times of a run of the gate, in the file that TEST_TIMES names. Several processes append to it,
 * among them .ci/run, so each entry is one line of JSON.
 */
import { appendFileSync, readFileSync } from 'node:fs';
import { cpus } from 'node:os';

export interface Time {
  /** A `run` is the whole of .ci/run, a `part` one of its commands, and a `step` one of test/steps.ts. */
  readonly kind: 'run' | 'part' | 'step' | 'file';
  readonly name: string;
  readonly outcome: string;
  readonly seconds: number;
  /** True for a file of which a short form has run. */
  readonly isShort?: boolean;
  /** The CPU time of the whole machine, which includes the cluster and any step that ran meanwhile. */
  readonly cpuSeconds?: number;
}

/** Appends an entry to the log. It does nothing if there is no log. */
export function logTime(log: string | undefined, time: Time): void {
  if (log) appendFileSync(log, `${JSON.stringify(time)}\n`);
}

export const timesIn = (log: string): readonly Time[] =>
  readFileSync(log, 'utf8')
    .split('\n')
    .filter(Boolean)
    .map((line) => JSON.parse(line));

/** Returns the seconds for which all cores together have worked since the machine started. */
export const machineCpuSeconds = (): number =>
  cpus().reduce((sum, { times: { user, nice, sys, irq } }) => sum + user + nice + sys + irq, 0) / 1_000;
