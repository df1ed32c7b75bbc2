/** Calls the binlog archiver over HTTP, and reads the settings for those calls. */
import type { ArchivePort, ArchiveTiming } from '../../tasks/storage/call-archiver.ts';
import { ARCHIVE_TIMING } from '../../tasks/storage/call-archiver.ts';
import { readLine } from '../pod-local-file-io.ts';
import { post } from '../post-cloudevent.ts';
import type { PodContext } from '../shared-dependencies.ts';

const ACCEPTED = 202;

export const hasArchive = ({ folders }: PodContext): boolean =>
  readLine(folders.config, 'archive-url') !== '';

export const archivePort = (pod: PodContext): ArchivePort => ({
  hasArchive: () => hasArchive(pod),
  executed: async () => (await pod.server.value('SELECT @@global.gtid_executed')) ?? '',
  callArchiver: async (timeout, signal) =>
    (await post(pod, 'archive-url', timeout, signal)) === ACCEPTED ? 'working' : 'archived',
});

export const archiveTiming = ({ duration }: PodContext): ArchiveTiming => ({
  every: duration('ARCHIVE_EVERY', ARCHIVE_TIMING.every / 1_000),
  late: duration('ARCHIVE_LATE', ARCHIVE_TIMING.late / 1_000),
});
