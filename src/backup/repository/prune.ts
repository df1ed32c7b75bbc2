/** Deletes what need not be kept: backups that the policy gives up, the log of the time before them, and what killed runs have left. */

import { descendsFrom, timelineOf } from '../../mysql/group/timeline.ts';
import { parseGtidSet } from '../../mysql/gtid.ts';
import { messageOf } from '../../util/message-of.ts';
import type { Catalogue, Run } from './catalogue.ts';
import type { LogCatalogue } from './log-catalogue.ts';
import type { Manifest } from './manifest.ts';
import { expired, windowStart } from './retention.ts';

/** Milliseconds without a new object, after which a run without a manifest is dead. A living one writes an object every few minutes. */
const DEAD_AFTER = 24 * 3_600_000;
/** Milliseconds before the start of a backup from which the log stays. A member that alters a large table is behind by hours, and may be copied then. */
export const OVERLAP = 24 * 3_600_000;

export interface Pruned {
  /** The time of the oldest backup that is there now, apart from those that outlive the policy. Undefined when nobody can tell. */
  readonly first: string | undefined;
  /** What somebody should know, in sentences without a full stop. */
  readonly warnings: readonly string[];
}

export interface Retention {
  /** The policy. Undefined: all backups stay. */
  readonly keep: string | undefined;
  /** The GTID set of the data that it is for. */
  readonly executed: string;
}

/** Never throws: what fails is a warning, as the backups themselves are well. */
export async function prune(
  catalogue: Catalogue,
  log: LogCatalogue,
  { keep, executed }: Retention,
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
  const manifests = new Map<Run, Manifest | undefined>();
  const manifestOf = async (run: Run): Promise<Manifest | undefined> => {
    if (!manifests.has(run))
      manifests.set(run, await attempt('an old backup stays', () => catalogue.manifestOf(run, signal)));
    return manifests.get(run);
  };
  /** Old backups of other data, with their timelines. They may be all that is left of an earlier Mysql. */
  const foreign = new Map<Run, string>();
  let lastWhole: Run | undefined;

  const doomed = runs.filter(({ complete, touched }) => !complete && +now - +touched > DEAD_AFTER);
  if (keep !== undefined) {
    const start = windowStart(keep, now);
    const old: { readonly run: Run; readonly time: Date }[] = [];
    // a backup's time comes after its start, so the manifests of the others need not be read
    for (const run of backups.filter(({ started }) => started <= start)) {
      const manifest = await manifestOf(run);
      if (!manifest) continue;
      await attempt('an old backup stays', async () => {
        const timeline = timelineOf(parseGtidSet(manifest.gtidExecuted));
        if (descendsFrom(parseGtidSet(executed), timeline)) old.push({ run, time: new Date(manifest.time) });
        else foreign.set(run, timeline);
      });
    }
    const due = expired(old, start).map(({ run }) => run);
    const staying = backups.filter((run) => !due.includes(run) && !foreign.has(run));
    lastWhole = await lastWithAllTables(due, staying, manifestOf);
    doomed.push(...due.filter((run) => run !== lastWhole));
  }
  if (lastWhole) warnings.push(`backup ${lastWhole.name} does not expire until a later one has all tables`);
  const lastForeign = [...foreign.keys()].at(-1);
  if (lastForeign)
    warnings.push(
      `backups of an earlier Mysql's data do not expire (${foreign.size}, the last is ${lastForeign.name}): delete them from the bucket once nobody needs them`,
    );
  // no warning: to see these parts is a right of its own, which many policies leave out, and the bucket's own rules may remove them, too
  await catalogue.sweep(new Date(+now - DEAD_AFTER), signal).catch(() => undefined);
  const removed = new Set<Run>();
  await attempt('old backups cannot be deleted', async () => {
    for (const run of doomed) {
      await catalogue.remove(run.name, signal);
      removed.add(run);
    }
  });
  const oldest = backups.find((run) => !removed.has(run) && !foreign.has(run) && run !== lastWhole);
  if (oldest) {
    const start = new Date(oldest.started.getTime() - OVERLAP);
    await attempt('the old log cannot be deleted', () => log.prune(start, signal, [...foreign.values()]));
  }
  return { first: oldest && (await manifestOf(oldest))?.time, warnings };
}

/**
 * A table may have left InnoDB since, and then no later backup has its rows. Only one backup stays for that,
 * without its log, or a tenant's table would fill the bucket.
 */
async function lastWithAllTables(
  due: readonly Run[],
  staying: readonly Run[],
  manifestOf: (run: Run) => Promise<Manifest | undefined>,
): Promise<Run | undefined> {
  if (due.length === 0) return undefined;
  for (const run of [...staying, ...due.toReversed()]) {
    const manifest = await manifestOf(run);
    if (manifest && !manifest.tablesLeftOut) return due.includes(run) ? run : undefined;
  }
  return undefined;
}
