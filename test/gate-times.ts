/** Copies the times of the last run of .ci/run into the repository, so that a commit shows what has grown. */
import { existsSync, readFileSync } from 'node:fs';
import { cpus } from 'node:os';
import { Misused } from '../src/tools/script-cli-runner.ts';
import { type Duration, recordDurations } from './plan/table.ts';
import { writeJson } from './support/json-file.ts';
import { ROOT } from './support/run-files.ts';
import { type Time, timesIn } from './support/time-log.ts';

const RECORD = 'test/gate-times.json';

/** Returns the duration of each file that has passed. */
export const durationsIn = (times: readonly Time[]): readonly Duration[] =>
  times
    .filter(({ kind, outcome }) => kind === 'file' && outcome === 'passed')
    .map(({ name, isShort = false, seconds }) => ({ file: name, isShort, seconds }));

/** Writes gate-times.json and the seconds in levels.md. Throws Misused unless the log has a whole run. */
export function recordGateTimes(log: string | undefined): void {
  const times = log && existsSync(log) ? timesIn(log) : [];
  const run = times.find(({ kind }) => kind === 'run');
  if (!run) throw new Misused('--record: no run of the gate has ended. Run .ci/run, then .ci/run --record');
  const inWords = ({ outcome, seconds, cpuSeconds }: Time) =>
    `${outcome}, ${seconds} s, ${cpuSeconds} s of CPU`;
  const ofKind = (wanted: Time['kind']) =>
    Object.fromEntries(times.filter(({ kind }) => kind === wanted).map((time) => [time.name, inWords(time)]));
  const [level = '', commit] = run.name.split(' ');
  const machine = `${cpus().length} cores, ${cpus()[0]?.model}`;
  writeJson(RECORD, {
    ...JSON.parse(readFileSync(`${ROOT}/${RECORD}`, 'utf8')),
    [level]: { commit, machine, total: inWords(run), parts: ofKind('part'), steps: ofKind('step') },
  });
  recordDurations(durationsIn(times));
}
