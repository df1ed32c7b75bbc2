/**
 * The `backup fetch` step. It checks that a restore is possible, then downloads a backup and the binary log
 * after it to the volume.
 */
import { existsSync, statSync } from 'node:fs';
import { readFile, rm, statfs, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Permanent } from '../../errors.ts';
import {
  count,
  formatGtidSet,
  intersection,
  isEmpty,
  parseGtidSet,
  sameGtids,
  union,
} from '../../mysql/gtid.ts';
import { countWithNoun } from '../../util/count-with-noun.ts';
import { type BackupJobContext, SHARED } from '../job/context-and-shared-paths.ts';
import { formatTerminationMessage } from '../job/format-termination-message.ts';
import { formatSize, Progress } from '../job/log-transfer-progress.ts';
import { readFacts } from '../job/parse-server-facts-file.ts';
import { Catalogue } from '../repository/backup-catalogue.ts';
import { decodeChunk } from '../repository/chunk-encoding.ts';
import { decryptingKey } from '../repository/encryption.ts';
import { removeFolder } from '../repository/list-files-to-back-up.ts';
import type { Manifest } from '../repository/manifest.ts';
import { unpack } from '../repository/tar.ts';
import type { TerminationMessage } from '../status/termination-message.ts';
import { ArchiveReader } from './binlog-archive-reader.ts';
import { assertCanOpenBackup } from './check-readable.ts';
import { writeSafeLog } from './handle-unsafe-transactions.ts';
import { writeFetchTiming } from './measure-timing.ts';
import { describeRestore, planRestore, type RestorePlan } from './plan.ts';
import { giveUpComparison, planForChecksums } from './plan-restore-for-row-comparison.ts';
import { allowResuming, forbidResuming, resumeReplay } from './resume-replay.ts';
import { serveProgress } from './serve-progress.ts';
import { obstacleToReplay } from './server-compatibility.ts';
import { skipTransactions } from './skip-transactions.ts';
import { orUnusable, Unusable } from './unusable-error.ts';
import { writeRelayLogs } from './write-relay-logs.ts';
import { writeReplaySettings } from './write-replay-settings.ts';

const EMPTIED =
  ' The binary log could not be applied to a table that is not InnoDB, so the replay emptied all such tables.';

/**
 * Downloads a backup to copy/ on the volume, and the binary log after it to job/log/. For the next step,
 * adopt.sh, it also writes the GTID set that the replay must reach and the termination message to report on
 * success.
 */
export async function fetchBackup(job: BackupJobContext): Promise<undefined> {
  const { settings, say } = job;
  // An earlier pod may have finished the restore and been lost before its success was recorded. Do not fetch
  // again, because the volume may have no room for a second copy.
  if (
    SHARED.restored.some((file) => statSync(join(settings.volume, file), { throwIfNoEntry: false })?.isFile())
  ) {
    say('an earlier run has put the data in place');
    return;
  }
  if (await resumeReplay(job)) return;
  await forbidResuming(job);
  const requestedAt = await firstRequestedAt(job);
  const unusable = new Map<string, Unusable>();
  for (let isDone = false; !isDone;) {
    try {
      await download(
        (await planForChecksums(job, unusable)) ?? (await planRestore(job, requestedAt, unusable)),
        job,
      );
      isDone = true;
    } catch (error) {
      // If the same backup or segment fails twice, the planner has found no alternative.
      if (!(error instanceof Unusable) || unusable.has(error.what)) throw error;
      say(`${error.message}. Trying another recovery path`);
      unusable.set(error.what, error);
    }
  }
}

/**
 * Returns when a restore to this target time was first attempted, and records that on the volume. A target
 * that was in the future at the first attempt must stay refused, even if it has passed by the time of a
 * retry. Such a target is often a local time written as UTC, and would also restore the mistake that the user
 * wants to undo.
 */
async function firstRequestedAt({
  settings: { volume, targetTime },
  clock,
}: BackupJobContext): Promise<Date> {
  const file = join(volume, SHARED.asked);
  const [target, time] = existsSync(file) ? (await readFile(file, 'utf8')).split(' ') : [];
  if (time && target === `${targetTime}`) return new Date(time);
  const now = clock();
  await writeFile(file, `${targetTime} ${now.toISOString()}`);
  return now;
}

