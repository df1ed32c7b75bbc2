/** Whether members with data lack a group because they are only just being started: after a restore, after hibernation or sleep, or on retained volumes. */
import { conditionOf } from '../../api/mysql.ts';
import type { Facts } from './facts.ts';
import { holdsData } from './member-view.ts';

/** Once it is recorded who bootstraps, this looks like any outage. So the status remembers it, until there is a group or an outage is reported. */
export function isPlannedStart({
  group,
  spec,
  size,
  replicas,
  sizeBeforeStop,
  members,
  observed,
}: Facts): boolean {
  const { phase } = observed.sleepNote ?? {};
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
  // what is migrated from a server without GTIDs shows no transactions
  const hasData = members.some((member) => spec.restore || spec.follow || holdsData(member));
  return status?.starting === true || wakes || (neverServed && hasData);
}
