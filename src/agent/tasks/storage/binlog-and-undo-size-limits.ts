/** Computes size limits for binary logs and undo tablespaces that suit the size of the volume. */
import type { StorageSettings } from '../../../mysql/agent-protocol/volume-settings-and-usage-codecs.ts';
import { MIB, percentOf, type Volume } from './volume-measurement-types.ts';

/** File size limits in bytes, by system variable. */
export type FileSizes = Readonly<Record<'max_binlog_size' | 'innodb_max_undo_log_size', number>>;

const wholeMib = (bytes: number, min: number, max: number): number =>
  MIB * Math.min(Math.max(Math.floor(bytes / MIB), min), max);

/** Returns the file size limits that need to change, omitting those that the user has configured. */
export function sizesToSet(
  volume: Volume,
  settings: StorageSettings,
  current: FileSizes,
): Partial<FileSizes> {
  // Limit a binary log to an eighth of the space allowed for all of them, because only whole files can be
  // purged. The cap of 128 MiB exists because the archiver rereads a file from its start each time.
  const binlog = wholeMib(percentOf(volume, settings.binlogPercent) / 8, 1, 128);
  // By default, each of the two undo tablespaces can grow to 1 GiB without ever being truncated.
  const undo = wholeMib(volume.size / 10, 64, 1_024);
  return {
    ...(settings.sizesBinlogs && binlog !== current.max_binlog_size && { max_binlog_size: binlog }),
    ...(settings.sizesUndo &&
      undo !== current.innodb_max_undo_log_size && { innodb_max_undo_log_size: undo }),
  };
}
