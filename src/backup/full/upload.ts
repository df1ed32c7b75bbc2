/**
 * The last step of a backup. It streams the cloned data from the volume to the bucket, and prunes old
 * backups.
 */

import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fromHex } from '../../mysql/agent-protocol/hex.ts';
import type { ReplaySettings } from '../../mysql/config/read-binlog-replay-settings.ts';
import {
  describeMissingFromBackups,
  isMissingFromBackups,
  type TableWithEngine,
} from '../../mysql/report/tables-not-backed-up.ts';
import { anySignal } from '../../util/any-signal.ts';
import { type BackupJobContext, SHARED } from '../job/context-and-shared-paths.ts';
import { formatDuration, formatSize, Progress } from '../job/log-transfer-progress.ts';
import { factOf, initOnlyVariablesIn, readFacts, type ServerFacts } from '../job/parse-server-facts-file.ts';
import { Catalogue } from '../repository/backup-catalogue.ts';
import { chunkName, newName } from '../repository/backup-object-names.ts';
import { BinlogCatalogue } from '../repository/binlog-catalogue.ts';
import { encodeChunk, SizeAndHashMeter } from '../repository/chunk-encoding.ts';
import { encryptingKey } from '../repository/encryption.ts';
import { lengthOf } from '../repository/list-files-to-back-up.ts';
import type { Manifest, StoredChunk } from '../repository/manifest.ts';
import { type Pruned, prune } from '../repository/prune.ts';
import { tarOf } from '../repository/tar.ts';
import { assertNewBackupReadable } from '../restore/check-readable.ts';
import type { TerminationMessage } from '../status/termination-message.ts';
import { isRefused } from '../store/store.ts';
import { splitStream } from './split-stream.ts';

/** The number of bytes of the tar stream that go into one object. */
const CHUNK_SIZE = 1 << 30;
/** The timeout for deleting the objects of a failed upload, in milliseconds. */
const CLEANUP_TIMEOUT_MS = 30_000;
/**
 * The maximum length of a GTID set in the termination message. A longer set is omitted, because
 * `formatTerminationMessage` might truncate it.
 */
const MAX_GTID_SET_CHARS = 2_048;

export async function upload(job: BackupJobContext, chunkSize = CHUNK_SIZE): Promise<TerminationMessage> {
  const { settings, store, clock, say, signal } = job;
  const facts = await readFacts(join(settings.volume, SHARED.facts));
  const recorded = await readRecordedSettings(settings.volume);
  const leftOut = leftOutIn(facts);
  const lacks = leftOut.length > 0 && { tablesLeftOut: leftOut.length };
  const started = new Date(factOf(facts, 'STARTED'));
  const catalogue = new Catalogue(store, settings.cluster);
  const name = newName(started);
  let manifest: Manifest;
  try {
    const data = await uploadData(job, catalogue, name, chunkSize);
    manifest = {
      format: 1,
      name,
      cluster: `${settings.cluster.namespace}/${settings.cluster.name}`,
      server: factOf(facts, 'VERSION'),
      time: factOf(facts, 'TIME'),
      started: factOf(facts, 'STARTED'),
      seconds: Math.round((clock().getTime() - started.getTime()) / 1_000),
      gtidExecuted: factOf(facts, 'GTID_EXECUTED'),
      fixed: initOnlyVariablesIn(facts),
      ...(recorded && { settings: recorded }),
      ...lacks,
      ...data,
    };
    await catalogue.complete(manifest, signal);
  } catch (error) {
    if (!signal.aborted) await cleanUp(job, catalogue, facts, name, error);
    throw error;
  }
  // If this check fails, the new backup is kept, because other credentials or keys may restore it. Old
  // backups are not pruned then.
  await assertNewBackupReadable(name, job);
  const { time, bytes, seconds, server, dataBytes, gtidExecuted } = manifest;
  say(
    `backup ${name} is complete: ${formatSize(bytes)} in ${settings.place}, after ${formatDuration(seconds)}`,
  );
  const { first = time, warnings: ofPruning } = await pruneAll(job, catalogue, facts, signal);
  const warnings = [
    ...(lacks ? [describeMissingFromBackups(leftOut)] : []),
    ...warningsIn(facts),
    ...ofPruning,
  ];
  for (const warning of warnings) say(warning);
  return {
    backup: {
      name,
      time,
      bytes,
      seconds,
      version: server,
      dataBytes,
      ...(gtidExecuted.length <= MAX_GTID_SET_CHARS && { gtidExecuted }),
      ...(recorded && { settings: recorded.digest }),
      ...lacks,
    },
    first,
    ...(warnings.length > 0 && { warning: warnings.join('. ') }),
  };
}

