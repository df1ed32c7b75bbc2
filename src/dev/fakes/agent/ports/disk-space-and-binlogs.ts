/** Connects the agent's storage and archive tasks to a simulated volume and its binary logs. */

import type { FileSizes } from '../../../../agent/tasks/storage/binlog-and-undo-size-limits.ts';
import type { ArchivePort } from '../../../../agent/tasks/storage/call-archiver.ts';
import type { StoragePort } from '../../../../agent/tasks/storage/measure-volume-and-purge.ts';
import { type FileSystem, MIB, sizeOf } from '../../../../agent/tasks/storage/volume-measurement-types.ts';
import { storageSettingsLine } from '../../../../mysql/agent-protocol/volume-settings-and-usage-codecs.ts';
import { formatGtidSet } from '../../../../mysql/gtid.ts';
import { logsOf } from '../../mysql/index.ts';
import type { AgentPod } from './agent-pod-interface.ts';
import { connected } from './member-status-session.ts';

const DEFAULT_SIZES: FileSizes = { max_binlog_size: 1_024 * MIB, innodb_max_undo_log_size: 1_024 * MIB };

const hasArchive = (pod: AgentPod): boolean => pod.config('archive-url') !== '';

/**
 * Returns the size and free space of a simulated volume. It has the size that the operator requests, and only
 * binary logs use space on it.
 */
export function fileSystemOf(pod: AgentPod): FileSystem {
  const size = storageSettingsLine.read(pod.config('storage'))?.claimBytes ?? 0;
  return { size, free: Math.max(size - sizeOf(logsOf(pod.server.volume)), 0) };
}

export const archivePort = (pod: AgentPod): ArchivePort => ({
  hasArchive: () => hasArchive(pod),
  executed: async () => formatGtidSet(connected(pod).volume.executed),
  async callArchiver(timeout) {
    await pod.post('archiver', timeout).finally(() => pod.acted());
    return 'archived';
  },
});

/**
 * Returns the interface through which the agent measures a simulated volume and purges its binary logs. In
 * the simulation, no reader keeps a binary log open, and neither the file size settings nor the reserved
 * space have any effect.
 */
export function storagePort(pod: AgentPod): StoragePort {
  const { volume } = pod.server;
  let sizes = DEFAULT_SIZES;
  return {
    settings: () => pod.config('storage'),
    hasArchive: () => hasArchive(pod),
    hasLog: async (number) => number <= (volume.openLog ?? 1),
    fileSystem: async () => fileSystemOf(pod),
    logs: async () => logsOf(volume),
    sizeOfFiles: async () => sizeOf(logsOf(volume)),
    ensureReserve: async () => undefined,
    releaseReserve: async () => undefined,
    fileSizes: async () => sizes,
    async setFileSizes(changed) {
      sizes = { ...sizes, ...changed };
    },
    async obstacles() {
      const server = connected(pod);
      const hasJoiner = server.view?.members.some((one) => one !== server && one.state === 'RECOVERING');
      return { hasRetention: false, isPurging: false, hasJoiner: hasJoiner ?? false };
    },
    async purgeBefore(log) {
      pod.model.purgeBefore(connected(pod), log);
      pod.acted();
      return 'purged';
    },
    disconnectReaders: async () => undefined,
  };
}
