/**
 * Checks that the source can resume from its position in the primary's binary log. If the primary has purged
 * transactions that the source has not read, this looks for another member whose log still has them.
 */
import { timelineOf } from '../mysql/group/timeline-marker-gtids.ts';
import {
  contains,
  count,
  formatGtidSet,
  type GtidSet,
  intersection,
  isEmpty,
  subtract,
} from '../mysql/gtid.ts';
import type { Target } from '../mysql/sql/connect.ts';
import { Position } from './position.ts';
import { logIn, readServerState, type ServerState } from './server.ts';
import { Stop, stopId } from './stop.ts';

const FROM_NOW = 'To go on with the changes from now on';

/** Returns the error that stops the source when the Mysql has lost transactions that the source has read. */
export const restored = (position: Position, why: string): Stop =>
  new Stop(
    'MysqlRestored',
    stopId(position.mysqlUid, formatGtidSet(position.done)),
    `${why} Events that were sent may describe changes that are gone.`,
    FROM_NOW,
    true,
  );

export const positionLost = (record: string): Stop =>
  new Stop('PositionLost', stopId(record), "The source's position was deleted or damaged.", FROM_NOW, true);

/**
 * The primary has not applied all transactions that the source has read. That is normal right after a
 * failover, until the new primary has applied its backlog.
 */
export class PrimaryBehind extends Error {}

/**
 * Checks whether the Mysql was restored or created again since the position was recorded. If so, it returns
 * the error that stops the source, and the position from which the source continues if the user allows that.
 */
export function discontinuity(
  position: Position,
  { executed }: ServerState,
  mysqlUid: string,
): { readonly stop: Stop; readonly next: Position } | undefined {
  const isSameHistory = timelineOf(executed) === position.timeline;
  if (isSameHistory && mysqlUid === position.mysqlUid) return undefined;
  if (!isSameHistory || !contains(executed, position.known))
    return {
      stop: restored(position, 'The Mysql was restored or created anew, or has given up lost transactions.'),
      next: Position.after(executed, mysqlUid, position),
    };
  const message =
    'The Mysql was created again, on volumes that have all transactions that the source has read.';
  const skipping = 'If those are the same volumes, nothing is missing. To go on where the source has stopped';
  return {
    stop: new Stop('MysqlRestored', stopId(mysqlUid), message, skipping),
    next: new Position({ ...position.toJSON(), mysqlUid }),
  };
}

/**
 * Returns a member whose binary log has all of `missing`, the unread transactions that the primary has
 * purged. A primary that was cloned, for example, has no log from before the clone. If there is no such
 * member, it returns the smallest part of `missing` that a member has purged, and the names of the
 * unreachable members.
 */
export async function findLogs(
  missing: GtidSet,
  members: readonly Target[],
  signal: AbortSignal,
): Promise<Target | { readonly purged: GtidSet; readonly silent: readonly string[] }> {
  const silent: string[] = [];
  let purged = missing;
  for (const member of members) {
    try {
      using session = await logIn(member, signal);
      const state = await readServerState(session);
      if (!contains(state.executed, missing)) continue;
      const lacking = intersection(missing, state.purged);
      if (isEmpty(lacking)) return member;
      if (count(lacking) < count(purged)) purged = lacking;
    } catch {
      silent.push(member.name.replace(/\..*/, ''));
    }
  }
  return { purged, silent };
}

/**
 * Returns the error that stops the source when no member has the binary log that it needs. The error's id
 * does not depend on the purged GTIDs, because that set grows while the source is stopped.
 */
export const logPurged = (position: Position, silent: readonly string[]): Stop =>
  new Stop(
    'LogPurged',
    stopId('purged', position.timeline, formatGtidSet(position.done)),
    `The binary log from where the source has stopped is purged${silent.length > 0 ? `, unless it is on ${silent.join(' or ')}, which does not answer` : ''}.`,
    'To go on with the oldest log that is left',
    true,
  );

/** Returns the GTIDs in a server's gtid_purged that the source has not read yet. */
export const missingOn = ({ purged }: ServerState, position: Position): GtidSet =>
  subtract(purged, position.done);
