/** The recorded duration of each slow test file. It orders a run, and gives `test:changed` its estimate. */
import { writeFileSync } from 'node:fs';
import recorded from './durations.json' with { type: 'json' };

/** The seconds that each test file takes, measured on two cores while other files of its suite ran. */
export const DURATIONS: Readonly<Record<string, number>> = recorded;
/** A file without a recorded time counts as fairly long, because it does no harm to start a file early. */
const DEFAULT_SECONDS = 60;
const SHORT_SECONDS = 45;

export const secondsOf = (file: string): number => DURATIONS[file] ?? DEFAULT_SECONDS;

/** Returns whether a file is known to end soon. */
export const isShort = (file: string): boolean => file in DURATIONS && secondsOf(file) <= SHORT_SECONDS;

/** Sorts files so that no long one starts last and leaves the other processes idle. */
export const longestFirst = (files: readonly string[]): readonly string[] =>
  files.toSorted((a, b) => secondsOf(b) - secondsOf(a));

/** Writes these durations into durations.json, and keeps those of other files. */
export function recordDurations(measured: Readonly<Record<string, number>>): void {
  const all = { ...DURATIONS, ...measured };
  const text = JSON.stringify(all, Object.keys(all).sort(), 2);
  writeFileSync(new URL('durations.json', import.meta.url), `${text}\n`);
}
