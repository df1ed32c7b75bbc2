/** What is wanted of the bucket: a backup, and the log that leads on from it. */

import { microTimestamp } from '../../api/timestamp.ts';
import { Permanent } from '../../errors.ts';
import { timelineOf } from '../../mysql/group/timeline.ts';
import { contains, type GtidSet, parseGtidSet, union } from '../../mysql/gtid.ts';
import type { Job } from '../job/job.ts';
import { Catalogue, type Run } from '../repository/catalogue.ts';
import type { Segment } from '../repository/index-file.ts';
import type { Manifest } from '../repository/manifest.ts';
import type { Chain } from './chain.ts';
import { type Cutoff, EVERYTHING, isAmong, type Selection } from './cutoff.ts';
import { Log } from './log.ts';
import {
  inFuture,
  noBackups,
  noSuchBackup,
  noSuchTransaction,
  tooEarly,
  tooLate,
  unreachable,
} from './refusals.ts';
import { Unusable, type Unusables } from './unusable.ts';

export interface RestorePlan {
  readonly backup: Manifest;
  /** Of the log, in the order in which they are replayed. */
  readonly segments: readonly Segment[];
  readonly cutoff: Cutoff;
  /** No other transactions are replayed. */
  readonly only?: GtidSet;
  /** The log ends before spec.restore.targetTime. */
  readonly isShort: boolean;
  /** The next backup, if it records other settings for a replay. When they changed, the bucket does not tell. */
  readonly changedBefore?: string;
}

/** Milliseconds that a run may take: the deadline of its Job. */
const LONGEST_RUN = 24 * 3_600_000;
/** Microseconds by which the clock of whoever asks may be ahead. */
const SLACK = 60_000_000;

/** What there is to choose from. */
interface Bucket {
  readonly place: string;
  /** The backups, in the order of their start. */
  readonly runs: readonly [Run, ...Run[]];
  readonly read: (run: Run) => Promise<Manifest>;
  readonly log: Log;
  readonly unusable: Unusables;
}

/**
 * Reads only lists, manifests and indexes. `asked`: when spec.restore.targetTime was first asked for. `unusable`: what earlier choices have led to.
 * Throws Unusable when another choice may do better, and Permanent or StoreError when none can.
 */
export async function planRestore(
  job: Pick<Job, 'settings' | 'store' | 'signal'>,
  asked: Date,
  unusable: Unusables = new Map(),
): Promise<RestorePlan> {
  const { settings } = job;
  const { targetTime: until = EVERYTHING.until, beforeGtid } = settings;
  if (until < EVERYTHING.until && until > asked.getTime() * 1_000 + SLACK) throw inFuture(until, asked);
  const bucket = await bucketOf(job, unusable);
  if (settings.backup !== undefined) return namedBackup(settings.backup, bucket);
  return settings.verify
    ? forVerification(bucket)
    : upTo(beforeGtid ? { before: beforeGtid } : { until }, bucket);
}

export interface Unreached {
  readonly why: string;
  /** The archive may only be behind. */
  readonly mayCome: boolean;
}

/** The newest backup that has no other transactions than these, and the log that brings the rest. */
export async function planExactly(
  job: Pick<Job, 'settings' | 'store' | 'signal'>,
  only: GtidSet,
  unusable: Unusables = new Map(),
): Promise<RestorePlan | Unreached> {
  const bucket = await bucketOf(job, unusable);
  const backup = await newestWithin(only, bucket);
  if (!backup) return { why: 'no backup of this timeline is older than the checksums', mayCome: false };
  const chain = await bucket.log.follow(backup, EVERYTHING);
  const segments: Segment[] = [];
  let have = parseGtidSet(backup.gtidExecuted);
  for (const segment of chain.segments) {
    if (contains(have, only)) break;
    segments.push(segment);
    have = union(have, parseGtidSet(segment.added));
  }
  if (contains(have, only)) return { backup, segments, cutoff: EVERYTHING, only, isShort: false };
  return chain.end.is === 'gap'
    ? { why: chain.end.why, mayCome: false }
    : { why: 'the binlog archive lacks transactions that the checksums include', mayCome: true };
}

async function newestWithin(wanted: GtidSet, { runs, read }: Bucket): Promise<Manifest | undefined> {
  for (const run of runs.toReversed()) {
    const backup = await read(run);
    const held = parseGtidSet(backup.gtidExecuted);
    // a restored Mysql has all GTIDs of the backup that it came from, but no log leads from there to its own writes
    if (timelineOf(held) === timelineOf(wanted) && contains(wanted, held)) return backup;
  }
  return undefined;
}

async function bucketOf(
  job: Pick<Job, 'settings' | 'store' | 'signal'>,
  unusable: Unusables,
): Promise<Bucket> {
  const { settings, store, signal } = job;
  const catalogue = new Catalogue(store, settings.cluster);
  const [first, ...others] = (await catalogue.runs(signal)).filter(({ complete }) => complete);
  if (!first) throw noBackups(settings, await catalogue.neighbours(signal));
  const read = async (run: Run): Promise<Manifest> => {
    const refused = unusable.get(run.name);
    if (refused) throw refused;
    try {
      return await catalogue.manifestOf(run, signal);
    } catch (error) {
      throw error instanceof Permanent ? new Unusable(run.name, error.message, error) : error;
    }
  };
  return { place: settings.place, runs: [first, ...others], read, log: new Log(job, unusable), unusable };
}