/**
 * Returns the server settings that a binlog replay needs, which the earlier step `backup check` wrote to the
 * volume. Returns undefined if that step recorded none, as for an old MySQL version.
 */
async function readRecordedSettings(volume: string): Promise<ReplaySettings | undefined> {
  const file = join(volume, SHARED.recorded);
  return existsSync(file) ? JSON.parse(await readFile(file, 'utf8')) : undefined;
}

/** Returns the non-InnoDB tables whose rows the clone lacks. */
const leftOutIn = (facts: ServerFacts): readonly TableWithEngine[] =>
  Array.from(
    (facts.get('OTHER_ENGINES') ?? '').matchAll(/(\w+)\.(\w+):(\w+)/g),
    ([, schema = '', name = '', engine = '']) => ({ schema: fromHex(schema), name: fromHex(name), engine }),
  ).filter(isMissingFromBackups);

function warningsIn(facts: ServerFacts): readonly string[] {
  const discarded = Number(facts.get('DISCARDED'));
  return discarded > 0
    ? [`tables with a discarded tablespace (${discarded}) are restored without one: import it, or drop them`]
    : [];
}

type Uploaded = Pick<Manifest, 'dataBytes' | 'bytes' | 'encryption' | 'objects'>;

async function uploadData(
  { settings, store, say, signal }: BackupJobContext,
  catalogue: Catalogue,
  name: string,
  chunkSize: number,
): Promise<Uploaded> {
  const key = encryptingKey(settings.keys);
  const data = join(settings.volume, SHARED.copy);
  const { bytes: dataBytes, inTar } = await lengthOf(data);
  using progress = new Progress(inTar, say);
  const objects: StoredChunk[] = [];
  for await (const chunk of splitStream(progress.through(tarOf(data)), chunkSize)) {
    const object = chunkName(objects.length + 1, key !== undefined);
    const meter = new SizeAndHashMeter();
    await store.upload(catalogue.key(name, object), meter.through(encodeChunk(chunk, key)), signal);
    objects.push({ key: object, ...meter.result() });
  }
  const bytes = objects.reduce((sum, object) => sum + object.bytes, 0);
  return { dataBytes, bytes, ...(key && { encryption: { key: key.fingerprint } }), objects };
}

async function cleanUp(
  job: BackupJobContext,
  catalogue: Catalogue,
  facts: ServerFacts,
  name: string,
  error: unknown,
): Promise<void> {
  const limit = anySignal([job.signal, AbortSignal.timeout(CLEANUP_TIMEOUT_MS)]);
  // If this deletion fails, a later backup prunes the leftovers once they are a day old.
  await catalogue.remove(name, limit).catch(() => undefined);
  // Pruning normally follows only a successful backup. Prune after a refusal too, because a full store would
  // otherwise refuse every later backup.
  if (isRefused(error)) {
    await pruneAll(job, catalogue, facts, limit);
  }
}

const pruneAll = (
  { settings: { cluster, keep }, store, clock }: BackupJobContext,
  catalogue: Catalogue,
  facts: ServerFacts,
  signal: AbortSignal,
): Promise<Pruned> =>
  prune(
    catalogue,
    new BinlogCatalogue(store, cluster),
    { keep, executed: factOf(facts, 'GTID_EXECUTED') },
    clock(),
    signal,
  );
