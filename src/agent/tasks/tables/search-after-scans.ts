/** Runs a background query again whenever the agent has rescanned the table definitions after DDL. */
import { Background } from '../background-runner.ts';
import type { Context, Task } from '../task-types.ts';
import type { TableFindings } from './scan-findings.ts';

export interface Search<Found> {
  /** True if a server of this MySQL version needs the search. */
  appliesTo(version: string): boolean;
  find(signal: AbortSignal): Promise<Found>;
  report(found: Found): void;
}

export function searchingAfterScans<Found>(
  { repeat }: Context,
  findings: TableFindings,
  { appliesTo, find, report }: Search<Found>,
): Task {
  const search = new Background<Found>();
  /** The number of table scans when the last search began. */
  let searchedScans = 0;
  let retryAt = -Infinity;

  return ({ state, version, now }) => {
    if (state !== 'ONLINE' || !appliesTo(version) || search.isRunning) return;
    const result = search.take();
    if (result?.ok) report(result.value);
    else if (result) {
      searchedScans = 0;
      retryAt = now + repeat;
      throw result.error;
    }
    if (findings.scans === searchedScans || now < retryAt) return;
    searchedScans = findings.scans;
    search.start(find);
  };
}
