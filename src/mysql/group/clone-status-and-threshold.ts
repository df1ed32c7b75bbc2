/**
 * Reads the state of the last clone into a member, which performance_schema keeps across restarts, and
 * determines when a joiner needs a clone.
 */

import { contains, count, parseGtidSet, subtract } from '../gtid.ts';
import type { SuccessfulReport } from '../members-interface.ts';
import type { MemberSession } from '../sql/member-session.ts';
import { isFollowerGroup } from './follower-group-uuids.ts';
import { withoutMarkers } from './timeline-marker-gtids.ts';
import { isUndoUuid } from './undo-gtids.ts';

export interface LastClone {
  readonly running: boolean;
  /** The progress of a running clone, once the total size of the files is known. */
  readonly progress?: { readonly clonedPercent: number };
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
  'SELECT LEAST(100, 100 * DATA DIV ESTIMATE) AS percent FROM performance_schema.clone_progress' +
  " WHERE STAGE = 'FILE COPY' AND ESTIMATE > 0";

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
    return { ...NONE, running: true, ...(copy && { progress: { clonedPercent: Number(copy.percent) } }) };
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
 * The numbers of missing transactions from which a joiner clones. A member without data clones sooner: it has
 * nothing to lose, and a replay of the whole history takes longer and more memory than a copy of its result.
 */
const THRESHOLD = { withData: 100_000, empty: 10_000 } as const;

/**
 * Returns group_replication_clone_threshold for a joining member: the number of missing transactions from
 * which it clones instead of replaying the binary log. It is 1 if any missing transaction was committed
 * without Group Replication. Such a transaction may write to a table without a primary key, which the joiner
 * would refuse to apply.
 */
export function cloneThreshold(joiner: string, group: string, groupName: string): number {
  const own = parseGtidSet(joiner);
  const missing = withoutMarkers(subtract(parseGtidSet(group), own));
  // In a follower, foreign GTIDs are those of its source. They need no clone, because a follower always runs
  // Group Replication, which has accepted them. An undo writes only to tables with a key.
  const isOfGroup = (source: string) =>
    isFollowerGroup(groupName) || source.startsWith(groupName) || isUndoUuid(source);
  if (![...missing.keys()].every(isOfGroup)) return 1;
  return count(own) === 0 ? THRESHOLD.empty : THRESHOLD.withData;
}

interface Donor {
  readonly executed: string;
  readonly purged?: string;
}

/**
 * Predicts whether Group Replication will clone a joiner. It does so if every donor has purged transactions
 * that the joiner lacks, or if the joiner lacks too many.
 */
export function clonesToJoin(joiner: string, donors: readonly Donor[], groupName: string): boolean {
  const own = parseGtidSet(joiner);
  const isFarAhead = ({ executed }: Donor) =>
    count(subtract(parseGtidSet(executed), own)) >= cloneThreshold(joiner, executed, groupName);
  return donors.every(({ purged = '' }) => !contains(own, parseGtidSet(purged))) || donors.some(isFarAhead);
}
