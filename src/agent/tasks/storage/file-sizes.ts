/** Limits for the server's files that fit its volume. */
import type { StorageSettings } from '../../../mysql/protocol/storage.ts';
import { MIB, percentOf, type Volume } from './volume.ts';

/** Bytes, by the names of the server's variables. */
export type FileSizes = Readonly<Record<'max_binlog_size' | 'innodb_max_undo_log_size', number>>;

const wholeMib = (bytes: number, least: number, most: number): number =>
  MIB * Math.min(Math.max(Math.floor(bytes / MIB), least), most);

/** Only those that differ, and that the user has left to the agent. */
export function sizesToSet(
  volume: Volume,
  settings: StorageSettings,
  current: FileSizes,
): Partial<FileSizes> {
  // Only whole files can go. The archiver reads a file from its start each time, hence the upper limit
  const binlog = wholeMib(percentOf(volume, settings.binlogPercent) / 8, 1, 128);
  // by default, each of the two undo tablespaces keeps up to 1 GiB for good
  const undo = wholeMib(volume.size / 10, 64, 1_024);
  return {
    ...(settings.sizesBinlogs && binlog !== current.max_binlog_size && { max_binlog_size: binlog }),
    ...(settings.sizesUndo &&
      undo !== current.innodb_max_undo_log_size && { innodb_max_undo_log_size: undo }),
  };
}
