/** Checks that the primary's log continues from a source's position, and finds a member for what it lacks. */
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

const FROM_NOW = 'Read the tables anew. To go on with the changes from now on';

/** Returns the stop for a Mysql whose data no longer contain all that the source has read. */
export const restored = (position: Position, why: string): Stop =>
  new Stop(
    'MysqlRestored',
    stopId(position.mysqlUid, formatGtidSet(position.done)),
    `${why} Events that were sent may describe changes that are gone.`,
    FROM_NOW,
  );

export const positionLost = (record: string): Stop =>
  new Stop('PositionLost', stopId(record), "The source's position was deleted or damaged.", FROM_NOW);

/**
 * The primary lacks transactions that the source has read. A new one does until it has applied its backlog.
 */
export class PrimaryBehind extends Error {}

/** Returns the stop for another Mysql or another timeline, and the position at which skipping it goes on. */
export function discontinuity(
  position: Position,
  { executed }: ServerState,
  mysqlUid: string,
): { readonly stop: Stop; readonly next: Position } | undefined {
  const isSameHistory = timelineOf(executed) === position.timeline;
  if (isSameHistory && mysqlUid === position.mysqlUid) return undefined;
  if (!isSameHistory || !contains(executed, position.done))
    return {
      stop: restored(position, 'The Mysql was restored or created anew, or has given up lost transactions.'),
      next: Position.after(executed, mysqlUid),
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
 * Returns a member that has the logs of transactions that the primary lacks, as after its clone. Otherwise it
 * returns the transactions that no member that answers has.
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

/** The id leaves out what is purged, because that grows while the source is stopped. */
export const logPurged = (position: Position, silent: readonly string[]): Stop =>
  new Stop(
    'LogPurged',
    stopId('purged', position.timeline, formatGtidSet(position.done)),
    `The binary log from where the source has stopped is purged${silent.length > 0 ? `, unless it is on ${silent.join(' or ')}, which does not answer` : ''}.`,
    'Read the tables anew. To go on with the oldest log that is left',
  );

/** Returns the transactions that the source needs, and that a server has executed but has no log of. */
export const missingOn = ({ purged }: ServerState, position: Position): GtidSet =>
  subtract(purged, position.done);
