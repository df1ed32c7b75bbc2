/**
 * Decides how many binary logs to purge, so that they stay within their share of the volume. All counts start
 * at the oldest log.
 */
import type {
  BinlogHoldReason,
  StorageSettings,
} from '../../../mysql/agent-protocol/volume-settings-and-usage-codecs.ts';
import { type BinaryLog, MIB, newestOf, percentOf, sizeOf, type Volume } from './volume-measurement-types.ts';

/** The percentage of the volume to keep free. */
const TARGET_FREE_PERCENT = 15;
/** The percentage of free space below which even binary logs that are still needed are purged. */
const CRITICAL_FREE_PERCENT = 12;
const MAX_CRITICAL_FREE_BYTES = 1_024 * MIB;
/** The percentage of the volume that stays free while logs are kept for a joiner, which may take hours. */
const FREE_PERCENT_BESIDE_JOINER = 5;

export interface PurgeInput {
  readonly volume: Volume;
  readonly settings: Pick<StorageSettings, 'binlogPercent' | 'purge'>;
  /** The number of the active binary log at the previous measurement, or 0 if there was none. */
  readonly newestBefore: number;
  /** All binary logs with a number below this one are archived. Undefined if the Mysql has no archive. */
  readonly archivedBefore: number | undefined;
  readonly canClone: boolean;
}

/** The conditions on the server that can prevent a purge of binary logs. */
export interface Obstacles {
  /** True if the user has configured a retention period for binary logs. */
  readonly hasRetention: boolean;
  /**
   * True if a PURGE is still running. One that timed out in the agent may still be waiting in the server, and
   * more of them would use up the connections.
   */
  readonly isPurging: boolean;
  /** True if another member is joining the group, and may need this member's logs. */
  readonly hasJoiner: boolean;
}

export interface PurgePlan {
  readonly count: number;
  /**
   * The number of logs that must be purged even if they are still needed, because the volume is almost full.
   */
  readonly urgent: number;
  /** The reason for keeping logs that are due to be purged, if there is one. */
  readonly held: BinlogHoldReason | undefined;
}

/** Returns how many of the oldest logs must be purged to free `bytes`. The active log is never counted. */
export function countToFree(logs: readonly BinaryLog[], bytes: number): number {
  let count = 0;
  for (let left = bytes; left > 0 && count < logs.length - 1; count += 1) left -= logs[count]?.size ?? 0;
  return count;
}

/**
 * Estimates the bytes of binary log that will be written before the volume is next measured, as the size of
 * the logs created since the previous measurement. A new log triggers a measurement within about a second, so
 * those logs show the current write rate.
 */
const burstOf = ({ volume, newestBefore }: PurgeInput): number =>
  newestBefore === 0 ? 0 : sizeOf(volume.logs.slice(1).filter(({ number }) => number > newestBefore));

/**
 * Returns the number of logs to purge so that the rest fit their share of the volume and leave enough free
 * space.
 */
export function countLogsDueForPurge(input: PurgeInput): number {
  const { volume, settings } = input;
  const overShare = sizeOf(volume.logs) - percentOf(volume, settings.binlogPercent);
  const overRoom = percentOf(volume, TARGET_FREE_PERCENT) + 4 * burstOf(input) - volume.free;
  return countToFree(volume.logs, Math.max(overShare, overRoom));
}

function urgentCount(input: PurgeInput): number {
  const { volume } = input;
  const criticalFreeBytes = Math.min(percentOf(volume, CRITICAL_FREE_PERCENT), MAX_CRITICAL_FREE_BYTES);
  return countToFree(volume.logs, criticalFreeBytes + burstOf(input) - volume.free);
}

/** Returns the number of closed logs that the archiver no longer needs. */
const archivedCount = ({ volume, archivedBefore = Number.POSITIVE_INFINITY }: PurgeInput): number =>
  volume.logs.slice(0, -1).filter(({ number }) => number < archivedBefore).length;

/**
 * Returns the log number below which all logs should be archived now, or 0 if there is no hurry. Archiving is
 * requested once unarchived logs fill half of their share, so that a purge need not wait for it.
 */
export function archiveBeforeLogNumber(input: PurgeInput): number {
  const { volume, settings } = input;
  const archived = archivedCount(input);
  if (settings.purge === 'never' || archived >= volume.logs.length - 1) return 0;
  const isPilingUp = sizeOf(volume.logs.slice(archived)) > percentOf(volume, settings.binlogPercent) / 2;
  return isPilingUp || archived < countLogsDueForPurge(input) ? newestOf(volume) : 0;
}

const keeping = (held: BinlogHoldReason | undefined): PurgePlan => ({ count: 0, urgent: 0, held });

/**
 * Decides how many logs to purge now. `obstacles` is undefined if they were not read from the server, in
 * which case nothing is purged.
 */
export function planPurge(input: PurgeInput, obstacles: Obstacles | undefined): PurgePlan {
  const { volume } = input;
  const { purge } = input.settings;
  const due = countLogsDueForPurge(input);
  if (due === 0) return keeping(undefined);
  if (purge === 'never') return keeping('retention');
  if (!obstacles || obstacles.isPurging) return keeping('refused');
  if (obstacles.hasRetention && purge !== 'always') return keeping('retention');

  // Logs that other members or the archiver may need are kept until the volume is almost full.
  const urgent = urgentCount(input);
  const allowing = (count: number, held?: BinlogHoldReason): PurgePlan => ({
    count: Math.max(count, urgent),
    urgent,
    held,
  });
  if (!input.canClone) return allowing(0, 'version');
  const archived = archivedCount(input);
  const forRoom = countToFree(volume.logs, percentOf(volume, FREE_PERCENT_BESIDE_JOINER) - volume.free);
  if (obstacles.hasJoiner) return allowing(Math.min(forRoom, archived), 'recovery');
  return archived < due ? allowing(archived, 'archive') : allowing(due);
}
