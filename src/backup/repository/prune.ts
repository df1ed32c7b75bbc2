/** Deletes what need not be kept: backups that the policy gives up, the log of the time before them, and what killed runs have left. */

import { messageOf } from '../../util/message-of.ts';
import type { Catalogue, Run } from './catalogue.ts';
import type { LogCatalogue } from './log-catalogue.ts';
import { expired, windowStart } from './retention.ts';

/** Milliseconds without a new object, after which a run without a manifest is dead. A living one writes an object every few minutes. */
const DEAD_AFTER = 24 * 3_600_000;
/** Milliseconds before the start of a backup from which the log stays. A member that alters a large table is behind by hours, and may be copied then. */
export const OVERLAP = 24 * 3_600_000;

export interface Pruned {
  /** The time of the oldest backup that is there now. Undefined when nobody can tell. */
  readonly first: string | undefined;
  /** What somebody should know, in sentences without a full stop. */
  readonly warnings: readonly string[];
}

/** `keep`: the policy; undefined: all backups stay. Never throws: what fails is a warning, as the backups themselves are well. */
export async function prune(
  catalogue: Catalogue,
  log: LogCatalogue,
  keep: string | undefined,
  now: Date,
  signal: AbortSignal,
): Promise<Pruned> {
  const warnings: string[] = [];
  const attempt = async <T>(trouble: string, work: () => Promise<T>): Promise<T | undefined> => {
    try {
      return await work();
    } catch (error) {
      warnings.push(`${trouble}: ${messageOf(error)}`);
      return undefined;
    }
  };
  const runs = (await attempt('old backups cannot be listed', () => catalogue.runs(signal))) ?? [];
  const backups = runs.filter(({ complete }) => complete);
  const times = new Map<Run, string | undefined>();
  const timeOf = async (run: Run): Promise<string | undefined> => {
    if (!times.has(run)) {
      const manifest = await attempt('an old backup stays', () => catalogue.manifestOf(run, signal));
      times.set(run, manifest?.time);
    }
    return times.get(run);
  };

  const doomed = runs.filter(({ complete, touched }) => !complete && +now - +touched > DEAD_AFTER);
  if (keep !== undefined) {
    const start = windowStart(keep, now);
    const old: { readonly run: Run; readonly time: Date }[] = [];
    // a backup's time comes after its start, so the manifests of the others need not be read
    for (const run of backups.filter(({ started }) => started <= start)) {
      const time = await timeOf(run);
      if (time) old.push({ run, time: new Date(time) });
    }
    doomed.push(...expired(old, start).map(({ run }) => run));
  }
  // no warning: to see these parts is a right of its own, which many policies leave out, and the bucket's own rules may remove them, too
  await catalogue.sweep(new Date(+now - DEAD_AFTER), signal).catch(() => undefined);
  const removed = new Set<Run>();
  await attempt('old backups cannot be deleted', async () => {
    for (const run of doomed) {
      await catalogue.remove(run.name, signal);
      removed.add(run);
    }
  });
  const oldest = backups.find((run) => !removed.has(run));
  if (oldest) {
    const start = new Date(oldest.started.getTime() - OVERLAP);
    await attempt('the old log cannot be deleted', () => log.prune(start, signal));
  }
  return { first: oldest && (await timeOf(oldest)), warnings };
}
