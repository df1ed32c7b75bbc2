/** Copies the times of the gate's last run into the repository, so that a commit shows what has grown. */
import { existsSync, writeFileSync } from 'node:fs';
import { cpus } from 'node:os';
import { Misused } from '../src/tools/script-cli-runner.ts';
import { recordDurations } from './durations.ts';
import { filesOf, SUITES } from './suites.ts';
import { type Time, timesIn } from './support/time-log.ts';

/**
 * Returns the seconds of each file that has passed, except those of `npm test`. A file that runs again on the
 * cluster keeps its first time, because the recorded times order the suites without a cluster.
 */
export function durationsIn(times: readonly Time[]): Record<string, number> {
  const slow = new Set(Object.keys(SUITES).flatMap((suite) => (suite === 'unit' ? [] : filesOf(suite))));
  const files = times.filter(
    ({ kind, name, outcome }) =>
      kind === 'file' && outcome === 'passed' && (slow.has(name) || name.startsWith('test/e2e/')),
  );
  return Object.fromEntries(files.toReversed().map(({ name, seconds }) => [name, seconds]));
}

/** Writes gate-times.json and durations.json from this log. Throws Misused unless it has a whole run. */
export function recordGateTimes(log: string | undefined): void {
  const times = log && existsSync(log) ? timesIn(log) : [];
  const ofKind = (wanted: Time['kind']) =>
    times.filter(({ kind }) => kind === wanted).map(({ kind: _, ...time }) => time);
  const [run] = ofKind('run');
  if (!run) throw new Misused('--record: no run of the gate has ended. Run .ci/run, then .ci/run --record');
  const { name: commit, ...total } = run;
  const machine = `${cpus().length} cores, ${cpus()[0]?.model}`;
  const recorded = { commit, machine, ...total, parts: ofKind('part'), steps: ofKind('step') };
  writeFileSync(new URL('gate-times.json', import.meta.url), `${JSON.stringify(recorded, null, 2)}\n`);
  recordDurations(durationsIn(times));
}
