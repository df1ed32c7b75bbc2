/**
 * Distinguishes a planned start from an outage. Members with data also lack a group while they start after a
 * restore, hibernation or sleep, or on retained volumes.
 */
import { conditionOf } from '../../api/mysql.ts';
import type { Facts } from './facts.ts';
import { holdsData } from './member-view.ts';

/**
 * True if the members have no group only because they are being started on purpose. Once the bootstrap member
 * is recorded, such a start looks like any outage, so `status.starting` preserves the result until there is a
 * group or an outage is reported.
 */
export function isPlannedStart({
  group,
  spec,
  size,
  replicas,
  sizeBeforeStop,
  members,
  observed,
}: Facts): boolean {
  const { phase } = observed.sleepRecord ?? {};
  if (group || size === 0 || phase === 'Asleep') return false;
  const { status } = observed.mysql;
  const before = conditionOf(status, 'Ready')?.reason;
  const wakes =
    (replicas === 0 && sizeBeforeStop !== undefined) ||
    before === 'Hibernated' ||
    before === 'Asleep' ||
    before === 'Waking';
  const neverServed =
    before !== undefined && before !== 'FullOutage' && !status?.bootstrap && !status?.volumes;
  // Data that was migrated from a server without GTIDs shows no transactions, so a restore or a follower
  // always counts as having data.
  const hasData = members.some((member) => spec.restore || spec.follow || holdsData(member));
  return status?.starting === true || wakes || (neverServed && hasData);
}
