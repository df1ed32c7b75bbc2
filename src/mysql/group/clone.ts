/** The last clone into a member. performance_schema remembers it over restarts of the server. */

import { contains, count, parseGtidSet, subtract } from '../gtid.ts';
import type { MemberAnswer } from '../members.ts';
import type { MemberSession } from '../sql/member.ts';
import { isFollowerGroup } from './follower.ts';
import { withoutMarkers } from './timeline.ts';

export interface LastClone {
  readonly running: boolean;
  /** While it runs and knows the size of the files. */
  readonly progress?: { readonly clonedPercent: number };
  /** It began to drop the member's own data and did not complete: neither the old data nor the new is whole. */
  readonly half: boolean;
  /** When it completed, in milliseconds since the epoch by the member's own clock. */
  readonly completedAt: number | undefined;
  /** Seconds since it failed. Undefined also when the server was killed during the clone: another attempt need not wait. */
  readonly failedAgo: number | undefined;
  /** The server's reason why it failed or was cut short; '' when there is none. */
  readonly failure: string;
}

const NONE: LastClone = {
  running: false,
  half: false,
  completedAt: undefined,
  failedAgo: undefined,
  failure: '',
};

const COPIED =
  'SELECT LEAST(100, 100 * DATA DIV ESTIMATE) AS percent FROM performance_schema.clone_progress' +
  " WHERE STAGE = 'FILE COPY' AND ESTIMATE > 0";

export async function lastClone({ server, dialect }: MemberSession): Promise<LastClone> {
  const [clone] = dialect.clone ? await server.rows(dialect.clone) : [];
  if (!clone) return NONE;
  if (clone.state === 'Completed') return { ...NONE, completedAt: Number(clone.ended) * 1_000 };
  // after its server was killed, a clone stays 'In Progress' for ever: only one with a connection that works on it is running
  if (clone.state === 'In Progress' && Number(clone.pid) !== 0) {
    const [copy] = await server.rows(COPIED);
    return { ...NONE, running: true, ...(copy && { progress: { clonedPercent: Number(copy.percent) } }) };
  }
  // mysqld resets the GTIDs only after it has dropped the last table. Until then they stand for tables that are gone
  const half = clone.dropping === 'Failed' || Number(clone.bare) === 1;
  const failedAgo = clone.state === 'Failed' ? Number(clone.now) - Number(clone.ended) : undefined;
  return { ...NONE, half, failedAgo, failure: String(clone.message ?? '') };
}

export const harmlessFailure = ({
  half,
  failedAgo,
  failure,
}: LastClone): Pick<MemberAnswer, 'failedClone'> =>
  half || failedAgo === undefined ? {} : { failedClone: { secondsAgo: failedAgo, why: failure } };

/**
 * How many transactions a joiner may lack before it clones. Those of a standalone member are never replayed: they may write to tables that had no key
 * at the time, which the joiner would refuse.
 */
export function cloneThreshold(joiner: string, group: string, groupName: string): number {
  const missing = withoutMarkers(subtract(parseGtidSet(group), parseGtidSet(joiner)));
  // a follower never was standalone, and its transactions have the GTIDs of its source
  const isOfGroup = (source: string) => isFollowerGroup(groupName) || source.startsWith(groupName);
  return [...missing.keys()].every(isOfGroup) ? 100_000 : 1;
}

interface Donor {
  readonly executed: string;
  readonly purged?: string;
}

/** Group Replication's own choice: a joiner clones when no donor has all that it lacks in the binary log, or when it lacks too much. */
export function clonesToJoin(joiner: string, donors: readonly Donor[], groupName: string): boolean {
  const own = parseGtidSet(joiner);
  const isFarAhead = ({ executed }: Donor) =>
    count(subtract(parseGtidSet(executed), own)) >= cloneThreshold(joiner, executed, groupName);
  return donors.every(({ purged = '' }) => !contains(own, parseGtidSet(purged))) || donors.some(isFarAhead);
}
