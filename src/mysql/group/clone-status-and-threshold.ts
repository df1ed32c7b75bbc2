/**
 * Reads the state of the last clone into a member, which performance_schema keeps across restarts, and
 * determines when a joiner needs a clone.
 */

import { contains, count, EMPTY, type GtidSet, isEmpty, parseGtidSet, subtract, union } from '../gtid.ts';
import type { SuccessfulReport } from '../members-interface.ts';
import type { MemberSession } from '../sql/member-session.ts';
import type { Row } from '../sql/queryable.ts';
import { isFollowerGroup } from './follower-group-uuids.ts';
import { withoutMarkers } from './timeline-marker-gtids.ts';
import { isUndoUuid } from './undo-gtids.ts';

export interface LastClone {
  readonly running: boolean;
  /** The donor of a running clone, and its progress once the total size of the files is known. */
  readonly progress?: Pick<SuccessfulReport, 'cloneDonor' | 'clonedPercent' | 'cloneSecondsLeft'>;
  /** True if the clone began to drop the member's data and did not complete, which leaves no usable data. */
  readonly hasDroppedData: boolean;
  /** When the clone completed, in milliseconds since the epoch by the member's clock. */
  readonly completedAt: number | undefined;
  /**
   * The seconds since the clone failed, which determine the backoff. Undefined if it has not failed, or if
   * the server was killed during the clone, because a retry then need not wait.
   */
  readonly failedSecondsAgo: number | undefined;
  /** The server's error message for a failed or interrupted clone, or '' if there is none. */
  readonly failure: string;
}

const NONE: LastClone = {
  running: false,
  hasDroppedData: false,
  completedAt: undefined,
  failedSecondsAgo: undefined,
  failure: '',
};

const COPIED =
  "SELECT SUBSTRING_INDEX(SOURCE, ':', 1) AS donor, DATA / ESTIMATE AS share," +
  ' UNIX_TIMESTAMP() - UNIX_TIMESTAMP(p.BEGIN_TIME) AS seconds FROM performance_schema.clone_status' +
  " LEFT JOIN performance_schema.clone_progress p ON STAGE = 'FILE COPY' AND ESTIMATE > 0";

function progressOf({ donor, share, seconds }: Row = {}): NonNullable<LastClone['progress']> {
  const copied = Math.min(1, Number(share ?? 0));
  return {
    ...(donor && { cloneDonor: donor }),
    ...(share && { clonedPercent: Math.floor(100 * copied) }),
    ...(copied > 0 && { cloneSecondsLeft: (Number(seconds) * (1 - copied)) / copied }),
  };
}

export async function lastClone({
  server,
  dialect,
}: Pick<MemberSession, 'server' | 'dialect'>): Promise<LastClone> {
  const [clone] = dialect.clone ? await server.rows(dialect.clone) : [];
  if (!clone) return NONE;
  if (clone.state === 'Completed') return { ...NONE, completedAt: Number(clone.ended) * 1_000 };
  // A clone stays 'In Progress' for ever if its server was killed, so it counts as running only with a
  // process id.
  if (clone.state === 'In Progress' && Number(clone.pid) !== 0) {
    const [copy] = await server.rows(COPIED);
    return { ...NONE, running: true, progress: progressOf(copy) };
  }
  // The data is gone if the GTID set is empty (`bare`), or if the stage DROP DATA failed. In the latter case
  // the GTIDs are still there, because mysqld resets them only after it has dropped the last table.
  const hasDroppedData = clone.dropping === 'Failed' || Number(clone.bare) === 1;
  const failedSecondsAgo = clone.state === 'Failed' ? Number(clone.now) - Number(clone.ended) : undefined;
  return { ...NONE, hasDroppedData, failedSecondsAgo, failure: String(clone.message ?? '') };
}

export const failedCloneWithDataIntact = ({
  hasDroppedData,
  failedSecondsAgo,
  failure,
}: LastClone): Pick<SuccessfulReport, 'failedClone'> =>
  hasDroppedData || failedSecondsAgo === undefined
    ? {}
    : { failedClone: { secondsAgo: failedSecondsAgo, why: failure } };

/**
 * With its default threshold, Group Replication clones a joiner only if the logs that it needs are purged.
 */
export const RESET_CLONE_THRESHOLD = 'SET GLOBAL group_replication_clone_threshold = DEFAULT';

/**
 * A member without data is cloned if it lacks this many transactions. It has nothing to lose, and a replay of
 * the whole history takes longer than a copy of its result.
 */
const LONG_HISTORY = 10_000;

interface Donor {
  readonly executed: string;
  readonly purged?: string;
}

/** True if every donor has purged a transaction that the joiner lacks. */
export const lacksPurged = (own: GtidSet, donors: readonly Donor[]): boolean =>
  donors.every(({ purged = '' }) => !contains(own, parseGtidSet(purged)));

/**
 * True if a joiner with these transactions needs a clone. That is so if every donor has purged some that it
 * lacks, or if it lacks one that was committed without Group Replication. Such a transaction may write to a
 * table without a primary key, which the group's applier would refuse.
 */
export function clonesToJoin(own: GtidSet, donors: readonly Donor[], groupName: string): boolean {
  if (lacksPurged(own, donors)) return true;
  const missing = subtract(union(...donors.map(({ executed }) => parseGtidSet(executed))), own);
  // In a follower, foreign GTIDs are those of its source. They need no clone, because a follower always runs
  // Group Replication, which has accepted them. An undo writes only to tables with a key.
  const isOfGroup = (source: string) =>
    isFollowerGroup(groupName) || source.startsWith(groupName) || isUndoUuid(source);
  if (![...withoutMarkers(missing).keys()].every(isOfGroup)) return true;
  return isEmpty(own) && count(missing) >= LONG_HISTORY;
}

/**
 * Returns the statement that sets the clone threshold of a member as it enters the group. Only an empty
 * member that needs a clone and could not get one outside is told to clone inside.
 */
export const setCloneThreshold = (joiner: string, group: string, groupName: string): string =>
  joiner === '' && clonesToJoin(EMPTY, [{ executed: group }], groupName)
    ? 'SET GLOBAL group_replication_clone_threshold = 1'
    : RESET_CLONE_THRESHOLD;