async function namedBackup(name: string, { place, runs, read }: Bucket): Promise<RestorePlan> {
  const run = runs.find((one) => one.name === name);
  if (!run) throw noSuchBackup(name, place, runs.slice(-3));
  return { backup: await read(run), segments: [], cutoff: EVERYTHING, isShort: false };
}

/** The newest backup, and the log as far as it goes. That the archive has begun anew since is told elsewhere, until there is another backup. */
async function forVerification({ runs, read, log }: Bucket): Promise<RestorePlan> {
  const backup = await read(runs.at(-1) ?? runs[0]);
  const { segments, end } = await log.follow(backup, EVERYTHING);
  if (end.is === 'gap' && !end.isKnown) throw new Permanent(`${end.why}. Make a new backup`);
  return { backup, segments, cutoff: EVERYTHING, isShort: false };
}

async function upTo(cutoff: Cutoff, { place, runs, read, log, unusable }: Bucket): Promise<RestorePlan> {
  const usable = runs.filter(({ name }) => !unusable.has(name));
  const backup = await newestBefore(cutoff, usable, read);
  const passedOver = runs.findLast(({ name }) => unusable.has(name) && name > (backup?.name ?? ''));
  const refused = unusable.get(passedOver?.name ?? '');
  if (!backup)
    throw refused ?? tooEarly(cutoff, place, await read(runs[0]), await read(runs.at(-1) ?? runs[0]));
  const chain = await log.follow(backup, cutoff);
  const { segments, reached = 0, end } = chain;
  if (end.is === 'late') throw tooLate(cutoff, backup);
  const next = usable[usable.findIndex(({ name }) => name === backup.name) + 1];
  const why = end.is === 'gap' ? end.why : end.is === 'last' && next && whyShort(chain, await read(next));
  // in place of a backup that is unusable, an older one does as well, but only when the log leads on from it and past the other one
  const isShorter = end.is !== 'cut' && passedOver && reached < passedOver.started.getTime() * 1_000;
  if (refused && (why || isShorter)) throw refused;
  if (why) throw unreachable(cutoff, backup, chain, why, next && (await orNothing(read(next))));
  if ('before' in cutoff && end.is === 'last') throw noSuchTransaction(cutoff.before, backup, chain);
  const later = next && backup.settings && segments.length > 0 ? await orNothing(read(next)) : undefined;
  return {
    ...(later && hasOtherSettings(backup, later) && { changedBefore: later.name }),
    backup,
    segments,
    cutoff,
    isShort: 'until' in cutoff && cutoff.until < EVERYTHING.until && end.is === 'last',
  };
}

const hasOtherSettings = (backup: Manifest, later: Manifest): boolean =>
  later.settings !== undefined &&
  later.settings.digest !== backup.settings?.digest &&
  timelineOf(parseGtidSet(later.gtidExecuted)) === timelineOf(parseGtidSet(backup.gtidExecuted));

/** Undefined: it is damaged. */
async function orNothing(manifest: Promise<Manifest>): Promise<Manifest | undefined> {
  try {
    return await manifest;
  } catch (error) {
    if (error instanceof Unusable) return undefined;
    throw error;
  }
}

/** The log ends, and the next backup of the same data has more: nobody knows what was committed in between, and when. */
function whyShort({ have, reached }: Chain, next: Manifest): string | undefined {
  const later = parseGtidSet(next.gtidExecuted);
  if (timelineOf(later) !== timelineOf(have) || contains(have, later)) return undefined;
  return reached === undefined
    ? 'there is no log of that time'
    : `the log ends at ${microTimestamp(reached)}`;
}

/** The newest backup that holds nothing later. Reads few manifests. `runs` are in the order of their start. */
export async function newestBefore<
  R extends Pick<Run, 'started'>,
  M extends Pick<Manifest, 'time' | 'gtidExecuted'>,
>(cutoff: Cutoff, runs: readonly R[], read: (run: R) => Promise<M>): Promise<M | undefined> {
  const until = 'until' in cutoff ? cutoff.until / 1_000 : Number.POSITIVE_INFINITY;
  let best: M | undefined;
  for (const run of runs.toReversed()) {
    if (run.started.getTime() > until) continue;
    // a run that began earlier may have ended later, but only by so much
    if (best && run.started.getTime() + LONGEST_RUN < Date.parse(best.time)) break;
    const manifest = await read(run);
    const time = Date.parse(manifest.time);
    const isEarly =
      'until' in cutoff ? time <= until : !isAmong(cutoff.before, parseGtidSet(manifest.gtidExecuted));
    if (isEarly && (!best || time > Date.parse(best.time))) best = manifest;
  }
  return best;
}

/** Which data there are after a restore, when the log had this selection. */
export function inWords(
  { backup, isShort, changedBefore }: Pick<RestorePlan, 'backup' | 'isShort' | 'changedBefore'>,
  { last, isOver, isDoubtful }: Selection,
): string {
  const log = last === undefined ? '' : `, and the binary log up to the commit of ${microTimestamp(last)}`;
  const short = isShort && !isOver ? ' The bucket has nothing later.' : '';
  const doubt = isDoubtful
    ? ' Later transactions in the binary log have earlier timestamps: spec.restore.beforeGtid can reach them.'
    : '';
  const settings = changedBefore
    ? ` The time zone or another setting changed before backup ${changedBefore}: DDL after that change may have given other values here.`
    : '';
  return `Restored backup ${backup.name}, of ${backup.time}${log}.${short}${doubt}${settings}`;
}
