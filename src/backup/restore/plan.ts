/** Plans a restore: chooses a backup and the binlog segments to replay after it. */

import { microTimestamp } from '../../api/timestamp.ts';
import { Permanent } from '../../errors.ts';
import { timelineOf } from '../../mysql/group/timeline-marker-gtids.ts';
import { contains, type GtidSet, parseGtidSet, union } from '../../mysql/gtid.ts';
import type { BackupJobContext } from '../job/context-and-shared-paths.ts';
import { type BackupRun, Catalogue } from '../repository/backup-catalogue.ts';
import type { Segment } from '../repository/index-of-one-segment.ts';
import type { Manifest } from '../repository/manifest.ts';
import { ArchiveReader } from './binlog-archive-reader.ts';
import { type Cutoff, EVERYTHING, isGtidInSet, type Selection } from './cutoff.ts';
import {
  inFuture,
  logEndsBeforeCutoff,
  noBackups,
  noSuchBackup,
  noSuchTransaction,
  reusedGtid,
  tooEarly,
  tooLate,
} from './recovery-target-errors.ts';
import type { Chain } from './segment-chain.ts';
import { Unusable, type Unusables } from './unusable-error.ts';

export interface RestorePlan {
  readonly backup: Manifest;
  /** The binlog segments in replay order. */
  readonly segments: readonly Segment[];
  readonly cutoff: Cutoff;
  /** If set, only transactions in this GTID set are replayed. */
  readonly only?: GtidSet;
  /** True if the archive ends before spec.restore.targetTime. */
  readonly isShort: boolean;
  /**
   * The name of the next backup, if it recorded different values for the settings that affect a binlog
   * replay, such as the time zone. The restore then warns, because the change may have happened within the
   * replayed log.
   */
  readonly changedBefore?: string;
  /**
   * When the archive began anew, if that was after the transaction spec.restore.beforeGtid. The restore then
   * warns, because a transaction in the gap may have reused the GTID.
   */
  readonly laterGapAt?: string;
}

/** How far a target time may be in the future, in microseconds, because the user's clock may be ahead. */
const CLOCK_TOLERANCE_MICROS = 60_000_000;
/**
 * How far back a restore looks for a backup that started earlier than another one and ended later, in
 * milliseconds. If it misses one, it only replays more of the log.
 */
const MAX_OVERLAP_MS = 24 * 3_600_000;

/** The backups and the binlog archive from which a plan is chosen. */
interface Bucket {
  readonly place: string;
  /** The complete backups, sorted by start time. */
  readonly runs: readonly [BackupRun, ...BackupRun[]];
  readonly read: (run: BackupRun) => Promise<Manifest>;
  readonly log: ArchiveReader;
  readonly unusable: Unusables;
}

/**
 * Chooses the backup and segments for the Job's target, from listings, manifests and indexes alone.
 * `requestedAt` is when the restore to spec.restore.targetTime was first attempted. `unusable` names the
 * backups and segments that failed in earlier plans. Throws Unusable if another plan may succeed, and
 * Permanent or StoreError if none can.
 */
export async function planRestore(
  job: Pick<BackupJobContext, 'settings' | 'store' | 'signal'>,
  requestedAt: Date,
  unusable: Unusables = new Map(),
): Promise<RestorePlan> {
  const { settings } = job;
  const { targetTime: until = EVERYTHING.until, beforeGtid } = settings;
  if (until < EVERYTHING.until && until > requestedAt.getTime() * 1_000 + CLOCK_TOLERANCE_MICROS)
    throw inFuture(until, requestedAt);
  const bucket = await bucketOf(job, unusable);
  if (settings.backup !== undefined) return namedBackup(settings.backup, bucket);
  return settings.verify
    ? forVerification(bucket)
    : upTo(beforeGtid ? { before: beforeGtid } : { until }, bucket);
}

export interface UnreachedGtidSet {
  readonly why: string;
  /** True if waiting may help, because the archive may merely be behind. */
  readonly mayCome: boolean;
}

/**
 * Plans a restore to exactly the GTID set `only`: the newest backup within that set, and the segments that
 * supply the rest.
 */
export async function planRestoreToGtidSet(
  job: Pick<BackupJobContext, 'settings' | 'store' | 'signal'>,
  only: GtidSet,
  unusable: Unusables = new Map(),
): Promise<RestorePlan | UnreachedGtidSet> {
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
    // The timeline must match too. A restored Mysql has all GTIDs of the backup that it came from, but no
    // archived log connects that backup to its own writes.
    if (timelineOf(held) === timelineOf(wanted) && contains(wanted, held)) return backup;
  }
  return undefined;
}

async function bucketOf(
  job: Pick<BackupJobContext, 'settings' | 'store' | 'signal'>,
  unusable: Unusables,
): Promise<Bucket> {
  const { settings, store, signal } = job;
  const catalogue = new Catalogue(store, settings.cluster);
  const [first, ...others] = (await catalogue.runs(signal)).filter(({ complete }) => complete);
  if (!first) throw noBackups(settings, await catalogue.neighbours(signal));
  const read = async (run: BackupRun): Promise<Manifest> => {
    const refused = unusable.get(run.name);
    if (refused) throw refused;
    try {
      return await catalogue.manifestOf(run, signal);
    } catch (error) {
      throw error instanceof Permanent ? new Unusable(run.name, error.message, error) : error;
    }
  };
  return {
    place: settings.place,
    runs: [first, ...others],
    read,
    log: new ArchiveReader(job, unusable),
    unusable,
  };
}

