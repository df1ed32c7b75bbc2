/**
 * Removes the gap after the last archived commit of a stopped Mysql. The search always reports that gap,
 * because only the operator knows whether the bucket has the last write.
 */
import type { History } from '../../api/history.ts';
import { conditionOf, isArchived, type Mysql } from '../../api/mysql.ts';
import { microsOf } from '../../api/timestamp.ts';

/**
 * `before` and `after` are the sleeping or hibernated Mysql as read around the search. If they differ, it may
 * have woken. The search must have seen the commit at `lastArchived`, or the bucket has lost segments.
 */
export function closeFinalGap(found: History, before: Mysql, after: Mysql, lastArchived: string): History {
  const last = microsOf(lastArchived);
  const isComplete =
    before.metadata.resourceVersion === after.metadata.resourceVersion &&
    isArchived(after) &&
    conditionOf(after.status, 'Protected')?.status === 'True';
  if (!isComplete || last === undefined) return found;
  return { ...found, gaps: found.gaps.filter(({ from = '', to }) => to || microsOf(from) !== last) };
}
