/** Which binary logs are to go, so that they stay within their share of the volume. Counts are of the oldest logs. */
import type { Held, StorageSettings } from '../../../mysql/protocol/storage.ts';
import { type BinaryLog, MIB, newestOf, percentOf, sizeOf, type Volume } from './volume.ts';

/** Percent of the volume to keep free. */
const [ROOM, LAST_ROOM] = [15, 12];
const MOST_LAST_ROOM = 1_024 * MIB;

export interface PurgeInput {
  readonly volume: Volume;
  readonly settings: Pick<StorageSettings, 'binlogPercent' | 'purge'>;
  /** The open log of the measurement before; 0 when there was none. */
  readonly newestBefore: number;
  /** The logs with lower numbers are archived. Undefined: the Mysql has no archive. */
  readonly archivedBefore: number | undefined;
  readonly canClone: boolean;
}

/** What the server knows against a purge. */
export interface Obstacles {
  /** The user has set a retention. */
  readonly hasRetention: boolean;
  /** A purge that has timed out here may still wait there, and more of them would use up the connections. */
  readonly isPurging: boolean;
  /** Another member recovers. */
  readonly hasJoiner: boolean;
}

export interface PurgePlan {
  readonly count: number;
  /** So many must go, whoever needs them: the volume is about to be full. */
  readonly urgent: number;
  /** Why logs should stay that are due. */
  readonly held: Held | undefined;
}

/** How many logs free so many bytes. The open one stays. */
function countToFree(logs: readonly BinaryLog[], bytes: number): number {
  let count = 0;
  for (let left = bytes; left > 0 && count < logs.length - 1; count += 1) left -= logs[count]?.size ?? 0;
  return count;
}

/** A measurement follows each new log at once, so what newer logs hold was written within about a tick. As much will come before the next one. */
const burstOf = ({ volume, newestBefore }: PurgeInput): number =>
  newestBefore === 0 ? 0 : sizeOf(volume.logs.slice(1).filter(({ number }) => number > newestBefore));

/** Beyond the share, or in the way of the room. */
export function dueCount(input: PurgeInput): number {
  const { volume, settings } = input;
  const overShare = sizeOf(volume.logs) - percentOf(volume, settings.binlogPercent);
  const overRoom = percentOf(volume, ROOM) + 4 * burstOf(input) - volume.free;
  return countToFree(volume.logs, Math.max(overShare, overRoom));
}

function urgentCount(input: PurgeInput): number {
  const { volume } = input;
  const lastRoom = Math.min(percentOf(volume, LAST_ROOM), MOST_LAST_ROOM);
  return countToFree(volume.logs, lastRoom + burstOf(input) - volume.free);
}

/** Closed logs that the archive does not need. */
const archivedCount = ({ volume, archivedBefore = Number.POSITIVE_INFINITY }: PurgeInput): number =>
  volume.logs.slice(0, -1).filter(({ number }) => number < archivedBefore).length;

/** The log before which all should be archived now, or 0. That is at half the share already, so that no purge has to wait. */
export function wantedBefore(input: PurgeInput): number {
  const { volume, settings } = input;
  const archived = archivedCount(input);
  if (settings.purge === 'never' || archived >= volume.logs.length - 1) return 0;
  const isPilingUp = sizeOf(volume.logs.slice(archived)) > percentOf(volume, settings.binlogPercent) / 2;
  return isPilingUp || archived < dueCount(input) ? newestOf(volume) : 0;
}

const keeping = (held: Held | undefined): PurgePlan => ({ count: 0, urgent: 0, held });

/** Undefined obstacles: the server has not told them. */
export function planPurge(input: PurgeInput, obstacles: Obstacles | undefined): PurgePlan {
  const { purge } = input.settings;
  const due = dueCount(input);
  if (due === 0) return keeping(undefined);
  if (purge === 'never') return keeping('retention');
  if (!obstacles || obstacles.isPurging) return keeping('refused');
  if (obstacles.hasRetention && purge !== 'always') return keeping('retention');

  // whoever else needs the logs keeps them, until the volume is about to be full
  const urgent = urgentCount(input);
  const allowing = (count: number, held?: Held): PurgePlan => ({
    count: Math.max(count, urgent),
    urgent,
    held,
  });
  if (!input.canClone) return allowing(0, 'version');
  if (obstacles.hasJoiner) return allowing(0, 'recovery');
  const archived = archivedCount(input);
  return archived < due ? allowing(archived, 'archive') : allowing(due);
}