async function namedBackup(name: string, { place, runs, read }: Bucket): Promise<RestorePlan> {
  const run = runs.find((one) => one.name === name);
  if (!run) throw noSuchBackup(name, place, runs.slice(-3));
  return { backup: await read(run), segments: [], cutoff: EVERYTHING, isShort: false };
}

/**
 * Plans a test restore of the newest backup and all the binary log that continues it. Throws Permanent at a
 * gap in the log, unless the archiver already knows of the gap: the Mysql's status reports such a gap until
 * the next backup.
 */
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
  // An older backup can replace an unusable one only if its log reaches the cutoff, or continues without a
  // gap past the unusable backup.
  const isShorter = end.is !== 'cut' && passedOver && reached < passedOver.started.getTime() * 1_000;
  if (refused && (why || isShorter)) throw refused;
  if (why) throw logEndsBeforeCutoff(cutoff, backup, chain, why, next && (await unlessDamaged(read(next))));
  if ('before' in cutoff && end.is === 'last') throw noSuchTransaction(cutoff.before, backup, chain);
  const later = next && backup.settings && segments.length > 0 ? await unlessDamaged(read(next)) : undefined;
  return {
    ...(later && hasOtherSettings(backup, later) && { changedBefore: later.name }),
    ...(await checkGtidReuse(cutoff, chain, log)),
    backup,
    segments,
    cutoff,
    isShort: 'until' in cutoff && cutoff.until < EVERYTHING.until && end.is === 'last',
  };
}

/** Throws Permanent if the archive shows that the cutoff's GTID names two transactions. */
async function checkGtidReuse(
  cutoff: Cutoff,
  { segments }: Chain,
  log: ArchiveReader,
): Promise<Pick<RestorePlan, 'laterGapAt'>> {
  const last = segments.at(-1);
  if (!last || !('before' in cutoff)) return {};
  const later = await log.laterChain(last, cutoff.before);
  if (later?.reusedIn) throw reusedGtid(cutoff, last, later.reusedIn);
  return later ? { laterGapAt: later.since } : {};
}

const hasOtherSettings = (backup: Manifest, later: Manifest): boolean =>
  later.settings !== undefined &&
  later.settings.digest !== backup.settings?.digest &&
  timelineOf(parseGtidSet(later.gtidExecuted)) === timelineOf(parseGtidSet(backup.gtidExecuted));

/** Resolves with the manifest, or with undefined if the backup is damaged. */
async function unlessDamaged(manifest: Promise<Manifest>): Promise<Manifest | undefined> {
  try {
    return await manifest;
  } catch (error) {
    if (error instanceof Unusable) return undefined;
    throw error;
  }
}

/**
 * Returns an error text if the archived log ends too early: the `next` backup continues the same history, but
 * has transactions that the log lacks. Their commit times are unknown, so no point between the log's end and
 * that backup can be restored. Otherwise returns undefined.
 */
function whyShort({ have, reached }: Chain, next: Manifest): string | undefined {
  const later = parseGtidSet(next.gtidExecuted);
  if (timelineOf(later) !== timelineOf(have) || contains(have, later)) return undefined;
  return reached === undefined
    ? 'there is no log of that time'
    : `the log ends at ${microTimestamp(reached)}`;
}

/**
 * Returns the newest backup that contains nothing past the cutoff, reading as few manifests as possible.
 * `runs` must be sorted by start time.
 */
export async function newestBefore<
  R extends Pick<BackupRun, 'started'>,
  M extends Pick<Manifest, 'time' | 'gtidExecuted'>,
>(cutoff: Cutoff, runs: readonly R[], read: (run: R) => Promise<M>): Promise<M | undefined> {
  const until = 'until' in cutoff ? cutoff.until / 1_000 : Number.POSITIVE_INFINITY;
  let best: M | undefined;
  for (const run of runs.toReversed()) {
    if (run.started.getTime() > until) continue;
    if (best && run.started.getTime() + MAX_OVERLAP_MS < Date.parse(best.time)) break;
    const manifest = await read(run);
    const time = Date.parse(manifest.time);
    const isEarly =
      'until' in cutoff ? time <= until : !isGtidInSet(cutoff.before, parseGtidSet(manifest.gtidExecuted));
    if (isEarly && (!best || time > Date.parse(best.time))) best = manifest;
  }
  return best;
}

/**
 * Returns the message that tells the user which backup and how much of the log were restored, with any
 * warnings.
 */
export function describeRestore(
  { backup, isShort, changedBefore, laterGapAt }: Omit<RestorePlan, 'segments' | 'cutoff'>,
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
  const reuse = laterGapAt
    ? ` The archive began anew at ${laterGapAt}. If the volumes were rolled back then, a later transaction may have the same GTID: check the restored time.`
    : '';
  return `Restored backup ${backup.name}, of ${backup.time}${log}.${short}${doubt}${settings}${reuse}`;
}