async function download(found: RestorePlan, job: BackupJobContext): Promise<void> {
  const { settings, say } = job;
  const at = (path: string) => join(settings.volume, path);
  const log = new ArchiveReader(job);
  await assertCanOpenBackup(found.backup, job);
  for (const segment of found.segments) log.keyOf(segment);
  const server = await readFacts(at(SHARED.facts));
  const obstacle = obstacleToReplay(found.segments, server);
  if (obstacle) throw new Permanent(obstacle);
  const copy = at(SHARED.copy);
  await removeFolder(copy);
  await removeFolder(at(SHARED.log));
  const plan = await fitToVolume(found, job);

  const { backup, segments } = plan;
  const { name, time, gtidExecuted } = backup;
  const total = segments.reduce((sum, { bytes }) => sum + bytes, backup.bytes);
  const more = segments.length > 0 ? ` and ${countWithNoun(segments.length, 'binlog segment')} after it` : '';
  say(`fetching backup ${name} of ${time}${more}, ${formatSize(total)}, from ${settings.place}`);
  using progress = new Progress(total, say);
  await using _server = await serveProgress(progress, settings.progress, say);
  const began = performance.now();
  // Fetch the log before the data: it is usually smaller, and may show that another backup is needed.
  const { selection, warning, hasMissingRows } = await writeSafeLog(
    plan,
    (one, onUnsafe) => writeRelayLogs(one, log, settings.volume, progress, onUnsafe),
    at(SHARED.log),
    job,
  );
  await rm(at(SHARED.missingRows), { force: true });
  const notSkipped = await skipTransactions(job, selection.taken, parseGtidSet(gtidExecuted));
  const isSkipping = !isEmpty(intersection(settings.skipGtids, selection.taken));
  // Later transactions may need the rows of one that is left out.
  const mayPassOver = hasMissingRows || (isSkipping && settings.allowMissingRows);
  if (mayPassOver) await writeFile(at(SHARED.missingRows), '');
  await writeReplaySettings(backup.settings, at(SHARED.settings));
  const logEnded = performance.now();
  await downloadData(backup, copy, progress, job);
  await writeFetchTiming(settings.volume, {
    dataBytes: backup.dataBytes,
    dataMillis: Math.round(performance.now() - logEnded),
    logBytes: segments.reduce((sum, { rawBytes }) => sum + rawBytes, 0),
    logTransactions: count(selection.taken),
    logMillis: Math.round(logEnded - began),
  });
  const leftOut = backup.tablesLeftOut
    ? ` The backup lacks the rows of tables that are not InnoDB (${backup.tablesLeftOut}).`
    : '';
  const message = describeRestore(plan, selection) + leftOut + warning + notSkipped;
  const outcome = (more = ''): TerminationMessage =>
    settings.verify ? { verified: { name, time } } : { restored: { message: message + more } };
  const promised = union(parseGtidSet(gtidExecuted), selection.taken);
  if (found.only && !sameGtids(promised, found.only))
    await giveUpComparison(
      job,
      segments.length < found.segments.length
        ? 'the volume has no room for the binary log: set a larger spec.backup.storage.size'
        : 'the binary log lacks the rows of a change since the backup: verify again after the next backup',
    );
  await writeFile(at(SHARED.promised), `${formatGtidSet(promised)}\n`);
  await writeFile(at(SHARED.outcome), formatTerminationMessage(outcome()));
  await writeFile(at(SHARED.emptied), formatTerminationMessage(outcome(EMPTIED)));
  // A logged statement may need a temporary table, which a restart loses. And the report on left-out changes
  // would lack those of the lost pod.
  if (!warning && !isSkipping) await allowResuming(job);
  say(message);
}

async function downloadData(
  backup: Manifest,
  copy: string,
  progress: Progress,
  job: BackupJobContext,
): Promise<void> {
  const { name, dataBytes } = backup;
  const bytes = await unpack(tarOf(backup, progress, job), copy);
  if (bytes !== dataBytes)
    throw new Unusable(name, `backup ${name} is damaged: its files have ${bytes} bytes, not ${dataBytes}`);
}

/** Downloads a backup as one tar stream. Each chunk is verified, but only after its last byte was yielded. */
async function* tarOf(
  backup: Manifest,
  progress: Progress,
  job: BackupJobContext,
): AsyncGenerator<Uint8Array> {
  const { settings, store, signal } = job;
  const { name, objects } = backup;
  const catalogue = new Catalogue(store, settings.cluster);
  const advice = settings.verify ? 'Make a new one' : 'Name another one in spec.restore.backup';
  for (const object of objects) {
    const stored = progress.through(store.get(catalogue.key(name, object.key), signal));
    const inWords = (why: string) => `backup ${name} is damaged, in ${object.key}: ${why}. ${advice}`;
    yield* orUnusable(decodeChunk(stored, object, keyOf(backup, job)), name, inWords, signal);
  }
}

const keyOf = ({ name, encryption }: Manifest, { settings }: BackupJobContext) =>
  decryptingKey(`backup ${name}`, encryption, settings);

/**
 * Returns the plan if it fits on the volume. A verification drops the log if only the backup fits. Otherwise
 * this throws Permanent.
 */
async function fitToVolume(
  plan: RestorePlan,
  { settings: { volume, verify, sizeField }, say }: BackupJobContext,
): Promise<RestorePlan> {
  const { backup, segments } = plan;
  const { bavail, bsize } = await statfs(volume);
  const room = bavail * bsize;
  const ofLog = segments.reduce((sum, { rawBytes }) => sum + rawBytes, 0);
  if (room >= backup.dataBytes + ofLog) return plan;
  const log = ofLog > 0 ? `, and the log after it ${formatSize(ofLog)}` : '';
  const needs = `backup ${backup.name} needs ${formatSize(backup.dataBytes)}${log}, and the volume has room for ${formatSize(room)}`;
  const advice = `set a larger ${sizeField ?? `spec.${verify ? 'backup.' : ''}storage.size`}`;
  if (!verify || room < backup.dataBytes) throw new Permanent(`${needs}: ${advice}`);
  say(`${needs}: the binary log is not verified. To verify it, ${advice}`);
  return { ...plan, segments: [] };
}
