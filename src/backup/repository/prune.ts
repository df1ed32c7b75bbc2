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
  /** The time of the oldest backup that is there now, apart from those of other data. Undefined when nobody can tell. */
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
    doomed.push(...expired(old, start).map(({ run }) => run));
  }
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
  const oldest = backups.find((run) => !removed.has(run) && !foreign.has(run));
  if (oldest) {
    const start = new Date(oldest.started.getTime() - OVERLAP);
    await attempt('the old log cannot be deleted', () => log.prune(start, signal, [...foreign.values()]));
  }
  return { first: oldest && (await manifestOf(oldest))?.time, warnings };
}
